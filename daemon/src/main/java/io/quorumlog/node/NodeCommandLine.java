package io.quorumlog.node;

import io.quorumlog.codec.text.Spelling;
import io.quorumlog.node.config.ConfigException;
import io.quorumlog.node.config.NodeConfig;
import io.quorumlog.node.config.Setting;
import io.quorumlog.node.config.SettingsReader;
import io.quorumlog.node.offline.OfflineFlags;
import io.quorumlog.node.offline.OfflineTask;
import io.quorumlog.node.security.UsersCheck;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Parses the daemon's command line, and prints its help. */
final class NodeCommandLine {
    /** The command name shown in the help, which differs between the archive and a clone. */
    private static final String COMMAND = System.getProperty("java.class.path").endsWith("lib/quorumlog-daemon.jar")
            ? "bin/quorumlog-node"
            : "scripts/node";

    /** Replaces colons while picocli wraps the help text, so that no line breaks inside an address. */
    private static final char COLON = '\u02d0';

    private static final String CHECK_USERS = "--check-users";
    private static final int HELP_COLUMNS = 80;

    private NodeCommandLine() {}

    /**
     * Parses the settings, without name resolution. Only {@code --check-users} reads a file.
     *
     * @param environment as returned by {@link System#getenv()}
     * @throws ConfigException if a setting is invalid; names the setting, its value and the allowed values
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
            // The only remaining case is a value for a flag that takes none. Picocli accepts all other values as
            // strings, which are validated later.
            throw misused(e.getArgSpec(), "takes no value");
        }
        if (flags.isUsageHelpRequested()) {
            return new Parsed(null, null, usage(commandLine));
        }
        if (flags.isVersionHelpRequested()) {
            return new Parsed(null, null, "quorumlog " + version + System.lineSeparator());
        }
        if (flags.hasMatchedOption(CHECK_USERS)) {
            return new Parsed(null, null, UsersCheck.report(Path.of(flags.matchedOptionValue(CHECK_USERS, ""))));
        }
        final SettingsReader reader = new SettingsReader(flags, environment);
        final OfflineTask offline = OfflineFlags.read(flags, reader);
        return offline != null ? new Parsed(null, offline, null) : new Parsed(reader.read(), null, null);
    }

    private static String usage(final CommandLine commandLine) {
        return commandLine.getUsageMessage(CommandLine.Help.Ansi.OFF).replace(COLON, ':');
    }

    /** The requested action: run a node, run an offline task, or print a text. Exactly one component is not null. */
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
        return (flag.arity().max() == 1 ? "needs a value, " : "needs two values, ") + flag.paramLabel();
    }

    private static ConfigException unknown(final List<String> unmatched) {
        final StringBuilder allowed = new StringBuilder("unknown ");
        allowed.append(unmatched.get(0).startsWith("-") ? "flag" : "argument");
        final String suggestion = Spelling.closest(
                unmatched.get(0).replaceFirst("=.*", ""),
                Arrays.stream(Setting.values()).map(Setting::flag).toList());
        allowed.append(suggestion == null ? "" : "; did you mean " + suggestion + "?")
                .append("; valid flags are ");
        for (final Setting setting : Setting.values()) {
            allowed.append(setting.flag()).append(", ");
        }
        final String given = String.join(" ", unmatched);
        return new ConfigException(
                given.isEmpty() ? "''" : ConfigException.echo(given),
                allowed.append(OfflineFlags.VERIFY + ", " + OfflineFlags.DUMP + ", " + OfflineFlags.TRUST_COPY + ", "
                                + OfflineFlags.SURVIVOR + ", " + OfflineFlags.RESTORE + ", " + CHECK_USERS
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
        spec.addOption(OptionSpec.builder(CHECK_USERS)
                .paramLabel("FILE")
                .type(String.class)
                .description(
                        "check a users file before it is installed, and exit; the status is 2 if a node would not load it")
                .build());
        spec.addOption(OptionSpec.builder("-h", "--help")
                .usageHelp(true)
                .description("print this help and exit")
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
                        "       " + COMMAND + " --dump FROM TO [--data-dir DIR]",
                        "       " + COMMAND + " --survivor [--data-dir DIR] [--cluster-id ID]",
                        "       " + COMMAND + " --restore DIR [--list | --before POINT] ...")
                .description(
                        "Runs one member of a quorumlog cluster in the foreground. Each setting can also be given"
                                + " as an environment variable, such as QUORUMLOG_NODE_ID for --node-id. Flags"
                                + " take precedence.",
                        "")
                .footer(
                        "",
                        "Exit status: 0 stopped by SIGTERM or SIGINT, or removed from the cluster; 1 startup"
                                + " failure or fatal error; 2 invalid setting.",
                        "With --verify or --dump: 0 the data is intact; 1 it is damaged or in use by a node; 3"
                                + " the output can't be written.",
                        "Example of a single-node cluster:",
                        "  " + COMMAND + " --node-id 1 \\",
                        "      --cluster 1=127.0.0.1:5500:6500 --data-dir /tmp/log");
        // Treat @ and quotes in values literally.
        return new CommandLine(spec)
                .setExpandAtFiles(false)
                .setTrimQuotes(false)
                .setInterpolateVariables(false)
                .setUsageHelpAutoWidth(true);
    }

    /** Picocli treats descriptions as format strings. */
    private static String escape(final String text) {
        return text.replace("%", "%%").replace(':', COLON);
    }
}
