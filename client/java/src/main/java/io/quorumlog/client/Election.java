package io.quorumlog.client;

import static java.lang.System.Logger.Level.ERROR;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Runs its work whenever this process holds the lease of a name. After each loss, it competes again, until it is closed.
 *
 * <pre>{@code
 * var election = Election.join(client, "billing", hostName, lease -> {
 *     while (lease.isHeld()) {
 *         lease.add("invoices", Map.of("customer", nextCustomer()));
 *     }
 * });
 * Runtime.getRuntime().addShutdownHook(new Thread(election::close));
 * election.ended().join();
 * }</pre>
 *
 * <p>Its threads do not keep the JVM alive. It has its own connections, so closing the client does not close it. It is thread-safe.
 */
@NullMarked
@SuppressWarnings("exports") // Applications need not have the annotations.
public final class Election implements AutoCloseable {
    private static final Duration DEFAULT_LEASE = Duration.ofSeconds(10);
    private static final Duration SHORTEST_LEASE = Duration.ofSeconds(2);
    private static final Duration LONGEST_LEASE = Duration.ofHours(1);
    private static final long CLOSING_POLL_MS = 100;

    /** It leaves room for all later tokens in a signed 64-bit number. */
    private static final long MAX_LOWEST_TOKEN = 1L << 62;

    /** After its own lease, a candidate lets the others go first. */
    private static final long PAUSE_AFTER_LEASE_MS = 1000;

    /** What the holder does. It runs in a thread of its own, which is interrupted when the lease is lost or the election is closed. */
    @FunctionalInterface
    public interface Work {
        /** Returning or throwing gives up the lease, so everything that the work has started must have stopped by then. */
        void run(Lease lease) throws Exception;
    }

    private final StreamLink link;
    private final ElectionStreams streams;
    private final ElectionStreams.Candidate self;
    private final Work work;
    private final Thread thread;
    private final Thread exitHook = new Thread(this::closeIfWorkExits, "quorumlog-election-exit");
    private final CompletableFuture<Void> ended = new GuardedFuture<>();

    /** It exceeds every token that this candidate has seen. Only the election's thread uses it. */
    private long lowestToken;

    // The lock guards these two. It is private, so that the application can't hold it.
    private final Object lock = new Object();
    private boolean isClosed;

    /** It is set from before a grant is sent until after the release. */
    private @Nullable LeaseHolder holder;

    private Election(
            final QuorumLogClient client,
            final String name,
            final ElectionStreams.Candidate self,
            final long lowestToken,
            final Work work) {
        this.self = self;
        this.lowestToken = lowestToken;
        this.work = work;
        link = new StreamLink(client);
        streams = new ElectionStreams(link, name);
        thread = new LibraryThread("quorumlog-" + streams.leaseStream, this::run);
    }

    /** Joins an election with a lease of 10 seconds. See {@link #join(QuorumLogClient, String, String, Duration, Work)}. */
    public static Election join(
            final QuorumLogClient client, final String name, final String candidate, final Work work) {
        return join(client, name, candidate, DEFAULT_LEASE, work);
    }

    /**
     * Joins an election, and returns at once. The candidate protects an unprotected election from other clients' writes, if it can.
     *
     * @param name matches {@code [A-Za-z0-9._-]{1,100}}
     * @param candidate what {@link #holder} returns for this process; it need not be unique
     * @param lease from 2 seconds to 1 hour: how long the others wait for this process if it dies while it holds the lease
     */
    public static Election join(
            final QuorumLogClient client,
            final String name,
            final String candidate,
            final Duration lease,
            final Work work) {
        return join(client, name, candidate, lease, 0, work);
    }

    /**
     * Joins an election, and grants this process no token below {@code lowestToken}. Pass a number above the highest token that another
     * system has stored, because a restored or deleted election has forgotten its tokens.
     *
     * @param lowestToken from 0 to 2<sup>62</sup>
     * @see #join(QuorumLogClient, String, String, Duration, Work)
     */
    public static Election join(
            final QuorumLogClient client,
            final String name,
            final String candidate,
            final Duration lease,
            final long lowestToken,
            final Work work) {
        if (lowestToken < 0 || lowestToken > MAX_LOWEST_TOKEN) {
            throw new IllegalArgumentException(
                    "the lowest token must be from 0 to " + MAX_LOWEST_TOKEN + ", but is " + lowestToken);
        }
        if (lease.compareTo(SHORTEST_LEASE) < 0 || lease.compareTo(LONGEST_LEASE) > 0) {
            throw new IllegalArgumentException("the lease must be from 2 seconds to 1 hour, but is " + lease);
        }
        if (candidate.isEmpty()) {
            throw new IllegalArgumentException("the candidate's name must not be empty");
        }
        final ElectionStreams.Candidate self =
                new ElectionStreams.Candidate(candidate, UUID.randomUUID().toString(), lease.toMillis());
        final Election election = new Election(
                client, StreamLink.checkedName(name), self, lowestToken, Objects.requireNonNull(work, "work"));
        election.thread.start();
        return election;
    }

    /** Names the last candidate that has taken the lease and not released it. That process may have died since. */
    public static Optional<String> holder(final QuorumLogClient client, final String name) {
        return ElectionStreams.holder(client, name);
    }

    /** Returns this process's lease while {@link Lease#isHeld} is true. It sends no request, and never blocks or throws. */
    public Optional<Lease> lease() {
        return currentHolder().flatMap(LeaseHolder::heldLease);
    }

    /**
     * Returns whether this candidate competes, and the cluster has answered it within the last three seconds. It sends no request, and never
     * blocks or throws, so it suits a health check.
     */
    public boolean isConnected() {
        return !ended.isDone() && streams.hasContact();
    }

    /** Returns a future that completes when the election is closed, and fails if this process can't compete, as for a missing right. */
    public CompletableFuture<Void> ended() {
        return ended.copy();
    }

    /**
     * Stops competing. If this process holds the lease, it interrupts the work, and keeps the lease until the work has ended, however long
     * that takes. It then releases the lease, so that a standby takes over at once, and returns. If the lease is lost meanwhile, it waits
     * for only a fifth of the lease more. In the work itself, it does not wait.
     */
    @Override
    public void close() {
        final Optional<WorkThread> workThread;
        synchronized (lock) {
            workThread = currentHolder().map(LeaseHolder::workThread);
            if (holder != null) {
                holder.close();
            } else if (!isClosed) {
                thread.interrupt();
            }
            isClosed = true;
        }
        final Thread current = Thread.currentThread();
        if (!current.equals(thread) && !current.equals(workThread.orElse(null))) {
            awaitEnd(workThread.orElse(null));
        }
    }

    /** An interrupt does not end the wait, because the caller may then free what the work still uses. Only a deadlock does. */
    private void awaitEnd(final @Nullable WorkThread workThread) {
        final CompletableFuture<Void> end = CompletableFuture.allOf(ended).exceptionally(logged -> null);
        long blockedMs = 0;
        while (!end.isDone() && blockedMs < self.leaseMs()) {
            end.copy()
                    .completeOnTimeout(null, CLOSING_POLL_MS, TimeUnit.MILLISECONDS)
                    .join();
            blockedMs = workThread != null && workThread.mayWaitForCurrentThread() ? blockedMs + CLOSING_POLL_MS : 0;
        }
        if (!end.isDone()) {
            StreamLink.LOG.log(
                    ERROR,
                    "the work of " + streams.leaseStream + " seems to wait for the thread that has called close or"
                            + " System.exit, so close returns; the lease is kept until the work or the process ends");
        }
    }

    /** The work has ended if it has called {@code System.exit}, so its lease is released even if the application has no hook. */
    private void closeIfWorkExits() {
        if (currentHolder().filter(held -> held.workThread().isExiting()).isPresent()) {
            close();
        }
    }

    private Optional<LeaseHolder> currentHolder() {
        synchronized (lock) {
            return Optional.ofNullable(holder);
        }
    }

    private boolean isClosed() {
        synchronized (lock) {
            return isClosed;
        }
    }

    private void run() {
        try (link) {
            unlessShuttingDown(() -> Runtime.getRuntime().addShutdownHook(exitHook));
            compete();
        } catch (Throwable e) {
            Failures.log("this process has stopped competing for " + streams.leaseStream, e);
            ended.completeExceptionally(e);
        }
        unlessShuttingDown(() -> Runtime.getRuntime().removeShutdownHook(exitHook));
        // The application's callbacks must not see the interrupt with which closing has ended a wait.
        Thread.interrupted();
        ended.complete(null);
    }

    private static void unlessShuttingDown(final Runnable changeOfHooks) {
        try {
            changeOfHooks.run();
        } catch (IllegalStateException e) {
            // The hooks have already started.
        }
    }

    private void compete() throws InterruptedException {
        final LeaseExpiry expiry = new LeaseExpiry(self);
        final Outage outage = new Outage("this process can't compete for " + streams.leaseStream);
        boolean hasCheckedProtection = false;
        while (!isClosed()) {
            try {
                final ElectionStreams.Status status = streams.status();
                // Without a holder, the election is new, or the stream only has the name of one.
                if (!hasCheckedProtection && status.holder() != null) {
                    StreamProtection.ensure(link, streams.leaseStream, streams::protect);
                    hasCheckedProtection = true;
                }
                final long remainingMs = expiry.remainingMs(status, System.nanoTime());
                lowestToken = Math.max(lowestToken, status.token() + 1);
                if (remainingMs > 0) {
                    streams.awaitChange(status.last(), remainingMs);
                } else if (acquireAndHold(status.last()) && !isClosed()) {
                    StreamLink.pause(PAUSE_AFTER_LEASE_MS);
                }
                outage.onSuccess();
            } catch (QuorumLogException e) {
                if (!StreamLink.mayPass(e)) {
                    throw e;
                }
                if (!isClosed()) {
                    outage.onFailure(e);
                }
            }
        }
    }

    /** Returns whether this process has held the lease. If the grant's reply is lost, the next status shows whether it has won. */
    private boolean acquireAndHold(final StreamId last) throws InterruptedException {
        // A token is at least the cluster's time, so that tokens usually rise even after the election was deleted.
        final long timeMs = streams.timeMs();
        final long token = Math.max(lowestToken, timeMs);
        final LeaseHolder next = new LeaseHolder(link, streams, token, self, work);
        synchronized (lock) {
            if (isClosed) {
                return false;
            }
            holder = next;
        }
        try {
            final ReplyError error = streams.acquire(self, last, token, timeMs);
            if (error.isConflict()) {
                return false;
            }
            error.check();
            lowestToken = token + 1;
            next.hold();
            return true;
        } finally {
            synchronized (lock) {
                holder = null;
            }
        }
    }
}
