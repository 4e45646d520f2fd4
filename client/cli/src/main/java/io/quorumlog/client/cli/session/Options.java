package io.quorumlog.client.cli.session;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.cli.text.CommandFailure;
import io.quorumlog.client.cli.text.Format;
import io.quorumlog.client.cli.text.HelpText;
import io.quorumlog.client.cli.text.ReplyPrinter;
import io.quorumlog.client.cli.text.Words;
import io.quorumlog.client.internal.AccessOptions;
import io.quorumlog.client.internal.ServerUrls;
import io.quorumlog.codec.text.TimeText;
import io.quorumlog.tls.KeyText;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/**
 * The options in front of the command. Built without annotations, because reading those takes longer than all the rest
 * of a one-shot command's start.
 *
 * @param timeout null if it was not given: then a command may take any time while bytes move.
 * @param access flags that say how to reach a guarded cluster, by their texts.
 * @param writer the name of the writer that resumes standard input, or null.
 * @param escaped whether payloads to be appended are written as entries are printed.
 * @param wordCount how many of the last arguments are the command; 0 if there is none.
 */
public record Options(
        String servers,
        Duration timeout,
        Map<String, String> access,
        boolean retryUncertain,
        String writer,
        Format format,
        boolean escaped,
        int wordCount) {
    /** How the program is called: from the archive that the build makes, or from a clone. */
    public static final String COMMAND = System.getProperty("java.class.path").endsWith("lib/quorumlog-client.jar")
            ? "bin/quorumlog-client"
            : "scripts/client";

    /** The exit status for a wrong option. */
    public static final int WRONG = 2;

    /** A letter that stands for a colon until help's lines are broken, so that no line ends within an address. */
    private static final char COLON = '\u02d0';

    private static final String SERVERS_VARIABLE = "QUORUMLOG_SERVERS";

    private static final BigDecimal MOST_SECONDS = BigDecimal.valueOf(86_400);

    /** The arguments ask for no command, or are wrong: the text to print, and the exit status. */
    public static final class Ends extends Exception {
        private static final long serialVersionUID = 1L;

        private final int status;

        public Ends(String text, int status) {
            super(text);
            this.status = status;
        }

        public int status() {
            return status;
        }
    }

    public static Options parse(
            String[] args, Map<String, String> environment, Function<CommandSpec, String> completion) throws Ends {
        CommandLine commandLine = new CommandLine(spec());
        commandLine.setStopAtPositional(true);
        commandLine.setExpandAtFiles(false); // a payload may begin with @
        commandLine.setOverwrittenOptionsAllowed(true); // the last counts, so that an alias can be overruled
        try {
            CommandLine.ParseResult parsed = commandLine.parseArgs(args);
            if (parsed.isUsageHelpRequested()) {
                throw new Ends(usage(commandLine), 0);
            }
            if (parsed.isVersionHelpRequested()) {
                throw new Ends(version(), 0);
            }
            if (parsed.matchedOptionValue("--completion", false)) {
                throw new Ends(completion.apply(spec()), 0);
            }
            List<String> words = parsed.matchedPositionalValue(0, List.<String>of());
            final ServerUrls servers = servers(parsed, environment);
            return new Options(
                    servers.addresses(),
                    parsed.hasMatchedOption("--timeout") ? seconds(parsed.matchedOptionValue("--timeout", "")) : null,
                    access(parsed, servers.hasTls()),
                    parsed.matchedOptionValue("--retry-uncertain", false),
                    parsed.matchedOptionValue("--writer", (String) null),
                    format(parsed.matchedOptionValue("--raw", false), parsed.matchedOptionValue("--json", false)),
                    parsed.matchedOptionValue("--escaped", false),
                    words.size());
        } catch (CommandLine.UnmatchedArgumentException e) {
            List<String> alike = e.getSuggestions();
            throw wrong(withoutKey(e.getMessage()) + (alike.isEmpty() ? "" : "; did you mean " + alike.get(0) + "?"));
        } catch (CommandLine.ParameterException e) {
            throw wrong(withoutKey(e.getMessage()));
        }
    }

    private static String withoutKey(final String message) {
        return KeyText.occursIn(message) ? "invalid option " + KeyText.HIDDEN : message;
    }

    private static ServerUrls servers(CommandLine.ParseResult parsed, Map<String, String> environment) throws Ends {
        String variable = environment.getOrDefault(SERVERS_VARIABLE, "");
        String servers =
                parsed.matchedOptionValue("--servers", variable.isEmpty() ? QuorumLogClient.DEFAULT_SERVERS : variable);
        try {
            return ServerUrls.parse(servers);
        } catch (IllegalArgumentException e) {
            throw wrong((parsed.hasMatchedOption("--servers") ? "--servers" : SERVERS_VARIABLE) + " " + e.getMessage());
        }
    }

    private static Map<String, String> access(CommandLine.ParseResult parsed, final boolean hasTls) {
        Map<String, String> given = new HashMap<>();
        if (hasTls) {
            given.put(AccessOptions.Flag.TLS.text(), "yes");
        }
        for (AccessOptions.Flag flag : AccessOptions.Flag.values()) {
            if (parsed.hasMatchedOption(flag.text())) {
                given.put(flag.text(), flag.valueName().isEmpty() ? "yes" : parsed.matchedOptionValue(flag.text(), ""));
            }
        }
        return given;
    }

    private static Format format(boolean raw, boolean json) throws Ends {
        if (raw && json) {
            throw wrong("--raw and --json can't be combined");
        }
        return raw ? Format.RAW : json ? Format.JSON : Format.PLAIN;
    }

    public static boolean isOption(String word) {
        return word.startsWith("--") && spec().optionsMap().containsKey(word.split("=", 2)[0]);
    }

    /** What to tell a user who has put an option after a command that does not take it there. */
    static String misplaced(final String option, final String command) {
        if (command.equals("queue create") && option.matches("--(max-)?retries")) {
            return "use --attempts N, which also counts the first attempt, and --backoff for the longest wait";
        }
        return isOption(option)
                ? "put " + option + " before " + command.split(" ", 2)[0]
                : command + " takes no option " + option + " there";
    }

    /** Refuses the word at this position, which looks like an option, as the name of a stream or of a field. */
    public static CommandFailure refusal(final List<byte[]> words, final int position, final String what) {
        final String word = ReplyPrinter.escaped(words.get(position));
        return new CommandFailure(
                "nothing was sent: " + misplaced(word, Words.command(words)) + "; if it is the name of a " + what
                        + ", use --escaped and write \\x2d" + word.substring(1),
                WRONG);
    }

    public static Ends wrong(String reason) {
        return new Ends(reason + " (see --help)", WRONG);
    }

    private static CommandSpec spec() {
        CommandSpec spec = CommandSpec.create().name(COMMAND);
        spec.usageMessage()
                .width(80)
                .autoWidth(true)
                .abbreviateSynopsis(true)
                .customSynopsis(COMMAND + " [--servers host:port,…] [OPTION…] [COMMAND…]");
        final String servers = QuorumLogClient.DEFAULT_SERVERS.replace(':', COLON) + " [" + SERVERS_VARIABLE + "]";
        final long seconds = QuorumLogClient.DEFAULT_TIMEOUT.toSeconds();
        add(spec, "nodes or redis:// URLs to contact first; default " + servers, "host:port,…", "--servers");
        add(
                spec,
                "time limit per command, such as 30s; default " + seconds + "s without progress",
                "TIME",
                "--timeout");
        for (AccessOptions.Flag flag : AccessOptions.Flag.values()) {
            add(spec, flag.description(), flag.valueName(), flag.text());
        }
        add(spec, "retry an uncertain xadd or append, which may duplicate it", "", "--retry-uncertain");
        add(spec, "append standard input so that a later run can resume", "NAME", "--writer");
        add(spec, "print only values and payloads", "", "--raw");
        add(spec, "print one JSON object per line", "", "--json");
        add(spec, "accept escapes in arguments: \\\\ \\n \\r \\t \\xNN", "", "--escaped");
        add(spec, "print a completion script for bash and zsh", "", "--completion");
        add(spec, "print this help", "", "-h", "--help");
        add(spec, "print the version", "", "-V", "--version");
        spec.addPositional(PositionalParamSpec.builder()
                .paramLabel("COMMAND")
                .type(List.class)
                .auxiliaryTypes(String.class)
                .arity("0..*")
                .hidden(true)
                .build());
        return spec;
    }

    /** @param value the name of the option's value; empty if it has none. */
    private static void add(CommandSpec spec, String description, String value, String... names) {
        spec.addOption(OptionSpec.builder(names)
                .paramLabel(value)
                .type(value.isEmpty() ? boolean.class : String.class)
                .description(description)
                .usageHelp(names[0].equals("-h"))
                .versionHelp(names[0].equals("-V"))
                .build());
    }

    private static String usage(CommandLine commandLine) {
        final CommandLine.Help help = new CommandLine.Help(
                commandLine.getCommandSpec(), CommandLine.Help.defaultColorScheme(CommandLine.Help.Ansi.OFF));
        return help.synopsisHeading() + help.customSynopsis() + "\n" + HelpText.overview()
                + "\nOptions, which go before the command:\n"
                + help.optionList().replace(COLON, ':');
    }

    /** What {@code --version} prints. */
    public static String version() {
        String version = Options.class.getPackage().getImplementationVersion();
        return "quorumlog client " + (version == null ? "(not packaged)" : version);
    }

    private static Duration seconds(String text) throws Ends {
        try {
            final Duration given = TimeText.duration(text);
            BigDecimal seconds = given == null ? new BigDecimal(text) : BigDecimal.valueOf(given.toMillis(), 3);
            if (seconds.signum() > 0 && seconds.compareTo(MOST_SECONDS) <= 0) {
                return Duration.ofNanos(
                        Math.max(1_000_000, seconds.movePointRight(9).longValue()));
            }
        } catch (NumberFormatException e) {
            // reported below
        }
        throw wrong("--timeout '" + text
                + "': must be a number of seconds or a duration such as 30s, greater than 0 and at most " + MOST_SECONDS
                + " seconds");
    }
}
