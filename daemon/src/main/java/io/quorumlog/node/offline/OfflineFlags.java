package io.quorumlog.node.offline;

import io.quorumlog.node.config.ConfigException;
import io.quorumlog.node.config.Setting;
import io.quorumlog.node.config.WholeNumber;
import java.nio.file.Path;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The flags that ask for something to be done with a node's data instead of running the node. */
public final class OfflineFlags {
    public static final String VERIFY = "--verify";
    public static final String DUMP = "--dump";
    static final String WHOLE = "--whole";
    public static final String TRUST_COPY = "--trust-copy";

    private OfflineFlags() {}

    public static void addTo(final CommandSpec spec) {
        spec.addOption(OptionSpec.builder(VERIFY)
                .description("read all data of a node that does not run, say what it holds or what is wrong, and exit;"
                        + " changes nothing, wants no other setting than data-dir")
                .build());
        spec.addOption(OptionSpec.builder(DUMP)
                .paramLabel("FROM TO")
                .hideParamSyntax(true)
                .arity("2")
                .type(String[].class)
                .description("likewise, but print the entries from one index to another, one a line")
                .build());
        spec.addOption(OptionSpec.builder(WHOLE)
                .description("with " + DUMP + ": print all of each payload, and not only "
                        + EntryFormatter.MAX_SHOWN_BYTES + " bytes")
                .build());
        spec.addOption(OptionSpec.builder(TRUST_COPY)
                .description(
                        "say that the data of a node that does not run, a copy, is the newest there is: the node then"
                                + " counts as if it had never lost any; for when members are lost for good")
                .build());
    }

    /**
     * @return what is to be done; null if a node is to run
     * @throws ConfigException names the flag, the value and what is allowed
     */
    public static OfflineTask read(final CommandLine.ParseResult flags, final Path dataDir) {
        final boolean isVerify = flags.hasMatchedOption(VERIFY);
        final boolean isTrustCopy = flags.hasMatchedOption(TRUST_COPY);
        final String[] range = flags.matchedOptionValue(DUMP, null);
        final boolean isWhole = flags.hasMatchedOption(WHOLE);
        if (isWhole && range == null) {
            throw new ConfigException(WHOLE, "only together with " + DUMP);
        }
        if (!isVerify && !isTrustCopy && range == null) {
            return null;
        }
        final String task = isTrustCopy ? TRUST_COPY : isVerify ? VERIFY : DUMP;
        if (range != null && !task.equals(DUMP)) {
            throw new ConfigException(task, "not together with " + DUMP);
        }
        if (isTrustCopy && isVerify) {
            throw new ConfigException(TRUST_COPY, "not together with " + VERIFY);
        }
        for (final Setting setting : Setting.values()) {
            if (setting != Setting.DATA_DIR && flags.hasMatchedOption(setting.flag())) {
                throw new ConfigException(
                        setting.flag(),
                        "has no meaning with " + task + "; allowed there is " + Setting.DATA_DIR.flag());
            }
        }
        return isTrustCopy
                ? new TrustCopy(dataDir)
                : isVerify ? new OfflineTask.Verify(dataDir) : dump(dataDir, range, isWhole);
    }

    private static OfflineTask dump(final Path dataDir, final String[] range, final boolean isWhole) {
        if (range.length != 2) {
            throw new ConfigException(DUMP, "only once, with two indexes");
        }
        final long from = index(range[0]);
        final long to = index(range[1]);
        if (to < from) {
            throw new ConfigException(DUMP + " " + range[0] + " " + range[1], "must be from the lower to the higher");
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
