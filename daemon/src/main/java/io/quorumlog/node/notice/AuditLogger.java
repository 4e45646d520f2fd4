package io.quorumlog.node.notice;

import io.quorumlog.auth.AuditKind;
import io.quorumlog.net.io.LogRateLimiter;
import io.quorumlog.node.config.ConfigException;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs who has administered the cluster, destroyed something or been refused. The lines are rate-limited, because an application may do so with every request. */
public final class AuditLogger {
    private static final Logger LOG = LoggerFactory.getLogger(AuditLogger.class);
    private static final int BURST = 100;
    private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    private final Map<AuditKind, LogRateLimiter> limits = new EnumMap<>(AuditKind.class);
    private long nowNs;
    private long reportNs = Long.MAX_VALUE;

    public AuditLogger() {
        for (final AuditKind kind : AuditKind.values()) {
            limits.put(kind, new LogRateLimiter(BURST, INTERVAL_NS));
        }
    }

    /** Reports the lines that were left out, if no later line of their kind has. */
    public void onIteration(final long timeNs) {
        nowNs = timeNs;
        if (nowNs >= reportNs) {
            reportNs = Long.MAX_VALUE;
            limits.forEach((kind, limit) -> {
                final String omitted = limit.omitted();
                if (!omitted.isEmpty()) {
                    LOG.info("audit={}{}", kind.name().toLowerCase(Locale.ROOT), omitted);
                }
            });
        }
    }

    public boolean permits(final AuditKind kind) {
        final boolean permits = limits.get(kind).permits(nowNs);
        reportNs = permits ? reportNs : Math.min(reportNs, nowNs + 2 * INTERVAL_NS);
        return permits;
    }

    /** The user is null for an anonymous client. */
    public void write(final AuditKind kind, final String text, final String user, final String address) {
        // The user comes last, because a certificate can contain any name.
        LOG.info(
                "{}=\"{}\" from={} user={}{}",
                kind == AuditKind.REFUSAL ? "refused" : "command",
                text,
                address,
                user == null ? "anonymous" : '"' + ConfigException.echo(user) + '"',
                limits.get(kind).omitted());
    }
}
