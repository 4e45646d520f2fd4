package io.quorumlog.node.notice;

import io.quorumlog.net.io.LogRateLimiter;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs a kind of warning about clients at most once per minute, because a library repeats its request on each connection. */
@NullMarked
public final class ClientWarningLogger {
    private static final Logger LOG = LoggerFactory.getLogger(ClientWarningLogger.class);

    private final LogRateLimiter lines = new LogRateLimiter(1, TimeUnit.MINUTES.toNanos(1));

    public void onWarning(final long nowNs, final String text) {
        if (lines.permits(nowNs)) {
            LOG.warn("{}{}", text, lines.omitted());
        }
    }
}
