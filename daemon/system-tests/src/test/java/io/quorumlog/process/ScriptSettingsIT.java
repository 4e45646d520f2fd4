package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorumlog.auth.Users;
import io.quorumlog.certificates.TestCertificates;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How {@code scripts/cluster} keeps the settings of its nodes, and logs in to them. */
final class ScriptSettingsIT extends ScriptFixture {
    @BeforeEach
    void startWithoutSettings() {
        environment.put("QUORUMLOG_WARM_UP", null);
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
                "-Done=1 -Dtwo=2 " + Version.QUICK_COMPILER));
        environment.putAll(given);
        final Outcome first = runBy(prefix, List.of("cluster", "start", "2"));
        assertEquals(0, first.status(), first.output());
        assertTrue(first.output().contains("cluster: QUORUMLOG_ODD is not a setting and is ignored; "), first.output());
        assertEquals(given, settingsOf(1));
        given.keySet().forEach(name -> environment.put(name, null));

        final Outcome restarted = runBy(prefix, List.of("cluster", "restart", "2"));
        assertEquals(new Outcome(0, ""), restarted);
        assertEquals(given, settingsOf(2));
        assertEquals(0, runBy(prefix, List.of("cluster", "kill", "1")).status());
        final Outcome joined = runBy(prefix, List.of("cluster", "start"));
        assertEquals(0, joined.status(), joined.output());
        assertFalse(joined.output().contains("QUORUMLOG_"), joined.output());
        assertEquals(given, settingsOf(1));

        // What is given anew wins, for this node alone.
        environment.put("QUORUMLOG_MAX_ENTRY_BYTES", "5000000");
        final Outcome changed = runBy(prefix, List.of("cluster", "restart", "1"));
        final String change =
                "cluster: QUORUMLOG_MAX_ENTRY_BYTES is now '5000000', but was '4000000' at the last start\n";
        assertEquals(new Outcome(0, change), changed);
        environment.put("QUORUMLOG_MAX_ENTRY_BYTES", null);
        assertEquals(0, runBy(prefix, List.of("cluster", "restart", "1")).status());
        assertEquals("5000000", settingsOf(1).get("QUORUMLOG_MAX_ENTRY_BYTES"));
        assertEquals("4000000", settingsOf(2).get("QUORUMLOG_MAX_ENTRY_BYTES"));
        assertEquals(given.get("QUORUMLOG_ODD"), settingsOf(1).get("QUORUMLOG_ODD"));

        // A start of all takes what it is given, and says what was another.
        assertEquals(0, runBy(prefix, List.of("cluster", "stop")).status());
        environment.put("QUORUMLOG_IDLE", "backoff");
        final Outcome anew = runBy(prefix, List.of("cluster", "start"));
        assertEquals(0, anew.status(), anew.output());
        assertEquals(Map.of("QUORUMLOG_IDLE", "backoff"), settingsOf(1));
        assertEquals(Map.of("QUORUMLOG_IDLE", "backoff"), settingsOf(2));
        for (final String name : given.keySet()) {
            final String line = "cluster: " + name + " is now not set, but was '";
            assertEquals(2, anew.output().split(Pattern.quote(line), -1).length, anew.output());
        }
        assertTrue(
                anew.output().contains("cluster: QUORUMLOG_IDLE is now 'backoff', but was not set at the last start\n"),
                anew.output());
    }

    @Test
    @Tag("slow")
    void aClusterOfWhichNoSettingsAreKnownIsStartedWithWhatThereIsAndDamagedOnesAreOneLine() throws IOException {
        environment.remove("JAVA_OPTS"); // It would count as a setting.
        assertEquals(0, run(List.of("cluster", "start", "1")).status());
        final Path settings = clone.resolve("data/settings-1");
        Files.delete(settings);
        environment.put("QUORUMLOG_IDLE", "backoff");
        assertEquals(new Outcome(0, ""), run(List.of("cluster", "restart", "1")));
        assertEquals(Map.of("QUORUMLOG_IDLE", "backoff"), settingsOf(1));

        Files.writeString(settings, "last_names='QUORUMLOG_IDLE");
        final Outcome refused = run(List.of("cluster", "restart", "1"));
        assertEquals(1, refused.status(), refused.output());
        assertEquals(1, refused.output().lines().count(), refused.output());
        assertTrue(refused.output().contains(settings.toString()), refused.output());
    }

    @Test
    @Tag("slow")
    void aClusterWithUsersIsAskedByOneOfThemWhosePasswordIsNotKept() throws IOException {
        environment.remove("JAVA_OPTS"); // It would count as a setting.
        final Path users = clone.resolve("users");
        Files.writeString(users, "ops admin " + Users.hash("secret".getBytes(StandardCharsets.UTF_8)) + "\n");
        environment.put("QUORUMLOG_USERS", users.toString());
        final Outcome open = run(List.of("cluster", "start", "1"));
        assertEquals(2, open.status(), open.output());
        assertTrue(open.output().contains("copy the log without credentials"), open.output());
        environment.put("QUORUMLOG_TLS_PEERS", "off");

        final String missing = "the nodes require authentication; set QUORUMLOG_USER and QUORUMLOG_PASSWORD\n";
        final Outcome unknown = run(List.of("cluster", "start", "1"));
        assertEquals(
                new Outcome(1, "cluster: 1 node(s) running, but the leader can't be determined: " + missing), unknown);
        assertEquals(new Outcome(0, "cluster: " + missing), run(List.of("cluster", "restart", "1")));
        final Outcome dashes = run(List.of("cluster", "status"));
        assertTrue(
                dashes.output().endsWith(" role=- term=- commit_index=- leader=-\ncluster: " + missing),
                dashes.output());

        environment.put("QUORUMLOG_USER", "ops");
        environment.put("QUORUMLOG_PASSWORD", "mistyped");
        final Outcome refused = run(List.of("cluster", "start"));
        assertEquals(1, refused.status(), refused.output());
        assertTrue(refused.output().contains("the nodes rejected QUORUMLOG_USER=ops: WRONGPASS "), refused.output());

        environment.put("QUORUMLOG_PASSWORD", "secret");
        assertEquals(new Outcome(0, ""), run(List.of("cluster", "restart", "1")));
        final Outcome known = run(List.of("cluster", "start"));
        assertEquals(0, known.status(), known.output());
        awaitLeaderInStatus();
        assertEquals(Map.of("QUORUMLOG_USERS", users.toString(), "QUORUMLOG_TLS_PEERS", "off"), settingsOf(1));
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
                "QUORUMLOG_TLS_CLIENTS", "only",
                "QUORUMLOG_TLS_PEERS", "only");
        environment.putAll(settings);
        final Outcome started = run(List.of("cluster", "start", "1"));
        assertEquals(0, started.status(), started.output());

        settings.keySet().forEach(name -> environment.put(name, null));
        awaitLeaderInStatus();
        assertEquals(new Outcome(0, ""), run(List.of("cluster", "restart", "1")));
        assertEquals(0, run(List.of("cluster", "start")).status());

        final TestCertificates other = TestCertificates.in(clone.resolve("other"));
        environment.put("QUORUMLOG_TLS_CA", other.ca().toString());
        ProcessCluster.untilTrue(
                "the status to report the TLS failure",
                () -> run(List.of("cluster", "status")).output().contains("cluster: TLS connection failed: "));
    }

    /** The script gives a node only a second to answer. */
    private void awaitLeaderInStatus() {
        ProcessCluster.untilTrue("the status to show the leader", () -> "leader".equals(field(1, "role")));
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
    void theScriptDoesNotTrustANetworkOnTheUsersBehalf() {
        environment.put("QUORUMLOG_BIND", "0.0.0.0");

        final Outcome started = run(List.of("cluster", "start", "1"));

        assertEquals(2, started.status(), started.output());
        assertTrue(started.output().contains("set anonymous=any and tls-peers=off"), started.output());
        assertFalse(Files.exists(clone.resolve("data/settings-1")));
    }

    @Test
    @Tag("slow")
    void aWrongSettingIsOneLineAndNothingIsWrittenDown() {
        environment.put("QUORUMLOG_IDLE", "never");

        final Outcome started = run(List.of("cluster", "start", "1"));

        assertEquals(2, started.status(), started.output());
        assertEquals(1, started.output().lines().count(), started.output());
        assertTrue(started.output().contains("idle (QUORUMLOG_IDLE)=never: must be"), started.output());
        assertFalse(Files.exists(clone.resolve("data")));
    }
}
