package io.quorumlog.languages;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.process.Version;
import io.quorumlog.processes.FileTree;
import io.quorumlog.processes.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Types the commands of the README, the quick start and the plain log's first program in a clone. Only the ports and the indexes differ. */
@Tag("slow")
@Timeout(300)
final class QuickStartIT {
    private static final String QUICK_START = "start/quick-start.md";
    private static final Pattern BLOCK = Pattern.compile("(?ms)^```(|console)\n(.*?)^```$");
    private static final Pattern JAVA_BLOCK = Pattern.compile("(?ms)^```java\n(.*?)^```$");

    @TempDir
    Path clone;

    private final Map<String, String> environment = new HashMap<>();

    /** The commands that run until Ctrl-C. */
    private final List<RunningProgram> terminals = new ArrayList<>();

    @BeforeEach
    void copyClone() throws IOException {
        Version.copyToday(clone);
        Files.createSymbolicLink(
                clone.resolve("docs"), Version.ROOT.resolve("docs").toRealPath());
        final int port = FreePorts.nextRun(3);
        Version.setJava(environment);
        environment.put("JAVA_OPTS", Version.QUICK_COMPILER);
        environment.put("QUORUMLOG_WARM_UP", "off");
        environment.put("CLIENT_PORT", Integer.toString(port));
        environment.put("PEER_PORT", Integer.toString(FreePorts.nextRun(3)));
        environment.put(
                "QUORUMLOG_SERVERS", "127.0.0.1:%d,127.0.0.1:%d,127.0.0.1:%d".formatted(port, port + 1, port + 2));
    }

    @AfterEach
    void stopEverything() throws IOException {
        terminals.forEach(RunningProgram::close);
        run("scripts/cluster stop");
        // JUnit warns about each link that leads out of its directory.
        Files.delete(clone.resolve("docs"));
        FileTree.delete(clone.resolve("daemon"));
    }

    @Test
    void readmesTailStateMachineAndJobWorkWithoutTheFirstLeader() throws IOException {
        run(inReadme("(?s)```\n(.*?)```"));
        final String transcript = inReadme("(?s)```console\n(.*?)```");
        // One shell also stops the cluster, because only that shell knows its tail as $!.
        final RunningProgram shell = RunningProgram.start(clone, environment, "sh", "-ec", """
                exec 2>>errors
                %s
                until [ -e finished ]; do sleep 0.1; done
                %s
                wait
                """.formatted(
                        transcript.replaceAll("(?m)^(?!\\$ ).*", "").replace("$ ", ""), inReadme("`(kill \\$!.*?)`")));
        terminals.add(shell);
        final List<String> shown =
                transcript.lines().filter(line -> !line.startsWith("$ ")).toList();
        final List<String> printed = shell.awaitLines("the transcript", lines -> lines.size() >= shown.size());
        // The tail and the appends print in any order.
        assertEquals(sorted(withoutIndexes(shown)), sorted(withoutIndexes(printed)));

        Files.writeString(clone.resolve("Counter.java"), inReadme("(?s)```java\n(.*?)```"));
        assertEquals(List.of("visits: 1"), run(inReadme("`(java -cp .*?)`")));
        assertEquals(List.of("visits: 2"), run(inReadme("`(java -cp .*?)`")));

        try (RunningProgram worker = JobApplication.PYTHON
                .buildLines(clone, inReadme("(?s)```python\n(.*?)```"))
                .start(Map.of("QUORUMLOG_SERVERS", environment.get("QUORUMLOG_SERVERS"), "PYTHONUNBUFFERED", "1"))) {
            assertEquals(List.of("resizing cat.png"), worker.awaitLines("the job", lines -> !lines.isEmpty()));
        }

        Files.createFile(clone.resolve("finished"));
        shell.awaitEnd();
        assertEquals(0, shell.exitStatus());
        assertTrue(Files.exists(clone.resolve("data")));
    }

    @Test
    void tailOutlivesTheLeaderAndAFailingJobDies() throws IOException {
        follow(QUICK_START, "Start a cluster");
        follow(QUICK_START, "Append and tail");
        final RunningProgram tail = terminals.get(0);

        follow(QUICK_START, "Kill the leader");
        assertEquals(
                List.of("INDEX\thello", "INDEX\tworld", "INDEX\tagain"),
                withoutIndexes(tail.awaitLines("third entry", lines -> lines.size() >= 3)));

        follow(QUICK_START, "Run a job");
        assertEquals(3, run("scripts/client queue failures invoices").size());

        follow(QUICK_START, "Remove the cluster");
        assertFalse(Files.exists(clone.resolve("data")));
    }

    @Test
    void firstProgramOfThePlainLogPrintsWhatItsPageShows() throws IOException {
        follow(QUICK_START, "Start a cluster");
        follow("develop/plain-log.md", "A first program");
    }

    private static String inReadme(final String regex) throws IOException {
        return Pattern.compile(regex)
                .matcher(Files.readString(Version.ROOT.resolve("README.md")))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
    }

    /** Types the commands below a heading. A {@code console} block also shows their output. */
    private void follow(final String page, final String heading) throws IOException {
        final String section = Pattern.compile("(?ms)^## " + heading + "\n(.*?)^## ")
                .matcher(Files.readString(clone.resolve("docs").resolve(page)))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
        final List<MatchResult> blocks = BLOCK.matcher(
                        JAVA_BLOCK.matcher(section).replaceAll(""))
                .results()
                .toList();
        assertFalse(blocks.isEmpty(), heading);
        for (final MatchResult block : blocks) {
            if (block.group(1).isEmpty()) {
                run(block.group(2));
                continue;
            }
            for (final String step : block.group(2).substring(2).split("(?m)^\\$ ", -1)) {
                final List<String> lines = step.lines().toList();
                type(lines.get(0), lines.subList(1, lines.size()), section);
            }
        }
    }

    private void type(final String command, final List<String> shown, final String section) throws IOException {
        final boolean isProgram = command.startsWith("java ");
        if (isProgram) {
            final String source = Files.readString(clone.resolve(command.substring(command.lastIndexOf(' ') + 1)));
            assertTrue(
                    section.contains(source.substring(source.indexOf("public class"))),
                    "the page shows another program");
        }
        final List<String> printed =
                isProgram || command.contains(" tail ") ? leaveRunning(command, shown.size()) : run(command);
        assertEquals(withoutIndexes(shown), withoutIndexes(printed), command);
    }

    /** Returns the first lines of standard output. The pages leave out what these commands log. */
    private List<String> leaveRunning(final String command, final int count) {
        final RunningProgram terminal = RunningProgram.start(clone, environment, "sh", "-c", command + " 2>>errors");
        terminals.add(terminal);
        return terminal.awaitLines(count + " lines from " + command, lines -> lines.size() >= count);
    }

    private List<String> run(final String command) {
        try (RunningProgram shell = RunningProgram.start(clone, environment, "sh", "-c", command)) {
            final List<String> lines = shell.awaitEnd();
            assertEquals(0, shell.exitStatus(), () -> command + ": " + lines);
            return lines;
        }
    }

    private static List<String> sorted(final List<String> lines) {
        return lines.stream().sorted().toList();
    }

    /** An extra election moves all later indexes. */
    private static List<String> withoutIndexes(final List<String> lines) {
        return lines.stream().map(line -> line.replaceFirst("^[0-9]+", "INDEX")).toList();
    }
}
