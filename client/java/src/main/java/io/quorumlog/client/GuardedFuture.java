package io.quorumlog.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A future that refuses to be awaited on a {@link LibraryThread} of its owner, where the wait would never end. So do the futures that are
 * derived from it. A future that is complete returns its result on any thread.
 */
@NullMarked
class GuardedFuture<T extends @Nullable Object> extends CompletableFuture<T> {
    final Object owner;

    GuardedFuture() {
        this(LibraryThread.SHARED_OWNER);
    }

    GuardedFuture(final Object owner) {
        this.owner = owner;
    }

    @Override
    public T join() {
        checkMayWait();
        return super.join();
    }

    @Override
    public T get() throws InterruptedException, ExecutionException {
        checkMayWait();
        return super.get();
    }

    @Override
    public T get(final long timeout, final TimeUnit unit)
            throws InterruptedException, ExecutionException, TimeoutException {
        if (timeout > 0) { // Otherwise the call only polls.
            checkMayWait();
        }
        return super.get(timeout, unit);
    }

    private void checkMayWait() {
        if (!isDone()) {
            LibraryThread.checkMayWaitFor(owner);
        }
    }

    @Override
    public <U extends @Nullable Object> CompletableFuture<U> newIncompleteFuture() {
        return new GuardedFuture<>(owner);
    }

    @Override
    public CompletionStage<T> minimalCompletionStage() {
        return relayTo(new Stage<>(owner));
    }

    /** Completes the target as {@link #copy} would. */
    final CompletableFuture<T> relayTo(final CompletableFuture<T> target) {
        final var _ = whenComplete((value, failure) -> {
            if (failure == null) {
                target.complete(value);
            } else {
                target.completeExceptionally(
                        failure instanceof CompletionException ? failure : new CompletionException(failure));
            }
        });
        return target;
    }

    /** Replaces the JDK's minimal stage, whose {@code toCompletableFuture} would drop the guard. */
    private static final class Stage<T extends @Nullable Object> extends GuardedFuture<T> {
        Stage(final Object owner) {
            super(owner);
        }

        @Override
        public <U extends @Nullable Object> CompletableFuture<U> newIncompleteFuture() {
            return new Stage<>(owner);
        }

        /** Returns a new future, so that no caller can complete this stage. */
        @Override
        public CompletableFuture<T> toCompletableFuture() {
            return relayTo(new GuardedFuture<>(owner));
        }
    }
}
