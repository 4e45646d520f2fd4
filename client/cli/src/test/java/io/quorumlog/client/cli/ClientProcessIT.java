package io.quorumlog.client.cli;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorumlog.fake.FakeNode;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The runnable jar among pipes, locales and terminals, each with a bound. */
@Timeout(180)
@Tag("slow")
class ClientProcessIT {
    private static final Path JAR = Path.of(System.getProperty("quorumlog.client.jar"));
    /** As {@code scripts/client} has them. */
    private static final String FLAGS = "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:-UsePerfData";

    private static final long BOUND_S = 60;
    private static final String PROMPT = "quorumlog> ";
    private static final String CTRL_C = "\u0003";
    private static final String CTRL_D = "\u0004";

    @TempDir
    Path directory;

    private final FakeNode node = new FakeNode();
    private Process session; // the prompt in its terminal
    private int seen; // what of its output was awaited, in characters

    @BeforeEach
    void linuxOnly() {
        assumeTrue(Files.exists(Path.of("/proc/self/fd")), "what is tested here is Linux's /proc");
    }

    @AfterEach
    void closeNode() {
        if (session != null) {
            kill(session);
        }
        node.close();
    }

    private record Result(int status, String out, String err) {}

    /** Runs a line of shell in which {@code client} is the client; it must end in time. */
    private Result shell(String line) throws IOException, InterruptedException {
        return end(start(line));
    }

    private Process start(String line) throws IOException {
        Path home = Files.createDirectories(directory.resolve("home"));
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        String function = "client() { '" + java + "' " + FLAGS + " -jar '" + JAR + "' --servers " + node.address()
                + " --timeout 30 \"$@\"; }\n";
        ProcessBuilder builder = new ProcessBuilder("sh", "-c", function + line);
        builder.environment().put("HOME", home.toString());
        builder.environment().remove("XDG_STATE_HOME");
        builder.redirectOutput(directory.resolve("out").toFile());
        builder.redirectError(directory.resolve("err").toFile());
        return builder.start();
    }

    private Result end(Process process) throws IOException, InterruptedException {
        boolean ended = process.waitFor(BOUND_S, TimeUnit.SECONDS);
        if (!ended) {
            kill(process);
        }
        Result result = new Result(
                ended ? process.exitValue() : -1,
                Files.readString(directory.resolve("out"), StandardCharsets.ISO_8859_1),
                Files.readString(directory.resolve("err"), StandardCharsets.UTF_8));
        assertTrue(ended, "does not end: " + result);
        return result;
    }

    private static void kill(Process process) {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
    }

    @Test
    void oneCommandPrintsItsResult() throws Exception {
        assertEquals(new Result(0, "1\n", ""), shell("client append hello"));
        assertEquals(new Result(0, "1\thello\n", ""), shell("client read 1"));
        assertEquals(1, shell("client appendif 7 x").status());
        assertEquals(2, shell("client --nosuch").status());
    }

    @Test
    void payloadIsWhatWasTypedInAnyLocale() throws Exception {
        shell("LC_ALL=C client append \"$(printf 'gr\\303\\274n')\"");
        shell("LC_ALL=C client append a? \"$(printf '\\377\\001')\"");
        shell("LC_ALL=C.UTF-8 client append \"$(printf '\\377\\342\\202\\254')\"");

        assertEquals(List.of("gr\u00c3\u00bcn", "a? \u00ff\u0001", "\u00ff\u00e2\u0082\u00ac"), node.log());
    }

    @Test
    void outputIsTheSameInAnyLocale() throws Exception {
        node.log().add("gr\u00c3\u00bcn");

        assertEquals(
                new Result(0, "1\tgr\u00c3\u00bcn\n", ""),
                shell("JAVA_TOOL_OPTIONS= LC_ALL=C client read 1 2>/dev/null"));
        assertTrue(shell("LC_ALL=C client --help").out().contains("host:port,\u00e2\u0080\u00a6"));
    }

    @Test
    void tailEndsWhenItsReaderHasGoneThoughNothingFollows() throws Exception {
        node.log().add("a");

        assertEquals(new Result(0, "1\ta\n", "status 1\n"), shell("{ client tail 1; echo status $? >&2; } | head -1"));
    }

    @Test
    void tailGoesOnWhileItsReaderIsThere() throws Exception {
        node.log().add("a");
        Process tail = start("client tail 1 | { read -r line; until [ -e '" + directory
                + "/go' ]; do sleep 0.1; done; read -r next; echo \"$next\"; }");

        long readsOfB = 3; // each waits for a second, in which the client looks for its reader some five times
        await().atMost(BOUND_S, TimeUnit.SECONDS)
                .until(() -> node.received().stream()
                                .filter(request -> request.startsWith("READ 2 "))
                                .count()
                        >= readsOfB);
        node.log().add("b");
        Files.createFile(directory.resolve("go"));

        assertEquals("2\tb\n", end(tail).out());
    }

    @Test
    void tornLineOfAKilledTailIsWrittenAnew() throws Exception {
        node.log().addAll(List.of("aaaa", "bbbb", "cccc"));
        node.log().add("dddd");

        Result result =
                shell("cd '" + directory + "'; printf '1\\taaaa\\n2\\tbb' > entries; printf -- '- 1\\n' > position; "
                        + "{ client tail --state position >> entries & } ; until grep -q dddd entries; do sleep 0.1; done; "
                        + "kill $!; cat entries");

        assertEquals("1\taaaa\n2\tbbbb\n3\tcccc\n4\tdddd\n", result.out());
    }

    /** Whoever started it reads until the pipe's end: nobody else may hold that. */
    @Test
    void nothingOutlivesATailThatIsKilled() throws Exception {
        node.log().add("a");
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        Process shell = start("'" + java + "' " + FLAGS + " -jar '" + JAR + "' --servers " + node.address()
                + " tail 1 | { cat; touch '" + directory + "/end'; }");
        await().atMost(BOUND_S, TimeUnit.SECONDS)
                .until(() -> node.received().stream().anyMatch(request -> request.startsWith("READ 2 ")));

        // The parent is busy, and does not look after its dead children yet: for others they seem to live.
        signal("STOP", shell);
        shell.children()
                .filter(child -> child.info().command().orElse("").endsWith("java"))
                .forEach(ProcessHandle::destroyForcibly);

        await().atMost(BOUND_S, TimeUnit.SECONDS).until(() -> Files.exists(directory.resolve("end")));
        signal("CONT", shell);
        assertEquals("1\ta\n", end(shell).out());
    }

    @Test
    void signalLeavesAMembershipChangeRunningAndSaysSo() throws Exception {
        node.withStatus("membership_index:7", node.memberLine(""), "member_2:peer=a:1,connected=no,role=learner");
        node.script((words, session) -> {
            if (words.get(0).equals("ADD")) {
                session.reply(":7\r\n");
            }
            return words.get(0).equals("ADD");
        });
        Process shell = start("client add 2 a:1 a:2; echo ended");
        await().atMost(BOUND_S, TimeUnit.SECONDS)
                .until(() -> Files.readString(directory.resolve("err")).contains("not connected yet"));

        shell.children().forEach(ProcessHandle::destroy); // TERM, because a background process may ignore INT

        String errors = end(shell).err();
        assertTrue(errors.contains("client: stopped: the change continues in the cluster"), errors);
    }

    private static void signal(String name, Process process) throws Exception {
        assertEquals(
                0,
                new ProcessBuilder("kill", "-s", name, "" + process.pid())
                        .start()
                        .waitFor());
    }

    @Test
    void shellCompletesCommandsAndOptions() throws Exception {
        assumeTrue(shell("command -v bash").status() == 0, "completion is for bash and zsh");
        String complete = "client --completion > completion; cat > try <<'EOF'\n"
                + ". ./completion\ncompopt() { :; }\n"
                + "try() { COMP_WORDS=(\"$@\"); COMP_CWORD=$(($# - 1)); COMPREPLY=(); _complete_client; echo \"${COMPREPLY[*]}\"; }\n"
                + "try scripts/client app; try scripts/client --es; try scripts/client read --\n"
                + "try scripts/client queue pu; try scripts/client queue purge --\nEOF\n";

        Result result = shell("cd '" + directory + "'; " + complete + "bash try");

        assertEquals(
                new Result(0, "append appendif\n--escaped\n--raw --json --since --last\npurge\n--yes --group\n", ""),
                result);
    }

    @Test
    void pastedCommandsAreSeveralAndPastedTextIsOneEntry() throws Exception {
        prompt("TERM=xterm");

        paste("append one\rappend two\rappend three");
        awaitOutput("line 3> ");
        enter("", "index 3");
        type("append ", "");
        paste("dear all\r  indented\r\rbye\r");
        awaitOutput("line 5> ");
        enter("", "index 4");

        assertEquals(List.of("one", "two", "three", "dear all\n  indented\n\nbye"), node.log());
    }

    @Test
    void textPastedBehindACommandBelongsToIt() throws Exception {
        prompt("TERM=xterm");
        type("append ", "");
        paste("I resign.\rLast day is Friday.");
        awaitOutput("line 2> ");
        enter("", "index 1");

        assertEquals(List.of("I resign.\nLast day is Friday."), node.log());
    }

    /** The system would cut it into lines, and a long one off. */
    @Test
    void whatIsPastedWhileACommandRunsWaitsAsAWhole() throws Exception {
        prompt("TERM=xterm");
        type("read 1 block 2000\r", "\r\n");
        String text = "a".repeat(20_000) + "\rappend b";
        paste("append " + text);
        await().atMost(BOUND_S, TimeUnit.SECONDS)
                .until(() -> node.received().stream().anyMatch(request -> request.startsWith("READ 1 ")));
        awaitOutput("(no entries)");
        awaitOutput("line 2> ");
        enter("", "index 2");

        assertEquals(List.of("a".repeat(20_000), "b"), node.log());
    }

    @Test
    void promptSurvivesALargeEntry() throws Exception {
        prompt("TERM=xterm JAVA_TOOL_OPTIONS=-Xmx256m"); // as scripts/client has it
        type("append ", "");
        paste("x".repeat(250_000));
        enter("", "index 1");
        for (int i = 0; i < 40; i++) {
            type("0123456789", "");
        }
        type(CTRL_C, "");
        awaitOutput(PROMPT);
        enter("last", "index 1");
    }

    /** As terminals hand on what is pasted. */
    private void paste(String text) throws IOException, InterruptedException {
        type("\u001b[200~" + text + "\u001b[201~", "");
    }

    @Test
    void endlessInputEndsWhenTheReaderHasGone() throws Exception {
        Result result = shell("yes 'append x' | client | head -5");

        assertEquals("1\n2\n3\n4\n5\n", result.out());
        assertEquals("", result.err());
    }

    @Test
    void outputThatCannotBeWrittenIsAFailure() throws Exception {
        node.log().add("a");

        Result full = shell("client read 1 > /dev/full");
        Result closed = shell("client read 1 >&-");

        assertEquals(1, full.status());
        assertEquals("client: can't write the output: No space left on device\n", full.err());
        assertEquals(1, closed.status());
        assertFalse(closed.err().contains("Exception"), closed.err());
    }

    @Test
    void inputWithoutATerminalIsAFilter() throws Exception {
        assertEquals(new Result(0, "", ""), shell("client < /dev/null"));
        assertEquals(new Result(0, "1\n2\n", ""), shell("printf 'append a\\nappend b' | client"));
        assertEquals(1, shell("client < /").status());
        assertEquals(
                new Result(0, "3\n", ""),
                shell("printf 'append ' > big; head -c 1000000 /dev/zero | tr '\\0' x >> big; client < big; rm big"));
    }

    @Test
    void nothingIsLeftBehindInTheHomeDirectory() throws Exception {
        shell("client append a; client < /dev/null; client read 1");

        try (var files = Files.list(directory.resolve("home"))) {
            assertEquals(List.of(), files.toList());
        }
    }

    @Test
    void promptKeepsAHistoryAndSurvivesErrors() throws Exception {
        for (String term : List.of("xterm", "dumb")) {
            prompt("TERM=" + term);
            enter("append hello world", "index ");
            enter("nosuch", "error: ERR unknown command 'nosuch'");
            enter("read 1", "hello world\r\n");
            type("quit\r", "");
            Result result = end(session);

            assertEquals(0, result.status(), result.toString());
            assertFalse(result.out().contains("Exception"), result.toString());
        }
        assertEquals(List.of("hello world", "hello world"), node.log());
        Path history = directory.resolve("home/.local/state/quorumlog/history");
        assertTrue(Files.readString(history).contains("append hello world"));
    }

    /** A home in which nothing can be made, whoever asks: the prompt has no history then, and says nothing of it. */
    @Test
    void promptDoesWithoutAHomeThatCanBeWrittenTo() throws Exception {
        prompt("TERM=xterm HOME=/proc");
        enter("append a", "index ");
        type("quit\r", "");

        Result result = end(session);

        assertEquals(0, result.status(), result.toString());
        assertFalse(result.out().contains("/proc"), result.toString());
        assertEquals(List.of("a"), node.log());
    }

    @Test
    void promptEndsATailAtCtrlCAndLeavesAtCtrlD() throws Exception {
        node.log().add("a");
        prompt("TERM=xterm");
        type("tail 1\r", "  a\r\n");
        type(CTRL_C, "stopped: interrupted");
        awaitOutput(PROMPT);
        enter("append b", "index 2");
        type("half a line" + CTRL_C, "half a line");
        awaitOutput(PROMPT);
        type(CTRL_D, "");

        Result result = end(session);

        assertEquals(0, result.status(), result.toString());
        assertEquals(List.of("a", "b"), node.log());
    }

    @Test
    void promptSurvivesCtrlCsInQuickSuccession() throws Exception {
        prompt("TERM=xterm");
        for (int i = 0; i < 30; i++) {
            type("half" + CTRL_C + CTRL_C, "");
            Thread.sleep(i); // not a wait: each pair shall meet the line editor at another moment
        }
        enter("append b", "index 1");
        type("quit\r", "");

        Result result = end(session);

        assertEquals(0, result.status(), result.toString());
        assertEquals(List.of("b"), node.log());
        assertFalse(result.out().contains("Exception"), result.toString());
    }

    @Test
    void passwordIsAskedForAndNeverShownNorKept() throws Exception {
        node.serveOnly("app", "secret");
        terminal("TERM=xterm QUORUMLOG_USER=app", "");
        awaitOutput("password for app: ");
        type("secret\r", PROMPT);
        enter("append a", "index 1");
        enter("AUTH app secret", "error: nothing was sent");
        enter("hello 3 auth app secret", "error: ");
        type("\u0010", "append a"); // Ctrl-P: the line before
        type(CTRL_C, PROMPT);
        type("quit\r", "");

        Result result = end(session);

        assertEquals(0, result.status(), result.toString());
        String answer = result.out().substring(0, result.out().indexOf(PROMPT));
        assertFalse(answer.contains("secret"), answer);
        Path history = directory.resolve("home/.local/state/quorumlog/history");
        assertTrue(Files.readString(history).contains("append a"));
        assertFalse(Files.readString(history).contains("secret"));
    }

    @Test
    void passwordIsAskedForThoughTheOutputGoesElsewhere() throws Exception {
        node.serveOnly("app", "secret");
        node.log().add("a");
        Path entries = directory.resolve("entries");
        terminal("TERM=xterm", "--user app read 1 </dev/null >'" + entries + "'");
        awaitOutput("password for app: ");
        type("secret\r", "");

        assertEquals(0, end(session).status());
        assertEquals("1\ta\n", Files.readString(entries));
    }

    /** Starts the client in a terminal and waits for its first prompt. */
    private void prompt(String environment) throws IOException, InterruptedException {
        terminal(environment, "");
        awaitOutput(PROMPT);
    }

    /** Starts the client in a terminal. The shell gives way to it: Ctrl-C shall meet nobody else. */
    private void terminal(String environment, String arguments) throws IOException, InterruptedException {
        assumeTrue(shell("command -v script").status() == 0, "util-linux' script gives us a terminal");
        // Who runs the tests in the background of a script has them ignore it, and so would the client.
        String heeding = shell("env --default-signal=INT true").status() == 0 ? "env --default-signal=INT " : "";
        session = start("export " + environment + "; command=\"$(cat <<'EOF'\nexec " + heeding + "'"
                + Path.of(System.getProperty("java.home"), "bin", "java") + "' " + FLAGS + " -jar '" + JAR
                + "' --servers " + node.address() + " " + arguments
                + "\nEOF\n)\"; script -qec \"$command\" /dev/null");
        seen = 0;
    }

    /** Types a command and waits for its answer and the next prompt. */
    private void enter(String command, String answer) throws IOException, InterruptedException {
        type(command + "\r", answer);
        awaitOutput(PROMPT);
    }

    private void type(String keys, String answer) throws IOException, InterruptedException {
        OutputStream in = session.getOutputStream();
        in.write(keys.getBytes(StandardCharsets.UTF_8));
        in.flush();
        awaitOutput(answer);
    }

    /** Waits for a text behind the one that was waited for last. */
    private void awaitOutput(String text) throws IOException, InterruptedException {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(BOUND_S);
        while (true) {
            String out = Files.readString(directory.resolve("out"), StandardCharsets.ISO_8859_1);
            int at = out.indexOf(text, seen);
            if (at >= 0) {
                seen = at + text.length();
                return;
            }
            assertTrue(session.isAlive() && System.nanoTime() < end, "no '" + text + "' in " + out.substring(seen));
            Thread.sleep(10);
        }
    }
}
