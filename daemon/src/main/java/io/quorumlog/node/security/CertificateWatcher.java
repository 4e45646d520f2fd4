package io.quorumlog.node.security;

import io.quorumlog.net.io.TlsMode;
import io.quorumlog.net.io.TlsSettings;
import io.quorumlog.node.config.ClusterSpec;
import io.quorumlog.node.config.ConfigException;
import io.quorumlog.node.config.NodeConfig;
import io.quorumlog.tls.CertificateExpiry;
import io.quorumlog.tls.CertificateUse;
import io.quorumlog.tls.TlsContext;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reloads renewed certificates, and warns before one expires. A background thread rereads the files every five seconds,
 * so it does not matter how they were replaced. Invalid files are ignored, and reported once.
 */
public final class CertificateWatcher {
    private static final Logger LOG = LoggerFactory.getLogger(CertificateWatcher.class);

    private static final long PAUSE_NS = TimeUnit.SECONDS.toNanos(5);
    private static final Duration WARNING_INTERVAL = Duration.ofDays(1);

    private final TlsContext context;
    private final Map<CertificateExpiry, Instant> warned = new HashMap<>();

    CertificateWatcher(final TlsContext context) {
        this.context = context;
        context.warnings().forEach(LOG::warn);
    }

    /**
     * Reads the files if a port uses TLS, and starts to watch them.
     *
     * @throws ConfigException if one of them is invalid
     */
    public static TlsSettings begin(final NodeConfig.Tls tls, final ClusterSpec.Member self) {
        if (!tls.isUsed()) {
            return TlsSettings.NONE;
        }
        final CertificateUse use = new CertificateUse(
                tls.peers() == TlsMode.OFF ? null : self.peer().host(),
                tls.clients() == TlsMode.OFF ? null : self.client().host());
        final TlsContext context;
        try {
            context = TlsContext.open(tls.files(), use);
        } catch (final IOException e) {
            throw new ConfigException(e.getMessage());
        }
        final Thread thread = new Thread(new CertificateWatcher(context)::run, "certificates");
        thread.setDaemon(true);
        thread.start();
        return new TlsSettings(context, tls.clients(), tls.peers());
    }

    private void run() {
        while (true) {
            poll(Instant.now());
            LockSupport.parkNanos(PAUSE_NS);
        }
    }

    void poll(final Instant now) {
        try {
            if (context.renew()) {
                warned.clear();
                LOG.info(
                        "the certificates have changed: tls-cert is valid until {}",
                        context.expiries().get(0).notAfter());
                context.warnings().forEach(LOG::warn);
            }
        } catch (final IOException e) {
            LOG.warn("{}; new connections still use the old certificates", e.getMessage());
        }
        context.expiries().forEach(expiry -> warnIfDue(expiry, now));
    }

    /** Warns once per day, and again as soon as the certificate has expired. */
    private void warnIfDue(final CertificateExpiry expiry, final Instant now) {
        final Instant last = warned.getOrDefault(expiry, Instant.MIN);
        final boolean hasExpired = now.isAfter(expiry.notAfter());
        final boolean hasJustExpired = hasExpired && !last.isAfter(expiry.notAfter());
        if (now.isBefore(expiry.warnFrom()) || !hasJustExpired && last.isAfter(now.minus(WARNING_INTERVAL))) {
            return;
        }
        warned.put(expiry, now);
        if (hasExpired) {
            LOG.error(
                    "{} expired on {}: new TLS connections fail until you replace it",
                    expiry.name(),
                    expiry.notAfter());
        } else {
            LOG.warn("{} expires on {}: replace it; no restart is needed", expiry.name(), expiry.notAfter());
        }
    }
}
