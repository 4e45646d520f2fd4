package io.quorumlog.node;

import io.quorumlog.codec.text.HostPort;
import io.quorumlog.net.HttpPort;
import io.quorumlog.net.ListeningPorts;
import io.quorumlog.node.config.ClusterSpec;
import io.quorumlog.node.config.NodeConfig;
import io.quorumlog.node.monitor.HttpEndpoints;
import io.quorumlog.node.monitor.NodeMetrics;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Binds a node's peer, client and HTTP ports. */
final class NodePorts {
    private static final Logger LOG = LoggerFactory.getLogger(NodePorts.class);

    private static final long LOOKUP_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(200);

    private final NodeConfig config;

    NodePorts(final NodeConfig config) {
        this.config = config;
    }

    /**
     * Resolves the listen address, which defaults to the member's peer host. Machines and containers often get their
     * DNS names only during startup, so this method waits for that name to resolve, as the node does for its peers'
     * names.
     */
    InetAddress bindAddress() throws CannotStartException {
        boolean hasWarned = false;
        while (true) {
            try {
                return InetAddress.getByName(config.bind());
            } catch (final UnknownHostException e) {
                final ClusterSpec.Member self = config.self();
                final String problem = "can't listen on ports " + self.peer().port() + " and "
                        + config.clientListenPort() + ": host " + config.bind() + ", from " + config.bindSource()
                        + ", does not resolve";
                if (config.isBindExplicit()) {
                    throw new CannotStartException(
                            problem + "; fix the name, or set bind to an address of this machine", e);
                }
                if (!hasWarned) {
                    LOG.warn("{}; waiting until it does", problem);
                    hasWarned = true;
                }
                LockSupport.parkNanos(LOOKUP_INTERVAL_NS);
            }
        }
    }

    ListeningPorts open(final InetAddress bindAddress) throws CannotStartException {
        try {
            return ListeningPorts.open(bindAddress, config.self().peer().port(), config.clientListenPort());
        } catch (final IOException e) {
            throw new CannotStartException(e.getMessage() + "; the address is from " + config.bindSource(), e);
        }
    }

    /** Opens the optional port for probes and Prometheus. A failure is not fatal. */
    void openHttp(final InetAddress bindAddress, final NodeMetrics metrics) {
        final HostPort http = config.http();
        if (http == null) {
            return;
        }
        try {
            final InetAddress address =
                    http.host().equals(config.bind()) ? bindAddress : InetAddress.getByName(http.host());
            HttpPort.open(
                    new InetSocketAddress(address, http.port()),
                    new HttpEndpoints(metrics, config.electionTimeoutMs()));
        } catch (final UnknownHostException e) {
            LOG.warn("can't listen on http port {}: its host does not resolve; continuing without the http port", http);
        } catch (final IOException e) {
            LOG.warn("{}; continuing without the http port", e.getMessage());
        }
    }
}
