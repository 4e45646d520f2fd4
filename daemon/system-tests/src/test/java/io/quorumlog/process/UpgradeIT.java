package io.quorumlog.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.codec.record.Level;
import io.quorumlog.processes.NodeProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A cluster of a released version becomes one of today's under load, a member at a time, and goes back. Old and new members
 * elect, replicate, hand over and bring each other up to date, and the clients of one version work with the nodes of the
 * other. Once the cluster's level has risen, there is no way back.
 */
final class UpgradeIT {
    private static final List<Integer> ALL = List.of(1, 2, 3);
    /** More than a file takes. */
    private static final int FILE_MIB = 70;

    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(3).setting("election-timeout-ms", ElectionTimeout.STABLE_MS);

    private final Map<Long, String> appended = new HashMap<>();
    private int clients;

    static List<Version> released() {
        return Version.released();
    }

    /** A rolling upgrade and downgrade under load, at level 2 with a trimmed log and each version's clients. Then level 3. */
    @Test
    @Tag("slow")
    void secondReleaseAndTodaysWorkTogether() throws IOException {
        final Version released = Version.released("b55e79c");
        final Path classes = Files.createDirectory(cluster.directory().resolve("classes"));
        released.compile(EveryCallOf64285a0.class, classes);
        ALL.forEach(id -> cluster.giveVersion(id, released));
        cluster.startAll();
        final int first = useWhileTheLeaderDies(Version.TODAY, classes);
        start(first, released);
        final long kept = trimAllButTheLastEntry();

        final AppendLoad load = AppendLoad.paced(cluster, 1);
        try (load) {
            replace(first, Version.TODAY);
            assertOffersAsMuch(first, cluster.follower(first));
            assertFreshReadsNeedANewLeader(first);
            assertWritersWaitForTheLevel(first, "supports only level 2: upgrade that member");
            leadInTurn();
            replaceWiped(first % 3 + 1, released, first);
            ALL.stream().filter(id -> id != first).forEach(id -> replace(id, Version.TODAY));
            leadInTurn();
            replace(first, released);
            leadInTurn();
            replace(first, Version.TODAY);
        }

        final List<RespClient.Entry> log = cluster.awaitEqualLogs(kept);
        load.check(log.stream()
                .filter(entry -> entry.payload().startsWith("client-"))
                .toList());
        appended.keySet().removeIf(index -> index < kept);
        log.forEach(entry -> appended.remove(entry.index(), entry.payload()));
        assertEquals(Map.of(), appended, "lost");
        ALL.forEach(id -> assertEquals(
                List.of(2L, kept), List.of(cluster.figure(id, "level"), cluster.figure(id, "first_index"))));
        assertEquals(
                new Outcome(0, kept + "\tup to here\n"),
                run(released, "client", "--servers", cluster.servers(), "read", "0", "count", "1"));

        assertWritersWaitForTheLevel(first, "LEVEL 3 raises the level");
        assertInstanceOf(Long.class, raiseLevel(Level.WRITERS));
        cluster.awaitLevel(Level.WRITERS);
        useWritersWithReleasedClients(released);
        assertRefusesItsDirectory(cluster.follower(cluster.awaitLeader()), released);
        cluster.awaitEqualLogs(kept);
    }

    /** {@link ThirdReleaseIT} has the rolling upgrade from this version. */
    @Test
    @Tag("slow")
    void clientsOfTheThirdReleaseWorkAtTheNewestLevel() throws IOException {
        final Version released = Version.released("82b110a");
        final Path classes = Files.createDirectory(cluster.directory().resolve("classes"));
        released.compile(EveryCallOf64285a0.class, classes);
        cluster.startAll();
        cluster.awaitLevel(Level.NEWEST);

        useWhileTheLeaderDies(released, classes);

        cluster.awaitEqualLogs().forEach(entry -> appended.remove(entry.index(), entry.payload()));
        assertEquals(Map.of(), appended, "lost");
    }

    private void assertFreshReadsNeedANewLeader(final int today) {
        cluster.lead(cluster.follower(today));
        try (RespClient client = cluster.client(today)) {
            assertFailure("NO(T)?LEADER .*", client.call("LAST", "FRESH"));
            assertFailure("NO(T)?LEADER .*", client.call("READ", 0, "FRESH"));
        }
    }

    private void assertWritersWaitForTheLevel(final int today, final String remedy) {
        cluster.lead(today);
        // The remedy depends on which members are connected.
        ProcessCluster.untilTrue(
                "all members to be connected",
                () -> ALL.stream()
                        .filter(id -> id != today)
                        .allMatch(id -> cluster.status(today)
                                .getOrDefault("member_" + id, "")
                                .contains("connected=yes")));
        try (RespClient client = cluster.client(today)) {
            for (final String request :
                    List.of("WRITER", "APPENDONCE 1 1 x", "APPENDIFONCE 1 1 0 x", "OUTCOME 1 1", "WRITEREND 1")) {
                final Object[] words = request.split(" ");
                assertFailure(
                        "ERR the cluster is at feature level 2, but " + words[0] + " needs level 3: .*" + remedy + ".*",
                        client.call(words));
            }
            assertFailure("ERR transactions are not supported.* level 3: .*", client.call("MULTI"));
            assertFailure("ERR not executed.*", client.call("APPEND", "refused"));
            assertFailure("EXECABORT .*", client.call("EXEC"));
            assertFalse(
                    client.readAll(0).stream().anyMatch(entry -> entry.payload().equals("refused")));
        }
    }

    private static void assertFailure(final String pattern, final Object reply) {
        final String message = assertInstanceOf(RespClient.Failure.class, reply).message();
        assertTrue(message.matches(pattern), message);
    }

    /** The released CLI, and with it the released library, appends and reads among a writer's entries. */
    private void useWritersWithReleasedClients(final Version released) {
        final List<String> options = List.of("--servers", cluster.servers(), "--timeout", "60");
        try (ClientProcess old = client(released.script("client", options), released + " client");
                QuorumLogClient writer = QuorumLogClient.builder()
                        .servers(cluster.servers())
                        .timeout(ProcessCluster.PATIENCE)
                        .writer("billing")
                        .build()) {
            final long single = writer.append(1, "once".getBytes(UTF_8));
            old.type("append plain");
            final String plain = old.awaitLine(1);
            final List<Long> batch = writer.appendAll(2, List.of("debit".getBytes(UTF_8), "credit".getBytes(UTF_8)));
            assertEquals(single, writer.append(1, "once".getBytes(UTF_8)));
            ALL.forEach(id -> cluster.awaitCommit(id, batch.get(1)));
            old.type("read " + single);
            old.end();

            assertEquals(
                    List.of(
                            plain,
                            single + "\tonce",
                            plain + "\tplain",
                            batch.get(0) + "\tdebit",
                            batch.get(1) + "\tcredit"),
                    old.lines());
        }
    }

    /** The released node exits with a clear message, and today's starts on the same directory afterwards. */
    private void assertRefusesItsDirectory(final int id, final Version released) {
        assertEquals(0, cluster.terminate(id), cluster.node(id)::output);
        cluster.giveVersion(id, released);
        final NodeProcess refused = cluster.start(id);
        assertEquals(1, refused.awaitExit(), refused::output);
        assertTrue(
                refused.outputTail(1).endsWith("it was written by a newer version; start that one"), refused::output);
        start(id, Version.TODAY);
    }

    /** The first index that is left. */
    private long trimAllButTheLastEntry() {
        final long first;
        try (RespClient client = cluster.client(cluster.awaitLeader())) {
            first = (Long) client.call("LAST");
            assertEquals(first, client.call("TRIM", first));
        }
        ALL.forEach(
                id -> ProcessCluster.untilTrue("it to be trimmed", () -> cluster.figure(id, "first_index") == first));
        return first;
    }

    @Test
    @Tag("slow")
    void firstReleaseAndTodaysWorkTogether() throws IOException {
        final Version released = Version.released("64285a0");
        final Path classes = Files.createDirectory(cluster.directory().resolve("classes"));
        released.compile(EveryCallOf64285a0.class, classes);
        ALL.forEach(id -> cluster.giveVersion(id, released));
        cluster.startAll();
        final int first = useWhileTheLeaderDies(Version.TODAY, classes);

        final AppendLoad load = AppendLoad.paced(cluster, 1);
        try (load) {
            upgradeOneByOne(first, released);
            new LargeAppends(cluster).append(FILE_MIB); // to a file that today's program begins
            for (final int id : ALL) {
                cluster.kill(id);
                start(id, released);
            }
            leadInTurn();
            System.out.println("upgrade and way back: " + load.acknowledged() + " appends, longest pause "
                    + load.longestPauseMs() + " ms");
        }
        endTheWayBack(released);
        cluster.start(useWhileTheLeaderDies(released, classes));
        cluster.awaitAllCount();

        final List<RespClient.Entry> log = cluster.awaitEqualLogs();
        load.check(log.stream()
                .filter(entry -> entry.payload().startsWith("client-"))
                .toList());
        final Map<Long, String> payloads = new HashMap<>();
        log.forEach(entry -> payloads.put(entry.index(), entry.payload()));
        assertTrue(payloads.entrySet().containsAll(appended.entrySet()), appended::toString);
        tailOfATrimmedLog(released);
    }

    /** Each kind of member leads each majority, and fills a wiped member of the other kind. */
    private void upgradeOneByOne(final int first, final Version released) {
        final int second = cluster.follower(first);
        final int third = 6 - first - second;
        start(first, Version.TODAY);
        assertOffersAsMuch(first, second);
        leadInTurn();
        replaceWiped(second, released, first);
        replaceWiped(second, Version.TODAY, third);
        leadInTurn();

        assertEquals(0, cluster.terminate(third), cluster.node(third)::output);
        cluster.giveVersion(third, Version.TODAY);
        cluster.start(third, Map.of("QUORUMLOG_MAX_LEVEL", "1", "QUORUMLOG_RETAIN_BYTES", "1" + "0".repeat(16)));
        cluster.awaitAllCount();
        ProcessCluster.untilTrue(
                "a warning about the level",
                () -> cluster.node(third)
                        .output()
                        .contains("Member " + third + " allows only level 1: set max-level=2"));
        final String warnings = cluster.node(third).output();
        assertTrue(warnings.contains("the log can't reach that size"), warnings);
        assertEquals(
                "level, until member " + third + " raises its max-level",
                cluster.status(third).get("kept_for"));
        leadInTurn();
        final String refusal = assertInstanceOf(RespClient.Failure.class, raiseLevel(Level.RETENTION))
                .message();
        assertTrue(refusal.startsWith("ERR member " + third + " supports only level 1"), refusal);
    }

    /** The level rises while a member is away. That one finds no way in with the old program, nor back to it from the new one. */
    private void endTheWayBack(final Version released) {
        final int late = cluster.follower(cluster.awaitLeader());
        ALL.stream().filter(id -> id != late).forEach(id -> replace(id, Version.TODAY));
        assertEquals(0, cluster.terminate(late), cluster.node(late)::output);
        cluster.lead(late % 3 + 1);
        final AtomicLong raised = new AtomicLong();
        ProcessCluster.untilTrue("the level to rise", () -> {
            raised.set(raiseLevel(Level.RETENTION) instanceof Long index ? index : 0);
            return raised.get() > 0;
        });

        cluster.start(late);
        ProcessCluster.untilTrue(
                "the others to refuse the old program",
                () -> cluster.node(late % 3 + 1)
                        .output()
                        .contains("it allows only level 1, but this cluster is at level 2 since entry " + raised
                                + ": upgrade that member"));
        replace(late, Version.TODAY);
        cluster.awaitCommit(late, raised.get());
        assertEquals(2, cluster.figure(late, "level"));

        assertRefusesItsDirectory(late, released);
    }

    /** A released client makes 1 of the 0, which once meant the same, and says what is wrong. */
    private void tailOfATrimmedLog(final Version released) {
        final long first = trimAllButTheLastEntry();

        final Outcome tail = run(released, "client", "--servers", cluster.servers(), "tail", "0");
        assertEquals(new Outcome(1, "client: TRIMMED " + first + " entries below " + first + " are trimmed\n"), tail);
    }

    private record Outcome(int status, String output) {}

    private Outcome run(final Version version, final String script, final String... arguments) {
        final Path output = cluster.directory().resolve("output-" + clients++);
        final ProcessBuilder builder = version.script(script, List.of(arguments))
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        try (NodeProcess process = NodeProcess.start(output, builder)) {
            return new Outcome(process.awaitExit(), process.output());
        }
    }

    /** Programs look for commands and lines of STATUS by their names. */
    private void assertOffersAsMuch(final int today, final int before) {
        for (final String command : List.of("HELP", "STATUS")) {
            final Set<String> missing = names(before, command);
            assertFalse(missing.isEmpty());
            missing.removeAll(names(today, command));
            assertEquals(Set.of(), missing, command);
        }
    }

    private Set<String> names(final int id, final String command) {
        try (RespClient client = cluster.client(id)) {
            return found("(?m)^\\w+", (String) client.call(command));
        }
    }

    private static Set<String> found(final String pattern, final String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(MatchResult::group)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    @ParameterizedTest
    @MethodSource("released")
    @Tag("slow")
    void scriptsTakeWhatTheReleasedOnesTook(final Version released) {
        for (final String script : List.of("node", "client", "cluster")) {
            final Set<String> missing = flagsAndCommands(released, script);
            assertFalse(missing.isEmpty());
            missing.removeAll(flagsAndCommands(Version.TODAY, script));
            assertEquals(Set.of(), missing, script);
        }
    }

    private Set<String> flagsAndCommands(final Version version, final String script) {
        final Outcome help = run(version, script, "--help");
        assertEquals(0, help.status, help.output);
        // Today's --help of the client is an overview. The pattern expects spaces after a command.
        final String text = help.output
                + (version == Version.TODAY && script.equals("client")
                        ? run(version, script, "help", "all").output.replace("\n", "  \n")
                        : "");
        return found("--[a-z-]+|(?m)^  (scripts/cluster )?[a-z]+(?= [A-Z\\[]|  )", text);
    }

    private Object raiseLevel(final int level) {
        try (RespClient client = cluster.client(cluster.awaitLeader())) {
            return client.call("LEVEL", level);
        }
    }

    /** A leader loses its disk: the other two, an old member and a new one, elect, and one of them fills it. */
    private void replaceWiped(final int id, final Version version, final int next) {
        cluster.lead(id);
        cluster.kill(id);
        cluster.wipe(id);
        cluster.lead(next);
        start(id, version);
    }

    private void replace(final int id, final Version version) {
        assertEquals(0, cluster.terminate(id), cluster.node(id)::output);
        start(id, version);
    }

    private void start(final int id, final Version version) {
        cluster.giveVersion(id, version);
        cluster.start(id);
        cluster.awaitAllCount();
    }

    /** Each member leads once, and what it appends is on all. */
    private void leadInTurn() {
        for (final int id : ALL) {
            cluster.lead(id);
            final String payload = "by " + id + " in term " + cluster.term();
            final long index = cluster.append(payload);
            appended.put(index, payload);
            ALL.forEach(each -> cluster.awaitCommit(each, index));
        }
    }

    /** The text client and the Java library of a version append, read and tail, and go on when the leader dies; who that was. */
    private int useWhileTheLeaderDies(final Version version, final Path classes) {
        final String servers = cluster.servers();
        final long from = appendText("from here on");
        final ProcessBuilder program = version.program(classes, EveryCallOf64285a0.class, servers);
        program.command().addAll(1, List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"));
        try (ClientProcess text = client(
                        version.script("client", List.of("--servers", servers, "--timeout", "60")),
                        version + " client");
                ClientProcess tail = client(
                        version.script(
                                "client",
                                List.of("--servers", servers, "--timeout", "60", "tail", Long.toString(from))),
                        version + " tail");
                ClientProcess library = client(program, version + " library")) {
            assertEquals(EveryCallOf64285a0.READY, library.awaitLine(1), library::toString);
            appendBy(text, 1);
            text.type("read " + from + " count 1 block 10000");
            assertEquals(from + "\tfrom here on", text.awaitLine(2), text::toString);

            final int leader = cluster.awaitLeader();
            cluster.kill(leader);
            cluster.awaitLeader();

            appendBy(text, 3);
            text.end();
            library.type("");
            assertEquals(EveryCallOf64285a0.DONE, library.awaitLine(2), library::toString);
            library.end();
            final long end = appendText("up to here");
            ProcessCluster.untilTrue("the tail's end", () -> tail.lines().contains(end + "\tup to here"));
            final List<String> expected = cluster.awaitEqualLogs(from).stream()
                    .map(entry -> entry.index() + "\t" + entry.payload())
                    .toList();
            assertEquals(expected, tail.lines());
            return leader;
        }
    }

    private ClientProcess client(final ProcessBuilder builder, final String name) {
        return new ClientProcess(name, builder, cluster.directory().resolve("client-" + clients++));
    }

    private long appendText(final String payload) {
        final long index = cluster.append(payload);
        appended.put(index, payload);
        return index;
    }

    /** Its answer is the line of this number. */
    private void appendBy(final ClientProcess text, final int line) {
        final String payload = "line " + line + " of client " + clients;
        text.type("append " + payload);
        appended.put(Long.parseLong(text.awaitLine(line)), payload);
    }
}
