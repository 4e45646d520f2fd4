package io.quorumlog.node.notice;

import io.quorumlog.net.io.LogRateLimiter;
import io.quorumlog.node.config.ConfigException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs which client has trimmed the log, transferred leadership or raised the level. A program may trim after each entry
 * that it has read; then not every time has a line.
 */
public final class AuditLogger {
    private static final Logger LOG = LoggerFactory.getLogger(AuditLogger.class);

    private final LogRateLimiter lines = new LogRateLimiter(100, TimeUnit.SECONDS.toNanos(1));

    /** @param user null for an anonymous client */
    public void onAudit(final long nowNs, final String command, final String user, final String address) {
        if (lines.permits(nowNs)) {
            // A certificate may hold any name, so that comes last.
            LOG.info(
                    "command=\"{}\" from={} user={}{}",
                    command,
                    address,
                    user == null ? "anonymous" : '"' + ConfigException.echo(user) + '"',
                    lines.omitted());
        }
    }
}
