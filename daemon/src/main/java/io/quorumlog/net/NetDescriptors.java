package io.quorumlog.net;

import com.sun.management.UnixOperatingSystemMXBean;
import io.quorumlog.net.io.NetLimits;
import java.io.IOException;
import java.lang.management.ManagementFactory;

/**
 * Divides up the process's file descriptor limit. Clients never get the descriptors that peer connections and log files
 * need. Even during a connection flood, peers can therefore reconnect, the log can create files, and nothing fails for
 * lack of a descriptor.
 *
 * @param clients maximum number of client connections; further ones wait in the kernel's backlog
 * @param unidentifiedPeers maximum number of connections on the peer port that have not completed the handshake, and
 *     also the maximum accepted there per loop iteration
 */
record NetDescriptors(int clients, int unidentifiedPeers) {
    /** Reserved for open log files, directories being flushed, DNS lookups, and files that the JVM reads. */
    private static final int FILES = 48;

    // Above a small limit, a share of the descriptors keeps more log files open for readers.
    private static final int SMALL_LIMIT = 1024;
    private static final int FILES_SHARE = 16;
    private static final int MAX_FURTHER_FILES = 2048;

    /** Reserved for the HTTP port and its selector. */
    private static final int HTTP = 3;

    // The HTTP server can't evict a connection that sends nothing, so it gets many more than it needs.
    private static final int HTTP_SHARE = 16;
    private static final int MAX_HTTP_CONNECTIONS = 1024;

    /** An established connection and its replacement. */
    private static final int PER_PEER = 2;

    /**
     * A closed connection releases its descriptor only at the next select. Until then, the same number of connections
     * may be accepted again.
     */
    private static final int PER_UNIDENTIFIED_PEER = 2;

    private static final int UNIDENTIFIED_PEERS_SHARE = 4;

    /** @throws IOException with a one-line message, if the limit is too low */
    static NetDescriptors of(final int peers) throws IOException {
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system) {
            return of(peers, system.getMaxFileDescriptorCount(), system.getOpenFileDescriptorCount());
        }
        return of(peers, Integer.MAX_VALUE, 0);
    }

    /** The maximum number of connections on the HTTP port. Further ones are closed at once. */
    static int httpConnections() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
                ? httpConnections(system.getMaxFileDescriptorCount())
                : MAX_HTTP_CONNECTIONS;
    }

    private static int httpConnections(final long allowed) {
        return Math.clamp(allowed / HTTP_SHARE, 2 * HttpPort.MAX_EXCHANGES, MAX_HTTP_CONNECTIONS);
    }

    static NetDescriptors of(final int peers, final long allowed, final long open) throws IOException {
        final long others = open
                + FILES
                + Math.min(MAX_FURTHER_FILES, Math.max(0, allowed - SMALL_LIMIT) / FILES_SHARE)
                + HTTP
                + httpConnections(allowed)
                + (long) PER_PEER * peers;
        final long free = allowed - others;
        final long unidentified =
                Math.min(NetLimits.MAX_UNIDENTIFIED_PEERS, free / UNIDENTIFIED_PEERS_SHARE / PER_UNIDENTIFIED_PEER);
        final long clients = free - PER_UNIDENTIFIED_PEER * unidentified;
        if (unidentified < 1) {
            throw new IOException("the system allows " + allowed + " open files (ulimit -n), and at least "
                    + (others + UNIDENTIFIED_PEERS_SHARE * PER_UNIDENTIFIED_PEER) + " are needed");
        }
        return new NetDescriptors((int) Math.min(Integer.MAX_VALUE, clients), (int) unidentified);
    }
}
