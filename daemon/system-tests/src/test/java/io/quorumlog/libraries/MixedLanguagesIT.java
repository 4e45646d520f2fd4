package io.quorumlog.libraries;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.quorumlog.codec.record.Level;
import io.quorumlog.process.ProcessCluster;
import io.quorumlog.process.SharedCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.json.JsonMapper;

/** A program of each language at once, on three nodes that fail. */
@Tag("slow")
final class MixedLanguagesIT extends Scenarios {
    @RegisterExtension
    static final SharedCluster SHARED = new SharedCluster(3, cluster -> {
        cluster.setting("election-timeout-ms", 1500).startAll();
        cluster.awaitLevel(Level.NEWEST);
    });

    private final List<String> sent = new ArrayList<>();

    @Override
    ProcessCluster cluster() {
        return SHARED.get();
    }

    private List<Driver> launchAll(final String options) {
        final List<Driver> apps = Language.selected().stream()
                .map(language ->
                        launch(language, "redis://" + cluster().servers().replace(",", ",redis://")))
                .toList();
        for (final String name : List.of(queue, other)) {
            apps.forEach(app -> app.begin("declare", name, options));
            apps.forEach(app -> app.reply("ok"));
        }
        return apps;
    }

    @Test
    void bytesAndJsonPassBetweenAllLanguages() {
        final HexFormat hex = HexFormat.of();
        final String bytes =
                IntStream.range(0, 256).mapToObj(i -> hex.toHexDigits((byte) i)).collect(Collectors.joining());
        final String json = "{\"to\":\"Zoë 😀\\n\",\"all\":[1,2.5,true,null,{}]}";
        final List<Driver> apps = launchAll("");
        for (final Driver receiver : apps) {
            for (final Driver sender : apps) {
                sender.call("sendIn", queue, 1, "do=bytes:b b=0x" + bytes);
                sender.call("sendJson", queue, "data=0x" + hex.formatHex(json.getBytes(UTF_8)));
            }
            receiver.call("start", queue);
            assertEquals(Collections.nCopies(apps.size(), bytes), receiver.await("bytes", apps.size()));
            receiver.await("json", apps.size())
                    .forEach(got -> assertEquals(
                            JsonMapper.shared().readTree(json),
                            JsonMapper.shared().readTree(hex.parseHex(got))));
            receiver.call("close");
        }
        assertEquals(
                1,
                apps.stream()
                        .map(app -> app.call("sendOnce", queue, "same n=a"))
                        .distinct()
                        .count());
    }

    @Test
    void changesAreNotForwardedByAFollower() throws IOException {
        try (Wire follower =
                new Wire(cluster().clientPort(cluster().follower(cluster().awaitLeader())))) {
            for (final Language language : Language.selected()) {
                final Driver app = launch(language, follower.address());
                app.call("declare", queue);
                app.call("yearly", queue, "k UTC");
                assertEquals("CANCELED", app.call("cancel", queue, "k"));
            }
            assertEquals(List.of(), follower.requests("X"));
        }
    }

    @Test
    void aForkedPythonChildHasItsOwnProducerNames() {
        final Driver app = launch(Language.PYTHON, cluster().servers());
        app.call("declare", queue);
        app.call("send", queue, "n=before");
        app.call("sendInChild", queue, "n=child");
        app.call("send", queue, "n=after");
        assertEquals(List.of("before", "child", "after"), values(queue, "n"));
    }

    @Test
    void aPythonHandlerCanTerminateItsChild() {
        final Driver app = launch(Language.PYTHON, cluster().servers());
        app.call("declare", queue);
        add("a", "terminateChild");
        app.begin("run", queue);
        assertEquals("-15", app.await("child"));
    }

    /** It takes a minute, which the languages share. */
    @Test
    void workersReadThePolicyAgain() {
        final List<Driver> apps = launchAll("");
        apps.forEach(app -> app.call("start", queue));
        redis("XGROUP POLICY", queue, "workers OFF");
        ProcessCluster.untilTrue(
                "all workers to notice", () -> apps.stream().allMatch(app -> app.logged("REDELIVER") > 0));
        apps.forEach(app -> app.awaitState("FAILED"));
    }

    /** Every program sends jobs before, during and after the fault. */
    private void sendThrough(final List<Driver> apps, final Runnable fault) {
        for (int round = 0; round < 20; round++) {
            for (final Driver app : apps) {
                final String name = "job" + sent.size();
                sent.add(name);
                app.begin(
                        "send", queue, "n=" + name, "do=sleep:200" + (sent.size() % 2 == 1 ? ",follow:" + other : ""));
            }
            if (round == 10) {
                fault.run();
            }
            apps.forEach(app -> app.reply("ok"));
        }
    }

    private void assertAllDone(final List<Driver> apps) {
        awaitEquals(
                Set.copyOf(sent),
                () -> apps.stream().flatMap(app -> app.lines("end").stream()).collect(Collectors.toSet()));
        awaitPending();
        assertFinds("entries-added, " + sent.size() + ",", redis("XINFO STREAM", queue));
        assertEquals(
                sent.stream().filter(name -> name.matches(".*[02468]")).sorted().toList(),
                values(other, "n").stream().sorted().toList());
        assertEquals(0L, redis("XLEN", dead));
    }

    @Test
    void everyJobRunsOnceThroughAKilledLeaderASilentOneAndARestart() {
        final List<Driver> apps = launchAll("timeout=" + HOUR);
        apps.forEach(app -> app.call("start", queue, "concurrency=8"));
        final int killed = cluster().awaitLeader();
        sendThrough(apps, () -> cluster().kill(killed));
        cluster().start(killed);
        final int silent = cluster().awaitAllCount();
        sendThrough(apps, () -> cluster().pause(silent));
        assertAllDone(apps);
        sendThrough(apps, () -> cluster().resume(silent));
        sendThrough(apps, () -> {
            cluster().killAll();
            cluster().startAll();
        });
        assertAllDone(apps);
        assertEquals(
                sent.size(),
                apps.stream().mapToInt(app -> app.lines("start").size()).sum());
        apps.forEach(app -> app.awaitState("RUNNING"));
    }

    @Test
    void chaosLosesNoJobAndDoublesNoFollowUp() {
        final List<Driver> apps = launchAll("timeout=1000 backoff=1000 attempts=100");
        final List<Driver> all = new ArrayList<>(apps);
        apps.forEach(app -> app.call("start", queue, "concurrency=2"));
        for (final Language language : Language.selected()) {
            final Driver victim = launch(language, cluster().servers());
            all.add(victim);
            victim.call("start", queue, "concurrency=8");
            sendThrough(apps, () -> victim.signal("STOP"));
            final int leader = cluster().awaitLeader();
            sendThrough(apps, () -> cluster().kill(leader));
            cluster().start(leader);
            sendThrough(apps, () -> victim.signal("CONT"));
            sendThrough(apps, victim::kill);
            cluster().awaitAllCount();
            cluster().lead(leader);
        }
        assertAllDone(all);
        apps.forEach(app -> assertFalse(app.lines("result").isEmpty()));
        apps.forEach(app -> assertEquals(0, app.exit()));
    }
}
