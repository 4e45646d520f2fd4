package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorumlog.auth.Users;
import io.quorumlog.certificates.TestCertificates;
import io.quorumlog.kubernetes.Image;
import io.quorumlog.processes.FileTree;
import io.quorumlog.processes.FreePorts;
import io.quorumlog.processes.NodeProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The scripts in a copy of the clone, which has been built, at a place whose name holds whatever a name may hold. */
final class ScriptsIT {
    private static final long TIMEOUT_S = 200;

    @TempDir
    Path directory;

    private Path clone;
    private Path elsewhere;
    private final Map<String, String> environment = new HashMap<>();

    private record Outcome(int status, String output) {}

    @BeforeEach
    void copyClone() throws IOException {
        clone = directory.resolve("a b'\u00fc$x");
        elsewhere = Files.createDirectories(directory.resolve("elsewhere"));
        Version.copyToday(clone);
        environment.put("CLIENT_PORT", Integer.toString(FreePorts.nextRun(3)));
        environment.put("PEER_PORT", Integer.toString(FreePorts.nextRun(3)));
    }

    @AfterEach
    void stop() {
        if (Files.exists(clone.resolve("data/cluster"))) {
            for (int id = 1; id <= 3; id++) {
                run(List.of("cluster", "kill", Integer.toString(id)));
            }
        }
    }

    @Test
    void aClusterIsStartedWatchedHurtHealedAndWiped() {
        final Outcome started = run(List.of("cluster", "start"));
        assertEquals(0, started.status, started.output);
        assertTrue(started.output.contains("127.0.0.1:" + environment.get("CLIENT_PORT")), started.output);
        assertTrue(started.output.contains("is the leader"), started.output);
        assertTrue(started.output.endsWith(" web             # open the web console\n"), started.output);
        assertEquals(
                3,
                started.output
                        .lines()
                        .filter(line -> line.matches(" +127\\.0\\.0\\.1:[0-9]+"))
                        .count());

        final Outcome again = run(List.of("cluster", "start"));
        assertEquals(0, again.status, again.output);

        assertEquals(List.of("up", "up", "up"), states());

        assertEquals(0, run(List.of("cluster", "pause", "2")).status);
        assertEquals(0, run(List.of("cluster", "resume", "2")).status);
        assertEquals(0, run(List.of("cluster", "kill", "3")).status);
        assertEquals(List.of("up", "up", "down"), states());
        assertEquals(1, run(List.of("cluster", "kill", "3")).status);

        final String pid = field(1, "pid");
        assertEquals(0, run(List.of("cluster", "restart", "1")).status);
        assertNotEquals(pid, field(1, "pid"));
        assertEquals(0, run(List.of("cluster", "start")).status);
        assertNotEquals("-", field(3, "role"), "a start waits for all whose addresses it prints");
        assertEquals(0, run(List.of("cluster", "restart", "3")).status);
        assertEquals(List.of("up", "up", "up"), states());

        assertEquals(0, run(List.of("cluster", "stop")).status);
        assertEquals(List.of("down", "down", "down"), states());
        assertEquals(0, run(List.of("cluster", "stop")).status);

        final Outcome refused = run(List.of("cluster", "wipe"));
        assertEquals(1, refused.status);
        assertTrue(refused.output.endsWith("[y/N] \ncluster: nothing was deleted\n"), refused.output);
        assertTrue(Files.exists(clone.resolve("data/node-1")));
        final Outcome wiped = runBy(List.of("sh", "-c", "echo y | \"$@\"", "sh"), List.of("cluster", "wipe"));
        assertEquals(0, wiped.status, wiped.output);
        assertTrue(wiped.output.endsWith("[y/N] \n"), wiped.output);
        assertFalse(Files.exists(clone.resolve("data")));
        assertEquals(List.of(), list(elsewhere));
    }

    @ParameterizedTest
    @ValueSource(strings = {"dash", "busybox sh", "bash --posix"})
    @Tag("slow")
    void everyShellWillDo(final String shell) {
        final List<String> prefix = List.of(shell.split(" "));
        assumeTrue(isInstalled(prefix.get(0)), prefix.get(0) + " is not installed");
        environment.put("CDPATH", "/:/tmp");

        final Outcome started = runBy(prefix, List.of("cluster", "start", "1"));
        assertEquals(0, started.status, started.output);
        final Outcome status = runBy(prefix, List.of("cluster", "status"));
        assertTrue(status.output.startsWith("1 up pid="), status.output);
        assertEquals(0, runBy(prefix, List.of("cluster", "restart", "1")).status);
        assertEquals(0, runBy(prefix, List.of("cluster", "stop")).status);
    }

    @ParameterizedTest
    @ValueSource(strings = {"dash", "busybox sh", "bash --posix"})
    @Tag("slow")
    void aNodeThatIsStartedAgainGetsTheSettingsThatItHad(final String shell) throws IOException {
        final List<String> prefix = List.of(shell.split(" "));
        assumeTrue(isInstalled(prefix.get(0)), prefix.get(0) + " is not installed");
        final Map<String, String> given = new TreeMap<>(Map.of(
                "QUORUMLOG_MAX_ENTRY_BYTES",
                "4000000",
                "QUORUMLOG_ODD",
                " it's $HOME \"and\" `that` \\\nQUORUMLOG_NONE=1\n\n",
                "QUORUMLOG_EMPTY",
                "",
                "JAVA_OPTS",
                "-Done=1 -Dtwo=2"));
        environment.putAll(given);
        final Outcome first = runBy(prefix, List.of("cluster", "start", "2"));
        assertEquals(0, first.status, first.output);
        assertTrue(first.output.contains("cluster: QUORUMLOG_ODD is not a setting and is ignored; "), first.output);
        assertEquals(given, settingsOf(1));
        given.keySet().forEach(name -> environment.put(name, null));

        final Outcome restarted = runBy(prefix, List.of("cluster", "restart", "2"));
        assertEquals(new Outcome(0, ""), restarted);
        assertEquals(given, settingsOf(2));
        assertEquals(0, runBy(prefix, List.of("cluster", "kill", "1")).status);
        final Outcome joined = runBy(prefix, List.of("cluster", "start"));
        assertEquals(0, joined.status, joined.output);
        assertFalse(joined.output.contains("QUORUMLOG_"), joined.output);
        assertEquals(given, settingsOf(1));

        // What is given anew wins, for this node alone.
        environment.put("QUORUMLOG_MAX_ENTRY_BYTES", "5000000");
        final Outcome changed = runBy(prefix, List.of("cluster", "restart", "1"));
        final String change =
                "cluster: QUORUMLOG_MAX_ENTRY_BYTES is now '5000000', but was '4000000' at the last start\n";
        assertEquals(new Outcome(0, change), changed);
        environment.put("QUORUMLOG_MAX_ENTRY_BYTES", null);
        assertEquals(0, runBy(prefix, List.of("cluster", "restart", "1")).status);
        assertEquals("5000000", settingsOf(1).get("QUORUMLOG_MAX_ENTRY_BYTES"));
        assertEquals("4000000", settingsOf(2).get("QUORUMLOG_MAX_ENTRY_BYTES"));
        assertEquals(given.get("QUORUMLOG_ODD"), settingsOf(1).get("QUORUMLOG_ODD"));

        // A start of all takes what it is given, and says what was another.
        assertEquals(0, runBy(prefix, List.of("cluster", "stop")).status);
        environment.put("QUORUMLOG_IDLE", "backoff");
        final Outcome anew = runBy(prefix, List.of("cluster", "start"));
        assertEquals(0, anew.status, anew.output);
        assertEquals(Map.of("QUORUMLOG_IDLE", "backoff"), settingsOf(1));
        assertEquals(Map.of("QUORUMLOG_IDLE", "backoff"), settingsOf(2));
        for (final String name : given.keySet()) {
            final String line = "cluster: " + name + " is now not set, but was '";
            assertEquals(2, anew.output.split(Pattern.quote(line), -1).length, anew.output);
        }
        assertTrue(
                anew.output.contains("cluster: QUORUMLOG_IDLE is now 'backoff', but was not set at the last start\n"),
                anew.output);
    }

    @Test
    @Tag("slow")
    void aClusterOfWhichNoSettingsAreKnownIsStartedWithWhatThereIsAndDamagedOnesAreOneLine() throws IOException {
        assertEquals(0, run(List.of("cluster", "start", "1")).status);
        final Path settings = clone.resolve("data/settings-1");
        Files.delete(settings);
        environment.put("QUORUMLOG_IDLE", "backoff");
        assertEquals(new Outcome(0, ""), run(List.of("cluster", "restart", "1")));
        assertEquals(Map.of("QUORUMLOG_IDLE", "backoff"), settingsOf(1));

        Files.writeString(settings, "last_names='QUORUMLOG_IDLE");
        final Outcome refused = run(List.of("cluster", "restart", "1"));
        assertEquals(1, refused.status, refused.output);
        assertEquals(1, refused.output.lines().count(), refused.output);
        assertTrue(refused.output.contains(settings.toString()), refused.output);
    }

    @Test
    @Tag("slow")
    void aClusterWithUsersIsAskedByOneOfThemWhosePasswordIsNotKept() throws IOException {
        final Path users = clone.resolve("users");
        Files.writeString(users, "ops admin " + Users.hash("secret".getBytes(StandardCharsets.UTF_8)) + "\n");
        environment.put("QUORUMLOG_USERS", users.toString());

        final String missing = "the nodes require authentication; set QUORUMLOG_USER and QUORUMLOG_PASSWORD\n";
        final Outcome unknown = run(List.of("cluster", "start", "1"));
        assertEquals(
                new Outcome(1, "cluster: 1 node(s) running, but the leader can't be determined: " + missing), unknown);
        assertEquals(new Outcome(0, "cluster: " + missing), run(List.of("cluster", "restart", "1")));
        final Outcome dashes = run(List.of("cluster", "status"));
        assertTrue(
                dashes.output.endsWith(" role=- term=- commit_index=- leader=-\ncluster: " + missing), dashes.output);

        environment.put("QUORUMLOG_USER", "ops");
        environment.put("QUORUMLOG_PASSWORD", "mistyped");
        final Outcome refused = run(List.of("cluster", "start"));
        assertEquals(1, refused.status, refused.output);
        assertTrue(refused.output.contains("the nodes rejected QUORUMLOG_USER=ops: WRONGPASS "), refused.output);

        environment.put("QUORUMLOG_PASSWORD", "secret");
        assertEquals(new Outcome(0, ""), run(List.of("cluster", "restart", "1")));
        final Outcome known = run(List.of("cluster", "start"));
        assertEquals(0, known.status, known.output);
        assertEquals("leader", field(1, "role"));
        assertEquals(Map.of("QUORUMLOG_USERS", users.toString()), settingsOf(1));
        assertFalse(Files.readString(clone.resolve("data/settings-1")).contains("secret"));
    }

    /** The certificates are for other names than 127.0.0.1, and were given at the first start alone. */
    @Test
    @Tag("slow")
    void aClusterInTlsIsAskedWithItsNodesOwnCertificates() {
        final TestCertificates signer = TestCertificates.in(clone.resolve("certificates"));
        final TestCertificates.Pair node = signer.make("node", "node", 1, "subjectAltName=DNS:localhost");
        final Map<String, String> settings = Map.of(
                "QUORUMLOG_TLS_CA", signer.ca().toString(),
                "QUORUMLOG_TLS_CERT", node.cert().toString(),
                "QUORUMLOG_TLS_KEY", node.key().toString(),
                "QUORUMLOG_TLS_CLIENTS", "only");
        environment.putAll(settings);
        final Outcome started = run(List.of("cluster", "start", "1"));
        assertEquals(0, started.status, started.output);

        settings.keySet().forEach(name -> environment.put(name, null));
        assertEquals("leader", field(1, "role"));
        assertEquals(new Outcome(0, ""), run(List.of("cluster", "restart", "1")));
        assertEquals(0, run(List.of("cluster", "start")).status);

        final TestCertificates other = TestCertificates.in(clone.resolve("other"));
        environment.put("QUORUMLOG_TLS_CA", other.ca().toString());
        final Outcome untrusted = run(List.of("cluster", "status"));
        assertTrue(untrusted.output.contains("cluster: TLS connection failed: "), untrusted.output);
    }

    /** What a node that runs has of its settings in its environment, but for the one that each gets. */
    private Map<String, String> settingsOf(final int id) throws IOException {
        final String pid =
                Files.readString(clone.resolve("data/node-" + id + "/pid")).trim();
        final Map<String, String> settings = new TreeMap<>();
        for (final String each :
                Files.readString(Path.of("/proc/" + pid + "/environ")).split("\0")) {
            if (each.startsWith("QUORUMLOG_") && !each.startsWith("QUORUMLOG_HTTP=") || each.startsWith("JAVA_OPTS=")) {
                settings.put(each.substring(0, each.indexOf('=')), each.substring(each.indexOf('=') + 1));
            }
        }
        return settings;
    }

    @Test
    @Tag("slow")
    void aSymbolicLinkAJavaHomeWithABlankAndNoHomeAreFine() throws IOException {
        final Path link = Files.createSymbolicLink(
                directory.resolve("link"),
                Files.createSymbolicLink(directory.resolve("link to link"), clone.resolve("scripts/cluster")));
        final Path java =
                Files.createSymbolicLink(directory.resolve("a java"), Path.of(System.getProperty("java.home")));
        environment.put("JAVA_HOME", java.toString());
        environment.put("HOME", null);
        environment.put("LC_ALL", "C");

        final Outcome started = execute(List.of(link.toString(), "start", "1"));

        assertEquals(0, started.status, started.output);
        assertTrue(Files.exists(clone.resolve("data/node-1/node.log")));
    }

    /** In UTF-16 a library's generated classes had no names; the clone's path holds an umlaut. */
    @Test
    @Tag("slow")
    void noCharsetThatJavaIsGivenAndNoHomeThatCannotBeWrittenToIsAHindrance() {
        environment.put("JAVA_OPTS", "-Dfile.encoding=UTF-16");
        environment.put("LC_ALL", "C");
        environment.put("HOME", "/proc");
        final String server = "127.0.0.1:" + environment.get("CLIENT_PORT");

        final Outcome started = run(List.of("cluster", "start", "1"));
        assertEquals(0, started.status, started.output);
        assertTrue(Files.exists(clone.resolve("data/node-1/LOCK")));
        assertEquals(0, run(List.of("client", "--servers", server, "append", "gr\u00fc\u00df")).status);
        final Outcome read = run(List.of("client", "--servers", server, "read", "1"));
        assertTrue(read.output.endsWith("\tgr\u00fc\u00df\n"), read.output);
    }

    @Test
    @Tag("slow")
    void aNodeIsTheProcessThatTheScriptBeganAndEndsWithStatusZero() throws Exception {
        final Path output = directory.resolve("output");
        final ProcessBuilder builder = Version.TODAY.node(
                output,
                List.of("--node-id", "1", "--cluster", "1=127.0.0.1:" + FreePorts.next() + ":" + FreePorts.next()));
        final List<String> command = new ArrayList<>(builder.command());
        command.set(0, clone.resolve("scripts/node").toString());
        builder.command(command).directory(elsewhere.toFile());
        try (NodeProcess node = NodeProcess.start(output, builder)) {
            ProcessCluster.untilTrue("a leader", () -> node.output().contains("role=leader"));

            assertEquals(
                    "java",
                    Files.readString(Path.of("/proc/" + node.pid() + "/comm")).strip());
            assertEquals(0, node.terminate(), node::output);
        }
        assertTrue(Files.exists(clone.resolve("data/LOCK")), "the default is the clone's data directory");
        assertEquals(List.of(), list(elsewhere));
    }

    @Test
    @Tag("slow")
    void anotherClonesPortsAreFoundTaken() {
        assertEquals(0, run(List.of("cluster", "start", "1")).status);
        final Path first = clone;
        final Path second = directory.resolve("second");
        copy(first.resolve("scripts"), second.resolve("scripts"));
        copy(first.resolve("daemon"), second.resolve("daemon"));
        copy(first.resolve("client"), second.resolve("client"));
        clone = second;

        final Outcome refused = run(List.of("cluster", "start", "1"));

        clone = first;
        assertEquals(1, refused.status, refused.output);
        assertTrue(refused.output.contains(environment.get("CLIENT_PORT")), refused.output);
        assertTrue(refused.output.contains("already in use"), refused.output);
        assertFalse(Files.exists(second.resolve("data")));
    }

    @Test
    @Tag("slow")
    void aPidFileThatNamesSomeoneElsesProcessIsNotBelieved() throws IOException {
        assertEquals(0, run(List.of("cluster", "start", "1")).status);
        assertEquals(0, run(List.of("cluster", "kill", "1")).status);
        for (final String content :
                List.of(Long.toString(ProcessHandle.current().pid()), "garbage", "", "-1")) {
            Files.writeString(clone.resolve("data/node-1/pid"), content + "\n");

            assertEquals(List.of("down"), states(), content);
            assertEquals(0, run(List.of("cluster", "stop")).status);
        }
        assertEquals(0, run(List.of("cluster", "start", "1")).status);
        assertEquals(List.of("up"), states());
    }

    @Test
    @Tag("slow")
    void aNodeThatEndsAtOnceIsReportedWithItsOwnWords() {
        assertEquals(0, run(List.of("cluster", "start", "1")).status);
        assertEquals(0, run(List.of("cluster", "stop")).status);
        delete(clone.resolve("data/node-1/LOCK"));
        directory(clone.resolve("data/node-1/LOCK"));

        final Outcome started = run(List.of("cluster", "start", "1"));

        assertEquals(1, started.status, started.output);
        assertTrue(started.output.contains("node 1 has exited"), started.output);
        assertTrue(started.output.contains("LOCK"), started.output);
    }

    @Test
    @Tag("slow")
    void theSimulationRunsAsItWasBuilt() {
        for (final String classes : List.of("daemon/target/test-classes", "daemon/simulation/target/test-classes")) {
            copy(Version.ROOT.resolve(classes), clone.resolve(classes));
        }

        final Outcome ran = run(List.of("simulate", "--seeds", "2"));
        assertEquals(0, ran.status, ran.output);
        assertTrue(ran.output.startsWith("2 seeds, "), ran.output);
        final Outcome refused = run(List.of("simulate", "--sedes", "2"));
        assertEquals(2, refused.status, refused.output);
        final Outcome helped = run(List.of("simulate", "--help"));
        assertEquals(0, helped.status, helped.output);
        assertTrue(helped.output.contains("--without"), helped.output);
    }

    @Test
    @Tag("slow")
    void aWrongSettingIsOneLineAndNothingIsWrittenDown() {
        environment.put("QUORUMLOG_IDLE", "never");

        final Outcome started = run(List.of("cluster", "start", "1"));

        assertEquals(2, started.status, started.output);
        assertEquals(1, started.output.lines().count(), started.output);
        assertTrue(started.output.contains("idle (QUORUMLOG_IDLE)=never: must be"), started.output);
        assertFalse(Files.exists(clone.resolve("data")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"7000 7000", "7000 7002", "7002 7000", "0 7000", "7000 65528", "x 7000", "07 7000"})
    @Tag("slow")
    void portsThatCannotBeAreOneLineAndNothingIsWrittenDown(final String ports) {
        environment.put("CLIENT_PORT", ports.split(" ")[0]);
        environment.put("PEER_PORT", ports.split(" ")[1]);

        final Outcome started = run(List.of("cluster", "start"));

        assertEquals(2, started.status, started.output);
        assertEquals(1, started.output.lines().count(), started.output);
        assertTrue(started.output.contains("_PORT="), started.output);
        assertFalse(Files.exists(clone.resolve("data")));
    }

    @Test
    @Tag("slow")
    void otherPortsAreRefusedWhileANodeRunsAndTakenWhenNoneDoes() {
        assertEquals(0, run(List.of("cluster", "start", "1")).status);
        final String before = environment.get("CLIENT_PORT");
        final String after = Integer.toString(FreePorts.nextRun(1));
        environment.put("CLIENT_PORT", after);

        final Outcome refused = run(List.of("cluster", "start"));
        assertEquals(1, refused.status, refused.output);
        assertEquals(1, refused.output.lines().count(), refused.output);
        assertTrue(refused.output.contains(before) && refused.output.contains(after), refused.output);

        assertEquals(0, run(List.of("cluster", "stop")).status);
        final Outcome started = run(List.of("cluster", "start"));
        assertEquals(0, started.status, started.output);
        assertTrue(started.output.contains("127.0.0.1:" + after), started.output);
        environment.put("CLIENT_PORT", null);
        environment.put("PEER_PORT", null);
        final Outcome again = run(List.of("cluster", "start"));
        assertTrue(again.output.contains("127.0.0.1:" + after), again.output);
    }

    @ParameterizedTest
    @ValueSource(strings = {"data", "data/mine"})
    @Tag("slow")
    void whatANodeStartedOtherwiseUsesIsNotWiped(final String place) {
        final Path output = directory.resolve("output");
        directory(clone.resolve("data"));
        final ProcessBuilder builder = Version.TODAY.node(
                output,
                List.of(
                        "--node-id",
                        "1",
                        "--cluster",
                        "1=127.0.0.1:" + FreePorts.next() + ":" + FreePorts.next(),
                        "--data-dir",
                        clone.resolve(place).toString()));
        try (NodeProcess node = NodeProcess.start(output, builder)) {
            ProcessCluster.untilTrue("a leader", () -> node.output().contains("role=leader"));

            final Outcome refused = run(List.of("cluster", "wipe", "--yes"));

            assertEquals(1, refused.status, refused.output);
            assertEquals(1, refused.output.lines().count(), refused.output);
            assertTrue(refused.output.contains(clone.resolve(place).toString()), refused.output);
            assertTrue(Files.exists(clone.resolve(place).resolve("LOCK")));
            assertTrue(node.isAlive());
        }
        assertEquals(0, run(List.of("cluster", "wipe", "--yes")).status);
        assertFalse(Files.exists(clone.resolve("data")));
    }

    /** The mistake: a wipe deleted the links, and left all data where they led. */
    @Test
    @Tag("slow")
    void whereLinksLeadTheClusterIsWipedAndNothingElse() throws IOException {
        final Path disk = Files.createDirectories(directory.resolve("large disk/mine"));
        final Path other = Files.createDirectory(directory.resolve("other"));
        Files.createSymbolicLink(clone.resolve("data"), disk);
        Files.createSymbolicLink(disk.resolve("node-2"), other);
        Files.createFile(other.resolve("old"));
        Files.createFile(disk.resolve("photo"));
        assertEquals(0, run(List.of("cluster", "start", "1")).status);
        // Or it would stop by itself.
        assertEquals(0, run(List.of("cluster", "pause", "1")).status);
        clone = Files.move(clone, clone.resolveSibling("moved"));
        assertEquals(List.of("up"), states());

        final Outcome refused = run(List.of("cluster", "wipe"));
        assertEquals(1, refused.status, refused.output);
        assertTrue(
                refused.output.startsWith("Stop all nodes and delete the cluster in " + disk + " and " + other + "? "),
                refused.output);
        assertEquals(List.of("up"), states());
        final Outcome wiped = run(List.of("cluster", "wipe", "--yes"));
        assertEquals(0, wiped.status, wiped.output);

        assertEquals(Set.of(disk.resolve("photo"), disk.resolve("node-2")), Set.copyOf(list(disk)));
        assertEquals(List.of(), list(other));
        assertTrue(Files.isSymbolicLink(clone.resolve("data")));

        FileTree.delete(directory.resolve("large disk"));
        final Outcome unmounted = run(List.of("cluster", "wipe", "--yes"));
        assertEquals(1, unmounted.status, unmounted.output);
        assertTrue(Files.isSymbolicLink(clone.resolve("data")));
    }

    /** The mistake: 15 s, and then the advice to use what can't work either. */
    @Test
    @Tag("slow")
    void anotherUserIsToldAtOnceWhoseNodesTheyAre() throws IOException {
        assumeTrue(isInstalled("setpriv") && "root".equals(System.getProperty("user.name")), "needs two users");
        final List<String> byAnother = List.of("setpriv", "--reuid=nobody", "--regid=nogroup", "--clear-groups");
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        assertEquals(0, run(List.of("cluster", "start", "1")).status);
        final String pid = field(1, "pid");

        final String line = "cluster: owned by another user, so only that user or root can do this: node 1 (process "
                + pid + ") of user root\n";
        for (final String command : List.of("stop", "kill 1", "restart 1", "wipe --yes")) {
            final Outcome refused = runBy(byAnother, List.of(("cluster " + command).split(" ")));
            assertEquals(new Outcome(1, line), refused, command);
        }
        assertEquals(pid, field(1, "pid"));
    }

    @Test
    @Tag("slow")
    void aNodeWhosePidFileWasLostIsFound() throws IOException {
        assertEquals(0, run(List.of("cluster", "start", "1")).status);
        final String pid = field(1, "pid");
        for (final String content :
                List.of(Long.toString(ProcessHandle.current().pid()), "garbage", "")) {
            Files.writeString(clone.resolve("data/node-1/pid"), content);

            assertEquals(pid, field(1, "pid"), content);
        }
        delete(clone.resolve("data/node-1/pid"));

        assertEquals(0, run(List.of("cluster", "start")).status);
        assertEquals(pid, field(1, "pid"));
        assertEquals(0, run(List.of("cluster", "stop")).status);
        assertEquals(List.of("down"), states());
    }

    /** The node is paused, because it would soon stop by itself. */
    @Test
    @Tag("slow")
    void aNodeWhoseCloneWasMovedOrWhoseDataWasDeletedIsFoundAndStopped() throws IOException {
        assertEquals(0, run(List.of("cluster", "start", "1")).status);
        final long pid = Long.parseLong(field(1, "pid"));
        assertEquals(0, run(List.of("cluster", "pause", "1")).status);

        clone = Files.move(clone, clone.resolveSibling("moved"));
        assertEquals(Long.toString(pid), field(1, "pid"));
        assertEquals(0, run(List.of("cluster", "stop")).status);
        assertFalse(runs(pid));

        assertEquals(0, run(List.of("cluster", "start", "1")).status);
        final long next = Long.parseLong(field(1, "pid"));
        assertEquals(0, run(List.of("cluster", "pause", "1")).status);
        FileTree.delete(clone.resolve("data"));
        assertEquals(0, run(List.of("cluster", "stop")).status);
        assertFalse(runs(next));
    }

    /** One that has ended, and was not waited for, has no command line any more. */
    private static boolean runs(final long pid) throws IOException {
        final Path commandLine = Path.of("/proc/" + pid + "/cmdline");
        return Files.exists(commandLine) && !Files.readString(commandLine).isEmpty();
    }

    /** The mistake: `flock LOCK scripts/cluster start` held the lock until the nodes were stopped. */
    @Test
    @Tag("slow")
    void aNodeKeepsNothingThatTheCallerHolds() throws IOException {
        final Path lock = elsewhere.resolve("lock");
        final Outcome started =
                runBy(List.of("sh", "-c", "exec 3>lock 9>&3; \"$@\"", "sh"), List.of("cluster", "start", "1"));
        assertEquals(0, started.status, started.output);

        try (Stream<Path> files = Files.list(Path.of("/proc/" + field(1, "pid") + "/fd"))) {
            assertEquals(List.of(), files.filter(file -> isLinkTo(file, lock)).toList());
        }
    }

    private static boolean isLinkTo(final Path link, final Path target) {
        try {
            return Files.readSymbolicLink(link).equals(target);
        } catch (final IOException closedMeanwhile) {
            return false;
        }
    }

    @Test
    @Tag("slow")
    void sourcesThatAreNewerThanTheBuildAreToldWhereNothingIsBuilt() throws IOException {
        assertEquals(0, run(List.of("cluster", "start", "1")).status);
        final Path source = clone.resolve("daemon/src/main/New.java");
        Files.createDirectories(source.getParent());
        Files.createFile(source);
        Files.setLastModifiedTime(source, FileTime.from(Instant.now().plusSeconds(60)));

        final Outcome restarted = run(List.of("cluster", "restart", "1"));

        assertEquals(0, restarted.status);
        assertTrue(
                restarted.output.startsWith("cluster: the sources have changed since the last build; "),
                restarted.output);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "-XX:+UseG1GC",
                "-Xms512m",
                "-XX:+UseParallelGC -Xms100m -Xmx100m",
                "-Xmx12m",
                "-XX:InitialCodeCacheSize=32m -XX:MaxRAMPercentage=50",
                "-Dtitle=\"a b\" '-Dauthor=c  d'"
            })
    @Tag("slow")
    void optionsThatWereSetForAnotherProgramAreTaken(final String options) {
        for (final String variable : List.of("JAVA_OPTS", "JDK_JAVA_OPTIONS", "JAVA_TOOL_OPTIONS")) {
            environment.put(variable, options);

            for (final String program : List.of("node", "client")) {
                final Outcome outcome = run(List.of(program, "--version"));
                assertEquals(0, outcome.status, variable + " " + program + ": " + outcome.output);
            }
            environment.put(variable, null);
        }
    }

    /** Java takes what comes last, and in JDK_JAVA_OPTIONS and JAVA_TOOL_OPTIONS that would be ours. */
    @Test
    @Tag("slow")
    void whatOthersSayAboutJavaWinsAndTheRestStaysAsItIs() throws IOException {
        environment.put("JAVA_HOME", fakeJava("17").toString());
        environment.put("JAVA_OPTS", "-Dtitle=\"a b\"'  c' -Dlone=it's -Dall=*");
        environment.put("JDK_JAVA_OPTIONS", "-Xmx1g -XX:ThreadStackSize=1024");
        environment.put("JAVA_TOOL_OPTIONS", "-XX:TypeProfileLevel=111 -XX:-UsePerfData");

        final List<String> options =
                run(List.of("node", "an 'argument'", "*")).output.lines().toList();

        assertEquals(List.of("-Dtitle=a b  c", "-Dlone=it's", "-Dall=*"), options.subList(0, 3));
        for (final String ours : List.of("-Xm", "-Xss", "-XX:TypeProfileLevel", "-XX:-UsePerfData")) {
            assertEquals(
                    List.of(),
                    options.stream().filter(option -> option.startsWith(ours)).toList());
        }
        assertTrue(
                options.containsAll(List.of("-XX:+UseSerialGC", "-XX:MaxDirectMemorySize=160m")), options.toString());
        assertEquals(List.of("an 'argument'", "*"), options.subList(options.size() - 2, options.size()));
    }

    @Test
    @Tag("slow")
    void aProcessThatOnlyNamesANodesDirectoryIsNotTheNode() throws IOException {
        assertEquals(0, run(List.of("cluster", "start", "1")).status);
        assertEquals(0, run(List.of("cluster", "stop")).status);
        final Process other = new ProcessBuilder(
                        "sh",
                        "-c",
                        "sleep 1000; :",
                        clone.resolve("data/node-1").toString())
                .start();
        try {
            Files.writeString(clone.resolve("data/node-1/pid"), other.pid() + "\n");

            assertEquals(List.of("down"), states());
            assertEquals(0, run(List.of("cluster", "stop")).status);
            assertTrue(other.isAlive());
        } finally {
            other.descendants().forEach(ProcessHandle::destroyForcibly);
            other.destroyForcibly();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "nodes=three", "nodes=3\nclient_port=\npeer_port=5500"})
    @Tag("slow")
    void aDamagedListOfTheClusterIsOneLine(final String content) throws IOException {
        directory(clone.resolve("data"));
        Files.writeString(clone.resolve("data/cluster"), content);

        for (final String command : List.of("start", "status", "stop")) {
            final Outcome outcome = run(List.of("cluster", command));

            assertEquals(1, outcome.status, outcome.output);
            assertEquals(1, outcome.output.lines().count(), outcome.output);
            assertTrue(outcome.output.contains("data/cluster"), outcome.output);
        }
        delete(clone.resolve("data/cluster"));
    }

    @Test
    @Tag("slow")
    void aCloseMaskAndAnyWorkingDirectoryAreFine() {
        elsewhere = Path.of("/");

        final Outcome started =
                runBy(List.of("sh", "-c", "umask 077; exec \"$@\"", "sh"), List.of("cluster", "start", "1"));

        assertEquals(0, started.status, started.output);
        assertTrue(Files.exists(clone.resolve("data/node-1/LOCK")));
        assertEquals(0, run(List.of("cluster", "restart", "1")).status);
    }

    @Test
    @Tag("slow")
    void aBuiltCloneThatCannotBeWrittenToServesTheClientAndAClusterWhoseDataLiesElsewhere() throws IOException {
        final List<String> readOnly = List.of(
                "unshare",
                "-m",
                "sh",
                "-c",
                "mount --bind \"$0\" \"$0\" && mount -o remount,ro,bind \"$0\" && exec \"$@\"",
                clone.toString());
        final List<String> probe = new ArrayList<>(readOnly);
        probe.add("true");
        assumeTrue(isInstalled("unshare") && execute(probe).status == 0, "no mount namespace may be made here");

        final Outcome help = runBy(readOnly, List.of("client", "--help"));
        assertEquals(0, help.status, help.output);

        final Outcome refused = runBy(readOnly, List.of("cluster", "start", "1"));
        assertEquals(1, refused.status, refused.output);
        assertEquals(1, refused.output.lines().count(), refused.output);
        assertTrue(refused.output.contains(clone.resolve("data").toString()), refused.output);

        Files.createSymbolicLink(clone.resolve("data"), Files.createDirectory(directory.resolve("the data")));
        final Outcome started = runBy(readOnly, List.of("cluster", "start", "1"));
        assertEquals(0, started.status, started.output);
    }

    @ParameterizedTest
    @ValueSource(strings = {"cluster start", "client last", "node --help"})
    @Tag("slow")
    void aCloneWhereJavaWouldSplitThePathIsOneLine(final String command) throws IOException {
        Files.createDirectory(directory.resolve("a:b"));
        clone = Files.move(clone, directory.resolve("a:b/c"));

        final Outcome outcome = run(List.of(command.split(" ")));

        assertEquals(1, outcome.status, outcome.output);
        assertEquals(1, outcome.output.lines().count(), outcome.output);
        assertTrue(outcome.output.contains("colon"), outcome.output);
    }

    @ParameterizedTest
    @ValueSource(strings = {">&-", ">/dev/full", "<&- >&-", "<&- >&- 2>&-"})
    @Tag("slow")
    void whatCannotBeWrittenOutIsAFailure(final String redirection) {
        assertEquals(0, run(List.of("cluster", "start", "1")).status);
        final String server = "127.0.0.1:" + environment.get("CLIENT_PORT");
        assertEquals(0, run(List.of("client", "--servers", server, "append", "hello")).status);

        final Outcome outcome = runBy(
                List.of("sh", "-c", "exec \"$@\" " + redirection, "sh"),
                List.of("client", "--servers", server, "read", "1"));

        assertEquals(1, outcome.status, outcome.output);
        assertEquals(
                redirection.contains("2>&-") ? 0 : 1, outcome.output.lines().count(), outcome.output);
    }

    @ParameterizedTest
    @ValueSource(strings = {"nosuch", "start 0", "start ten", "start 10", "start 1 2", "kill", "stop now", "wipe --no"})
    @Tag("slow")
    void aWrongCommandIsOneLineAndStatusTwo(final String command) {
        final Outcome outcome = run(List.of(("cluster " + command).split(" ")));

        assertEquals(2, outcome.status, outcome.output);
        assertEquals(1, outcome.output.lines().count(), outcome.output);
    }

    @ParameterizedTest
    @ValueSource(strings = {"check-trace", "check-trace --nosuch", "bench nosuch", "torment nosuch"})
    @Tag("slow")
    void aWrongArgumentIsOneLineThatSaysWhereMoreIsAndStatusTwo(final String command) {
        final Outcome outcome = run(List.of(command.split(" ")));

        assertEquals(2, outcome.status, outcome.output);
        assertEquals(1, outcome.output.lines().count(), outcome.output);
        assertTrue(outcome.output.matches("(?s).*; see scripts/\\S+ (--)?help\n"), outcome.output);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"bench", "bench --help", "check-trace --help", "cluster", "cluster --help", "torment --help"})
    void helpNeedsNoJava(final String command) {
        environment.put("JAVA_HOME", "/nowhere");

        final Outcome outcome = run(List.of(command.split(" ")));

        assertEquals(0, outcome.status, outcome.output);
        assertTrue(outcome.output.lines().count() > 3, outcome.output);
    }

    @ParameterizedTest
    @ValueSource(strings = {"bench load", "check-trace x", "client", "cluster start", "node", "simulate", "torment"})
    @Tag("slow")
    void aJavaHomeWithoutJavaIsOneLine(final String command) {
        environment.put("JAVA_HOME", "/nowhere");

        final Outcome outcome = run(List.of(command.split(" ")));

        assertEquals(1, outcome.status, outcome.output);
        assertEquals(1, outcome.output.lines().count(), outcome.output);
        assertTrue(outcome.output.contains("JAVA_HOME=/nowhere"), outcome.output);
    }

    @Test
    @Tag("slow")
    void theContainerCheckSaysThatThereIsNoEngine() throws IOException {
        assumeTrue(isInstalled("bash"), "bash is not installed");
        environment.put("DOCKER_HOST", "unix://" + directory.resolve("nothing"));

        final Outcome skipped = run(List.of("container-check"));

        assertEquals(0, skipped.status, skipped.output);
        assertTrue(skipped.output.startsWith("skipped: "), skipped.output);
        final Outcome refused = run(List.of("container-check", "now"));
        assertEquals(2, refused.status, refused.output);
        assertEquals(1, refused.output.lines().count(), refused.output);
        final Path link =
                Files.createSymbolicLink(directory.resolve("a link"), clone.resolve("scripts/container-check"));
        final Outcome helped = execute(List.of(link.toString(), "--help"));
        assertEquals(0, helped.status, helped.output);
        assertTrue(helped.output.startsWith("Tests the image"), helped.output);
    }

    @Test
    @Tag("slow")
    void theComposeFileIsWellFormed() {
        assumeTrue(isInstalled("docker-compose"), "docker-compose is not installed");
        final String file = Version.ROOT.resolve("docker-compose.yml").toString();

        final Outcome checked = execute(List.of("docker-compose", "-f", file, "config", "-q"));

        assertEquals(0, checked.status, checked.output);
    }

    /** What the script gives to nodes here and the image to those in containers is tuned, and explained, in one place. */
    @Test
    @Tag("slow")
    void theImageGivesJavaTheOptionsThatTheScriptDoes() throws IOException {
        final String dockerfile = Files.readString(Version.ROOT.resolve("Dockerfile"));
        final Matcher base =
                Pattern.compile("\nFROM eclipse-temurin:(\\d+)-jre\n").matcher(dockerfile);
        assertTrue(base.find(), "the image's Java is not found");
        final List<String> entryPoint = Image.read().entryPoint();
        final Set<String> ofImage =
                new TreeSet<>(entryPoint.subList(entryPoint.indexOf("java") + 1, entryPoint.indexOf("-jar")));

        environment.put("JAVA_HOME", fakeJava(base.group(1)).toString());
        environment.put("JAVA_OPTS", null);
        environment.put("QUORUMLOG_DATA_DIR", "/data");
        final Outcome ran = run(List.of("node"));
        assertEquals(0, ran.status, ran.output);
        final Set<String> ofScript = ran.output
                .lines()
                .takeWhile(option -> !option.equals("-jar"))
                // Depends on the machine, and silences what the image has no cause to say.
                .filter(option -> !option.equals("-XX:+UseTransparentHugePages") && !option.startsWith("-Xlog:"))
                .collect(Collectors.toCollection(TreeSet::new));

        assertEquals(ofScript, ofImage);
    }

    /** Makes a Java that prints its arguments, one a line. */
    private Path fakeJava(final String version) throws IOException {
        final Path bin = Files.createDirectories(directory.resolve("fake java/bin"));
        Files.writeString(
                bin.resolveSibling("release"),
                "IMPLEMENTOR=\"Eclipse Adoptium\"\nJAVA_VERSION=\"" + version + ".0.99\"\n");
        Files.writeString(bin.resolve("java"), "#!/bin/sh\nprintf '%s\\n' \"$@\"\n");
        assertTrue(bin.resolve("java").toFile().setExecutable(true));
        return bin.getParent();
    }

    private List<String> states() {
        return run(List.of("cluster", "status"))
                .output
                .lines()
                .map(line -> line.split(" ")[1])
                .toList();
    }

    private String field(final int id, final String name) {
        for (final String word : run(List.of("cluster", "status"))
                .output
                .lines()
                .toList()
                .get(id - 1)
                .split(" ")) {
            if (word.startsWith(name + "=")) {
                return word.substring(name.length() + 1);
            }
        }
        throw new AssertionError(name);
    }

    private Outcome run(final List<String> command) {
        return runBy(List.of(), command);
    }

    private Outcome runBy(final List<String> shell, final List<String> command) {
        final List<String> words = new ArrayList<>(shell);
        words.add(clone.resolve("scripts").resolve(command.get(0)).toString());
        words.addAll(command.subList(1, command.size()));
        return execute(words);
    }

    private Outcome execute(final List<String> words) {
        try {
            final Path output = Files.createTempFile(directory, "command", ".out");
            final ProcessBuilder builder = new ProcessBuilder(words)
                    .directory(elsewhere.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .redirectInput(Path.of("/dev/null").toFile());
            Version.setJava(builder.environment());
            environment.forEach((name, value) -> {
                builder.environment().remove(name);
                if (value != null) {
                    builder.environment().put(name, value);
                }
            });
            final Process process = builder.start();
            if (!process.waitFor(TIMEOUT_S, TimeUnit.SECONDS)) {
                process.destroyForcibly();
                throw new AssertionError(words + " does not end: " + Files.readString(output));
            }
            final String text = new String(Files.readAllBytes(output), StandardCharsets.UTF_8);
            Files.delete(output);
            return new Outcome(process.exitValue(), text);
        } catch (final IOException | InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private static boolean isInstalled(final String command) {
        return Stream.of(System.getenv("PATH").split(":")).anyMatch(part -> Files.isExecutable(Path.of(part, command)));
    }

    private static void directory(final Path path) {
        try {
            Files.createDirectories(path);
        } catch (final IOException e) {
            throw new AssertionError(e);
        }
    }

    private static void delete(final Path path) {
        try {
            Files.delete(path);
        } catch (final IOException e) {
            throw new AssertionError(e);
        }
    }

    private static List<Path> list(final Path path) {
        try (Stream<Path> paths = Files.list(path)) {
            return paths.toList();
        } catch (final IOException e) {
            throw new AssertionError(e);
        }
    }

    private static void copy(final Path from, final Path to) {
        try (Stream<Path> paths = Files.walk(from)) {
            for (final Path path : paths.toList()) {
                final Path target = to.resolve(from.relativize(path).toString());
                Files.createDirectories(target.getParent());
                Files.copy(path, target);
            }
        } catch (final IOException e) {
            throw new AssertionError(e);
        }
    }
}
