package io.quorumlog.node.config;

import io.quorumlog.auth.AccessPolicy;
import io.quorumlog.codec.text.HostPort;
import io.quorumlog.connection.ForwardMode;
import io.quorumlog.log.Retained;
import io.quorumlog.net.io.TlsMode;
import io.quorumlog.raft.Membership;
import io.quorumlog.state.Compaction;
import io.quorumlog.tls.TlsFiles;
import java.nio.file.Path;
import java.util.Set;

/**
 * A node's validated settings.
 *
 * @param nodeId this member's ID, which is listed in {@code cluster}
 * @param cluster the configured members
 * @param isJoining whether this node never bootstraps a cluster
 * @param dataDir the data directory, which need not exist yet
 * @param isDataExpected whether a directory without data is refused unless the operator has marked it as new
 * @param bind the address on which both ports listen: a name, or an IP address without brackets
 * @param bindSource the setting and value that {@code bind} came from, for messages
 * @param isBindNamed whether the operator chose the address explicitly, through {@code bind} or an IP literal as the
 *     member's peer host
 * @param clientListenPort the port to listen on for clients; the port in {@code cluster} is the advertised one
 * @param isFsync whether an entry is acknowledged only after it is on stable storage
 * @param isMapped whether records are appended through Chronicle's memory mapping
 * @param heartbeatMs the leader's heartbeat interval
 * @param electionTimeoutMs the minimum election timeout; at least twice {@code heartbeatMs}
 * @param maxEntryBytes the maximum payload size
 * @param tableBytes the size of the replicated table at which streams may not grow; 0 if the memory decides
 * @param gathering how this node gathers scattered messages while it leads
 * @param isReadOnly whether this only member refuses changes, and makes none of its own
 * @param retained the retention limits
 * @param maxLevel the highest feature level that this member agrees to
 * @param http the address for health checks and metrics, or null if disabled
 * @param tls the TLS settings of both ports
 * @param clients the authentication settings of the client port
 * @param warmsUp whether a voter has the JVM compile a leader's code in advance
 * @param isSpinning whether the event loop busy-waits instead of blocking
 * @param trace the Raft trace file, or null if tracing is off
 * @param explicit the settings that a flag or a variable has set
 */
public record NodeConfig(
        int nodeId,
        ClusterSpec cluster,
        boolean isJoining,
        Path dataDir,
        boolean isDataExpected,
        String bind,
        String bindSource,
        boolean isBindExplicit,
        int clientListenPort,
        boolean isFsync,
        boolean isMapped,
        int heartbeatMs,
        int electionTimeoutMs,
        int maxEntryBytes,
        long tableBytes,
        Compaction initialCompaction,
        GatheringMode gathering,
        ForwardMode forwardMode,
        boolean isReadOnly,
        Retained retained,
        int maxLevel,
        HostPort http,
        Tls tls,
        Clients clients,
        boolean warmsUp,
        boolean isSpinning,
        Path trace,
        Set<Setting> explicit) {
    /** The TLS settings. If either port uses TLS, the certificate and key are set. */
    public record Tls(TlsFiles files, TlsMode clients, TlsMode peers) {
        public boolean isUsed() {
            return clients != TlsMode.OFF || peers != TlsMode.OFF;
        }
    }

    /**
     * The authentication settings of the client port.
     *
     * @param users the users file, or null if there is none
     * @param takesCertificates whether clients can authenticate with a certificate
     */
    public record Clients(Path users, AccessPolicy.Anonymous anonymous, boolean takesCertificates) {}

    static final int MAX_HEARTBEAT_MS = 60_000;
    public static final int MAX_ELECTION_TIMEOUT_MS = 600_000;
    /** The size of two log files, which retention always keeps. */
    static final long MIN_RETAIN_BYTES = 128L << 20;

    static final long MIN_RETAIN_MS = 60_000;

    public static final int MIN_TABLE_BYTES = 1 << 20;
    /** The list of the table's pages is on the heap, and takes up to 1% of this. */
    static final int MAX_TABLE_BYTES = 1 << 30;

    /** The membership that applies while the log is empty. */
    public Membership membership() {
        return isJoining ? Membership.joining(nodeId, cluster.membership().ids().toArray()) : cluster.membership();
    }

    /** Whether the operator has set a setting, even if only to its default. */
    public boolean isSet(final Setting setting) {
        return explicit.contains(setting);
    }

    /** This member. */
    public ClusterSpec.Member self() {
        return cluster.member(nodeId);
    }
}
