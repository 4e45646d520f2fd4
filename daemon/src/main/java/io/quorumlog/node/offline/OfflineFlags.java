package io.quorumlog.node.offline;

import io.quorumlog.node.config.ConfigException;
import io.quorumlog.node.config.Setting;
import io.quorumlog.node.config.WholeNumber;
import java.nio.file.Path;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The flags that run an offline task on the data directory instead of starting the node. */
public final class OfflineFlags {
    public static final String VERIFY = "--verify";
    public static final String DUMP = "--dump";
    static final String WHOLE = "--whole";
    public static final String TRUST_COPY = "--trust-copy";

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
    }

    /**
     * Returns the requested task, or null if the node should run.
     *
     * @throws ConfigException if the flags are invalid; names the flag, its value and what is allowed
     */
    public static OfflineTask read(final CommandLine.ParseResult flags, final Path dataDir) {
        final boolean isVerify = flags.hasMatchedOption(VERIFY);
        final boolean isTrustCopy = flags.hasMatchedOption(TRUST_COPY);
        final String[] range = flags.matchedOptionValue(DUMP, null);
        final boolean isWhole = flags.hasMatchedOption(WHOLE);
        if (isWhole && range == null) {
            throw new ConfigException(WHOLE, "can only be used with " + DUMP);
        }
        if (!isVerify && !isTrustCopy && range == null) {
            return null;
        }
        final String task = isTrustCopy ? TRUST_COPY : isVerify ? VERIFY : DUMP;
        if (range != null && !task.equals(DUMP)) {
            throw new ConfigException(task, "can't be combined with " + DUMP);
        }
        if (isTrustCopy && isVerify) {
            throw new ConfigException(TRUST_COPY, "can't be combined with " + VERIFY);
        }
        for (final Setting setting : Setting.values()) {
            if (setting != Setting.DATA_DIR && flags.hasMatchedOption(setting.flag())) {
                throw new ConfigException(
                        setting.flag(),
                        "has no meaning with " + task + "; the only setting allowed is " + Setting.DATA_DIR.flag());
            }
        }
        return isTrustCopy
                ? new TrustCopy(dataDir)
                : isVerify ? new OfflineTask.Verify(dataDir) : dump(dataDir, range, isWhole);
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
