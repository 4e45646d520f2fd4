package io.quorumlog.client;

import static java.lang.System.Logger.Level.ERROR;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** What a replica's threads share: its state, how far that has come, and whether the replica has stopped. Thread-safe. */
@NullMarked
final class ReplicaState<M extends StateMachine> {
    /** A change to the state, which may call the application. */
    interface Change<T> {
        T run() throws Exception;
    }

    /** The work of a thread. */
    interface Loop {
        void run() throws Exception;
    }

    private final String stream;
    private final Runnable onStop;
    private final CompletableFuture<Void> ended = new GuardedFuture<>();

    /** It is fair, so that queries get their turn while the replica catches up. */
    private final ReentrantLock lock = new ReentrantLock(true);

    // Changing these two needs the lock and the monitor. Waiting needs only the monitor, so a stop ends a wait even if
    // apply hangs.
    private volatile @Nullable MachineState<M> current;
    private volatile MachinePosition position = MachinePosition.NONE;

    private volatile @Nullable String stopReason;
    private volatile @Nullable Throwable failure;

    ReplicaState(final String stream, final Runnable onStop) {
        this.stream = stream;
        this.onStop = onStop;
    }

    /** It never goes back, also while a snapshot is being loaded. */
    MachinePosition position() {
        return position;
    }

    /** Returns null while a snapshot must be loaded. Only the thread that changes the state may use the result. */
    @Nullable
    MachineState<M> current() {
        return current;
    }

    void replace(final @Nullable MachineState<M> next) {
        lock.lock();
        try {
            publish(next);
        } finally {
            lock.unlock();
        }
    }

    /** Runs a change without a concurrent query. If it throws, the replica stops before a query can see what it has left behind. */
    <T> T change(final Change<T> change) throws Exception {
        lock.lock();
        try {
            checkRunning();
            final T result = change.run();
            publish(current);
            return result;
        } catch (Throwable e) {
            recordFailure(e);
            throw e;
        } finally {
            lock.unlock();
        }
    }

    private synchronized void publish(final @Nullable MachineState<M> state) {
        current = state;
        if (state != null) {
            position = state.position();
        }
        notifyAll();
    }

    /** Runs a query once the state includes the target message. */
    <T extends @Nullable Object> T query(final StreamId target, final long endNs, final Function<? super M, T> query) {
        try {
            while (true) {
                awaitApplied(target, endNs);
                if (!lock.tryLock(endNs - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                    throw new UnavailableException(this + " is busy with a command, a snapshot or a query");
                }
                try {
                    checkRunning();
                    final MachineState<M> state = current;
                    if (state != null) {
                        return ask(state.machine, query);
                    }
                } finally {
                    lock.unlock();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new UnavailableException("interrupted");
        }
    }

    @SuppressWarnings("ReferenceEquality") // An equal copy is safe to return.
    private <T extends @Nullable Object> T ask(final M machine, final Function<? super M, T> query) {
        final T result = query.apply(machine);
        if (result == machine) {
            throw new IllegalArgumentException("a query must not return the state itself, which later commands change");
        }
        return result;
    }

    private synchronized void awaitApplied(final StreamId target, final long endNs) throws InterruptedException {
        checkRunning();
        while (current == null || target.isAfter(position.id())) {
            final long leftNs = endNs - System.nanoTime();
            if (leftNs <= 0) {
                throw new UnavailableException(this + " is still catching up, at message " + position.id());
            }
            TimeUnit.NANOSECONDS.timedWait(this, leftNs);
            checkRunning();
        }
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
    void startThread(final String role, final Loop loop) {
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
