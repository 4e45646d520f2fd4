package io.quorumlog.client;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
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
    private static final long LONGEST_BLOCK_MS = 1000;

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
    private final CompletableFuture<Void> ended = new GuardedFuture<>();

    // The lock guards these two. It is private, so that the application can't hold it.
    private final Object lock = new Object();
    private boolean isClosed;

    /** It is set from before a grant is sent until after the release. */
    private @Nullable LeaseHolder holder;

    private Election(
            final QuorumLogClient client, final String name, final ElectionStreams.Candidate self, final Work work) {
        this.self = self;
        this.work = work;
        link = new StreamLink(client);
        streams = new ElectionStreams(link, name, self);
        thread = new LibraryThread("quorumlog-" + streams.leaseStream, this::run);
    }

    /** Joins an election with a lease of 10 seconds. See {@link #join(QuorumLogClient, String, String, Duration, Work)}. */
    public static Election join(
            final QuorumLogClient client, final String name, final String candidate, final Work work) {
        return join(client, name, candidate, DEFAULT_LEASE, work);
    }

    /**
     * Joins an election, and returns at once.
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
        if (lease.compareTo(SHORTEST_LEASE) < 0 || lease.compareTo(LONGEST_LEASE) > 0) {
            throw new IllegalArgumentException("the lease must be from 2 seconds to 1 hour, but is " + lease);
        }
        if (candidate.isEmpty()) {
            throw new IllegalArgumentException("the candidate's name must not be empty");
        }
        final ElectionStreams.Candidate self =
                new ElectionStreams.Candidate(candidate, UUID.randomUUID().toString(), lease.toMillis());
        final Election election =
                new Election(client, StreamLink.checkedName(name), self, Objects.requireNonNull(work, "work"));
        election.thread.start();
        return election;
    }

    /** Names the last candidate that has taken the lease and not released it. That process may have died since. */
    public static Optional<String> holder(final QuorumLogClient client, final String name) {
        return ElectionStreams.holder(client, name);
    }

    /** Returns a future that completes when the election is closed, and fails if this process can't compete, as for a missing right. */
    public CompletableFuture<Void> ended() {
        return ended.copy();
    }

    /**
     * Stops competing. If this process holds the lease, it interrupts the work, and waits for it for at most one lease. Only if the work
     * has ended by then, it releases the lease, so that a standby takes over at once. In the work itself, it does not wait.
     */
    @Override
    public void close() {
        final boolean mayWait;
        synchronized (lock) {
            mayWait = !Thread.currentThread().equals(thread) && (holder == null || !holder.isWorkThread());
            if (holder != null) {
                holder.close();
            } else if (!isClosed) {
                thread.interrupt();
            }
            isClosed = true;
        }
        if (mayWait) {
            // The wait is bounded. An interrupt does not end it, because the caller may then free what the work still
            // uses.
            CompletableFuture.allOf(ended).exceptionally(logged -> null).join();
        }
    }

    private boolean isClosed() {
        synchronized (lock) {
            return isClosed;
        }
    }

    private void run() {
        try (link) {
            compete();
        } catch (Throwable e) {
            Failures.log("this process has stopped competing for " + streams.leaseStream, e);
            ended.completeExceptionally(e);
        }
        // The application's callbacks must not see the interrupt with which closing has ended a wait.
        Thread.interrupted();
        ended.complete(null);
    }

    private void compete() throws InterruptedException {
        final LeaseExpiry expiry = new LeaseExpiry(self);
        final Outage outage = new Outage("this process can't compete for " + streams.leaseStream);
        while (!isClosed()) {
            try {
                final ElectionStreams.Status status = streams.status();
                final long remainingMs = expiry.remainingMs(status, System.nanoTime());
                if (remainingMs > 0) {
                    streams.awaitChange(status.last(), Math.min(LONGEST_BLOCK_MS, remainingMs));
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
        final long token = streams.nextToken(last);
        final LeaseHolder next = new LeaseHolder(link, streams, token, self.leaseMs(), work);
        synchronized (lock) {
            if (isClosed) {
                return false;
            }
            holder = next;
        }
        try {
            final ReplyError error = streams.acquire(last, token);
            if (error.isConflict()) {
                return false;
            }
            error.check();
            next.hold();
            return true;
        } finally {
            synchronized (lock) {
                holder = null;
            }
        }
    }
}
