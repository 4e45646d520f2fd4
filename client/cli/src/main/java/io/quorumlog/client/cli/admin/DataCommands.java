package io.quorumlog.client.cli.admin;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.cli.backup.Backup;
import io.quorumlog.client.cli.backup.ClusterNodes;
import io.quorumlog.client.cli.migrate.Migration;
import io.quorumlog.client.cli.migrate.Server;
import io.quorumlog.client.cli.session.Arguments;
import io.quorumlog.client.cli.session.Options;
import io.quorumlog.client.cli.text.CommandFailure;
import io.quorumlog.client.cli.text.Confirmation;
import io.quorumlog.client.cli.text.ErrorLines;
import io.quorumlog.client.cli.text.Output;
import io.quorumlog.client.cli.text.Words;
import io.quorumlog.client.internal.Access;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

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

    public void run(List<byte[]> words) throws Options.Ends, IOException {
        String command = Words.command(words);
        try {
            // An error may quote any argument.
            Words.texts(words).stream().filter(word -> word.contains("://")).forEach(Server::refusePassword);
            Arguments parsed = Arguments.parse(words);
            if (parsed.words().size() != (command.equals("erase") ? 1 : 2)) {
                throw new CommandFailure("wrong number of arguments for '" + command + "'", Options.WRONG);
            }
            if (Words.text(parsed.words().getLast()).startsWith("-")) {
                throw new IllegalArgumentException("its options start with two dashes");
            }
            if (command.equals("backup")) {
                backup(parsed);
            } else if (command.equals("erase")) {
                new EraseCommand(
                                nodes(QuorumLogClient.DEFAULT_TIMEOUT),
                                client,
                                output,
                                errors,
                                Objects.requireNonNullElse(options.timeout(), ERASE_TIMEOUT))
                        .run(() -> parsed.has(Confirmation.YES) || confirmation.ask("Erase now?"));
            } else {
                copy(parsed, command.equals("import"));
            }
        } catch (IllegalArgumentException e) {
            throw Options.wrong(command + ": " + e.getMessage());
        }
    }

    private void backup(Arguments parsed) throws IOException {
        Backup backup = new Backup(path(Words.text(parsed.words().get(1)), "DIR"), output::line, errors::line);
        boolean isStale = parsed.has("--stale");
        if (!parsed.has("--verify")) {
            Duration timeout = Objects.requireNonNullElse(options.timeout(), QuorumLogClient.DEFAULT_TIMEOUT);
            backup.run(nodes(timeout), timeout, parsed.has("--full"), isStale);
        } else if (!isStale && !parsed.has("--full")) {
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

    private void copy(Arguments parsed, boolean isImport) throws IOException {
        Duration timeout = Objects.requireNonNullElse(options.timeout(), COPY_TIMEOUT);
        try (Server other = Server.ofUrl(Words.text(parsed.words().get(1)), environment, timeout);
                Server own =
                        new Server("the cluster", nodes(QuorumLogClient.DEFAULT_TIMEOUT)::openLeader, 0, timeout)) {
            new Migration(
                            isImport ? other : own,
                            isImport ? own : other,
                            bytes(parsed.text("--match").orElse("*")),
                            bytes(parsed.text("--prefix").orElse("")),
                            parsed.has("--trust-source"),
                            parsed.has("--skip-existing"),
                            output::line)
                    .run(
                            parsed.text("--state")
                                    .map(file -> path(file, "--state"))
                                    .orElse(null),
                            parsed.has("--finish"));
        }
    }

    private static String bytes(String text) {
        return new String(text.getBytes(UTF_8), ISO_8859_1);
    }
}
