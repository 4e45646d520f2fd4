package io.quorumlog.node.notice;

import io.quorumlog.node.config.ClusterSpec;
import io.quorumlog.node.config.HostPort;
import io.quorumlog.node.config.NodeConfig;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns of a node that listens where only its own machine reaches it, while other members are elsewhere. Debian and
 * Ubuntu write a machine's own name beside 127.0.1.1 in its hosts file, so the same member list means another address
 * there than on all other machines.
 */
public final class LoopbackCheck {
    private static final Logger LOG = LoggerFactory.getLogger(LoopbackCheck.class);
    private static final long PAUSE_NS = TimeUnit.SECONDS.toNanos(5);

    private LoopbackCheck() {}

    /**
     * Looks for the others on a thread of its own, because names may have no address yet. A loopback address in digits
     * is what the operator wants.
     */
    public static void begin(final NodeConfig config, final InetAddress bindAddress) {
        if (!bindAddress.isLoopbackAddress() || HostPort.isAddress(config.bind())) {
            return;
        }
        final Thread thread = new Thread(
                () -> {
                    if (isAnyElsewhere(config)) {
                        LOG.warn(
                                "no other machine can reach this node: host {}, from {}, is {} on this one; set bind to the"
                                        + " address that the others have for it, or mend the machine's hosts file",
                                config.bind(),
                                config.bindSource(),
                                bindAddress.getHostAddress());
                    }
                },
                "loopback-check");
        thread.setDaemon(true);
        thread.start();
    }

    /** Whether a member is on another machine. Waits until the names say so, or all are known. */
    static boolean isAnyElsewhere(final NodeConfig config) {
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
