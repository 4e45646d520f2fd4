package io.quorumlog.client;

import io.quorumlog.client.internal.CallTime;
import io.quorumlog.client.internal.Deadlines;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A replica's proposals that have no result yet. Futures are completed outside the monitor, because that runs the application's
 * callbacks. Thread-safe.
 */
@NullMarked
final class Proposals {
    private static final long MAX_BYTES = 16 << 20;

    /** Timeouts are checked at most this often, because each check looks at all proposals. */
    private static final long CHECK_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(20);

    /** This bounds how late a new proposal's short timeout is noticed, and how long the thread outlives closing. */
    private static final Duration LONGEST_PAUSE = Duration.ofMillis(200);

    private static final class Proposal {
        final byte[] command;
        final @Nullable Lease lease;
        final long endNs;
        final CompletableFuture<byte @Nullable []> result = new GuardedFuture<>();

        /** Whether it has been given up, as at its timeout. The monitor guards it. */
        boolean isOver;

        Proposal(final byte[] command, final @Nullable Lease lease, final long endNs) {
            this.command = command;
            this.lease = lease;
            this.endNs = endNs;
        }
    }

    /** Commands that are sent together. They all have the same lease. */
    record Batch(
            long number, List<byte[]> commands, @Nullable Lease lease) {}

    /**
     * How a batch has ended.
     *
     * @param results those of the commands that were applied
     * @param refusals the other commands, by their places in the batch
     */
    record Outcome(long number, List<byte @Nullable []> results, Map<Integer, CommandFailedException> refusals) {}

    private final Duration timeout;
    private final InflightRoom room;
    private final Deque<Proposal> unsent = new ArrayDeque<>();

    /**
     * A batch keeps its room until the replica has read past it, even after its timeout. Otherwise, proposals could fill the log faster than
     * a slow state machine applies them.
     */
    private final Map<Long, List<Proposal>> sent = new LinkedHashMap<>();

    private long lastNumber;
    private boolean isClosed;

    Proposals(final Duration timeout) {
        this.timeout = timeout;
        room = new InflightRoom(MAX_BYTES, CallTime.of(timeout, false));
    }

    /** Returns nothing if it is closed. It throws an {@link UnavailableException} if there is no room in time. */
    Optional<CompletableFuture<byte @Nullable []>> add(final byte[] command, final @Nullable Lease lease) {
        final Proposal proposal = new Proposal(command.clone(), lease, Deadlines.after(timeout));
        takeRoom(proposal);
        synchronized (this) {
            if (isClosed) {
                room.giveBack(command.length);
                return Optional.empty();
            }
            unsent.add(proposal);
            if (unsent.size() == 1) {
                notifyAll();
            }
        }
        return Optional.of(proposal.result);
    }

    private void takeRoom(final Proposal proposal) {
        try {
            // A callback must not wait, because its thread may be the one that frees the room.
            room.take(proposal.command.length, proposal.endNs, !LibraryThread.isCurrent(LibraryThread.SHARED_OWNER));
        } catch (UnavailableException e) {
            if (Thread.currentThread().isInterrupted()) {
                throw e;
            }
            throw new UnavailableException("16 MiB of proposals are pending, so the command was not sent");
        }
    }

    /** Waits for a proposal that must be sent. Returns false if it is closed. */
    synchronized boolean awaitUnsent() throws InterruptedException {
        while (unsent.isEmpty() && !isClosed) {
            wait();
        }
        return !isClosed;
    }

    /** Takes the oldest proposals, which count as sent from now on. A batch of one command may exceed the size. */
    synchronized Optional<Batch> takeBatch(final int maxBytes) {
        if (unsent.isEmpty()) {
            return Optional.empty();
        }
        final Lease lease = unsent.getFirst().lease;
        final List<Proposal> batch = new ArrayList<>();
        long bytes = 0;
        while (!unsent.isEmpty() && Objects.equals(unsent.getFirst().lease, lease)) {
            bytes += MachineMessage.Commands.sizeOf(unsent.getFirst().command);
            if (bytes > maxBytes && !batch.isEmpty()) {
                break;
            }
            batch.add(unsent.removeFirst());
        }
        sent.put(++lastNumber, batch);
        return Optional.of(new Batch(
                lastNumber, batch.stream().map(proposal -> proposal.command).toList(), lease));
    }

    synchronized boolean isPending(final long number) {
        return !isOver(sent.getOrDefault(number, List.of()));
    }

    private static boolean isOver(final List<Proposal> batch) {
        return batch.stream().allMatch(proposal -> proposal.isOver);
    }

    synchronized long lastNumber() {
        return lastNumber;
    }

    /** The replica has applied all that was stored when this was the last number. Batches that have timed out need no room any more. */
    synchronized void onCaughtUp(final long number) {
        for (final long each : List.copyOf(sent.keySet())) {
            if (each <= number && !isPending(each)) {
                end(each);
            }
        }
    }

    /** Makes the proposals of a batch that is certainly not in the log the next to be sent. */
    synchronized void putBack(final long number) {
        final List<Proposal> batch = Objects.requireNonNullElse(sent.remove(number), List.of());
        for (int i = batch.size() - 1; i >= 0; i--) {
            if (batch.get(i).isOver) {
                returnRoom(batch.get(i));
            } else {
                unsent.addFirst(batch.get(i));
            }
        }
        notifyAll();
    }

    void complete(final Outcome outcome) {
        final List<Proposal> batch = end(outcome.number());
        final Iterator<byte @Nullable []> results = outcome.results().iterator();
        for (int i = 0; i < batch.size(); i++) {
            final CommandFailedException refusal =
                    outcome.refusals().isEmpty() ? null : outcome.refusals().get(i);
            if (refusal == null) {
                batch.get(i).result.complete(results.next());
            } else {
                batch.get(i).result.completeExceptionally(refusal);
            }
        }
    }

    /** Fails a batch that is certainly not in the log. */
    void refuse(final long number, final QuorumLogException cause) {
        fail(end(number), cause);
    }

    private synchronized List<Proposal> end(final long number) {
        final List<Proposal> batch = Objects.requireNonNullElse(sent.remove(number), List.of());
        batch.forEach(this::returnRoom);
        return batch;
    }

    private void returnRoom(final Proposal proposal) {
        room.giveBack(proposal.command.length);
    }

    private static void fail(final List<Proposal> proposals, final QuorumLogException cause) {
        proposals.forEach(proposal -> proposal.result.completeExceptionally(cause));
    }

    /** Fails the proposals that time out, until it is closed. It needs a thread of its own, because the others can block. */
    void enforceTimeouts() {
        while (!isClosed()) {
            // The application's callbacks may have left the flag set, which would end the pause.
            Thread.interrupted();
            LockSupport.parkNanos(Math.max(CHECK_INTERVAL_NS, nextTimeoutNs() - System.nanoTime()));
            final long nowNs = System.nanoTime();
            giveUp(proposal -> nowNs - proposal.endNs >= 0, "the timeout has passed");
        }
    }

    private synchronized boolean isClosed() {
        return isClosed;
    }

    private synchronized long nextTimeoutNs() {
        return pending()
                .mapToLong(proposal -> proposal.endNs)
                .reduce(Deadlines.after(LONGEST_PAUSE), Deadlines::earlier);
    }

    private Stream<Proposal> pending() {
        return Stream.concat(sent.values().stream().flatMap(List::stream), unsent.stream())
                .filter(proposal -> !proposal.isOver);
    }

    /** Returns how many proposals it has failed. */
    private int giveUp(final Predicate<Proposal> condition, final String reason) {
        final List<Proposal> uncertain;
        final List<Proposal> neverSent;
        synchronized (this) {
            uncertain = sent.values().stream()
                    .flatMap(List::stream)
                    .filter(proposal -> !proposal.isOver && condition.test(proposal))
                    .toList();
            neverSent = unsent.stream().filter(condition).toList();
            uncertain.forEach(proposal -> proposal.isOver = true);
            neverSent.forEach(this::returnRoom);
            unsent.removeIf(condition);
        }
        fail(uncertain, new UncertainException(reason + ", so the command may or may not be applied"));
        fail(neverSent, new UnavailableException(reason + ", and the command was not stored"));
        return uncertain.size() + neverSent.size();
    }

    /** Waits until the proposals that are pending now have ended, but not beyond the deadline. */
    void awaitPending(final long endNs) {
        final CompletableFuture<?>[] results;
        synchronized (this) {
            results = pending().map(proposal -> proposal.result).toArray(CompletableFuture<?>[]::new);
        }
        try {
            CompletableFuture.allOf(results).get(endNs - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            // Each proposal's own future reports its outcome.
        }
    }

    /** Fails the pending proposals, and returns their number. */
    int giveUpAll(final String reason) {
        return giveUp(proposal -> true, reason);
    }

    /** Refuses further proposals, fails the pending ones, and returns their number. */
    int close(final String reason) {
        synchronized (this) {
            isClosed = true;
            notifyAll();
        }
        final int failed = giveUpAll(reason);
        // That frees all room, so that no caller keeps waiting for it.
        onCaughtUp(Long.MAX_VALUE);
        return failed;
    }
}
