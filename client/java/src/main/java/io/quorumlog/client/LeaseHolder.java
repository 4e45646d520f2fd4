package io.quorumlog.client;

import static java.lang.System.Logger.Level.DEBUG;
import static java.lang.System.Logger.Level.ERROR;
import static java.lang.System.Logger.Level.WARNING;

import io.quorumlog.client.internal.Deadlines;
import java.io.InterruptedIOException;
import java.nio.channels.ClosedByInterruptException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Runs the work under one lease, renews the lease meanwhile, and releases it afterward. */
@NullMarked
final class LeaseHolder {
    static final int RENEWALS_PER_LEASE = 10;

    /** The holder gives up this fraction of the lease, for the drift of clocks and for its work to stop. */
    private static final int MARGIN_DIVISOR = 5;

    private static final long RETRY_MS = 50;

    /** Causes can form a cycle. */
    private static final int MAX_CAUSES = 20;

    private static final List<Class<? extends Exception>> WAYS_OF_STOPPING = List.of(
            InterruptedException.class,
            InterruptedIOException.class,
            ClosedByInterruptException.class,
            LeaseLostException.class);

    private final StreamLink link;
    private final ElectionStreams streams;
    private final ElectionStreams.Candidate self;
    private final long leaseMs;
    private final Election.Work work;
    private final WorkThread workThread;
    private final LeaseState state;
    private final Lease lease;
    private volatile boolean isGranted;
    private volatile boolean isClosed;
    private volatile boolean hasWorkEnded;

    /** It must be created before the grant is sent, because the lease counts from then. */
    LeaseHolder(
            final StreamLink link,
            final ElectionStreams streams,
            final long token,
            final ElectionStreams.Candidate self,
            final Election.Work work) {
        this.link = link;
        this.streams = streams;
        this.self = self;
        leaseMs = self.leaseMs();
        this.work = work;
        workThread = new WorkThread("quorumlog-work-" + streams.leaseStream, this::runWork);
        state = new LeaseState(trustedUntilNs(System.nanoTime()), workThread::interrupt);
        lease = new Lease(link, streams, token, state, workThread);
    }

    private long trustedUntilNs(final long sentNs) {
        return sentNs + TimeUnit.MILLISECONDS.toNanos(leaseMs - leaseMs / MARGIN_DIVISOR);
    }

    /**
     * Returns once the work has ended, or once the election is closed and the lease is lost. This thread only watches the clock meanwhile,
     * because a renewal can block for longer than the lease.
     */
    void hold() throws InterruptedException {
        isGranted = true;
        final Thread watch = new LibraryThread("quorumlog-watch-" + streams.leaseStream, this::watchStatus);
        final boolean hasEnded;
        try {
            new LibraryThread("quorumlog-renew-" + streams.leaseStream, this::renewUntilLost).start();
            watch.start();
            workThread.start();
            state.awaitRevocation();
            hasEnded = awaitWorkWhileRenewed() || awaitWorkAfterLoss();
        } finally {
            state.lose();
            watch.interrupt();
        }
        if (hasEnded) {
            release();
        }
    }

    /** Returns whether the work has ended before the lease was lost. After closing, that may take any time. */
    private boolean awaitWorkWhileRenewed() throws InterruptedException {
        long warningNs = Deadlines.after(Duration.ofMillis(leaseMs));
        while (!state.isLost()) {
            if (workThread.hasEndedWithin(RETRY_MS)) {
                return true;
            }
            if (System.nanoTime() - warningNs >= 0) {
                warningNs = Deadlines.after(Duration.ofMillis(leaseMs));
                StreamLink.LOG.log(
                        WARNING, "the election is closing, and keeps " + lease + " until its work has ended");
            }
        }
        return false;
    }

    /** Returns whether the work has ended. Closing ends this wait, so that the process can exit, and take the work with it. */
    private boolean awaitWorkAfterLoss() throws InterruptedException {
        // The work itself has given up the lease, and its thread may take any time to terminate.
        if (hasWorkEnded) {
            return true;
        }
        StreamLink.LOG.log(WARNING, lease + " is lost, so its work is interrupted");
        if (workThread.hasEndedWithin(leaseMs / MARGIN_DIVISOR)) {
            return true;
        }
        StreamLink.LOG.log(ERROR, "the work under " + lease + " has not stopped, and may run beside its successor");
        // A candidate never runs its work twice at once.
        while (!isClosed) {
            if (workThread.hasEndedWithin(RETRY_MS)) {
                return true;
            }
        }
        return false;
    }

    /** Renewals can be minutes apart, which is too rare to notice an outage or an eviction. */
    private void watchStatus() {
        StreamLink.pause(ElectionStreams.STATUS_INTERVAL_MS);
        while (!Thread.currentThread().isInterrupted()) {
            try {
                final ElectionStreams.Status status = streams.status();
                if (status.isEvicted() && status.token() == lease.token()) {
                    state.lose();
                }
            } catch (QuorumLogException | IllegalStateException e) {
                StreamLink.LOG.log(DEBUG, "can't read " + streams.leaseStream + ": " + e);
            }
            StreamLink.pause(ElectionStreams.STATUS_INTERVAL_MS);
        }
    }

    private void runWork() {
        try {
            if (lease.isHeld()) {
                work.run(lease);
            }
            if (lease.isHeld()) {
                StreamLink.LOG.log(
                        WARNING, "the work has returned, which gives up " + lease + "; awaitLoss would keep it");
            }
        } catch (Throwable e) {
            StreamLink.LOG.log(levelOf(e), "the work under " + lease + " has failed: " + e, e);
        } finally {
            hasWorkEnded = !state.isLost();
            state.lose();
        }
    }

    /** Work that was told to stop may do so by throwing. A write that this has cut off, or a bug in the cleanup, must still be seen. */
    private System.Logger.Level levelOf(final Throwable error) {
        if (lease.isHeld()) {
            return ERROR;
        }
        if (hasCause(error, WAYS_OF_STOPPING)) {
            return DEBUG;
        }
        return hasCause(error, List.of(UncertainException.class, UnavailableException.class)) ? WARNING : ERROR;
    }

    private static boolean hasCause(final Throwable error, final List<Class<? extends Exception>> classes) {
        return Stream.iterate(error, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES)
                .anyMatch(cause -> classes.stream().anyMatch(type -> type.isInstance(cause)));
    }

    private void renewUntilLost() {
        try {
            long confirmed = 0;
            long pauseMs = leaseMs / RENEWALS_PER_LEASE;
            for (long number = 1; !state.isLostWithin(pauseMs); number++) {
                final long sentNs = System.nanoTime();
                final ReplyError error = streams.renew(self, lease.token(), number, confirmed);
                lease.onReply(error);
                if (!error.exists()) {
                    state.extendTo(trustedUntilNs(sentNs));
                    confirmed = number;
                } else if (!error.isTransient() && !state.isLost()) {
                    StreamLink.LOG.log(WARNING, "can't renew " + lease + ": " + error.text());
                }
                pauseMs = error.isTransient() ? RETRY_MS : leaseMs / RENEWALS_PER_LEASE;
            }
        } catch (Throwable e) {
            Failures.log("can't renew " + lease, e);
            state.lose();
        }
    }

    private void release() {
        final long endNs = link.deadlineNs();
        final ReplyError error = StreamLink.repeat(() -> streams.release(self, lease.token(), endNs), endNs);
        if (error.exists()) {
            StreamLink.LOG.log(WARNING, "can't release " + lease + ", so it must expire: " + error.text());
        }
    }

    /** Tells the work to stop. The lease is still renewed while it does. */
    void close() {
        isClosed = true;
        state.revoke();
    }

    /** A grant that is not confirmed yet may have gone to another candidate. */
    Optional<Lease> heldLease() {
        return isGranted && lease.isHeld() ? Optional.of(lease) : Optional.empty();
    }

    WorkThread workThread() {
        return workThread;
    }
}
