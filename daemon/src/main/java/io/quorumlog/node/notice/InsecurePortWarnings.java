package io.quorumlog.node.notice;

import io.quorumlog.auth.AccessPolicy;
import io.quorumlog.net.io.TlsMode;
import io.quorumlog.node.config.NodeConfig;
import java.net.InetAddress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Says at each start which ports let in whoever reaches them. */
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
                        "anonymous=any: whoever reaches port {} of {} can read the log and change it; take it away when all"
                                + " clients have a password or a certificate",
                        clientPort,
                        address);
            }
        } else if (clients.anonymous() == AccessPolicy.Anonymous.ANY && !bindAddress.isLoopbackAddress()) {
            LOG.warn(
                    "neither users nor tls-ca is set: whoever reaches ports {} and {} of {} can read the log and change it;"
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
                    "tls-peers={}: whoever reaches port {} can take a member's place; only tls-peers=only guards it",
                    peers == TlsMode.OFF ? "off" : "both",
                    port);
        }
    }
}
