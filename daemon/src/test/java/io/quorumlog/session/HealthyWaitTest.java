package io.quorumlog.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.connection.ForwardMode;
import io.quorumlog.replica.ReplicaClient;
import io.quorumlog.replica.ScriptedCluster;
import io.quorumlog.replica.SingleMember;
import io.quorumlog.replica.SlowDisk;
import io.quorumlog.table.TableLimits;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests that wait for much longer than ten election timeouts, one for each measure of progress. The watchdog must end none. */
final class HealthyWaitTest {
    private static final int TIMEOUT_MS = ScriptedCluster.ELECTION_TIMEOUT_MS;

    private final ScriptedCluster cluster =
            new ScriptedCluster(3, 8 << 20, id -> TableLimits.DEFAULT.withLargeRequests(true));
    private ScriptedCluster.Member leader = cluster.awaitAllFollow();

    /** Returns the replies, after checking that they took long and that nothing was ended. */
    private String slowly(final ReplicaClient client, final String... requests) {
        final long startMs = cluster.wallMs();
        final String replies = client.ask(requests);
        assertTrue(
                cluster.wallMs() - startMs > 13 * TIMEOUT_MS,
                () -> "it took only " + (cluster.wallMs() - startMs) + " ms");
        assertNothingEnded();
        return replies;
    }

    private void assertNothingEnded() {
        cluster.members.forEach(each -> assertEquals(
                0, each.replica.figures().stalledConnectionsTotal(), each.environment.notices()::toString));
    }

    private void restart(final Consumer<ScriptedCluster.Member> change) {
        for (final ScriptedCluster.Member member : cluster.members) {
            cluster.cutOff(member);
            change.accept(member);
            member.restart();
        }
        cluster.heal();
        leader = cluster.leader(cluster.members);
    }

    @Test
    void entryCrossesASlowLinkInOneFrameWhileOthersWaitBehindIt() {
        restart(member -> member.maxEntryBytes = 1 << 20);
        cluster.awaitAllFollow();
        cluster.throttle(100);
        final ReplicaClient reader = leader.connect();
        final ReplicaClient writer = leader.connect();
        reader.send("LAST");
        writer.send("APPEND small");

        assertTrue(slowly(leader.client, "APPEND " + "x".repeat(600_000)).matches(":\\d+"));

        assertTrue(reader.ask().matches(":\\d+") && writer.ask().matches(":\\d+"));
    }

    /** Reads keep the watchdog running, while nothing is there to commit. */
    @Test
    void forwardedWriteAfterAQuietTimeIsNoStall() {
        cluster.members.forEach(each -> each.replica.sessions().node().setForwardMode(ForwardMode.ON));
        final ScriptedCluster.Member follower = cluster.except(leader).get(0);
        follower.ask("XADD s 1 f v");
        cluster.delayFrames(5);
        for (int i = 0; i < 15 * TIMEOUT_MS / 5; i++) {
            leader.connect().send("LAST");
            cluster.run(5);
        }

        assertEquals("$3 2-0", follower.ask("XADD s 2 f v"));
        assertNothingEnded();
    }

    /** Heartbeats pass between the entries, and the log is never all committed. */
    @Test
    void writeWaitsBehindManyEntriesOnASlowLink() {
        cluster.throttle(300);
        leader.connect()
                .send(Collections.nCopies(800, "APPEND " + "v".repeat(3000)).toArray(String[]::new));
        cluster.run(5);

        assertTrue(slowly(leader.client, "APPEND last").matches(":\\d+"));
    }

    /** Heartbeats pass between the parts, and are answered. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void transactionCrossesASlowLinkInParts(final boolean isOtherFollowerDown) {
        leader.ask("XADD s * f v");
        if (isOtherFollowerDown) {
            cluster.kill(cluster.except(leader).get(0));
        }
        cluster.throttle(300);
        final String[] requests =
                ("MULTI\n" + ("XADD s * f " + "v".repeat(3000) + "\n").repeat(800) + "EXEC").split("\n", -1);

        assertTrue(slowly(leader.client, requests).contains("+QUEUED *800 $"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"APPEND a", "LAST"})
    void requestWaitsForALongRoundTrip(final String request) {
        for (int ms = 100; ms <= 7 * TIMEOUT_MS; ms += 100) {
            cluster.delayFrames(ms);
            cluster.run(2 * TIMEOUT_MS);
        }

        assertTrue(slowly(leader.client, request).matches(":\\d+"));
    }

    private void restartOnSlowDisks(final int delayMs, final boolean isColdAtStart) {
        leader.ask(Collections.nCopies(12, "XADD s * f " + "v".repeat(4000)).toArray(String[]::new));
        leader.ask(Collections.nCopies(12, "APPEND " + "v".repeat(4000)).toArray(String[]::new));
        cluster.awaitAllFollow();
        final List<SlowDisk> disks = new ArrayList<>();
        restart(member -> {
            final SlowDisk disk = new SlowDisk(member.stream);
            disks.add(disk);
            member.files = disk;
            disk.delay = delayMs;
            if (isColdAtStart) {
                disk.dropCache();
            }
        });
        if (!isColdAtStart) {
            cluster.awaitAllFollow();
            disks.forEach(SlowDisk::dropCache);
        }
    }

    @Test
    void requestWaitsForATableThatLoadsSlowly() {
        restartOnSlowDisks(TIMEOUT_MS, true);

        assertEquals("$15 9999999999999-0", slowly(leader.client, "XADD s 9999999999999 f v"));
    }

    @Test
    void readWaitsForOneSlowReadOfTheDiskAfterAnother() {
        restartOnSlowDisks(2 * TIMEOUT_MS, false);

        assertTrue(slowly(leader.client, "READ 1").startsWith("*12 "));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "XREAD BLOCK 0 STREAMS s $",
                "XREADGROUP GROUP g c BLOCK 0 STREAMS s >",
                "READ 1 BLOCK 0",
                "TAIL 1",
                "WAIT 3 0"
            })
    void blockedRequestHasNoLimit(final String request) {
        cluster.forwarding();
        leader.ask("XGROUP CREATE s g 0 MKSTREAM");
        final List<ReplicaClient> clients =
                cluster.members.stream().map(ScriptedCluster.Member::connect).toList();
        clients.forEach(client -> client.send(request));

        for (int i = 0; i < 25; i++) {
            leader.ask("LAST"); // This keeps the watchdog running.
            cluster.run(TIMEOUT_MS / 2);
        }

        assertNothingEnded();
        assertTrue(clients.stream().allMatch(ReplicaClient::isBusy));
    }

    @Test
    void repliesWaitForAClientThatDoesNotRead() {
        leader.client.send("APPEND a");
        cluster.run(1);
        leader.client.isOverfull = true;

        cluster.run(15 * TIMEOUT_MS);

        assertNothingEnded();
        leader.client.isOverfull = false;
        leader.client.session.onProgress();
        assertTrue(leader.client.replies().matches(":\\d+"));
    }

    @Test
    void pauseOfTheProcessEndsNothing() {
        final SingleMember alone = new SingleMember(1 << 20, TableLimits.DEFAULT);
        final SlowDisk disk = new SlowDisk(alone.stream);
        alone.ask("APPEND " + "v".repeat(9000));
        alone.restartOn(disk);
        disk.dropCache();
        disk.delay = 10;
        alone.client.send("READ 1");
        for (int i = 0; i < 5; i++) {
            alone.iterate();
            alone.stall(60_000);
        }

        assertTrue(alone.ask().startsWith("*1 "));
    }
}
