package io.quorumlog.client;

import static java.lang.System.Logger.Level.ERROR;

import io.quorumlog.client.internal.Deadlines;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** What a replica's threads share: its state, how far that has come, and whether the replica has stopped. Thread-safe. */
@NullMarked
final class ReplicaState<M extends StateMachine> {
    /** The work of a thread, or a change to the state. It may call the application. */
    interface Work {
        void run() throws Exception;
    }

    /** Each failed command and each deployment makes a replica wait briefly, which must not fail its health check. */
    private static final Duration LONGEST_HEALTHY_WAIT = Duration.ofSeconds(3);

    private final String name;
    private final String stream;
    private final Runnable onStop;
    private final CompletableFuture<Void> ended = new GuardedFuture<>();

    /** It is fair, so that queries get their turn while the replica catches up. */
    private final ReentrantLock lock = new ReentrantLock(true);

    // Changing the view needs the lock and the monitor. Waiting needs only the monitor, so a stop ends a wait even if
    // apply hangs.
    private volatile Applier.View<M> view = new Applier.View<>(null, MachinePosition.NONE, null, null, false);
    private long changes;
    private long waitingSinceNs = System.nanoTime();

    /** The size of what the replica has loaded while it opened, or -1 until it has. */
    private volatile long openedBytes = -1;

    private volatile boolean hasHadFailedCommand;
    private volatile @Nullable String stopReason;
    private volatile @Nullable Throwable failure;

    ReplicaState(final String name, final String stream, final Runnable onStop) {
        this.name = name;
        this.stream = stream;
        this.onStop = onStop;
    }

    /** Only a query may use its machine. */
    Applier.View<M> view() {
        return view;
    }

    /** It never goes back, also while a snapshot is being loaded. */
    MachinePosition position() {
        return view.position();
    }

    boolean mayPropose() {
        final Applier.View<M> current = view;
        return current.failure() == null && current.divergence() == null;
    }

    /**
     * Runs a change without a concurrent query, and returns the outcomes that are final afterward. If it throws, the replica stops before a
     * query can see what it has left behind.
     */
    List<Proposals.Outcome> change(final Work change, final Applier<M> applier) throws Exception {
        lock.lock();
        try {
            checkRunning();
            change.run();
            final List<Proposals.Outcome> outcomes = applier.show();
            publish(applier.view());
            return outcomes;
        } catch (Throwable e) {
            recordFailure(e);
            throw e;
        } finally {
            lock.unlock();
        }
    }

    <T> T withoutQueries(final Callable<T> work) throws Exception {
        lock.lock();
        try {
            return work.call();
        } finally {
            lock.unlock();
        }
    }

    private synchronized void publish(final Applier.View<M> next) {
        if (isWaiting(next) && !isWaiting(view)) {
            waitingSinceNs = System.nanoTime();
        }
        if (next.failure() != null) {
            hasHadFailedCommand = true;
        }
        view = next;
        changes++;
        notifyAll();
    }

    private static boolean isWaiting(final Applier.View<?> view) {
        return view.machine() == null || view.failure() != null;
    }

    boolean hasHadFailedCommand() {
        return hasHadFailedCommand;
    }

    boolean isOpen() {
        return openedBytes >= 0;
    }

    synchronized void onOpen(final long loadedBytes) {
        openedBytes = loadedBytes;
        notifyAll();
    }

    /** Returns the size of what the replica has loaded. */
    long awaitOpen() {
        awaitUntil(this::isOpen, System.nanoTime() + Deadlines.NEVER_NS);
        return openedBytes;
    }

    /** Counts the changes, so that a caller can wait for the next one. */
    synchronized long changes() {
        return changes;
    }

    /** Waits until a query would see a later change, or would throw. Returns false at the deadline. */
    boolean awaitChange(final long seen, final long endNs) {
        return awaitUntil(() -> changes != seen && includes(StreamId.NONE), endNs);
    }

    /** Waits for a condition of the view, and returns false at the deadline. It throws if the replica stops, or the thread is interrupted. */
    synchronized boolean awaitUntil(final BooleanSupplier condition, final long endNs) {
        checkRunning();
        while (!condition.getAsBoolean()) {
            final long leftNs = endNs - System.nanoTime();
            if (leftNs <= 0) {
                return false;
            }
            try {
                TimeUnit.NANOSECONDS.timedWait(this, leftNs);
            } catch (InterruptedException e) {
                throw interrupted();
            }
            checkRunning();
        }
        return true;
    }

    private static UnavailableException interrupted() {
        Thread.currentThread().interrupt();
        return new UnavailableException("interrupted");
    }

    /** Runs a query once the state includes the target message. */
    <T extends @Nullable Object> T query(final StreamId target, final long endNs, final Function<? super M, T> query) {
        while (true) {
            if (!awaitUntil(() -> includes(target), endNs)) {
                throw new UnavailableException(waitingProblem(view));
            }
            lock(endNs);
            try {
                checkRunning();
                final M machine = view.machine();
                if (machine != null) {
                    return ask(machine, query);
                }
            } finally {
                lock.unlock();
            }
        }
    }

    private boolean includes(final StreamId target) {
        checkNotDiverged();
        final Applier.View<M> current = view;
        return current.machine() != null && !target.isAfter(current.position().id());
    }

    private void lock(final long endNs) {
        try {
            if (!lock.tryLock(endNs - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                throw new UnavailableException(this + " is busy with a command, a snapshot or a query");
            }
        } catch (InterruptedException e) {
            throw interrupted();
        }
    }

    @SuppressWarnings("ReferenceEquality") // An equal copy is safe to return.
    static <M, T extends @Nullable Object> T ask(final M machine, final Function<? super M, T> query) {
        final T result = query.apply(machine);
        if (result == machine) {
            throw new IllegalArgumentException("a query must not return the state itself, which later commands change");
        }
        return result;
    }

    void checkNotDiverged() {
        final Applier.View<M> current = view;
        if (current.divergence() != null) {
            throw new UnavailableException(mismatchProblem(current));
        }
    }

    String mismatchProblem(final Applier.View<?> current) {
        final String what = current.divergence() == null
                ? "another replica of " + stream + " has diverged from this one, so the log is not trimmed"
                : this + " has diverged, so it does not answer, and the log is not trimmed: " + current.divergence();
        return what + ". Either side can be wrong: call Replica.snapshot on a replica whose state is right";
    }

    private String waitingProblem(final Applier.View<?> current) {
        final Applier.Failure failed = current.failure();
        if (failed == null) {
            return this + " is still catching up, or waits for an acceptance, after message "
                    + current.position().id();
        }
        return this + " is read-only, because apply has thrown " + failed.cause() + " for the command "
                + failed.command()
                + ", which has no verdict. If any version can apply it, it may have been confirmed, so deploy that version here."
                + " Only if none can, and its proposer has died, run 'quorumlog-client machine refuse " + name + " "
                + failed.command() + "'";
    }

    /** Adds the problems of the state to the others. */
    synchronized ReplicaHealth health(final List<String> others) {
        if (!isRunning()) {
            return new ReplicaHealth(List.of(stopReason()), Optional.empty());
        }
        final List<String> problems = new ArrayList<>();
        if (view.hasMismatch()) {
            problems.add(mismatchProblem(view));
        }
        final boolean isStuck = isWaiting(view)
                && (view.divergence() == null || view.failure() != null)
                && System.nanoTime() - waitingSinceNs > LONGEST_HEALTHY_WAIT.toNanos();
        if (isStuck) {
            problems.add(waitingProblem(view));
        }
        problems.addAll(others);
        final Applier.Failure failed = isStuck ? view.failure() : null;
        return new ReplicaHealth(
                problems, Optional.ofNullable(failed).map(each -> each.command().toString()));
    }

    /** Returns whether the current thread is in a query or a method of the state machine. */
    boolean isInsideMachine() {
        return lock.isHeldByCurrentThread();
    }

    boolean isRunning() {
        return stopReason == null;
    }

    void checkRunning() {
        if (!isRunning()) {
            throw stoppedException();
        }
    }

    IllegalStateException stoppedException() {
        return new IllegalStateException(stopReason, failure);
    }

    /** Returns why the replica has stopped. */
    String stopReason() {
        return Objects.requireNonNull(stopReason);
    }

    CompletableFuture<Void> ended() {
        return ended.copy();
    }

    /** Starts one of the replica's threads. Whatever it throws stops the replica. */
    void startThread(final String role, final Work loop) {
        final Runnable guarded = () -> {
            try {
                loop.run();
            } catch (Throwable e) {
                fail(e);
            }
        };
        new LibraryThread("quorumlog-" + role + "-" + stream, guarded).start();
    }

    void fail(final Throwable cause) {
        recordFailure(cause);
        finish();
    }

    void close() {
        recordStop(this + " is closed", null);
        finish();
    }

    private void recordFailure(final Throwable cause) {
        final MachinePosition position = position();
        final String where = position.equals(MachinePosition.NONE) ? "" : " after message " + position.id();
        if (recordStop(this + " has stopped" + where + ": " + cause, cause)) {
            StreamLink.LOG.log(ERROR, stopReason, cause);
        }
    }

    /** Returns whether this is the first reason, which is the one that stays. */
    private synchronized boolean recordStop(final String reason, final @Nullable Throwable cause) {
        if (!isRunning()) {
            return false;
        }
        failure = cause;
        stopReason = reason;
        notifyAll();
        return true;
    }

    /** This runs the application's callbacks, so the caller holds no lock. */
    private void finish() {
        onStop.run();
        final Throwable cause = failure;
        if (cause == null) {
            ended.complete(null);
        } else {
            ended.completeExceptionally(cause);
        }
    }

    @Override
    public String toString() {
        return "the replica of " + stream;
    }
}
