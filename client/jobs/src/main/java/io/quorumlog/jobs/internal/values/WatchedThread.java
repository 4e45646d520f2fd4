package io.quorumlog.jobs.internal.values;

import io.quorumlog.jobs.Middleware;
import java.util.Arrays;
import java.util.concurrent.ExecutorService;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A thread that sees whether its handler notices an interrupt. The flag can't tell that, because it is set both if the handler has never
 * looked, and if it has caught the interrupt and restored the flag.
 */
public final class WatchedThread extends Thread {
    private static final StackWalker CALLERS = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);
    private static final Pattern CHANNEL = Pattern.compile("sun\\.nio\\.ch\\.\\w*(Channel|Selector)Impl");

    private volatile @Nullable StopRequest request;

    public WatchedThread(final Runnable task, final String name) {
        super(task, name);
    }

    /** The test client uses its caller's thread, which shows nothing. */
    static void watch(final StopRequest request, final Middleware.Next handler) throws Exception {
        if (!(currentThread() instanceof WatchedThread thread)) {
            handler.run();
            return;
        }
        final StopRequest outer = thread.request;
        thread.request = request;
        try {
            handler.run();
        } finally {
            thread.request = outer;
        }
    }

    @Override
    public boolean isInterrupted() {
        final boolean isSet = super.isInterrupted();
        if (isSet && equals(currentThread())) {
            notice();
        }
        return isSet;
    }

    @Override
    public void interrupt() {
        if (equals(currentThread())
                ? !CALLERS.walk(frames -> frames.skip(1).limit(1).anyMatch(WatchedThread::defersInterrupts))
                : isInChannel()) {
            notice();
        }
        super.interrupt();
    }

    /**
     * Calls such as {@code join}, {@code lock} and Logback's {@code putUninterruptibly} restore the flag after they have done all their work.
     * An executor's {@code close} restores it after it has canceled its tasks.
     */
    private static boolean defersInterrupts(final StackWalker.StackFrame caller) {
        final Class<?> type = caller.getDeclaringClass();
        return caller.getMethodName().endsWith("Uninterruptibly")
                || (type.getPackageName().startsWith("java.util.concurrent")
                        && !ExecutorService.class.isAssignableFrom(type));
    }

    /** An interrupt ends a channel's call without a look at the flag, and leaves that set. */
    private boolean isInChannel() {
        return Arrays.stream(getStackTrace())
                .anyMatch(frame -> CHANNEL.matcher(frame.getClassName()).matches());
    }

    private void notice() {
        final StopRequest current = request;
        if (current != null) {
            current.notice();
        }
    }
}
