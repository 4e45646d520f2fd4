package io.quorumlog.client;

import java.util.Collection;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Runs the work of one lease, and tells when waiting for it is in vain. It is no {@link LibraryThread}, because the work may wait for
 * proposals.
 */
@NullMarked
final class WorkThread extends Thread {
    /** The threads that the work starts inherit its mark. */
    private static final InheritableThreadLocal<Object> MARKS = new InheritableThreadLocal<>();

    private final Object mark = new Object();

    WorkThread(final String name, final Runnable work) {
        super(work, name);
        setDaemon(true);
    }

    @Override
    public void run() {
        MARKS.set(mark);
        super.run();
    }

    /** Work that has called {@code System.exit} has ended too, because that call never returns. */
    boolean hasEndedWithin(final long ms) throws InterruptedException {
        join(ms);
        return !isAlive() || isExiting();
    }

    boolean isExiting() {
        return callsExit(getStackTrace());
    }

    /**
     * Returns whether the work waits for something that may depend on the current thread: for that thread itself, if the work has started
     * it, or for a thread in {@code System.exit}, which waits for the shutdown hooks.
     */
    boolean mayWaitForCurrentThread() {
        final boolean waitsForOthers = switch (getState()) {
            case BLOCKED, WAITING -> true;
            case TIMED_WAITING -> !calls(getStackTrace(), "java.lang.Thread", "sleep");
            case NEW, RUNNABLE, TERMINATED -> false;
        };
        return waitsForOthers && (mark.equals(MARKS.get()) || isAnyThreadExiting());
    }

    private static boolean isAnyThreadExiting() {
        if (!isShuttingDown()) {
            return false;
        }
        // Virtual threads are not listed. If no listed thread runs the hooks, a virtual one does.
        final Collection<StackTraceElement[]> stacks = getAllStackTraces().values();
        return stacks.stream().anyMatch(WorkThread::callsExit)
                || stacks.stream().noneMatch(stack -> calls(stack, "java.lang.Shutdown", "runHooks"));
    }

    private static boolean isShuttingDown() {
        try {
            Runtime.getRuntime().removeShutdownHook(currentThread());
            return false;
        } catch (IllegalStateException e) {
            return true;
        }
    }

    private static boolean callsExit(final StackTraceElement[] stack) {
        return calls(stack, "java.lang.Runtime", "exit");
    }

    private static boolean calls(final StackTraceElement[] stack, final String type, final String method) {
        return Stream.of(stack)
                .anyMatch(frame -> frame.getClassName().equals(type)
                        && frame.getMethodName().equals(method));
    }
}
