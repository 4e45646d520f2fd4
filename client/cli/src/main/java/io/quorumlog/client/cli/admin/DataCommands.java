package io.quorumlog.client.cli.admin;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.cli.backup.Backup;
import io.quorumlog.client.cli.backup.ClusterNodes;
import io.quorumlog.client.cli.migrate.Migration;
import io.quorumlog.client.cli.migrate.Server;
import io.quorumlog.client.cli.session.Options;
import io.quorumlog.client.cli.text.Confirmation;
import io.quorumlog.client.cli.text.ErrorLines;
import io.quorumlog.client.cli.text.Output;
import io.quorumlog.client.internal.Access;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine;

/** Parses and runs backup, import, export and erase. */
@NullMarked
public record DataCommands(
        QuorumLogClient client,
        Options options,
        Access access,
        Map<String, String> environment,
        Output output,
        ErrorLines errors,
        Confirmation confirmation) {
    public static final List<String> NAMES = List.of("backup", "import", "export", "erase");

    private static final Duration COPY_TIMEOUT = Duration.ofSeconds(60);

    /** A step of an erasure copies an eighth of the log before it deletes a file. */
    private static final Duration ERASE_TIMEOUT = Duration.ofMinutes(10);

    public void run(List<String> words, List<String> ownOptions) throws Options.Ends, IOException {
        String command = words.get(0).toLowerCase(Locale.ROOT);
        CommandLine.Model.CommandSpec spec = CommandLine.Model.CommandSpec.create();
        for (String option : ownOptions) {
            spec.addOption(CommandLine.Model.OptionSpec.builder(option)
                    .type(List.of("--state", "--match", "--prefix").contains(option) ? String.class : boolean.class)
                    .build());
        }
        if (!command.equals("erase")) {
            spec.addPositional(CommandLine.Model.PositionalParamSpec.builder()
                    .index("0")
                    .required(true)
                    .paramLabel(command.equals("backup") ? "DIR" : "URL")
                    .build());
        }
        try {
            // The parser's errors quote the arguments that it does not expect.
            words.stream().filter(word -> word.contains("://")).forEach(Server::refusePassword);
            CommandLine.ParseResult parsed = new CommandLine(spec)
                    .setExpandAtFiles(false)
                    .parseArgs(words.stream().skip(1).toArray(String[]::new));
            if (command.equals("backup")) {
                backup(parsed);
            } else if (command.equals("erase")) {
                new EraseCommand(
                                nodes(QuorumLogClient.DEFAULT_TIMEOUT),
                                client,
                                output,
                                errors,
                                Objects.requireNonNullElse(options.timeout(), ERASE_TIMEOUT))
                        .run(() -> parsed.hasMatchedOption(Confirmation.YES) || confirmation.ask("Erase now?"));
            } else {
                copy(parsed, command.equals("import"));
            }
        } catch (CommandLine.ParameterException | IllegalArgumentException e) {
            throw Options.wrong(command + ": " + e.getMessage());
        }
    }

    private void backup(CommandLine.ParseResult parsed) throws IOException {
        Backup backup = new Backup(path(parsed.matchedPositionalValue(0, ""), "DIR"), output::line, errors::line);
        boolean isStale = parsed.hasMatchedOption("--stale");
        if (!parsed.hasMatchedOption("--verify")) {
            Duration timeout = Objects.requireNonNullElse(options.timeout(), QuorumLogClient.DEFAULT_TIMEOUT);
            backup.run(nodes(timeout), timeout, parsed.hasMatchedOption("--full"), isStale);
        } else if (parsed.matchedOptions().size() == 1) {
            backup.verify();
        } else {
            throw new IllegalArgumentException("--verify only checks an existing backup, and takes no other option");
        }
    }

    /** An empty argument, as from an unset variable, would mean the working directory. */
    private static Path path(String text, String name) {
        if (text.isBlank()) {
            throw new IllegalArgumentException(name + " is empty");
        }
        return Path.of(text);
    }

    private ClusterNodes nodes(Duration timeout) {
        return new ClusterNodes(client, options.servers(), access, timeout.toNanos());
    }

    private void copy(CommandLine.ParseResult parsed, boolean isImport) throws IOException {
        Duration timeout = Objects.requireNonNullElse(options.timeout(), COPY_TIMEOUT);
        try (Server other = Server.ofUrl(parsed.matchedPositionalValue(0, ""), environment, timeout);
                Server own =
                        new Server("the cluster", nodes(QuorumLogClient.DEFAULT_TIMEOUT)::openLeader, 0, timeout)) {
            new Migration(
                            isImport ? other : own,
                            isImport ? own : other,
                            bytes(parsed.matchedOptionValue("--match", "*")),
                            bytes(parsed.matchedOptionValue("--prefix", "")),
                            parsed.hasMatchedOption("--trust-source"),
                            parsed.hasMatchedOption("--skip-existing"),
                            output::line)
                    .run(
                            parsed.hasMatchedOption("--state")
                                    ? path(parsed.matchedOptionValue("--state", ""), "--state")
                                    : null,
                            parsed.hasMatchedOption("--finish"));
        }
    }

    private static String bytes(String text) {
        return new String(text.getBytes(UTF_8), ISO_8859_1);
    }
}
