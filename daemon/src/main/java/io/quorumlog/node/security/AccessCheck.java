package io.quorumlog.node.security;

import io.quorumlog.auth.AccessPolicy;
import io.quorumlog.node.config.ConfigException;
import io.quorumlog.node.config.NodeConfig;
import io.quorumlog.node.config.Setting;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Refuses to start a node whose settings do not say who may use its ports. Refusing the clients instead would let a
 * rolling restart succeed, and then lock everybody out.
 */
@NullMarked
public final class AccessCheck {
    private final List<String> problems = new ArrayList<>();
    private final List<String> secureSettings = new ArrayList<>();
    private final List<String> trustingSettings = new ArrayList<>();

    private AccessCheck() {}

    /**
     * Checks both ports.
     *
     * @param address the resolved address of both ports, because a name does not tell whether it is a loopback address
     * @throws ConfigException that names every missing setting
     */
    public static void require(final NodeConfig config, final InetAddress address) {
        final AccessCheck check = new AccessCheck();
        check.clientPort(config, address);
        check.peerPort(config, address);
        if (!check.problems.isEmpty()) {
            throw new ConfigException(check.message());
        }
    }

    private void clientPort(final NodeConfig config, final InetAddress address) {
        final NodeConfig.Clients clients = config.clients();
        final boolean canLogIn = clients.users() != null || clients.takesCertificates();
        if (!canLogIn && clients.anonymous() == AccessPolicy.Anonymous.NONE) {
            problems.add("tls-ca turns on client authentication, but no client could log in while tls-clients is off");
            secureSettings.add("tls-clients=only or users");
        } else if (!hasAuthentication(config) && !address.isLoopbackAddress() && !config.isSet(Setting.ANONYMOUS)) {
            problems.add("anyone who can reach client port " + config.clientListenPort() + " on "
                    + address.getHostAddress() + " could read and delete all data");
            secureSettings.add("users or tls-clients=only with tls-ca");
            trustingSettings.add("anonymous=any");
        }
    }

    /** A member gets the whole log without logging in, so an open peer port defeats authentication even on loopback. */
    private void peerPort(final NodeConfig config, final InetAddress address) {
        if ((hasAuthentication(config) || !address.isLoopbackAddress()) && !config.isSet(Setting.TLS_PEERS)) {
            problems.add(
                    "anyone who can reach peer port " + config.self().peer().port() + " on " + address.getHostAddress()
                            + " could act as a member, and copy the log without credentials");
            secureSettings.add("tls-peers=only with tls-cert, tls-key and tls-ca");
            trustingSettings.add("tls-peers=off");
        }
    }

    private static boolean hasAuthentication(final NodeConfig config) {
        return config.clients().users() != null || config.tls().files().ca() != null;
    }

    private String message() {
        final String alternative = trustingSettings.isEmpty()
                ? ""
                : "; or, for a network that you trust, set " + String.join(" and ", trustingSettings);
        return String.join(", and ", problems) + "; set " + String.join(", and ", secureSettings) + alternative
                + "; see docs/operate/security.md";
    }
}
