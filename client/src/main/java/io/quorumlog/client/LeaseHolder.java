package io.quorumlog.client;

import static java.lang.System.Logger.Level.DEBUG;
import static java.lang.System.Logger.Level.ERROR;
import static java.lang.System.Logger.Level.WARNING;

import java.io.InterruptedIOException;
import java.nio.channels.ClosedByInterruptException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Runs the work under one lease, renews the lease meanwhile, and releases it afterward. */
@NullMarked
final class LeaseHolder {
    private static final int RENEWALS_PER_LEASE = 10;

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
    private final long leaseMs;
    private final Election.Work work;
    private final Thread workThread;
    private final LeaseState state;
    private final Lease lease;
    private volatile boolean isClosed;
    private volatile boolean hasWorkEnded;

    /** It must be created before the grant is sent, because the lease counts from then. */
    LeaseHolder(
            final StreamLink link,
            final ElectionStreams streams,
            final long token,
            final long leaseMs,
            final Election.Work work) {
        this.link = link;
        this.streams = streams;
        this.leaseMs = leaseMs;
        this.work = work;
        // It is no LibraryThread, because the work may wait for proposals.
        workThread = new Thread(this::runWork, "quorumlog-work-" + streams.leaseStream);
        workThread.setDaemon(true);
        state = new LeaseState(trustedUntilNs(System.nanoTime()), workThread::interrupt);
        lease = new Lease(link, streams, token, state, workThread);
    }

    private long trustedUntilNs(final long sentNs) {
        return sentNs + TimeUnit.MILLISECONDS.toNanos(leaseMs - leaseMs / MARGIN_DIVISOR);
    }

    /**
     * Returns once the work has ended, or has outlasted closing by a whole lease. This thread only watches the clock meanwhile, because a
     * renewal can block for longer than the lease.
     */
    void hold() throws InterruptedException {
        try {
            new LibraryThread("quorumlog-renew-" + streams.leaseStream, this::renewUntilLost).start();
            workThread.start();
            state.awaitRevocation();
            if (!isClosed && !hasWorkEnded) {
                StreamLink.LOG.log(WARNING, lease + " is lost, so its work is interrupted");
            }
            awaitWork();
        } finally {
            state.lose();
        }
        if (!workThread.isAlive()) {
            release();
        }
    }

    private void awaitWork() throws InterruptedException {
        workThread.join(state.isLost() ? leaseMs / MARGIN_DIVISOR : leaseMs);
        if (workThread.isAlive()) {
            StreamLink.LOG.log(ERROR, "the work under " + lease + " has not stopped, and may run beside its successor");
        }
        // A candidate never runs its work twice at once.
        while (workThread.isAlive() && !isClosed) {
            workThread.join(RETRY_MS);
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
                final ReplyError error = streams.renew(lease.token(), number, confirmed);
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
        ReplyError error;
        do {
            error = streams.release(lease.token(), endNs);
        } while (error.isTransient() && StreamLink.pauseBeforeRetry(endNs));
        if (error.exists() && !lease.isFencedBy(error)) {
            StreamLink.LOG.log(WARNING, "can't release " + lease + ", so it must expire: " + error.text());
        }
    }

    /** Tells the work to stop. The lease is still renewed while it does. */
    void close() {
        isClosed = true;
        state.revoke();
    }

    boolean isWorkThread() {
        return Thread.currentThread().equals(workThread);
    }
}
