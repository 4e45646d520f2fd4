package io.quorumlog.node.notice;

import io.quorumlog.auth.AuditKind;
import io.quorumlog.net.io.LogRateLimiter;
import io.quorumlog.node.config.ConfigException;
import java.util.EnumMap;
import java.util.HashMap;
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

    /** For what an application may do all day. */
    private static final int ROUTINE_BURST = 10;

    private static final long ROUTINE_INTERVAL_NS = TimeUnit.MINUTES.toNanos(1);

    /** Any further clients share one limit, until all limits start again. */
    private static final int MAX_CLIENTS = 1000;

    private static final String OTHER_CLIENTS = "";
    private static final long RESTART_NS = TimeUnit.MINUTES.toNanos(10);

    private final Map<AuditKind, Map<String, LogRateLimiter>> limits = new EnumMap<>(AuditKind.class);
    private LogRateLimiter lastLimit;
    private long nowNs;
    private long reportNs = Long.MAX_VALUE;
    private long restartNs = Long.MAX_VALUE;

    public AuditLogger() {
        for (final AuditKind kind : AuditKind.values()) {
            limits.put(kind, new HashMap<>());
        }
    }

    /** Reports the lines that were left out, if no later line of their kind has. */
    public void onIteration(final long timeNs) {
        nowNs = timeNs;
        if (nowNs >= reportNs) {
            reportNs = Long.MAX_VALUE;
            limits.forEach((kind, clients) -> report(kind, clients, false));
        }
        if (nowNs >= restartNs) {
            restartNs = Long.MAX_VALUE;
            limits.forEach((kind, clients) -> report(kind, clients, true));
        }
    }

    private static void report(
            final AuditKind kind, final Map<String, LogRateLimiter> clients, final boolean restarts) {
        clients.forEach((client, limit) -> {
            final String omitted = kind.isRoutine() && !restarts ? "" : limit.omitted();
            if (!omitted.isEmpty()) {
                LOG.info(
                        "audit={} client=\"{}\"{}",
                        kind.name().toLowerCase(Locale.ROOT),
                        ConfigException.echo(client),
                        omitted);
            }
        });
        if (restarts && clients.size() >= MAX_CLIENTS) {
            clients.clear();
        }
    }

    /** Returns whether a line may be written now. The client is its user, or its host if it has none. */
    public boolean permits(final AuditKind kind, final String client) {
        final Map<String, LogRateLimiter> clients = limits.get(kind);
        final String key = clients.size() < MAX_CLIENTS || clients.containsKey(client) ? client : OTHER_CLIENTS;
        lastLimit = clients.get(key);
        if (lastLimit == null) {
            lastLimit = kind.isRoutine()
                    ? new LogRateLimiter(ROUTINE_BURST, ROUTINE_INTERVAL_NS)
                    : new LogRateLimiter(BURST, INTERVAL_NS);
            clients.put(key, lastLimit);
        }
        restartNs = Math.min(restartNs, nowNs + RESTART_NS);
        final boolean permits = lastLimit.permits(nowNs);
        reportNs = permits ? reportNs : Math.min(reportNs, nowNs + 2 * INTERVAL_NS);
        return permits;
    }

    /** The user is null for an anonymous client. */
    public void write(final AuditKind kind, final String text, final String user, final String address) {
        // The user comes last, because a certificate can contain any name.
        LOG.info(
                "{}=\"{}\" from={} user={}{}",
                kind == AuditKind.REFUSAL ? "refused" : kind == AuditKind.LOGIN ? "login" : "command",
                text,
                address,
                user == null ? "anonymous" : '"' + ConfigException.echo(user) + '"',
                lastLimit.omitted());
    }
}
