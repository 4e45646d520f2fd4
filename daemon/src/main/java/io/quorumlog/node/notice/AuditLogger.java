package io.quorumlog.node.notice;

import io.quorumlog.net.io.LogRateLimiter;
import io.quorumlog.node.config.ConfigException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs which client trimmed the log, transferred leadership or raised the feature level. The lines are rate-limited,
 * because an application may trim after every entry that it reads.
 */
public final class AuditLogger {
    private static final Logger LOG = LoggerFactory.getLogger(AuditLogger.class);

    private final LogRateLimiter lines = new LogRateLimiter(100, TimeUnit.SECONDS.toNanos(1));

    /** @param user null for an anonymous client */
    public void onAudit(final long nowNs, final String command, final String user, final String address) {
        if (lines.permits(nowNs)) {
            // The user comes last, because a certificate can contain any name.
            LOG.info(
                    "command=\"{}\" from={} user={}{}",
                    command,
                    address,
                    user == null ? "anonymous" : '"' + ConfigException.echo(user) + '"',
                    lines.omitted());
        }
    }
}
