package io.quorumlog.node.notice;

import io.quorumlog.auth.AccessPolicy;
import io.quorumlog.net.io.TlsMode;
import io.quorumlog.node.config.NodeConfig;
import java.net.InetAddress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warns at startup about ports that accept unauthenticated connections. */
public final class InsecurePortWarnings {
    private static final Logger LOG = LoggerFactory.getLogger(InsecurePortWarnings.class);

    private InsecurePortWarnings() {}

    public static void warn(final NodeConfig config, final InetAddress bindAddress) {
        final NodeConfig.Clients clients = config.clients();
        final int peerPort = config.self().peer().port();
        final int clientPort = config.clientListenPort();
        final String address = bindAddress.getHostAddress();
        if (clients.users() != null || config.tls().files().ca() != null) {
            warnOfPeerPort(config.tls().peers(), peerPort);
            if (clients.anonymous() == AccessPolicy.Anonymous.ANY && !bindAddress.isLoopbackAddress()) {
                LOG.warn(
                        "anonymous=any: anyone who can reach port {} on {} can read and modify the log; remove"
                                + " this setting once all"
                                + " clients have a password or a certificate",
                        clientPort,
                        address);
            }
        } else if (clients.anonymous() == AccessPolicy.Anonymous.ANY && !bindAddress.isLoopbackAddress()) {
            LOG.warn(
                    "neither users nor tls-ca is set: anyone who can reach ports {} and {} on {} can read and"
                            + " modify the log;"
                            + " set one of them, or keep both ports inside a trusted network",
                    peerPort,
                    clientPort,
                    address);
        } else if (!bindAddress.isLoopbackAddress()) {
            warnOfPeerPort(config.tls().peers(), peerPort);
        }
    }

    private static void warnOfPeerPort(final TlsMode peers, final int port) {
        if (peers != TlsMode.ONLY) {
            LOG.warn(
                    "tls-peers={}: anyone who can reach port {} can impersonate a member; set tls-peers=only to"
                            + " prevent this",
                    peers == TlsMode.OFF ? "off" : "both",
                    port);
        }
    }
}
