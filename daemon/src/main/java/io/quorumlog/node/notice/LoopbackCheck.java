package io.quorumlog.node.notice;

import io.quorumlog.codec.text.HostPort;
import io.quorumlog.node.config.ClusterSpec;
import io.quorumlog.node.config.NodeConfig;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns if the node listens on a loopback address while other members are on other machines. Debian and Ubuntu map a
 * machine's own name to 127.0.1.1 in its hosts file, so a name in the member list resolves differently there than on
 * all other machines.
 */
public final class LoopbackCheck {
    private static final Logger LOG = LoggerFactory.getLogger(LoopbackCheck.class);
    private static final long PAUSE_NS = TimeUnit.SECONDS.toNanos(5);

    private LoopbackCheck() {}

    /**
     * Resolves the other members on a background thread, because their names may not resolve yet. A loopback address
     * given as an IP literal is taken to be intentional.
     */
    public static void begin(final NodeConfig config, final InetAddress bindAddress) {
        if (!bindAddress.isLoopbackAddress() || HostPort.isIpLiteral(config.bind())) {
            return;
        }
        final Thread thread = new Thread(
                () -> {
                    if (hasRemoteMember(config)) {
                        LOG.warn(
                                "no other machine can reach this node: host {}, from {}, resolves to {} here; set"
                                        + " bind to the address that the other members use for it, or fix this"
                                        + " machine's hosts file",
                                config.bind(),
                                config.bindSource(),
                                bindAddress.getHostAddress());
                    }
                },
                "loopback-check");
        thread.setDaemon(true);
        thread.start();
    }

    /** Whether any other member is remote. Blocks until one name resolves to a remote address, or all names resolve. */
    static boolean hasRemoteMember(final NodeConfig config) {
        while (true) {
            boolean areAllKnown = true;
            for (final ClusterSpec.Member member : config.cluster().members()) {
                try {
                    if (member.id() != config.nodeId()
                            && !InetAddress.getByName(member.peer().host()).isLoopbackAddress()) {
                        return true;
                    }
                } catch (final UnknownHostException notYet) {
                    areAllKnown = false;
                }
            }
            if (areAllKnown) {
                return false;
            }
            LockSupport.parkNanos(PAUSE_NS);
        }
    }
}
