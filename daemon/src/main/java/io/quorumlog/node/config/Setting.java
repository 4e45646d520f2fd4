package io.quorumlog.node.config;

import io.quorumlog.codec.record.Level;
import java.util.Locale;

/** The settings: each a flag {@code --name value} and an environment variable {@code QUORUMLOG_NAME}; the flag wins. */
public enum Setting {
    NODE_ID("ID", null, "this member's id, 1 to 65535; one of those in cluster"),
    CLUSTER(
            "MEMBERS",
            null,
            "all members (at most 9), the same on each: 1=host:peerPort:clientPort,2=... (host: name, IPv4 or [IPv6]);"
                    + " where clients reach a member under another name than its peers do:"
                    + " 1=peerHost:peerPort/clientHost:clientPort,..."),
    DATA_DIR("DIR", "data", "this node's directory; made if missing, held by a lock"),
    EMPTY_DATA_DIR(
            "MODE",
            "accept",
            "accept (where data-dir holds no data, a new log begins) or refuse (its disk is taken to be missing, unless it"
                    + " holds an empty file NEW)"),
    BIND("ADDRESS", null, "address on which both ports listen, such as 0.0.0.0 (default: the member's own peer host)"),
    CLIENT_LISTEN(
            "PORT",
            null,
            "port on which this member listens for clients, if they reach it through another one, as with NAT or a container's"
                    + " published port (default: its client port in cluster)"),
    DURABILITY(
            "MODE",
            "fsync",
            "fsync (acknowledged entries survive power loss) or page-cache (they survive the death of processes)"),
    HEARTBEAT_MS("MS", "50", "leader's heartbeat interval, 1 to 60000"),
    ELECTION_TIMEOUT_MS(
            "MS",
            "300",
            "minimum election timeout, each is drawn from [1x, 2x); at least twice heartbeat-ms, at most 600000"),
    MAX_ENTRY_BYTES("BYTES", "1048576", "largest payload, 1 to 16777216"),
    RETAIN_BYTES(
            "BYTES",
            "0",
            "deletes the oldest entries when the log is larger, such as 10GB or 10GiB; at least 128MiB (0: off)"),
    RETAIN_MS("MS", "0", "deletes entries that are older, such as 12h or 7d; at least 1m (0: off)"),
    RETAIN_FREE_BYTES(
            "BYTES",
            "0",
            "deletes the oldest entries when the disk of any member has less free space, such as 5GB; must be set on all"
                    + " members (0: off)"),
    MAX_LEVEL(
            "LEVEL",
            Integer.toString(Level.NEWEST),
            "the highest level of formats to which this member agrees; 1 keeps the way back to the first release"),
    HTTP(
            "[HOST:]PORT",
            null,
            "port for GET /metrics and /health/live, /ready and /leader, on the address of bind unless it names a host"
                    + " (default: none); whoever reaches it may read these, but no entries"),
    TLS_CERT("FILE", null, "PEM file: this member's certificate and its intermediates"),
    TLS_KEY("FILE", null, "PEM file: that certificate's key, not encrypted"),
    TLS_CA("FILE", null, "PEM file: the certificates of those who sign members and clients"),
    TLS_CLIENTS("MODE", "off", "on the client port: off, both (each client speaks TLS or not) or only (all speak TLS)"),
    TLS_PEERS(
            "MODE",
            "off",
            "between members: off, both (TLS where the other one can) or only (nobody takes part without a member's"
                    + " certificate)"),
    USERS(
            "FILE",
            null,
            "file of the client port's users: a line each with name, read, append or admin, and the SHA-256 of the password"
                    + " (default: no users)"),
    ANONYMOUS(
            "WHO",
            null,
            "clients that are served without a password: any, local (on this machine) or none"
                    + " (default: any without users and tls-ca, else none)"),
    IDLE("MODE", "backoff", "backoff (blocks when there is nothing to do) or spin (busy-spins: lowest latency)"),
    TRACE(
            "FILE",
            null,
            "appends each action of Raft to this file, as a line of JSON, before it can have an effect (default: no trace);"
                    + " slows the node down, which stands still while the disk under the file hangs");

    /** What the names of all variables begin with. */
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

    /** The value if none is given; null if one must be given, or if it follows from other settings. */
    public String defaultValue() {
        return defaultValue;
    }

    /** What it means, and what is allowed. */
    public String description() {
        return description;
    }
}
