package io.quorumlog.node;

import io.quorumlog.auth.AccessPolicy;
import io.quorumlog.codec.record.Level;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.text.Spelling;
import io.quorumlog.net.TlsUse;
import io.quorumlog.replica.ReplicaConfig;
import io.quorumlog.tls.TlsFiles;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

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
record NodeConfig(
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
    record Tls(TlsFiles files, TlsUse clients, TlsUse peers) {
        boolean isUsed() {
            return clients != TlsUse.OFF || peers != TlsUse.OFF;
        }
    }

    /**
     * Who is served on the client port.
     *
     * @param users the file of users; null: there is none
     * @param takesCertificates whether clients can be known by a certificate
     */
    record Clients(Path users, AccessPolicy.Anonymous anonymous, boolean takesCertificates) {}

    static final int MAX_HEARTBEAT_MS = 60_000;
    static final int MAX_ELECTION_TIMEOUT_MS = 600_000;
    /** Two files of the log, which always stay. */
    static final long LEAST_RETAIN_BYTES = 128L << 20;

    static final long LEAST_RETAIN_MS = 60_000;

    // A smaller number without a unit was probably meant in another unit.
    private static final long PLAUSIBLE_RETAIN_MS = 3_600_000;
    private static final long PLAUSIBLE_FREE_BYTES = 64L << 20;

    /** How the program is called: from the archive that the build makes, or from a clone. */
    private static final String COMMAND = System.getProperty("java.class.path").endsWith("lib/quorumlog-daemon.jar")
            ? "bin/quorumlog-node"
            : "scripts/node";

    /** A letter that stands for a colon until help's lines are broken, so that no line ends within an address. */
    private static final char COLON = '\u02d0';

    private static final int HELP_COLUMNS = 80;

    /** This member. */
    ClusterSpec.Member self() {
        return cluster.member(nodeId);
    }

    /**
     * Reads the settings. Nothing is opened, looked up or touched.
     *
     * @param environment as of {@link System#getenv()}
     * @return the settings, or a text to print if one was asked for
     * @throws ConfigException names the setting, the value and what is allowed
     */
    static Parsed parse(final String[] arguments, final Map<String, String> environment, final String version) {
        final CommandLine commandLine = commandLine(version);
        final CommandLine.ParseResult flags;
        try {
            flags = commandLine.parseArgs(arguments);
        } catch (final CommandLine.UnmatchedArgumentException e) {
            throw unknown(e.getUnmatched());
        } catch (final CommandLine.OverwrittenOptionException e) {
            throw misused(e.getOverwritten(), "must be given only once");
        } catch (final CommandLine.MissingParameterException e) {
            throw misused(e.getMissing().get(0), needs(e.getMissing().get(0)));
        } catch (final CommandLine.ParameterException e) {
            // What is left is a value for a flag that takes none. All other values are taken as text, and we check
            // them.
            throw misused(e.getArgSpec(), "takes no value");
        }
        if (flags.isUsageHelpRequested()) {
            return new Parsed(null, null, usage(commandLine));
        }
        if (flags.isVersionHelpRequested()) {
            return new Parsed(null, null, "quorumlog " + version + System.lineSeparator());
        }
        final Reader reader = new Reader(flags, environment);
        final OfflineTask offline = OfflineFlags.read(flags, reader.dataDir());
        return offline != null ? new Parsed(null, offline, null) : new Parsed(reader.read(), null, null);
    }

    private static String usage(final CommandLine commandLine) {
        return commandLine.getUsageMessage(CommandLine.Help.Ansi.OFF).replace(COLON, ':');
    }

    /** What the command line asks for: a node, a look at its data, or a text to print. The two others are null. */
    record Parsed(NodeConfig config, OfflineTask offline, String text) {}

    private static ConfigException misused(final ArgSpec flag, final String rule) {
        return new ConfigException(((OptionSpec) flag).longestName(), rule + "; see --help");
    }

    private static String needs(final ArgSpec flag) {
        for (final Setting setting : Setting.values()) {
            if (setting.flag().equals(((OptionSpec) flag).longestName())) {
                return "needs a value: " + setting.description();
            }
        }
        return "needs two values, " + flag.paramLabel();
    }

    private static ConfigException unknown(final List<String> unmatched) {
        final StringBuilder allowed = new StringBuilder("unknown ");
        allowed.append(unmatched.get(0).startsWith("-") ? "flag" : "argument");
        final String meant = Spelling.closest(
                unmatched.get(0).replaceFirst("=.*", ""),
                Arrays.stream(Setting.values()).map(Setting::flag).toList());
        allowed.append(meant == null ? "" : "; did you mean " + meant + "?").append("; allowed are ");
        for (final Setting setting : Setting.values()) {
            allowed.append(setting.flag()).append(", ");
        }
        final String given = String.join(" ", unmatched);
        return new ConfigException(
                given.isEmpty() ? "''" : ConfigException.echo(given),
                allowed.append(OfflineFlags.VERIFY + ", " + OfflineFlags.DUMP + ", " + OfflineFlags.TRUST_COPY
                                + ", --help, --version")
                        .toString());
    }

    private static CommandLine commandLine(final String version) {
        final CommandSpec spec = CommandSpec.create().name(COMMAND);
        for (final Setting setting : Setting.values()) {
            final String byDefault = setting.defaultValue() == null ? "" : " (default: " + setting.defaultValue() + ")";
            spec.addOption(OptionSpec.builder(setting.flag())
                    .paramLabel(setting.valueName())
                    .type(String.class)
                    .description(escape(setting.description() + byDefault))
                    .build());
        }
        OfflineFlags.addTo(spec);
        spec.addOption(OptionSpec.builder("-h", "--help")
                .usageHelp(true)
                .description("print this and exit")
                .build());
        spec.addOption(OptionSpec.builder("-V", "--version")
                .versionHelp(true)
                .description("print the version and exit")
                .build());
        spec.usageMessage()
                .width(HELP_COLUMNS)
                .sortOptions(false)
                .customSynopsis(
                        COMMAND + " --node-id ID --cluster MEMBERS [--name value]...",
                        "       " + COMMAND + " --verify [--data-dir DIR]",
                        "       " + COMMAND + " --dump FROM TO [--data-dir DIR]")
                .description(
                        "Runs one member of a quorumlog cluster in the foreground. Each setting may also come from the"
                                + " environment: QUORUMLOG_NODE_ID for --node-id, and so on; the flag wins.",
                        "")
                .footer(
                        "",
                        "Exit status: 0 stopped by SIGTERM or SIGINT; 1 can't start or can't go on; 2 a wrong setting.",
                        "With --verify or --dump: 0 the data is whole; 1 it isn't, or a node runs on it; 3 can't print.",
                        "An example, a cluster of one:",
                        "  " + COMMAND + " --node-id 1 \\",
                        "      --cluster 1=127.0.0.1:5500:6500 --data-dir /tmp/log");
        // An @ or a quote in a value means itself.
        return new CommandLine(spec)
                .setExpandAtFiles(false)
                .setTrimQuotes(false)
                .setInterpolateVariables(false)
                .setUsageHelpAutoWidth(true);
    }

    /** Descriptions are format strings to picocli. */
    private static String escape(final String text) {
        return text.replace("%", "%%").replace(':', COLON);
    }

    /** Takes each setting from where it was given. */
    private static final class Reader {
        private final Map<Setting, String> values = new EnumMap<>(Setting.class);
        private final Map<Setting, String> sources = new EnumMap<>(Setting.class);

        Reader(final CommandLine.ParseResult flags, final Map<String, String> environment) {
            for (final Setting setting : Setting.values()) {
                final String flag = flags.matchedOptionValue(setting.flag(), null);
                final String variable = environment.get(setting.environmentVariable());
                final boolean isFromEnvironment = flag == null && variable != null;
                values.put(setting, flag != null ? flag : variable != null ? variable : setting.defaultValue());
                sources.put(
                        setting,
                        isFromEnvironment
                                ? setting.settingName() + " (" + setting.environmentVariable() + ")"
                                : setting.settingName());
            }
        }

        NodeConfig read() {
            for (final Setting setting : Setting.values()) {
                checkLetters(setting);
            }
            final int nodeId = number(Setting.NODE_ID, 1, ClusterSpec.MAX_ID);
            final ClusterSpec cluster = ClusterSpec.parse(sources.get(Setting.CLUSTER), required(Setting.CLUSTER));
            final ClusterSpec.Member self = cluster.member(nodeId);
            if (self == null) {
                final String ids = cluster.members().stream()
                        .map(member -> Integer.toString(member.id()))
                        .reduce((left, right) -> left + ", " + right)
                        .orElseThrow();
                throw wrong(Setting.NODE_ID, "is not among the members of cluster; allowed here: " + ids);
            }
            final int heartbeatMs = number(Setting.HEARTBEAT_MS, Units.DURATION, 1, MAX_HEARTBEAT_MS);
            final int electionTimeoutMs =
                    number(Setting.ELECTION_TIMEOUT_MS, Units.DURATION, 2, MAX_ELECTION_TIMEOUT_MS);
            if (electionTimeoutMs < 2 * heartbeatMs) {
                throw wrong(
                        Setting.ELECTION_TIMEOUT_MS,
                        "must be at least twice heartbeat-ms (" + heartbeatMs + "); try " + 6 * heartbeatMs);
            }
            return new NodeConfig(
                    nodeId,
                    cluster,
                    dataDir(),
                    choice(Setting.EMPTY_DATA_DIR, "accept", "refuse") == 1,
                    bind(self),
                    bindSource(self),
                    values.get(Setting.BIND) != null
                            || HostPort.isAddress(self.peer().host()),
                    clientListenPort(self),
                    choice(Setting.DURABILITY, "fsync", "page-cache") == 0,
                    heartbeatMs,
                    electionTimeoutMs,
                    number(Setting.MAX_ENTRY_BYTES, Units.SIZE, 1, LogRecord.MAX_PAYLOAD_BYTES),
                    new ReplicaConfig.Retained(
                            limit(Setting.RETAIN_BYTES, Units.SIZE, LEAST_RETAIN_BYTES),
                            limit(Setting.RETAIN_MS, Units.DURATION, LEAST_RETAIN_MS),
                            limit(Setting.RETAIN_FREE_BYTES, Units.SIZE, 1)),
                    warnings(),
                    number(Setting.MAX_LEVEL, Level.FIRST, Level.NEWEST),
                    http(self),
                    tls(),
                    clients(),
                    choice(Setting.IDLE, "backoff", "spin") == 1,
                    values.get(Setting.TRACE) == null ? null : path(Setting.TRACE, "a file"));
        }

        private String required(final Setting setting) {
            final String value = values.get(setting);
            if (value == null) {
                throw new ConfigException(
                        setting.settingName() + " is missing",
                        "give " + setting.flag() + " or " + setting.environmentVariable() + ": "
                                + setting.description());
            }
            return value;
        }

        private int number(final Setting setting, final int min, final int max) {
            return inRange(setting, WholeNumber.parse(required(setting)), min, max);
        }

        private int number(final Setting setting, final Units units, final int min, final int max) {
            return inRange(setting, units.parse(required(setting)), min, max);
        }

        private int inRange(final Setting setting, final long number, final int min, final int max) {
            if (number < min || number > max) {
                throw wrong(setting, "must be a whole number from " + min + " to " + max);
            }
            return (int) number;
        }

        /** A number that is 0 where there is no limit. */
        private long limit(final Setting setting, final Units units, final long least) {
            final long number = units.parse(required(setting));
            if (number != 0 && number < least) {
                throw wrong(
                        setting,
                        "must be 0, or a whole number of at least " + least + ", or " + units.example()
                                + " that is no smaller");
            }
            return number;
        }

        private List<String> warnings() {
            final List<String> warnings = new ArrayList<>();
            final long ms = WholeNumber.parse(required(Setting.RETAIN_MS));
            if (ms > 0 && ms < PLAUSIBLE_RETAIN_MS) {
                warnings.add("retain-ms=" + ms + " is only " + ms / 1000 + " seconds; if you meant another unit, write "
                        + Units.DURATION.example());
            }
            final long bytes = WholeNumber.parse(required(Setting.RETAIN_FREE_BYTES));
            if (bytes > 0 && bytes < PLAUSIBLE_FREE_BYTES) {
                warnings.add("retain-free-bytes=" + bytes + " is only " + bytes
                        + " bytes; if you meant another unit, write " + Units.SIZE.example());
            }
            return warnings;
        }

        /** @return the value's place among those that are allowed */
        private int choice(final Setting setting, final String... allowed) {
            final int choice = List.of(allowed).indexOf(required(setting));
            if (choice < 0) {
                final int last = allowed.length - 1;
                throw wrong(
                        setting,
                        "must be " + String.join(", ", List.of(allowed).subList(0, last)) + " or " + allowed[last]);
            }
            return choice;
        }

        /** Refuses what nobody sees, and what would be part of a name or number all the same. */
        private void checkLetters(final Setting setting) {
            final String value = values.get(setting);
            for (int i = 0; value != null && i < value.length(); i++) {
                if (!Character.isISOControl(value.charAt(i))) {
                    continue;
                }
                throw wrong(
                        setting,
                        value.charAt(i) == '\r' && i + 1 == value.length()
                                ? "ends with a carriage return, as a line of a file made on Windows does; take it away"
                                : "holds the control character U+%04X, here shown as ?; take it away"
                                        .formatted((int) value.charAt(i)));
            }
        }

        private Path dataDir() {
            checkLetters(Setting.DATA_DIR);
            return path(Setting.DATA_DIR, "a directory");
        }

        private Path path(final Setting setting, final String what) {
            final String value = required(setting);
            try {
                if (!value.isEmpty()) {
                    return Path.of(value);
                }
            } catch (final InvalidPathException impossible) {
                // Refused below.
            }
            throw wrong(setting, "must be the name of " + what);
        }

        private String bind(final ClusterSpec.Member self) {
            final String value = values.get(Setting.BIND);
            if (value == null) {
                return self.peer().host();
            }
            final String host = HostPort.withoutBrackets(value);
            if (!HostPort.isHost(host)) {
                throw wrong(Setting.BIND, "must be a name or an IPv4 or IPv6 address, without a port");
            }
            return host;
        }

        private int clientListenPort(final ClusterSpec.Member self) {
            if (values.get(Setting.CLIENT_LISTEN) == null) {
                return self.client().port();
            }
            final int port = number(Setting.CLIENT_LISTEN, 1, ClusterSpec.MAX_PORT);
            if (port == self.peer().port()) {
                throw wrong(Setting.CLIENT_LISTEN, "is this member's peer port; they must differ");
            }
            return port;
        }

        private HostPort http(final ClusterSpec.Member self) {
            final String value = values.get(Setting.HTTP);
            if (value == null) {
                return null;
            }
            final int colon = value.lastIndexOf(':');
            final long port = WholeNumber.parse(value.substring(colon + 1));
            final String named = colon < 0 ? null : value.substring(0, colon);
            final String host = colon < 0 ? bind(self) : HostPort.withoutBrackets(named);
            final boolean isBare = colon >= 0 && host.indexOf(':') >= 0 && host.equals(named);
            if (port < 1 || port > ClusterSpec.MAX_PORT || isBare || !HostPort.isHost(host)) {
                throw wrong(Setting.HTTP, "must be PORT or HOST:PORT, such as 7500 or 127.0.0.1:7500");
            }
            return new HostPort(host, (int) port);
        }

        private Path file(final Setting setting) {
            return values.get(setting) == null ? null : path(setting, "a file");
        }

        private Tls tls() {
            final TlsFiles files = new TlsFiles(file(Setting.TLS_CERT), file(Setting.TLS_KEY), file(Setting.TLS_CA));
            if (files.cert() != null && files.key() == null) {
                throw wrong(Setting.TLS_CERT, "needs tls-key, too");
            }
            if (files.key() != null && files.cert() == null) {
                throw wrong(Setting.TLS_KEY, "needs tls-cert, too");
            }
            final TlsUse clients = TlsUse.values()[choice(Setting.TLS_CLIENTS, "off", "both", "only")];
            if (clients != TlsUse.OFF && files.cert() == null) {
                throw wrong(Setting.TLS_CLIENTS, "needs tls-cert and tls-key");
            }
            final TlsUse peers = TlsUse.values()[choice(Setting.TLS_PEERS, "off", "both", "only")];
            if (peers != TlsUse.OFF && (files.cert() == null || files.ca() == null)) {
                throw wrong(Setting.TLS_PEERS, "needs tls-cert, tls-key and tls-ca");
            }
            return new Tls(files, clients, peers);
        }

        private Clients clients() {
            final Path users = file(Setting.USERS);
            final boolean hasSigners = values.get(Setting.TLS_CA) != null;
            final boolean takesCertificates =
                    hasSigners && !values.get(Setting.TLS_CLIENTS).equals("off");
            final boolean isUnguarded = users == null && !hasSigners;
            final AccessPolicy.Anonymous anonymous;
            if (values.get(Setting.ANONYMOUS) == null) {
                anonymous = isUnguarded ? AccessPolicy.Anonymous.ANY : AccessPolicy.Anonymous.NONE;
            } else {
                anonymous = AccessPolicy.Anonymous.values()[choice(Setting.ANONYMOUS, "any", "local", "none")];
            }
            if (isUnguarded && anonymous == AccessPolicy.Anonymous.NONE) {
                throw wrong(Setting.ANONYMOUS, "nobody could log in; set users or tls-ca, too");
            }
            if (users == null && !takesCertificates && anonymous == AccessPolicy.Anonymous.NONE) {
                throw wrong(
                        Setting.TLS_CA,
                        "guards the client port, too, at which nobody could log in while tls-clients is off; set"
                                + " tls-clients=both, or users, or anonymous=any");
            }
            return new Clients(users, anonymous, takesCertificates);
        }

        private String bindSource(final ClusterSpec.Member self) {
            final String value = values.get(Setting.BIND);
            return value == null
                    ? sources.get(Setting.CLUSTER) + " (" + self.id() + "=" + self.peer() + ")"
                    : sources.get(Setting.BIND) + "=" + ConfigException.echo(value);
        }

        private ConfigException wrong(final Setting setting, final String allowed) {
            return new ConfigException(sources.get(setting) + "=" + ConfigException.echo(values.get(setting)), allowed);
        }
    }
}
