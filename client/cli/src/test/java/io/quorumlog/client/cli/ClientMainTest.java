package io.quorumlog.client.cli;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.fake.FakeNode;
import io.quorumlog.processes.FreePorts;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What scripts see of the text client: output, errors, exit status. In this process, against a scripted node. */
@Timeout(60)
class ClientMainTest {
    private final FakeNode node = new FakeNode();
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final Map<String, String> environment = new HashMap<>();
    private String typedPassword; // null: there is no terminal

    @AfterEach
    void closeNode() {
        node.close();
    }

    private ClientMain main(InputStream in, OutputStream to) {
        return new ClientMain(in, to, err, false, environment, user -> typedPassword);
    }

    private int run(InputStream in, OutputStream to, String... args) {
        out.reset();
        err.reset();
        List<String> all = new ArrayList<>(List.of("--servers", node.address(), "--timeout", "20"));
        all.addAll(List.of(args));
        return main(in, to).run(all.toArray(new String[0]));
    }

    private int command(String... args) {
        return run(InputStream.nullInputStream(), out, args);
    }

    private int filter(String input, String... args) {
        return run(new ByteArrayInputStream(input.getBytes(StandardCharsets.ISO_8859_1)), out, args);
    }

    private String output() {
        return out.toString(StandardCharsets.ISO_8859_1);
    }

    private String errors() {
        return err.toString(StandardCharsets.UTF_8);
    }

    private void assertFails(int status, String error) {
        assertEquals(1, status);
        assertEquals("client: " + error + "\n", errors());
    }

    // One command.

    @Test
    void appendPrintsItsIndex() {
        int status = command("append", "hello");

        assertEquals(0, status);
        assertEquals("1\n", output());
        assertEquals("", errors());
        assertEquals(List.of("hello"), node.log());
    }

    @Test
    void payloadOfSeveralArgumentsIsJoined() {
        command("APPEND", "hello", "two  words", "");
        command("appendif", "1", "a", "b");
        command("append", "");

        assertEquals(List.of("hello two  words ", "a b", ""), node.log());
    }

    @Test
    void payloadIsUtf8() {
        command("append", "grün €");

        assertArrayEquals(
                "grün €".getBytes(StandardCharsets.UTF_8), node.log().get(0).getBytes(StandardCharsets.ISO_8859_1));
    }

    @Test
    void readPrintsAnEntryALine() {
        node.log()
                .addAll(List.of(
                        "hello", "a\tb\nc\\d\r\0\u007f\u00ff", "gr\u00c3\u00bcn", "", "\u00c2\u009b\u00e2\u0082"));

        int status = command("read", "1");

        assertEquals(0, status);
        assertEquals(
                "1\thello\n2\ta\\tb\\nc\\\\d\\r\\x00\\x7f\\xff\n3\tgr\u00c3\u00bcn\n4\t\n5\t\\xc2\\x9b\\xe2\\x82\n",
                output());
    }

    @Test
    void readPrintsRawPayloadsIfAsked() {
        node.log().addAll(List.of("a\nb\0\u00ff", "c"));

        assertEquals(0, command("--raw", "read", "1"));
        assertEquals("a\nb\0\u00ff\nc\n", output());
        assertEquals(0, command("read", "1", "count", "1", "--raw"));
        assertEquals("a\nb\0\u00ff\n", output());
    }

    @Test
    void readTakesCountAndBlock() {
        node.log().addAll(List.of("a", "b", "c"));
        CompletableFuture.delayedExecutor(300, TimeUnit.MILLISECONDS)
                .execute(() -> node.log().add("d"));

        command("read", "1", "COUNT", "2");
        assertEquals("1\ta\n2\tb\n", output());
        command("read", "4", "block", "0", "count", "1");
        assertEquals("4\td\n", output());
        command("read", "5", "block", "10");
        assertEquals("", output());
    }

    @Test
    void readThatIsNotUnderstoodIsTheNodesToRefuse() {
        node.script((words, session) -> {
            if (words.get(0).equals("read")) {
                session.reply("-ERR nonsense\r\n");
                return true;
            }
            return false;
        });

        assertFails(command("read", "1", "count"), "ERR nonsense");
        assertFails(command("read", "-1"), "ERR nonsense");
        assertFails(command("read", "1", "size", "3"), "ERR nonsense");
    }

    @Test
    void questionsPrintTheirFieldsSeparatedByTabs() {
        command("leader");
        assertEquals("2\t" + node.address() + "\n", output());
        command("members");
        assertEquals("2\t127.0.0.1:5501\t" + node.address() + "\tleader\n", output());
        command("last");
        assertEquals("0\n", output());
        command("status");
        assertTrue(output().startsWith("# Node\nnode_id:1\nrole:leader\n"), output());
        command("ping");
        assertEquals("PONG\n", output());
        command("transfer", "2");
        assertEquals("OK\n", output());
        command("echo", "a", "b");
        assertEquals("a b\n", output());
    }

    @Test
    void helpNeedsNoNode() {
        node.close();

        assertEquals(0, command("help", "all"));
        assertTrue(output().contains("append PAYLOAD"), output());
    }

    @Test
    void otherCommandsGoToANodeAsTheyStand() {
        node.script((words, session) -> {
            if (words.equals(List.of("nosuch", "a b"))) {
                session.reply("*3\r\n:1\r\n*2\r\n+x\r\n$1\r\n\n\r\n*-1\r\n");
                return true;
            }
            return false;
        });

        assertEquals(0, command("nosuch", "a b"));
        assertEquals("1\nx\t\\n\n(none)\n", output());
    }

    @Test
    void userLogsInWithThePasswordOfTheEnvironmentOrATypedOne() {
        node.serveOnly("app", "secret");
        typedPassword = "secret";
        assertEquals(0, command("--user", "app", "append", "a"));

        typedPassword = "not asked for";
        environment.put("QUORUMLOG_PASSWORD", "secret");
        assertEquals(0, command("--user", "app", "append", "b"));
        environment.put("QUORUMLOG_USER", "app");
        assertEquals(0, command("append", "c"));
        environment.put("QUORUMLOG_USER", "other");
        assertEquals(0, command("--user", "app", "append", "d"));

        assertEquals(List.of("a", "b", "c", "d"), node.log());
    }

    @Test
    void clientThatIsNotServedSaysWhatIsMissing() {
        node.serveOnly("app", "secret");

        assertFails(
                command("append", "x"),
                node.address()
                        + " replied NOAUTH Authentication required. Authenticate with --user NAME or --tls-cert FILE");
        assertEquals(2, command("--user", "app", "append", "x"));
        assertTrue(errors().startsWith("client: user 'app' needs a password: set QUORUMLOG_PASSWORD"), errors());
        typedPassword = "wrong";
        assertFails(
                command("--user", "app", "append", "x"),
                node.address() + " replied WRONGPASS invalid username-password pair or user is disabled.");
        assertFails(
                command("auth", "app", "secret"),
                "nothing was sent: to authenticate, run scripts/client --user NAME, which prompts for the password");
        assertFalse(node.received().contains("AUTH app secret"));
    }

    @Test
    void failureGoesToStandardErrorAndIsStatusOne() {
        assertFails(command("appendif", "7", "x"), "conflict: the log's last entry is 0");
        assertFails(command("nosuch"), "ERR unknown command 'nosuch'");
        assertFails(
                command("append"),
                "wrong number of arguments for 'append'; usage: append PAYLOAD; example: append hello world");
        assertFails(command("appendif", "01", "x"), "last '01': plain decimal digits expected");
        assertFails(
                command("tail", "x\n"),
                "from 'x\\n': plain decimal digits expected; tail is for the plain log; for a stream, use xtail STREAM");
        assertFails(command("transfer", "99999"), "id 99999: must be from 1 to 65535");
        assertEquals("", output());
        node.knowsNoLeader();
        assertFails(command("leader"), "no leader is currently known");
    }

    @Test
    void nobodyThereIsSaidInOneLine() {
        node.close();

        assertFails(command("--timeout", "1.5", "last"), "no leader found: " + node.address() + " connection refused");
    }

    /** The node stores so many appends without a reply. Their writers expire, so the client can't learn the outcome. */
    private void loseWritersAndReplies(int count) {
        int[] losses = {0};
        node.script((words, session) -> {
            boolean isLost = words.get(0).equals("APPENDONCE") && losses[0] < count;
            if (isLost && session.defaultReply(words).startsWith(":")) {
                losses[0]++;
                node.expireWriters();
                session.close();
                return true;
            }
            return false;
        });
    }

    @Test
    void uncertainAppendIsSaidAndNotRepeated() {
        loseWritersAndReplies(1);

        assertEquals(1, command("append", "x"));
        assertTrue(errors().contains("may or may not be in the log"), errors());
        assertEquals(List.of("x"), node.log());
    }

    /** No entry is at stake, and nothing is said of one. */
    @Test
    void uncertainTransferIsSaidInItsOwnWords() {
        node.script((words, session) -> {
            boolean transfer = words.get(0).equals("TRANSFER");
            if (transfer) {
                session.close();
            }
            return transfer;
        });

        assertEquals(1, command("transfer", "2"));
        assertTrue(errors().contains("may or may not take effect"), errors());
        assertFalse(errors().contains("entry"), errors());
    }

    @Test
    void uncertainAppendIsRepeatedIfAsked() {
        loseWritersAndReplies(2);

        assertEquals(0, command("--retry-uncertain", "append", "x"));
        assertEquals("3\n", output());
        assertEquals(List.of("x", "x", "x"), node.log());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--nosuch",
                "--servers",
                "--servers localhost",
                "--servers ::1:6500",
                "--timeout 0",
                "--timeout -1",
                "--timeout x",
                "--timeout 1e9",
                "--retry-uncertain=maybe"
            })
    void wrongOptionIsStatusTwo(String options) {
        int status = command((options + " last").split(" "));
        if (options.equals("--servers")) { // without its value
            err.reset();
            status = main(InputStream.nullInputStream(), out).run(new String[] {"--servers"});
        }

        assertEquals(2, status);
        assertTrue(errors().startsWith("client: "), errors());
        assertTrue(errors().indexOf('\n') == errors().length() - 1, errors());
        assertEquals("", output());
    }

    @Test
    void helpAndVersionArePrinted() {
        assertEquals(0, command("--help"));
        assertTrue(out.toString(StandardCharsets.UTF_8).contains("scripts/client [--servers host:port,…]"), output());
        assertTrue(output().contains("\\xNN"), output());
        assertEquals(0, command("--version"));
        assertTrue(output().startsWith("quorumlog client"), output());
    }

    @Test
    void wordsBehindTheCommandAreNoOptions() {
        command("append", "--timeout", "-h");

        command("append", "@pom.xml");

        assertTrue(Files.exists(Path.of("pom.xml")), "a file that could be taken for one of arguments");
        assertEquals(List.of("--timeout -h", "@pom.xml"), node.log());
    }

    /** The log forgets nothing: who asks how to append appends nothing. */
    @Test
    void helpAndVersionAloneBehindACommandAreOptions() {
        for (String option : List.of("--help", "-h")) {
            assertEquals(0, command("append", option));
            assertTrue(output().startsWith("append PAYLOAD\n"), output());
            assertEquals(0, command("Read", option));
            assertTrue(output().startsWith("read FROM "), output());
        }
        assertEquals(0, command("append", "--version"));
        assertTrue(output().startsWith("quorumlog client"), output());
        assertEquals(List.of(), node.log());

        command("append", "--", "--help");
        command("append", "--help", "me");
        command("append", "--", "a");
        command("append", "--- a/file");
        command("append", "-5");
        command("appendif", "5", "--help");
        assertEquals(List.of("--help", "--help me", "-- a", "--- a/file", "-5", "--help"), node.log());
        assertEquals(0, filter("append --help\n"));
        assertEquals("--help", node.log().get(6));
        command("echo", "--help");
        assertEquals("--help\n", output());
    }

    @Test
    void mistypedCommandIsToldTheOneThatIsClose() {
        assertFails(command("apend", "x"), "ERR unknown command 'apend'; did you mean 'append'?");
        assertFails(command("raed", "1"), "ERR unknown command 'raed'; did you mean 'read'?");
        assertFails(command("get", "x"), "ERR unknown command 'get'");
        assertEquals(2, command("--servres", "x", "last"));
        assertTrue(errors().contains("did you mean --servers?"), errors());
    }

    // Formats.

    @Test
    void resultsArePrintedAsJsonIfAsked() {
        node.log().addAll(List.of("gr\u00c3\u00bcn \"a\"\n", "\u00ff\1"));
        String first = "{\"index\":1,\"term\":1,\"timestamp_ms\":1000,\"payload\":\"gr\u00c3\u00bcn \\\"a\\\"\\n\"}\n";
        String second = "{\"index\":2,\"term\":1,\"timestamp_ms\":1000,\"payload_base64\":\"/wE=\"}\n";

        assertEquals(0, command("read", "1", "--json"));
        assertEquals(first + second, output());
        command("--json", "read", "1", "count", "1");
        assertEquals(first, output());
        filter("tail 2 --json\nlast\n");
        assertEquals(second + "2\n", output());
        command("members", "--json");
        assertEquals(
                "{\"id\":2,\"peer\":\"127.0.0.1:5501\",\"client\":\"" + node.address() + "\",\"role\":\"leader\"}\n",
                output());
        node.ofCluster("12345678").withMembers("a:1");
        command("status", "--json");
        assertEquals(
                "{\"node_id\":1,\"cluster_id\":\"12345678\",\"role\":\"leader\",\"leader_address\":\"" + node.address()
                        + "\",\"last_index\":2,\"durable_index\":2,\"commit_index\":2,\"last_client_index\":2,\"members\":[{\"id\":1,\"peer\":\"127.0.0.1:1\",\"client\":\"a:1\","
                        + "\"connected\":true}]}\n",
                output());
        assertEquals(2, command("--json", "--raw", "read", "1"));
    }

    @Test
    void whatIsPrintedCanBeAppendedAgain() {
        List<String> payloads = List.of("a\nb\\n\\\\\t\r", "\0\u007f\u00ff\\", "gr\u00c3\u00bcn", "  x ");
        node.log().addAll(payloads);
        command("read", "1");
        String appends = output().replaceAll("(?m)^[0-9]+\t", "append ");

        assertEquals(0, filter(appends, "--escaped"));
        assertEquals(payloads, node.log().subList(4, 8));
        assertEquals(0, command("--escaped", "append", "\\x41\\n"));
        assertEquals("A\n", node.log().get(8));
        for (String wrong : List.of("\\q", "\\x4", "\\xg1", "a\\")) {
            assertEquals(1, command("--escaped", "append", wrong));
            assertTrue(errors().contains("the backslash at byte"), errors());
        }
        assertEquals(1, filter("append \\q\nappend b\n", "--escaped"));
        assertEquals(List.of("b"), node.log().subList(9, node.log().size()));
    }

    /** As a recipe with sed makes them of what was printed. */
    @Test
    void emptyAndBlankPayloadsAreAppendedAgain() {
        assertEquals(0, filter("append \nappend  \nappend\t\t\n", "--escaped"));
        assertEquals(List.of("", " ", "\t"), node.log());
        assertEquals(1, filter("append\n", "--escaped"));
        assertEquals(1, filter("append \n"));
        assertEquals(3, node.log().size());
    }

    @Test
    void commandThatConcernsAConnectionIsRefused() {
        assertFails(
                command("hello", "3"),
                "ERR HELLO applies to a single connection, but this client uses several: nothing was sent");
        assertEquals(1, filter("multi\n"));
        assertEquals(List.of(), node.received());
    }

    /** Bytes come for ever, and are of no use. */
    @Test
    @Tag("slow")
    void answerThatIsNoneEndsACommandInTime() {
        node.script((words, session) -> {
            if (words.get(0).equals("nosuch")) {
                session.reply("%1\r\n");
                return true;
            }
            return false;
        });
        err.reset();

        int status = main(InputStream.nullInputStream(), out).run(new String[] {"--servers", node.address(), "nosuch"});

        assertEquals(1, status);
        assertTrue(errors().contains("a reply begins with %"), errors());
    }

    /** A node gives no more than fits into a reply. */
    @Test
    void readIsAskedForUntilTheCountIsFilled() {
        for (int i = 1; i <= 250; i++) {
            node.log().add("p" + i);
        }
        node.atMost(60);

        command("read", "2", "count", "200");
        assertEquals(200, output().lines().count());
        assertTrue(output().endsWith("\n201\tp201\n"), output());
        command("read", "1", "count", "1000");
        assertEquals(250, output().lines().count());
        command("read", "1");
        assertEquals(250, output().lines().count());
    }

    // A tail that goes on where it stood.

    @Test
    void tailGoesOnBehindWhatItsOutputHasTaken(@TempDir Path directory) throws IOException {
        node.ofCluster("ab12").log().addAll(List.of("a", "b", "c"));
        String state = directory.resolve("state").toString();

        run(InputStream.nullInputStream(), new FailingOutput(out, 0), "tail", "2", "--state", state);
        assertFalse(Files.exists(Path.of(state)), "nothing was taken");
        assertEquals(0, filter("tail 2 --state " + state + "\nlast\n"));
        assertEquals("2\tb\n3\tc\n3\n", output());
        assertEquals("ab12 3\n1 1000\n", Files.readString(Path.of(state)));

        node.log().add("d");
        assertEquals(0, filter("tail --state " + state + " --raw\nlast\n"));
        assertEquals("d\n4\n", output());
    }

    @Test
    void stateOfAnotherClusterOrFileIsRefused(@TempDir Path directory) throws IOException {
        node.ofCluster("ab12");
        Path state = directory.resolve("state");
        Files.writeString(state, "ff00 7\n");
        assertEquals(1, command("tail", "--state", state.toString()));
        assertTrue(errors().contains("belongs to cluster ff00, but this is cluster ab12"), errors());

        Files.write(state, new byte[] {(byte) 0xFF, 1});
        assertEquals(1, command("tail", "--state", state.toString()));
        assertTrue(errors().contains("is not a valid state file for tail --state"), errors());
        assertEquals(1, command("tail", "--state", directory + "/none/state"));
        assertTrue(errors().contains("can't create files in its directory"), errors());
        assertEquals(1, command("tail"));
    }

    // A trimmed log.

    @Test
    @Tag("slow")
    void zeroIsTheFirstEntryThereIs(@TempDir Path directory) {
        node.log().addAll(List.of("a", "b", "c"));
        node.trim(3);

        for (String line : List.of("read 0", "tail 0", "tail --state " + directory.resolve("state"))) {
            assertEquals(0, filter(line + "\nlast\n"), line);
            assertEquals("3\tc\n3\n", output(), line);
        }
        assertFails(command("read", "1"), "entries below 3 are trimmed");
        assertFails(
                command("tail", "1"),
                "trimmed before they were read: entries 1 to 2, 2 in total; use --skip-trimmed to continue at 3");

        node.trim(4);
        assertEquals(0, filter("tail 0\nlast\n"), "it ends, though the last entry never comes");
        assertEquals("3\n", output());
    }

    @Test
    void tailWhosePlaceIsTrimmedEndsAndSaysWhatIsMissed(@TempDir Path directory) throws IOException {
        node.ofCluster("ab12").log().addAll(List.of("a", "b", "c", "d", "e"));
        node.trim(4);
        Path state = Files.writeString(directory.resolve("state"), "ab12 1\n");

        for (int i = 0; i < 2; i++) { // however often it is started again
            assertFails(
                    command("tail", "--state", state.toString()),
                    "trimmed before they were read: entries 2 to 3, 2 in total; use --skip-trimmed to continue at 4");
            assertEquals("", output());
            assertEquals("ab12 1\n", Files.readString(state));
        }

        assertEquals(0, filter("tail --state " + state + " --skip-trimmed --raw\nlast\n"));
        assertEquals("d\ne\n5\n", output());
        assertEquals("client: trimmed before they were read: entries 2 to 3, 2 in total; continuing at 4\n", errors());
        assertEquals("ab12 5\n1 1000\n", Files.readString(state));
    }

    @Test
    void skippedGapIsToldOnceEvenIfNothingFollows(@TempDir Path directory) throws IOException {
        node.ofCluster("ab12").log().addAll(List.of("a", "b", "c"));
        node.trim(4);
        Path state = Files.writeString(directory.resolve("state"), "ab12 1\n");
        String lines = "tail --skip-trimmed --state " + state + "\nlast\n";

        assertEquals(0, filter(lines));
        assertEquals("client: trimmed before they were read: entries 2 to 3, 2 in total; continuing at 4\n", errors());
        assertEquals(0, filter(lines));
        assertEquals("", errors());
        assertEquals("ab12 3\n", Files.readString(state));
    }

    @Test
    void tailThatIsOvertakenPrintsWhatItHasReadBeforeItSaysSo(@TempDir Path directory) throws IOException {
        node.ofCluster("ab12").atMost(2).log().addAll(List.of("a", "b", "c", "d", "e"));
        node.script((words, session) -> {
            if (words.get(0).equals("READ") && words.get(1).equals("3")) {
                node.trim(5);
            }
            return false;
        });
        Path state = directory.resolve("state");

        assertFails(
                command("tail", "0", "--state", state.toString()),
                "trimmed before they were read: entries 3 to 4, 2 in total; use --skip-trimmed to continue at 5");

        assertEquals("1\ta\n2\tb\n", output());
        assertEquals("ab12 2\n1 1000\n", Files.readString(state));
    }

    @Test
    void skipTrimmedIsNoNameOfAFile() {
        assertEquals(2, command("tail", "--state", "--skip-trimmed"));
        assertTrue(errors().contains("Expected parameter for option '--state'"), errors());
    }

    @Test
    void trimPrintsTheFirstIndexLeft() {
        node.log().addAll(List.of("a", "b", "c"));

        assertEquals(0, command("trim", "3"));
        assertEquals("3\n", output());
        assertEquals(0, command("trim", "1"));
        assertEquals("3\n", output());
        assertFails(
                command("trim"), "wrong number of arguments for 'trim'; usage: trim INDEX [keep]; example: trim 1000");
        assertFails(
                command("trim", "x"),
                "index 'x': plain decimal digits expected; trim is for the plain log; for a stream, use xtrim STREAM maxlen N");
        node.script((words, session) -> {
            boolean isTrim = words.get(0).equals("TRIM");
            if (isTrim) {
                session.close();
            }
            return isTrim;
        });
        assertEquals(1, command("trim", "4"));
        assertTrue(
                errors().contains("the command may or may not take effect") && !errors().contains("the entry"),
                errors());
    }

    @Test
    void levelIsPrintedAndRaised() {
        node.log().add("a");

        assertEquals(0, command("level"));
        assertEquals("12\t13\n", output());
        assertEquals(0, command("level", "13"));
        assertEquals("1\n", output());
        assertTrue(node.received().contains("level 13"), node.received()::toString);
        assertFails(command("level", "x"), "level 'x': plain decimal digits expected");
    }

    @Test
    void tailPrintsWhatIsThereAndWhatComes() throws Exception {
        node.log().add("a");
        OutputStream twoLines = new FailingOutput(out, 2);
        CompletableFuture.delayedExecutor(300, TimeUnit.MILLISECONDS)
                .execute(() -> node.log().add("b"));
        CompletableFuture.delayedExecutor(600, TimeUnit.MILLISECONDS)
                .execute(() -> node.log().add("c"));

        int status = run(InputStream.nullInputStream(), twoLines, "tail", "1");

        assertEquals(1, status);
        assertEquals("1\ta\n2\tb\n", output());
        assertEquals("", errors());
    }

    // Many lines.

    @Test
    void eachLineIsACommandAndResultsAreInOrder() {
        int status = filter("append  two  words \r\n\n \t\nLAST\nappend x\nread 1\nappendif 2 y\nping a b");

        assertEquals(0, status);
        assertEquals("1\n1\n2\n1\t two  words \n2\tx\n3\na b\n", output());
        assertEquals("", errors());
    }

    @Test
    void nothingIsDoneForNoInput() {
        assertEquals(0, filter(""));
        assertEquals("", output() + errors());
        assertEquals(0, node.connections());
    }

    @Test
    void failedLineIsNamedAndTheRestGoesOn() {
        int status = filter("append a\nappend \nnosuch\nappend b\nappendif 7 c\nappend d");

        assertEquals(1, status);
        assertEquals("1\n2\n3\n", output());
        assertEquals(
                "client: line 2: wrong number of arguments for 'append'; usage: append PAYLOAD; example: append hello world\n"
                        + "client: line 3: ERR unknown command 'nosuch'\n"
                        + "client: line 5: conflict: the log's last entry is 2\n",
                errors());
    }

    @Test
    void anyBytesButLineEndsAreAPayload() {
        filter("append \0\u00ff\rx\u00fe\n");

        assertEquals(List.of("\0\u00ff\rx\u00fe"), node.log());
    }

    @Test
    void lineOfAMegabyteIsAppended() {
        String payload = "x".repeat((1 << 20) - 100);

        assertEquals(0, filter("append " + payload));
        assertEquals(List.of(payload), node.log());
    }

    @Test
    void textsOfOtherSystemsAreTakenOrNamed() {
        assertEquals(0, filter("\u00ef\u00bb\u00bfappend a\r\nappend b\r\n"));
        assertEquals(List.of("a", "b"), node.log());

        for (String utf16 : List.of("\u00ff\u00fea\0p\0", "\u00fe\u00ff\0a\0p", "a\0p\0", "\0a\0p")) {
            assertEquals(1, filter(utf16));
            assertTrue(errors().contains("it is UTF-16"), errors());
        }
        for (String mac : List.of("append c\rappend d", "append c\rappend d\r", "append c\r\r")) {
            assertEquals(1, filter(mac));
            assertTrue(errors().contains("end with CR alone"), errors());
        }
        for (String utf16 : List.of("append \u00ff\u00fea\0\n", "append \u00fe\u00ff\0a\n")) {
            assertEquals(1, filter(utf16 + "append b\n"));
            assertTrue(errors().contains("it is UTF-16"), errors());
        }
        assertEquals(2, node.log().size());
        assertEquals(0, filter("append \u00ef\u00bb\u00bfd\n"));
        assertEquals("d", node.log().remove(2));
        assertEquals(0, filter("append e\r"));
        assertEquals("e", node.log().get(2));
    }

    @Test
    void quitEndsTheInput() {
        assertEquals(0, filter("append a\nQUIT\nappend b\n"));
        assertEquals(List.of("a"), node.log());
    }

    @Test
    void appendsArePipelined() {
        int lines = 20_000;

        int status = filter("append x\n".repeat(lines));

        assertEquals(0, status);
        assertEquals(lines, node.log().size());
        assertTrue(output().startsWith("1\n2\n3\n") && output().endsWith("\n" + lines + "\n"));
    }

    @Test
    void appendsAreAnsweredWhileTheInputPauses() throws Exception {
        PipedOutputStream typed = new PipedOutputStream();
        PipedInputStream in = new PipedInputStream(typed);
        CompletableFuture<Integer> status = CompletableFuture.supplyAsync(() -> run(in, out));

        typed.write("append a\n".getBytes(StandardCharsets.UTF_8));
        typed.flush();
        awaitOutput("1\n");
        typed.close();
        assertEquals(0, status.get(20, TimeUnit.SECONDS));
    }

    @Test
    void appendIsAnsweredWhileTheNextStillWaits() throws Exception {
        CountDownLatch go = new CountDownLatch(1);
        node.script((words, session) -> {
            if (words.contains("b")) {
                go.await();
            }
            return false;
        });
        CompletableFuture<Integer> status = CompletableFuture.supplyAsync(() -> filter("append a\nappend b\n"));

        awaitOutput("1\n");
        go.countDown();

        assertEquals(0, status.get(20, TimeUnit.SECONDS));
        assertEquals("1\n2\n", output());
    }

    private void awaitOutput(String expected) throws InterruptedException {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(15); // less than the timeout of run
        while (!output().equals(expected) && System.nanoTime() < end) {
            Thread.sleep(10);
        }
        assertEquals(expected, output());
    }

    @Test
    void tailOfALineEndsAtTheNextWithWhatIsCommitted() {
        node.log().addAll(List.of("a", "b"));

        assertEquals(0, filter("tail 1\nappend c\ntail 3\n"));
        assertEquals("1\ta\n2\tb\n3\n3\tc\n", output());
    }

    @Test
    void uncertainLineIsReportedAndNotRepeated() {
        loseWritersAndReplies(1);

        assertEquals(1, filter("append b\n"));
        assertTrue(errors().startsWith("client: line 1: the writer expired"), errors());
        assertEquals(List.of("b"), node.log());
    }

    // Output that can't be written.

    /** Takes so many lines, and breaks. */
    private static final class FailingOutput extends OutputStream {
        private final OutputStream to;
        private int lines;
        private String reason = "Broken pipe";

        FailingOutput(OutputStream to, int lines) {
            this.to = to;
            this.lines = lines;
        }

        FailingOutput because(String reason) {
            this.reason = reason;
            return this;
        }

        @Override
        public void write(int b) throws IOException {
            if (lines == 0) {
                throw new IOException(reason);
            }
            to.write(b);
            if (b == '\n') {
                lines--;
            }
        }
    }

    @Test
    void readerThatHasGoneEndsItWithoutWords() {
        int status = run(
                new ByteArrayInputStream("append x\n".repeat(5000).getBytes(StandardCharsets.UTF_8)),
                new FailingOutput(out, 5));

        assertEquals(1, status);
        assertEquals("1\n2\n3\n4\n5\n", output());
        assertEquals("", errors());
    }

    @Test
    void fullDiskIsSaid() {
        int status = run(
                InputStream.nullInputStream(),
                new FailingOutput(out, 0).because("No space left on device"),
                "append",
                "x");

        assertEquals(1, status);
        assertEquals("client: can't write the output: No space left on device\n", errors());
    }

    @Test
    void inputThatCannotBeReadIsSaid() {
        InputStream broken = new InputStream() {
            @Override
            public int read() throws IOException {
                throw new IOException("Is a directory");
            }
        };

        assertEquals(1, run(broken, out));
        assertTrue(errors().contains("can't read the input: Is a directory"), errors());
    }

    // The console.

    @Test
    void consoleRunsUntilItIsInterrupted() throws Exception {
        String key = "a-Fixed_key-0123456789-0123456789";
        environment.put("QUORUMLOG_CONSOLE_KEY", key);
        int port = FreePorts.next();
        CompletableFuture<Integer> status = new CompletableFuture<>();
        Thread console = new Thread(
                () -> status.complete(command("web", "--port", String.valueOf(port), "--allow-host", "a.example")));
        console.start();
        String address = "http://127.0.0.1:" + port + "/#" + key;
        await().until(() -> output().equals("The console: " + address + "  (press Ctrl+C to stop)\n"));

        try (InputStream page = URI.create(address).toURL().openStream()) {
            assertTrue(new String(page.readAllBytes(), StandardCharsets.UTF_8).startsWith("<!doctype html>"));
        }
        console.interrupt();

        assertEquals(0, status.get(10, TimeUnit.SECONDS));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "0123456789012345678901234567890", "0123456789 0123456789 0123456789"})
    void consoleRefusesAnUnfitKeyWithoutShowingIt(String key) {
        environment.put("QUORUMLOG_CONSOLE_KEY", key);

        assertEquals(2, command("web"));
        assertTrue(errors().startsWith("client: QUORUMLOG_CONSOLE_KEY must have at least 32 characters"), errors());
        assertFalse(errors().contains("0123"), errors());
    }

    @Test
    void takenPortEndsTheConsoleWithAWayOut() throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            int port = taken.getLocalPort();
            assertFails(
                    command("web", "--port", String.valueOf(port)),
                    "can't listen on port " + port + " of 127.0.0.1: already in use; choose another with --port");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "65536", "x", "-1", ""})
    void wrongPortOfTheConsoleIsAWrongOption(String port) {
        assertEquals(2, command("web", "--port", port));
        assertEquals("client: --port " + port + ": must be a whole number from 1 to 65535\n", errors());
    }

    @Test
    void otherWrongOptionsOfTheConsole() {
        assertEquals(2, command("web", "--nosuch"));
        assertEquals(2, command("web", "6580"));
        assertEquals(2, command("web", "--host", "[::x]"));
        assertEquals("client: --host [::x]: unknown host\n", errors());
        assertEquals(0, command("web", "--help"));
        assertTrue(output().startsWith("web [--port N]"), output());
    }

    @Test
    void consoleIsNoCommandAmongOthers() {
        assertEquals(1, filter("web\n"));
        assertTrue(errors().contains("start the console from the shell: scripts/client web"), errors());
        assertEquals(List.of(), node.received());
    }

    @Test
    void serversComeFromTheEnvironmentUnlessTheOptionNamesThem() {
        environment.put("QUORUMLOG_SERVERS", node.address());
        assertEquals(0, main(InputStream.nullInputStream(), out).run(new String[] {"append", "a"}));

        environment.put("QUORUMLOG_SERVERS", "no port");
        assertEquals(2, main(InputStream.nullInputStream(), out).run(new String[] {"append", "b"}));
        assertTrue(errors().startsWith("client: QUORUMLOG_SERVERS 'no port': "), errors());
        assertEquals(0, command("append", "c"));

        assertEquals(List.of("a", "c"), node.log());
    }

    @Test
    void passwordWithoutAUserIsThatOfDefault() {
        node.serveOnly("default", "secret");

        environment.put("QUORUMLOG_PASSWORD", "secret");
        assertEquals(0, command("append", "a"));

        environment.put("QUORUMLOG_PASSWORD", "mistyped");
        assertEquals(1, command("append", "b"));
        assertTrue(errors().contains("WRONGPASS"), errors());
    }

    /** Version 0.2 ignored such a password, so scripts that use a certificate may have one in their environment. */
    @Test
    void passwordWithoutAUserDoesNotLockOutAClientThatIsServedAnyway() {
        node.script((words, session) -> {
            boolean isLogin = words.get(0).equals("AUTH");
            if (isLogin) {
                session.reply("-WRONGPASS invalid username-password pair or user is disabled.\r\n");
            }
            return isLogin;
        });
        environment.put("QUORUMLOG_PASSWORD", "of another program");

        assertEquals(0, command("append", "a"));
        assertTrue(node.received().contains("AUTH default of another program"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--servers redis://app:hunter2@localhost:6500 ping",
                "--servers hunter2@localhost:6500 ping",
                "--servers :hunter2,x@localhost:6500 ping",
                "--servers localhost:6500,password=hunter2 ping",
                "-u redis://:hunter2@localhost:6500 ping",
                "--server=app:hunter2@localhost:6500 ping",
                "--server=localhost:6500,password=hunter2 ping",
                "--servers=localhost:6500:hunter2 ping",
                "app:hunter2@localhost:6500 status",
                "redis://:hunter2@localhost:6500"
            })
    void passwordInAnAddressIsNeverPrinted(String arguments) {
        assertTrue(command(arguments.split(" ")) != 0);

        assertFalse((output() + errors()).contains("hunter2"), errors());
    }
}
