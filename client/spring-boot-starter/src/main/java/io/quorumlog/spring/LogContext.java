package io.quorumlog.spring;

import io.quorumlog.jobs.Job;
import io.quorumlog.jobs.Middleware;
import java.util.Map;
import org.slf4j.MDC;

/** Starts each run with an empty MDC. It is not cleared when the handler ends, because the worker has yet to log a failure. */
final class LogContext implements Middleware {
    @Override
    public void run(final Job job, final Next next) throws Exception {
        clear();
        next.run();
    }

    static void clear() {
        if (Libraries.HAS_MDC) {
            MDC.clear();
        }
    }

    /** Returns an action that puts the current entries back. */
    static Runnable save() {
        final Map<String, String> entries = Libraries.HAS_MDC ? MDC.getCopyOfContextMap() : null;
        return entries == null ? () -> {} : () -> MDC.setContextMap(entries);
    }
}
