package io.quorumlog.space;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.Level;
import io.quorumlog.replica.ScriptedCluster;
import io.quorumlog.replica.ScriptedCluster.Member;
import io.quorumlog.table.TableLimits;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Due messages and dead letters move while producers get OOM, and leave the room for workers and for compaction. */
@Tag("slow")
class QueueOnFullDiskTest {
    private static final String PAYLOAD = " f " + "v".repeat(23_000);
    private static final int DUE_MS = 12_000;

    private final ScriptedCluster cluster =
            new ScriptedCluster(3, 512 * 1024, id -> new TableLimits(4096, 4096, 16, 100, 100));
    private final Member leader = start();

    private Member start() {
        for (final Member each : cluster.members) {
            cluster.cutOff(each);
            each.disk.size = 16 << 20;
            each.maxEntryBytes = 32 * 1024;
            each.restart();
            each.afterFrame = () -> assertFalse(each.disk.isUsingReserve());
        }
        cluster.connect(cluster.members);
        final Member elected = cluster.awaitAllFollow();
        cluster.await("the newest level", () -> elected.ask("LEVEL").startsWith("*2 :" + Level.NEWEST));
        elected.ask("COMPACTION auto", "XGROUP CREATE jobs g 0 MKSTREAM", "XCFGSET jobs TRIMACKED 0");
        return elected;
    }

    /** Returns how many were accepted. */
    private int fill(final IntFunction<String> request) {
        int count = 0;
        while (!leader.ask(request.apply(count).split(";", -1)).contains("-OOM")) {
            assertTrue(++count < 5000);
        }
        return count;
    }

    private int schedule(final int stride) {
        leader.ask("XCFGSET later SCHEDULE at jobs");
        final long dueMs = cluster.wallMs() + DUE_MS;
        final int count = fill(i -> "XADD later * at " + (dueMs + i * stride % 1009) + PAYLOAD);
        assertEquals(":0", leader.ask("XLEN jobs"));
        cluster.run((int) (dueMs + 1500 - cluster.wallMs()));
        return count;
    }

    private int work() {
        final String reply = leader.ask("XREADGROUP GROUP g c NOACK STREAMS jobs >");
        assertFalse(reply.startsWith("-"), reply);
        return reply.split(" f ", -1).length - 1;
    }

    /** With the larger stride, the messages that have moved are scattered over the log. */
    @ParameterizedTest
    @ValueSource(ints = {1, 389})
    void scheduleThatHasFilledTheDiskEmpties(final int stride) {
        int left = schedule(stride);
        for (int round = 0; left > 0 && round < 600; round++) {
            left -= work();
            cluster.run(200);
        }
        assertEquals(0, left);
        cluster.run(3000);
        assertFalse(leader.ask("XADD later * at +1s" + PAYLOAD).startsWith("-"));
    }

    @Test
    void fullDiskRefusesZaddButNotTheZcountOfWorkers() {
        leader.ask("XCFGSET later SCHEDULE at jobs");
        final int count = fill(i -> "ZADD later NX 1900000000000 " + "v".repeat(23_000));
        assertTrue(count > 0);
        assertEquals(":" + count + " :0", leader.ask("XLEN later", "ZCOUNT later 0 " + cluster.wallMs()));
    }

    /** Their rows take more than a step of the cleaner copies. */
    @Test
    void scheduleOfSmallScatteredMessagesEmpties() {
        leader.ask("XCFGSET later SCHEDULE at jobs");
        final long dueMs = cluster.wallMs() + DUE_MS;
        final String payload = " f " + "v".repeat(400);
        fill(i -> IntStream.range(20 * i, 20 * i + 20)
                .mapToObj(k -> "XADD later * at " + (dueMs + k * 389L % 1009) + payload)
                .collect(Collectors.joining(";")));
        cluster.run((int) (dueMs + 1500 - cluster.wallMs()));

        for (int round = 0; !leader.ask("XLEN later").equals(":0"); round++) {
            assertTrue(round < 600, () -> leader.ask("XLEN later") + " are left");
            work();
            cluster.run(200);
        }
    }

    /** Takes the job with this ID unless it has it already, and returns whether it could finish it. */
    private boolean finish(final int id, final String followUp) {
        awaitReply("XREADGROUP GROUP g c STREAMS jobs >");
        leader.ask("MULTI", "XACK jobs g IFOWNER c " + id, "XADD next *" + followUp);
        return awaitReply("EXEC").startsWith("*");
    }

    private String awaitReply(final String request) {
        final StringBuilder reply = new StringBuilder(leader.ask(request));
        for (int round = 0; reply.isEmpty(); round++) {
            assertTrue(round < 400, request + " waits for longer than any write may");
            cluster.run(100);
            reply.append(leader.client.replies());
        }
        return reply.toString();
    }

    /** The messages of another stream stay, so only the cleaner can free a file. */
    @ParameterizedTest
    @CsvSource({"23000, 5, 1", "23000, 11500, 1", "4000, 2000, 23000"})
    void backlogWithSmallFollowUpsEmpties(final int jobBytes, final int followUpBytes, final int otherBytes) {
        leader.client.mayHoldFiles = true; // A file can be released while a delivery awaits its commit.
        leader.ask("XGROUP POLICY jobs g REDELIVER 600000 MAXPENDING 1");
        final int count = fill(i -> "XADD jobs " + (i + 1) + fields(jobBytes) + ";XADD other *" + fields(otherBytes));
        for (int id = 1; id <= count; id++) {
            for (int round = 0; !finish(id, fields(followUpBytes)); round++) {
                assertTrue(round < 50, "job " + id + " of " + count + " never finishes");
                cluster.run(200);
            }
        }
    }

    /** Without compaction, even small follow-ups use up their room. */
    @ParameterizedTest
    @CsvSource({"auto, 23000", "off, 11500"})
    void followUpsDoNotStopARecurringJob(final String compaction, final int followUpBytes) {
        // As on a real disk, one preallocation is larger than the room between follow-ups and moves.
        cluster.members.forEach(member -> member.disk.stepBytes = 600 * 1024);
        leader.ask("COMPACTION " + compaction, "XGROUP POLICY jobs g REDELIVER 600000 MAXPENDING 1");
        leader.ask("XCFGSET later SCHEDULE at ticks REPLACEBY key");
        leader.client.sendInline("XADD later * key tick at \"every 1s\"");
        final int count = fill(i -> "XADD jobs " + (i + 1) + fields(11_500));
        int id = 1;
        while (finish(id, fields(followUpBytes))) {
            assertTrue(++id < count);
        }
        assertEquals(followUpBytes > 11_500, id == 1, "only large follow-ups are refused at once");
        final String ticks = leader.ask("XLEN ticks");
        cluster.await("another run", () -> !leader.ask("XLEN ticks").equals(ticks));
    }

    private static String fields(final int bytes) {
        return " f " + "v".repeat(bytes);
    }

    @Test
    void postponedJobDoesNotKeepLaterOnes() {
        leader.client.mayHoldFiles = true;
        leader.ask(
                "XGROUP POLICY jobs g REDELIVER 600000",
                "XADD jobs 1 f postponed",
                "XREADGROUP GROUP g c STREAMS jobs >",
                "XNACK jobs g FAIL IDS 1 1 DELAY 86400000");
        for (long bytes = 0; bytes < 3 * leader.disk.size; bytes += PAYLOAD.length()) {
            assertFalse(awaitReply("XADD jobs *" + PAYLOAD).startsWith("-"), "after " + bytes + " bytes");
            assertEquals(1, work());
            cluster.run(20);
        }
        assertTrue(leader.ask("XRANGE jobs - + COUNT 1").endsWith("postponed"));
    }

    @Test
    void movesStopBeforeDeliveriesDo() {
        leader.ask("COMPACTION off");
        final int count = schedule(1);
        final int moved = work();
        assertTrue(moved > 0 && moved < count, () -> moved + " of " + count);
        assertTrue(leader.environment.notices().toString().contains("are late: the disk of member"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"XNACK jobs g FATAL IDS 1 1", "XNACK jobs g FAIL IDS 1 1"})
    void poisonMessageDoesNotKeepTheDiskFull(final String failure) {
        leader.ask(
                "XGROUP POLICY jobs g REDELIVER 600000 MAXDELIVER 1 DEADLETTER dead",
                "XADD jobs 1" + PAYLOAD,
                "XREADGROUP GROUP g c STREAMS jobs >");
        int left = fill(i -> "XADD jobs *" + PAYLOAD);
        for (int round = 0; left > 0 && round < 600; round++) {
            left -= work();
        }
        leader.ask(failure);
        cluster.run(4000);
        assertEquals(":1 :0", leader.ask("XLEN dead", "XLEN jobs"));
        assertFalse(leader.ask("XADD jobs *" + PAYLOAD).startsWith("-"));
    }
}
