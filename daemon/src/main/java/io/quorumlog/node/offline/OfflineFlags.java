package io.quorumlog.node.offline;

import io.quorumlog.codec.text.TimeText;
import io.quorumlog.node.config.ConfigException;
import io.quorumlog.node.config.NodeConfig;
import io.quorumlog.node.config.Setting;
import io.quorumlog.node.config.SettingsReader;
import io.quorumlog.node.config.WholeNumber;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The flags that run an offline task on the data directory instead of starting the node. */
public final class OfflineFlags {
    public static final String VERIFY = "--verify";
    public static final String DUMP = "--dump";
    static final String WHOLE = "--whole";
    public static final String TRUST_COPY = "--trust-copy";
    public static final String SURVIVOR = "--survivor";
    static final String CLUSTER_ID = "--cluster-id";
    public static final String RESTORE = "--restore";
    static final String BEFORE = "--before";
    static final String LIST = "--list";
    static final String NO_EXPIRY = "--no-expiry";

    private OfflineFlags() {}

    public static void addTo(final CommandSpec spec) {
        spec.addOption(OptionSpec.builder(VERIFY)
                .description("check all data of a stopped node, print a summary or the damage found, and exit;"
                        + " read-only, and takes no setting except data-dir")
                .build());
        spec.addOption(OptionSpec.builder(DUMP)
                .paramLabel("FROM TO")
                .hideParamSyntax(true)
                .arity("2")
                .type(String[].class)
                .description("like --verify, but print the entries from index FROM to index TO, one per line")
                .build());
        spec.addOption(OptionSpec.builder(WHOLE)
                .description("with " + DUMP + ": print each payload in full, not just the first "
                        + EntryFormatter.MAX_SHOWN_BYTES + " bytes")
                .build());
        spec.addOption(OptionSpec.builder(TRUST_COPY)
                .description("declare that a stopped node's copied data is the newest that exists, so that the member"
                        + " counts as if it had never lost data; use when members are permanently lost")
                .build());
        spec.addOption(OptionSpec.builder(SURVIVOR)
                .description(
                        "after a majority is permanently lost: make a new cluster whose only member is this stopped"
                                + " node; shows what may be lost and asks first; takes no setting except data-dir and cluster")
                .build());
        spec.addOption(OptionSpec.builder(CLUSTER_ID)
                .paramLabel("ID")
                .type(String.class)
                .description("with " + SURVIVOR + ": confirm with the old cluster's ID instead of typing it")
                .build());
        spec.addOption(OptionSpec.builder(RESTORE)
                .paramLabel("DIR")
                .type(String.class)
                .description(
                        "make the first member of a new cluster from this backup; takes node-id, cluster and an empty data-dir")
                .build());
        spec.addOption(OptionSpec.builder(BEFORE)
                .paramLabel("POINT")
                .type(String.class)
                .description("with " + RESTORE + ": stop before an index, an ISO 8601 time, or a time ago such as 10m")
                .build());
        spec.addOption(OptionSpec.builder(NO_EXPIRY)
                .description("with " + RESTORE + ": clear all expiry times, MAXAGE and SCHEDULE")
                .build());
        spec.addOption(OptionSpec.builder(LIST)
                .description("with " + RESTORE + ": only list the possible points, and where streams were deleted")
                .build());
    }

    /**
     * Returns the requested task, or null if the node should run.
     *
     * @throws ConfigException if the flags are invalid; names the flag, its value and what is allowed
     */
    public static OfflineTask read(final CommandLine.ParseResult flags, final SettingsReader settings) {
        final Path dataDir = settings.dataDir();
        requireTask(flags, WHOLE, DUMP);
        requireTask(flags, CLUSTER_ID, SURVIVOR);
        Stream.of(BEFORE, LIST, NO_EXPIRY).forEach(option -> requireTask(flags, option, RESTORE));
        final List<String> tasks = Stream.of(RESTORE, SURVIVOR, TRUST_COPY, VERIFY, DUMP)
                .filter(flags::hasMatchedOption)
                .toList();
        if (tasks.isEmpty()) {
            return null;
        }
        final String task = tasks.get(0);
        if (tasks.size() > 1) {
            throw new ConfigException(task, "can't be combined with " + tasks.get(tasks.size() - 1));
        }
        if (task.equals(RESTORE)) {
            return restore(flags, settings);
        }
        checkSettings(flags, task);
        return switch (task) {
            case SURVIVOR ->
                new Survivor(dataDir, settings.clusterIfSet(), flags.matchedOptionValue(CLUSTER_ID, null), System.in);
            case TRUST_COPY -> new TrustCopy(dataDir);
            case VERIFY -> new OfflineTask.Verify(dataDir);
            default -> dump(dataDir, flags.matchedOptionValue(DUMP, null), flags.hasMatchedOption(WHOLE));
        };
    }

    /** It accepts all settings, so that the node's usual command line works. */
    private static OfflineTask restore(final CommandLine.ParseResult flags, final SettingsReader settings) {
        final Path backup = Path.of(flags.matchedOptionValue(RESTORE, ""));
        if (backup.toString().isEmpty()) {
            throw new ConfigException(RESTORE, "needs the backup's directory, not an empty argument");
        }
        if (flags.hasMatchedOption(LIST)) {
            return new BackupList(backup);
        }
        final String before = flags.matchedOptionValue(BEFORE, Long.toString(Restore.END));
        final Instant time = TimeText.parse(before, Instant.now());
        if (time == null && WholeNumber.parse(before) == WholeNumber.NONE) {
            throw new ConfigException(
                    BEFORE + " " + ConfigException.echo(before), "must be an index, " + TimeText.EXPECTED);
        }
        final NodeConfig config = settings.read();
        return new Restore(
                config.dataDir(),
                backup,
                time == null ? WholeNumber.parse(before) : Restore.END,
                time == null ? Restore.END : time.toEpochMilli(),
                flags.hasMatchedOption(NO_EXPIRY),
                config.self().id(),
                config.cluster());
    }

    private static void requireTask(final CommandLine.ParseResult flags, final String option, final String task) {
        if (flags.hasMatchedOption(option) && !flags.hasMatchedOption(task)) {
            throw new ConfigException(option, "can only be used with " + task);
        }
    }

    private static void checkSettings(final CommandLine.ParseResult flags, final String task) {
        final boolean takesCluster = task.equals(SURVIVOR);
        for (final Setting setting : Setting.values()) {
            final boolean isAllowed = setting == Setting.DATA_DIR || takesCluster && setting == Setting.CLUSTER;
            if (!isAllowed && flags.hasMatchedOption(setting.flag())) {
                throw new ConfigException(
                        setting.flag(),
                        "has no meaning with " + task
                                + (takesCluster
                                        ? "; the only settings allowed are " + Setting.CLUSTER.flag() + " and "
                                        : "; the only setting allowed is ")
                                + Setting.DATA_DIR.flag());
            }
        }
    }

    private static OfflineTask dump(final Path dataDir, final String[] range, final boolean isWhole) {
        if (range.length != 2) {
            throw new ConfigException(DUMP, "must be given only once, with two indexes");
        }
        final long from = index(range[0]);
        final long to = index(range[1]);
        if (to < from) {
            throw new ConfigException(DUMP + " " + range[0] + " " + range[1], "FROM must not be greater than TO");
        }
        return new OfflineTask.Dump(dataDir, from, to, isWhole);
    }

    private static long index(final String text) {
        final long index = WholeNumber.parse(text);
        if (index == WholeNumber.NONE) {
            throw new ConfigException(
                    DUMP + " " + ConfigException.echo(text), "must be whole numbers from 0 to " + Long.MAX_VALUE);
        }
        return index;
    }
}
