package io.quorumlog.node.config;

import io.quorumlog.codec.record.Level;
import java.util.Locale;

/**
 * The daemon's settings. Each is a flag {@code --name value} and an environment variable {@code QUORUMLOG_NAME}. The
 * flag takes precedence.
 */
public enum Setting {
    NODE_ID("ID", null, "this member's ID, 1 to 65535; must be listed in cluster"),
    CLUSTER(
            "MEMBERS",
            null,
            "the member list (at most 9), identical on all members: 1=host:peerPort:clientPort,2=... (host: name,"
                    + " IPv4 or [IPv6]);"
                    + " if clients and peers use different host names for a member:"
                    + " 1=peerHost:peerPort/clientHost:clientPort,..."),
    JOIN(
            "BOOLEAN",
            "false",
            "true: never start a new cluster; the log decides who the members are, and cluster only says whom to"
                    + " contact. Needed on a new member, and on all members once they have changed"),
    DATA_DIR("DIR", "data", "the data directory; created if missing, and locked while in use"),
    EMPTY_DATA_DIR(
            "MODE",
            "accept",
            "what to do if data-dir has no data: accept (start a new log) or refuse (assume that the disk is not"
                    + " mounted, unless data-dir contains an empty file named NEW)"),
    BIND("ADDRESS", null, "address on which both ports listen, such as 0.0.0.0 (default: the member's own peer host)"),
    CLIENT_LISTEN(
            "PORT",
            null,
            "port to listen on for clients if it differs from the advertised port, as with NAT or a container's"
                    + " published port (default: its client port in cluster)"),
    DURABILITY(
            "MODE",
            "fsync",
            "fsync (acknowledged entries survive power loss) or page-cache (they survive process crashes)"),
    WRITE_MODE(
            "MODE",
            "mapped",
            "mapped (append through Chronicle Queue's memory mapping) or direct (write the same files with system calls,"
                    + " which is faster)"),
    HEARTBEAT_MS("MS", "50", "leader's heartbeat interval, 1 to 60000"),
    ELECTION_TIMEOUT_MS(
            "MS",
            "300",
            "minimum election timeout; each timeout is random, between 1 and 2 times this value; at least twice"
                    + " heartbeat-ms, at most 600000"),
    MAX_ENTRY_BYTES("BYTES", "1048576", "maximum payload size, 1 to 16777216"),
    TABLE_BYTES(
            "BYTES",
            null,
            "limit on the state of streams, and so on their number; 1MiB to 1GiB, and takes up to twice as much memory"
                    + " (default: 64MiB, or less if memory is scarce)"),
    RETAIN_BYTES(
            "BYTES",
            "0",
            "trims the oldest entries when the log is larger than this, such as 10GB or 10GiB; at least"
                    + " 128MiB (0: off)"),
    RETAIN_MS("MS", "0", "trims entries that are older than this, such as 12h or 7d; at least 1m (0: off)"),
    RETAIN_FREE_BYTES(
            "BYTES",
            "0",
            "trims the oldest entries when any member's disk has less free space than this, such as 5GB; must be"
                    + " set on all"
                    + " members (0: off)"),
    INITIAL_COMPACTION(
            "off|auto|on",
            "auto",
            "whether a new cluster reclaims the space of deleted messages: never, when a disk runs low, or always;"
                    + " the command COMPACTION changes it later"),
    GATHERING(
            "MODE",
            "auto",
            "on, off or auto: whether this node, as the leader, copies old messages that lie between those of other streams"
                    + " into packs, which read several times as fast but take more disk space; auto spares queues and small disks"),
    FORWARD(
            "MODE",
            "on",
            "on (forwards stream commands to the leader, and repeats them after a failover), off (answers NOTLEADER) or"
                    + " as-master (like on, and ROLE, HELLO and INFO say master on every node)"),
    READ_ONLY(
            "BOOLEAN",
            "false",
            "true: refuse changes, and run no expiry, retention, compaction or policy; for a single node with a restored backup"),
    MAX_LEVEL(
            "LEVEL",
            Integer.toString(Level.NEWEST),
            "the highest feature level that this member agrees to; 13 keeps a return to version 0.11 possible"),
    HTTP(
            "[HOST:]PORT",
            null,
            "port for GET /metrics and /health/live, /ready and /leader, on the bind address unless a host is"
                    + " given (default: none); has no authentication, and serves no entries"),
    TLS_CERT("FILE", null, "PEM file with this member's certificate and its intermediates"),
    TLS_KEY("FILE", null, "PEM file with the certificate's unencrypted private key"),
    TLS_CA("FILE", null, "PEM file with the CAs that issue member and client certificates"),
    TLS_CLIENTS("MODE", "off", "TLS on the client port: off, both (each client chooses) or only (TLS is required)"),
    TLS_PEERS(
            "MODE",
            "off",
            "TLS between members: off, both (TLS if the other member supports it) or only (TLS and a member"
                    + " certificate are required); must be set if users or tls-ca is set, or if the node listens"
                    + " beyond loopback"),
    USERS(
            "FILE",
            null,
            "users file for the client port; each line has a name, a role (read, append or admin) and the SHA-256"
                    + " hash of the password"
                    + " (default: no users)"),
    ANONYMOUS(
            "WHO",
            null,
            "clients that are served without a password: any, local (on this machine) or none"
                    + " (default: none if users or tls-ca is set, otherwise any on loopback; beyond loopback, one"
                    + " of the three settings is required)"),
    WARM_UP(
            "MODE",
            "on",
            "on (after its start, a voter runs jobs in memory for a few seconds, so that it is fast at once if it becomes"
                    + " the leader) or off"),
    IDLE("MODE", "backoff", "backoff (blocks when there is nothing to do) or spin (busy-spins: lowest latency)"),
    TRACE(
            "FILE",
            null,
            "appends each Raft action to this file as a JSON line before it takes effect (default: no trace);"
                    + " slows the node down, and stalls it if the file's disk hangs");

    static final String VARIABLE_PREFIX = "QUORUMLOG_";

    private final String valueName;
    private final String defaultValue;
    private final String description;

    Setting(final String valueName, final String defaultValue, final String description) {
        this.valueName = valueName;
        this.defaultValue = defaultValue;
        this.description = description;
    }

    /** The setting's name in flags and messages. */
    public String settingName() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public String flag() {
        return "--" + settingName();
    }

    public String environmentVariable() {
        return VARIABLE_PREFIX + name();
    }

    /** The placeholder for the value in the help. */
    public String valueName() {
        return valueName;
    }

    /** The default, or null if the setting has none or derives it from other settings. */
    public String defaultValue() {
        return defaultValue;
    }

    /** The help text: the setting's meaning and allowed values. */
    public String description() {
        return description;
    }
}
