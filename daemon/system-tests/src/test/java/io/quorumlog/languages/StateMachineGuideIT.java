package io.quorumlog.languages;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.Level;
import io.quorumlog.process.ProcessCluster;
import io.quorumlog.process.Version;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs three copies of each example of the guides to state machines and elections, with the guide's own commands. */
@Tag("slow")
final class StateMachineGuideIT {
    private static final String PROMPT = "> ";

    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(3);

    private final List<Terminal> terminals = new ArrayList<>();

    private record Terminal(Process process, Path output) {
        String text() throws IOException {
            return Files.readString(output);
        }

        void awaitText(final String part) {
            await().atMost(ProcessCluster.PATIENCE).until(this::text, text -> text.contains(part));
        }

        /** Types a line at the prompt, and returns the answer. */
        String ask(final String line) throws IOException {
            awaitText(PROMPT);
            final int start = text().length();
            process.getOutputStream().write((line + "\n").getBytes(UTF_8));
            process.getOutputStream().flush();
            final String answer = await().atMost(ProcessCluster.PATIENCE)
                    .until(() -> text().substring(start), text -> text.endsWith(PROMPT));
            return answer.substring(0, answer.length() - PROMPT.length()).strip();
        }

        void kill() {
            process.destroyForcibly().onExit().join();
        }
    }

    @BeforeEach
    void startCluster() {
        cluster.startAll();
        cluster.awaitLevel(Level.NEWEST);
    }

    @AfterEach
    void closeTerminals() {
        terminals.forEach(Terminal::kill);
    }

    @Test
    void storesShareTheirStateAndOutliveACopy() throws IOException {
        final String page = page("state-machines.md");
        final List<Terminal> copies = threeCopies(page);
        final List<MatchResult> steps =
                Pattern.compile("(?m)^> (.*)\n(.*)$").matcher(page).results().toList();

        assertEquals(3, steps.size());
        copies.forEach(copy -> copy.awaitText(PROMPT));
        assertEquals(steps.get(0).group(2), copies.get(0).ask(steps.get(0).group(1)));
        copies.get(0).kill();
        assertEquals(steps.get(1).group(2), copies.get(1).ask(steps.get(1).group(1)));
        assertEquals(steps.get(2).group(2), copies.get(2).ask(steps.get(2).group(1)));
        assertEquals("green", start(command(page, "java")).ask("color"));
    }

    @Test
    void aStandbyTakesOverFromAKilledAndFromAStoppedService() throws IOException {
        final String page = page("elections.md");
        final List<Terminal> copies = threeCopies(page);
        final List<String> writers = new ArrayList<>();

        final Terminal killed = awaitOnlyActive(copies, page, writers);
        killed.kill();
        final Terminal stopped = awaitOnlyActive(copies, page, writers);
        stopped.process().destroy();
        stopped.awaitText("is no longer active");
        awaitOnlyActive(copies, page, writers);

        assertEquals(writers, writersOfTicks(page));
    }

    /** Removes the active copy from the list once it has written, and adds its name to the writers. */
    private Terminal awaitOnlyActive(final List<Terminal> copies, final String page, final List<String> writers)
            throws IOException {
        final Terminal active = await().atMost(ProcessCluster.PATIENCE)
                .until(() -> findActive(copies), Optional::isPresent)
                .orElseThrow();
        final String name = "process " + active.process().pid();
        await().atMost(ProcessCluster.PATIENCE).until(() -> writersOfTicks(page), names -> names.contains(name));
        copies.remove(active);
        assertEquals(Optional.empty(), findActive(copies));
        writers.add(name);
        return active;
    }

    private static Optional<Terminal> findActive(final List<Terminal> copies) throws IOException {
        for (final Terminal copy : copies) {
            if (copy.text().contains(" is active with token ")) {
                return Optional.of(copy);
            }
        }
        return Optional.empty();
    }

    /** Names each writer once for each unbroken series of its messages. */
    private List<String> writersOfTicks(final String page) throws IOException {
        final Terminal cli = start(command(page, "scripts/client"));
        cli.process().onExit().join();
        final List<String> writers = new ArrayList<>();
        Pattern.compile("process [0-9]+").matcher(cli.text()).results().forEach(name -> {
            if (writers.isEmpty() || !writers.get(writers.size() - 1).equals(name.group())) {
                writers.add(name.group());
            }
        });
        return writers;
    }

    private List<Terminal> threeCopies(final String page) throws IOException {
        final String command = command(page, "java");
        final String source = Files.readString(Version.ROOT.resolve(command.substring(command.lastIndexOf(' ') + 1)));
        assertTrue(page.contains(source.substring(source.indexOf("public class"))), "the page shows another program");
        return new ArrayList<>(List.of(start(command), start(command), start(command)));
    }

    private Terminal start(final String command) throws IOException {
        final Path output = Files.createTempFile(cluster.directory(), "output", "");
        final ProcessBuilder builder = new ProcessBuilder("sh", "-c", "exec " + command)
                .directory(Version.ROOT.toFile())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .redirectOutput(output.toFile());
        builder.environment().put("QUORUMLOG_SERVERS", cluster.servers());
        final Terminal terminal = new Terminal(builder.start(), output);
        terminals.add(terminal);
        return terminal;
    }

    private static String command(final String page, final String program) {
        return page.lines()
                .filter(line -> line.startsWith(program + " "))
                .findFirst()
                .orElseThrow();
    }

    private static String page(final String name) throws IOException {
        return Files.readString(Version.ROOT.resolve("docs/develop").resolve(name));
    }
}
