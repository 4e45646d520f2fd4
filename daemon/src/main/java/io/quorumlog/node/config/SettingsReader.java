package io.quorumlog.node.config;

import io.quorumlog.auth.AccessPolicy;
import io.quorumlog.codec.record.Level;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.text.HostPort;
import io.quorumlog.connection.ForwardMode;
import io.quorumlog.log.Retained;
import io.quorumlog.net.io.TlsMode;
import io.quorumlog.state.Compaction;
import io.quorumlog.tls.TlsFiles;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine;

/** Reads each setting from its flag, its environment variable or its default, and validates it. */
public final class SettingsReader {
    // A smaller number without a unit was probably meant in another unit.
    private static final long PLAUSIBLE_RETAIN_MS = 3_600_000;
    private static final long PLAUSIBLE_FREE_BYTES = 64L << 20;

    private final Map<Setting, String> values = new EnumMap<>(Setting.class);
    private final Map<Setting, String> sources = new EnumMap<>(Setting.class);
    private final Set<Setting> explicit = EnumSet.noneOf(Setting.class);

    public SettingsReader(final CommandLine.ParseResult flags, final Map<String, String> environment) {
        for (final Setting setting : Setting.values()) {
            final String flag = flags.matchedOptionValue(setting.flag(), null);
            final String variable = environment.get(setting.environmentVariable());
            final boolean isFromEnvironment = flag == null && variable != null;
            values.put(setting, flag != null ? flag : variable != null ? variable : setting.defaultValue());
            if (flag != null || variable != null) {
                explicit.add(setting);
            }
            sources.put(
                    setting,
                    isFromEnvironment
                            ? setting.settingName() + " (" + setting.environmentVariable() + ")"
                            : setting.settingName());
        }
    }

    public NodeConfig read() {
        for (final Setting setting : Setting.values()) {
            rejectControlCharacters(setting);
        }
        final int nodeId = number(Setting.NODE_ID, 1, ClusterSpec.MAX_ID);
        final ClusterSpec cluster = ClusterSpec.parse(sources.get(Setting.CLUSTER), required(Setting.CLUSTER));
        final ClusterSpec.Member self = cluster.member(nodeId);
        if (self == null) {
            final String ids = cluster.members().stream()
                    .map(member -> Integer.toString(member.id()))
                    .reduce((left, right) -> left + ", " + right)
                    .orElseThrow();
            throw invalid(Setting.NODE_ID, "is not among the members of cluster; valid IDs: " + ids);
        }
        final int heartbeatMs = number(Setting.HEARTBEAT_MS, Units.DURATION, 1, NodeConfig.MAX_HEARTBEAT_MS);
        final int electionTimeoutMs =
                number(Setting.ELECTION_TIMEOUT_MS, Units.DURATION, 2, NodeConfig.MAX_ELECTION_TIMEOUT_MS);
        if (electionTimeoutMs < 2 * heartbeatMs) {
            throw invalid(
                    Setting.ELECTION_TIMEOUT_MS,
                    "must be at least twice heartbeat-ms (" + heartbeatMs + "); try " + 6 * heartbeatMs);
        }
        requireUnit(Setting.RETAIN_MS, PLAUSIBLE_RETAIN_MS, "s", "ms");
        requireUnit(Setting.RETAIN_FREE_BYTES, PLAUSIBLE_FREE_BYTES, "GB", "B");
        return new NodeConfig(
                nodeId,
                cluster,
                choice(Setting.JOIN, "false", "true") == 1,
                dataDir(),
                choice(Setting.EMPTY_DATA_DIR, "accept", "refuse") == 1,
                bind(self),
                bindSource(self),
                values.get(Setting.BIND) != null
                        || HostPort.isIpLiteral(self.peer().host()),
                clientListenPort(self),
                choice(Setting.DURABILITY, "fsync", "page-cache") == 0,
                choice(Setting.WRITE_MODE, "mapped", "direct") == 0,
                heartbeatMs,
                electionTimeoutMs,
                number(Setting.MAX_ENTRY_BYTES, Units.SIZE, 1, LogRecord.MAX_PAYLOAD_BYTES),
                tableBytes(),
                List.of(Compaction.OFF, Compaction.AUTO, Compaction.ON)
                        .get(choice(Setting.INITIAL_COMPACTION, "off", "auto", "on")),
                GatheringMode.values()[choice(Setting.GATHERING, "auto", "on", "off")],
                List.of(ForwardMode.ON, ForwardMode.OFF, ForwardMode.AS_MASTER)
                        .get(choice(Setting.FORWARD, "on", "off", "as-master")),
                isReadOnly(cluster),
                new Retained(
                        limit(Setting.RETAIN_BYTES, Units.SIZE, NodeConfig.MIN_RETAIN_BYTES),
                        limit(Setting.RETAIN_MS, Units.DURATION, NodeConfig.MIN_RETAIN_MS),
                        limit(Setting.RETAIN_FREE_BYTES, Units.SIZE, 1)),
                maxLevel(),
                http(self),
                tls(),
                clients(),
                choice(Setting.WARM_UP, "on", "off") == 0,
                choice(Setting.IDLE, "backoff", "spin") == 1,
                values.get(Setting.TRACE) == null ? null : path(Setting.TRACE, "a file"),
                Set.copyOf(explicit));
    }

    private int maxLevel() {
        final long level = WholeNumber.parse(required(Setting.MAX_LEVEL));
        if (level >= Level.FIRST && level < Level.OLDEST) {
            throw invalid(
                    Setting.MAX_LEVEL,
                    "this version raises a cluster to level " + Level.OLDEST + ", which can't be undone; set at least "
                            + Level.OLDEST + " or remove the setting, or keep the older version");
        }
        return inRange(Setting.MAX_LEVEL, level, Level.OLDEST, Level.NEWEST);
    }

    private boolean isReadOnly(final ClusterSpec cluster) {
        final boolean isReadOnly = choice(Setting.READ_ONLY, "false", "true") == 1;
        if (isReadOnly && cluster.members().size() > 1) {
            throw invalid(Setting.READ_ONLY, "is only for a cluster of one member, such as a restored backup");
        }
        return isReadOnly;
    }

    private long tableBytes() {
        return values.get(Setting.TABLE_BYTES) == null
                ? 0
                : number(Setting.TABLE_BYTES, Units.SIZE, NodeConfig.MIN_TABLE_BYTES, NodeConfig.MAX_TABLE_BYTES);
    }

    private String required(final Setting setting) {
        final String value = values.get(setting);
        if (value == null) {
            throw new ConfigException(
                    setting.settingName() + " is missing",
                    "give " + setting.flag() + " or " + setting.environmentVariable() + ": " + setting.description());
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
            throw invalid(setting, "must be a whole number from " + min + " to " + max);
        }
        return (int) number;
    }

    /** Parses a retention limit, where 0 means unlimited. */
    private long limit(final Setting setting, final Units units, final long min) {
        final long number = units.parse(required(setting));
        if (number != 0 && number < min) {
            throw invalid(
                    setting,
                    "must be 0, or a whole number of at least " + min + ", or " + units.example()
                            + " that is at least as large");
        }
        return number;
    }

    /** Refuses a number without a unit that is so small that it was probably meant in another unit. */
    private void requireUnit(final Setting setting, final long plausible, final String otherUnit, final String unit) {
        final long number = WholeNumber.parse(required(setting));
        if (number > 0 && number < plausible) {
            throw invalid(
                    setting,
                    "needs a unit, because a number below " + plausible + " may be meant in another one; write, for"
                            + " example, " + number + otherUnit + " or " + number + unit);
        }
    }

    /** Returns the position of the setting's value in {@code allowed}. */
    private int choice(final Setting setting, final String... allowed) {
        final int choice = List.of(allowed).indexOf(required(setting));
        if (choice < 0) {
            final int last = allowed.length - 1;
            throw invalid(
                    setting,
                    "must be " + String.join(", ", List.of(allowed).subList(0, last)) + " or " + allowed[last]);
        }
        return choice;
    }

    /** Rejects control characters, which are invisible but would become part of a name or number. */
    private void rejectControlCharacters(final Setting setting) {
        final String value = values.get(setting);
        for (int i = 0; value != null && i < value.length(); i++) {
            if (!Character.isISOControl(value.charAt(i))) {
                continue;
            }
            throw invalid(
                    setting,
                    value.charAt(i) == '\r' && i + 1 == value.length()
                            ? "ends with a carriage return, probably from a file with Windows line endings; remove it"
                            : "contains the control character U+%04X, shown here as ?; remove it"
                                    .formatted((int) value.charAt(i)));
        }
    }

    /** Returns the {@code cluster} setting, or null if it is not set. */
    public ClusterSpec clusterIfSet() {
        rejectControlCharacters(Setting.CLUSTER);
        final String value = values.get(Setting.CLUSTER);
        return value == null ? null : ClusterSpec.parse(sources.get(Setting.CLUSTER), value);
    }

    public Path dataDir() {
        rejectControlCharacters(Setting.DATA_DIR);
        return path(Setting.DATA_DIR, "a directory");
    }

    private Path path(final Setting setting, final String what) {
        final String value = required(setting);
        try {
            if (!value.isEmpty()) {
                return Path.of(value);
            }
        } catch (final InvalidPathException impossible) {
            // Rejected below.
        }
        throw invalid(setting, "must be the name of " + what);
    }

    private String bind(final ClusterSpec.Member self) {
        final String value = values.get(Setting.BIND);
        if (value == null) {
            return self.peer().host();
        }
        final boolean isBareIpv6 = value.contains(":") && !value.startsWith("[");
        final HostPort address = HostPort.parse((isBareIpv6 ? "[" + value + "]" : value) + ":1");
        if (address == null) {
            throw invalid(Setting.BIND, "must be a name or an IPv4 or IPv6 address, without a port");
        }
        return address.host();
    }

    private int clientListenPort(final ClusterSpec.Member self) {
        if (values.get(Setting.CLIENT_LISTEN) == null) {
            return self.client().port();
        }
        final int port = number(Setting.CLIENT_LISTEN, 1, HostPort.MAX_PORT);
        if (port == self.peer().port()) {
            throw invalid(Setting.CLIENT_LISTEN, "is this member's peer port; they must differ");
        }
        return port;
    }

    private HostPort http(final ClusterSpec.Member self) {
        final String value = values.get(Setting.HTTP);
        if (value == null) {
            return null;
        }
        final long port = WholeNumber.parse(value);
        final HostPort address =
                port >= 1 && port <= HostPort.MAX_PORT ? new HostPort(bind(self), (int) port) : HostPort.parse(value);
        if (address == null) {
            throw invalid(Setting.HTTP, "must be PORT or HOST:PORT, such as 7500 or 127.0.0.1:7500");
        }
        return address;
    }

    private Path file(final Setting setting) {
        return values.get(setting) == null ? null : path(setting, "a file");
    }

    private NodeConfig.Tls tls() {
        final TlsFiles files = new TlsFiles(file(Setting.TLS_CERT), file(Setting.TLS_KEY), file(Setting.TLS_CA));
        if (files.cert() != null && files.key() == null) {
            throw invalid(Setting.TLS_CERT, "also needs tls-key");
        }
        if (files.key() != null && files.cert() == null) {
            throw invalid(Setting.TLS_KEY, "also needs tls-cert");
        }
        final TlsMode clients = TlsMode.values()[choice(Setting.TLS_CLIENTS, "off", "both", "only")];
        if (clients != TlsMode.OFF && files.cert() == null) {
            throw invalid(Setting.TLS_CLIENTS, "needs tls-cert and tls-key");
        }
        final TlsMode peers = TlsMode.values()[choice(Setting.TLS_PEERS, "off", "both", "only")];
        if (peers != TlsMode.OFF && (files.cert() == null || files.ca() == null)) {
            throw invalid(Setting.TLS_PEERS, "needs tls-cert, tls-key and tls-ca");
        }
        return new NodeConfig.Tls(files, clients, peers);
    }

    private NodeConfig.Clients clients() {
        final Path users = file(Setting.USERS);
        final boolean hasCa = values.get(Setting.TLS_CA) != null;
        final boolean takesCertificates =
                hasCa && !values.get(Setting.TLS_CLIENTS).equals("off");
        final boolean hasNoAuthentication = users == null && !hasCa;
        final AccessPolicy.Anonymous anonymous;
        if (values.get(Setting.ANONYMOUS) == null) {
            anonymous = hasNoAuthentication ? AccessPolicy.Anonymous.ANY : AccessPolicy.Anonymous.NONE;
        } else {
            anonymous = AccessPolicy.Anonymous.values()[choice(Setting.ANONYMOUS, "any", "local", "none")];
        }
        if (hasNoAuthentication && anonymous == AccessPolicy.Anonymous.NONE) {
            throw invalid(Setting.ANONYMOUS, "no client could log in; also set users or tls-ca");
        }
        return new NodeConfig.Clients(users, anonymous, takesCertificates);
    }

    private String bindSource(final ClusterSpec.Member self) {
        final String value = values.get(Setting.BIND);
        return value == null
                ? sources.get(Setting.CLUSTER) + " (" + self.id() + "=" + self.peer() + ")"
                : sources.get(Setting.BIND) + "=" + ConfigException.echo(value);
    }

    private ConfigException invalid(final Setting setting, final String allowed) {
        return new ConfigException(sources.get(setting) + "=" + ConfigException.echo(values.get(setting)), allowed);
    }
}
