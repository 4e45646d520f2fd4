package io.quorumlog.net;

import com.sun.management.UnixOperatingSystemMXBean;
import io.quorumlog.net.io.NetLimits;
import java.io.IOException;
import java.lang.management.ManagementFactory;

/**
 * How the descriptors that the system allows are shared out. Clients never get those that the members' connections and
 * the log's files need. So even during a flood of connections peers can come back, the log can begin new files, and
 * nothing fails for lack of a descriptor.
 *
 * @param clients most connections of clients; further ones wait in the kernel's queue
 * @param strangers most connections on the peer port that have not greeted, and most that are accepted there in a turn
 */
record NetDescriptors(int clients, int strangers) {
    /**
     * For the log's files, of which some are open at a time, directories being forced, name lookups, and files that the
     * JVM reads.
     */
    private static final int FILES = 48;

    /** The port for probes and Prometheus, and its connections. */
    private static final int HTTP = 1 + HttpPort.MOST_CONNECTIONS;

    /** A connection that is up, and one that replaces it. */
    private static final int PER_PEER = 2;

    /**
     * A closed connection frees its descriptor only at the selector's next call. Until then as many more may be
     * accepted.
     */
    private static final int PER_STRANGER = 2;

    private static final int STRANGERS_SHARE = 4;

    /** @throws IOException in one line, if there are too few */
    static NetDescriptors of(final int peers) throws IOException {
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system) {
            return of(peers, system.getMaxFileDescriptorCount(), system.getOpenFileDescriptorCount());
        }
        return of(peers, Integer.MAX_VALUE, 0);
    }

    static NetDescriptors of(final int peers, final long allowed, final long open) throws IOException {
        final long others = open + FILES + HTTP + (long) PER_PEER * peers;
        final long free = allowed - others;
        final long strangers = Math.min(NetLimits.MAX_STRANGERS, free / STRANGERS_SHARE / PER_STRANGER);
        final long clients = free - PER_STRANGER * strangers;
        if (strangers < 1) {
            throw new IOException("the system allows " + allowed + " open files (ulimit -n), and at least "
                    + (others + STRANGERS_SHARE * PER_STRANGER) + " are needed");
        }
        return new NetDescriptors((int) Math.min(Integer.MAX_VALUE, clients), (int) strangers);
    }
}
