package io.quorumlog.node.config;

import io.quorumlog.auth.AccessPolicy;
import io.quorumlog.net.io.TlsMode;
import io.quorumlog.replica.ReplicaConfig;
import io.quorumlog.tls.TlsFiles;
import java.nio.file.Path;
import java.util.List;

/**
 * A node's settings, every one of them checked.
 *
 * @param nodeId this member's id, one of the cluster's
 * @param cluster all members
 * @param dataDir this node's directory; need not exist
 * @param isDataExpected whether a directory without data is refused, unless the operator has said there that it is new
 * @param bind address on which both ports listen; a name, or an address without brackets
 * @param bindSource which setting {@code bind} comes from and how it is written there, for messages
 * @param isBindNamed whether the operator named that very address: by {@code bind}, or in digits as the member's peer
 *     host
 * @param clientListenPort where it listens for clients; the port in {@code cluster} is the advertised one
 * @param isFsync whether an entry is acknowledged only when it is on stable storage
 * @param heartbeatMs leader's heartbeat interval
 * @param electionTimeoutMs minimum election timeout; at least twice {@code heartbeatMs}
 * @param maxEntryBytes largest payload
 * @param retained what of the log is kept
 * @param warnings about values that are allowed, but probably not meant
 * @param maxLevel the highest level to which this member agrees
 * @param http where probes and Prometheus are answered; null: nowhere
 * @param tls how the ports speak TLS
 * @param clients who is served on the client port
 * @param isSpinning whether the event loop never blocks
 * @param trace file that takes the trace of Raft's actions; null: there is none
 */
public record NodeConfig(
        int nodeId,
        ClusterSpec cluster,
        Path dataDir,
        boolean isDataExpected,
        String bind,
        String bindSource,
        boolean isBindNamed,
        int clientListenPort,
        boolean isFsync,
        int heartbeatMs,
        int electionTimeoutMs,
        int maxEntryBytes,
        ReplicaConfig.Retained retained,
        List<String> warnings,
        int maxLevel,
        HostPort http,
        Tls tls,
        Clients clients,
        boolean isSpinning,
        Path trace) {
    /** How the ports speak TLS. Where one does, there are a certificate and its key. */
    public record Tls(TlsFiles files, TlsMode clients, TlsMode peers) {
        public boolean isUsed() {
            return clients != TlsMode.OFF || peers != TlsMode.OFF;
        }
    }

    /**
     * Who is served on the client port.
     *
     * @param users the file of users; null: there is none
     * @param takesCertificates whether clients can be known by a certificate
     */
    public record Clients(Path users, AccessPolicy.Anonymous anonymous, boolean takesCertificates) {}

    static final int MAX_HEARTBEAT_MS = 60_000;
    public static final int MAX_ELECTION_TIMEOUT_MS = 600_000;
    /** Two files of the log, which always stay. */
    static final long LEAST_RETAIN_BYTES = 128L << 20;

    static final long LEAST_RETAIN_MS = 60_000;

    /** This member. */
    public ClusterSpec.Member self() {
        return cluster.member(nodeId);
    }
}
