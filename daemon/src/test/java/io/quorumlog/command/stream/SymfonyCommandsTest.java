package io.quorumlog.command.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.Level;
import io.quorumlog.replica.ScriptedCluster;
import io.quorumlog.replica.ScriptedCluster.Member;
import io.quorumlog.replica.SingleMember;
import io.quorumlog.table.TableLimits;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SymfonyCommandsTest {
    private static final String SETUP = "XCFGSET jobs__queue SCHEDULE at jobs";
    private static final String ZADD = "ZADD jobs__queue NX 1900000000000 job";
    private static final String ZCOUNT = "ZCOUNT jobs__queue 0 1900000000000";
    private static final int FILE_BYTES = 8 << 20;

    private final SingleMember member = new SingleMember(FILE_BYTES, TableLimits.DEFAULT);

    private static void assertContains(final String expected, final String reply) {
        assertTrue(reply.contains(expected), reply);
    }

    @Test
    void jobMovesAtItsScoreAlsoAfterARestart() {
        final long dueMs = member.wallMs() + 2500;
        member.ask("XCFGSET jobs__queue SCHEDULE due jobs");
        assertEquals(":1 :0", member.ask("zadd jobs__queue nx " + dueMs + " {}", ZCOUNT));
        member.restart();
        member.idle(1);
        assertEquals(":1 :0", member.ask("XLEN jobs__queue", "XLEN jobs"));
        member.idle(2);
        assertEquals(":0 :1", member.ask("XLEN jobs__queue", "XLEN jobs"));
        assertContains("*4 $3 due $13 " + dueMs + " $7 message $2 {}", member.ask("XRANGE jobs - +"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ZADD jobs__queue 1900000000000 job",
                "ZADD jobs__queue XX 1900000000000 job",
                "ZADD jobs__queue NX 1900000000000",
                ZADD + " 1900000000001 other",
                "ZADD jobs__queue NX 30 job",
                "ZADD jobs__queue NX +30s job",
                "ZADD jobs__queue NX inf job",
                "ZADD jobs__queue NX 1001900000000000 job",
                "ZCOUNT jobs__queue",
                "ZCOUNT jobs__queue 0 +inf",
                "ZCOUNT jobs__queue 1800000000000 1900000000000"
            })
    void otherFormIsRefusedWithItsTransaction(final String request) {
        member.ask(SETUP, "XADD jobs 1 message job");
        assertContains(SETUP, member.ask(request));
        assertContains("-EXECABORT", member.ask("MULTI", "XDEL jobs 1", request, "EXEC"));
        assertEquals(":0 :1", member.ask("XLEN jobs__queue", "XLEN jobs"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"XCFGSET jobs__queue SCHEDULE OFF", "XCFGSET jobs__queue SCHEDULE message jobs"})
    void keyWithoutAUsableScheduleNamesTheSetup(final String change) {
        member.ask(SETUP, change);
        assertContains(SETUP, member.ask(ZADD));
        assertContains(SETUP, member.ask(ZCOUNT));
        assertEquals(":0 +OK :1", member.ask("XLEN jobs__queue", SETUP, ZADD));
    }

    @Test
    void ordinarySortedSetIsNotCreated() {
        assertContains("XCFGSET STREAM__queue SCHEDULE at STREAM", member.ask("ZADD scores NX 1900000000000 ann"));
        assertEquals(":0", member.ask("DBSIZE"));
    }

    @ParameterizedTest
    @ValueSource(ints = {SingleMember.MAX_ENTRY_BYTES - 10, 3 * SingleMember.MAX_ENTRY_BYTES})
    void oversizedJobIsRefused(final int bytes) {
        member.ask(SETUP);
        member.assertError("TOOBIG", ZADD + "x".repeat(bytes));
        assertEquals(":0", member.ask("XLEN jobs__queue"));
    }

    @Test
    void fullScheduleRefusesJobsButNotWorkers() {
        final SingleMember small = new SingleMember(FILE_BYTES, TableLimits.DEFAULT.withStreams(1 << 20, 4, 4));
        small.ask(SETUP);
        int accepted = 0;
        while (small.ask(ZADD).equals(":1")) {
            assertTrue(++accepted < 100_000);
        }
        assertContains("-OOM", small.ask(ZADD));
        assertEquals(":" + accepted + " :0", small.ask("XLEN jobs__queue", ZCOUNT));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 6, 8, 12})
    void forwardedJobsAreAddedOnceWheneverTheLeaderFails(final int afterMs) {
        final ScriptedCluster cluster = new ScriptedCluster(3).forwarding();
        final Member leader = cluster.awaitAllFollow();
        final Member follower = cluster.except(leader).get(0);
        cluster.await("the newest level", () -> follower.ask("LEVEL").startsWith("*2 :" + Level.NEWEST));
        assertEquals("+OK", follower.ask(SETUP));
        cluster.delayFrames(1);
        follower.client.send(ZADD, ZADD, "MULTI", ZADD, ZCOUNT, "EXEC");
        follower.client.offer();
        cluster.run(afterMs);
        cluster.cutOff(leader);
        assertEquals(":1 :1 +OK +QUEUED +QUEUED *2 :1 :0 :3", follower.ask("XLEN jobs__queue"));
    }
}
