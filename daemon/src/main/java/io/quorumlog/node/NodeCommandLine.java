package io.quorumlog.node;

import io.quorumlog.codec.text.Spelling;
import io.quorumlog.node.config.ConfigException;
import io.quorumlog.node.config.NodeConfig;
import io.quorumlog.node.config.Setting;
import io.quorumlog.node.config.SettingsReader;
import io.quorumlog.node.offline.OfflineFlags;
import io.quorumlog.node.offline.OfflineTask;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Parses the daemon's command line, and prints its help. */
final class NodeCommandLine {
    /** How the program is called: from the archive that the build makes, or from a clone. */
    private static final String COMMAND = System.getProperty("java.class.path").endsWith("lib/quorumlog-daemon.jar")
            ? "bin/quorumlog-node"
            : "scripts/node";

    /** A letter that stands for a colon until help's lines are broken, so that no line ends within an address. */
    private static final char COLON = '\u02d0';

    private static final int HELP_COLUMNS = 80;

    private NodeCommandLine() {}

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
        final SettingsReader reader = new SettingsReader(flags, environment);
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
}
