package io.quorumlog.jobs.internal.values;

import io.quorumlog.jobs.Middleware;

/** Checks that one call of middleware calls {@code next} once, before it returns, and in the thread that a cancellation interrupts. */
final class NextGuard implements AutoCloseable {
    private final Thread owner = Thread.currentThread();
    private final Middleware middleware;
    private int calls;
    private boolean isClosed;

    NextGuard(final Middleware middleware) {
        this.middleware = middleware;
    }

    void enter() {
        if (!owner.equals(Thread.currentThread())) {
            throw mistake("has called next in another thread");
        }
        if (isClosed) {
            throw mistake("has called next after it returned");
        }
        calls++;
        verify();
    }

    void verify() {
        if (calls == 0) {
            throw mistake("has returned without calling next");
        }
        if (calls > 1) {
            throw mistake("has called next twice");
        }
    }

    private IllegalStateException mistake(final String what) {
        return new IllegalStateException(
                "the middleware " + middleware.getClass().getName() + " " + what
                        + "; it must call next once, in the same thread, or throw");
    }

    @Override
    public void close() {
        isClosed = true;
    }
}
