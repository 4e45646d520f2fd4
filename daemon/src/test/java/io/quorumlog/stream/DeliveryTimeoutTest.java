package io.quorumlog.stream;

import static io.quorumlog.replica.GroupReplies.adds;
import static io.quorumlog.replica.GroupReplies.ids;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.replica.ScriptedCluster;
import io.quorumlog.replica.ScriptedCluster.Member;
import io.quorumlog.replica.SingleMember;
import io.quorumlog.table.TableLimits;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which time counts toward REDELIVER. All clocks are simulated. */
final class DeliveryTimeoutTest {
    private static final String READ = "XREADGROUP GROUP g c STREAMS s >";
    private static final String[] START = {
        "XGROUP CREATE s g 0 MKSTREAM", "XADD s 1 f v", "XGROUP POLICY s g REDELIVER 5000", READ
    };

    private static final long LOW_DISK_BYTES = 20 << 20;

    private final SingleMember member = new SingleMember(8 << 20, TableLimits.DEFAULT.withStreams(64 << 20, 4, 4));

    private int secondsUntilRedelivery() {
        int seconds = 0;
        for (; ids(member.ask(READ)).isEmpty(); seconds++) {
            assertTrue(seconds < 100, "the message is not delivered again");
            member.idle(1);
        }
        return seconds;
    }

    @Test
    void stallDoesNotCount() {
        member.ask(START);
        member.idle(2);
        member.stall(6000);
        assertEquals(3, secondsUntilRedelivery());
    }

    @Test
    void downtimeDoesNotCountEvenAfterAFurtherRestart() {
        member.ask(START);
        member.stall(6000);
        member.restart();
        member.restart();
        assertEquals(3, secondsUntilRedelivery(), 1);
    }

    @Test
    void downtimeDeadLettersNothing() {
        member.ask(START);
        member.ask("XGROUP POLICY s g REDELIVER 5000 MAXDELIVER 1 DEADLETTER dead");
        member.stall(6000);
        member.restart();
        assertEquals(":0 :1", member.ask("XLEN dead", "XACK s g 1"));
    }

    @Test
    void frequentRestartsOfAnIdleMemberDoNotStopTheTimeout() {
        member.ask(START);
        for (int i = 0; i < 10; i++) {
            member.stall(3000);
            member.restart();
        }
        assertEquals(0, secondsUntilRedelivery());
    }

    @Test
    void manyOutagesAddUp() {
        member.ask(START);
        for (int i = 0; i < 1000; i++) {
            member.stall(400 + i);
            member.iterate();
            member.iterate();
        }
        assertEquals(4, secondsUntilRedelivery());
    }

    @ParameterizedTest
    @ValueSource(longs = {-365 * 86_400_000L, -120_000, -30_000, -4000, -1000, 4000, 120_000, 365 * 86_400_000L})
    void clockJumpDelaysByAtMostOneTimeout(final long jumpMs) {
        member.ask(START);
        member.idle(2);
        member.clockJumpMs = jumpMs;
        assertEquals("*3 $3 0-0 *0 *0", member.ask("XAUTOCLAIM s g thief " + (3000 + Math.max(0, jumpMs)) + " 0"));
        assertBetween(3, secondsUntilRedelivery(), 8);
        assertEquals(5, secondsUntilRedelivery());
    }

    @Test
    void clockThatGoesBackDuringARestartAffectsEveryMessage() {
        member.ask(START);
        member.ask(adds("s", 2, 3000));
        for (int i = 2; i <= 3000; i++) {
            member.ask("XCLAIM s g c 0 " + i + " FORCE JUSTID LASTID " + i + " RETRYCOUNT " + i);
        }
        member.clockJumpMs = -3_600_000;
        member.restart();
        assertEquals("*0", member.ask("XPENDING s g IDLE 3000 - + 1"));
        member.idle(7);
        assertEquals(3000, ids(member.ask("XPENDING s g IDLE 5000 - + 9999")).size());
    }

    @Test
    void downtimeDoesNotCountWhileTheLogsTimestampsAreInTheFuture() {
        member.clockJumpMs = 86_400_000;
        member.ask("XADD t * f v");
        member.clockJumpMs = 0;
        member.ask(START);
        member.stall(6000);
        member.restart();
        assertBetween(3, secondsUntilRedelivery(), 5);
    }

    @Test
    void policyThatIsSetAfterTheClockWentBackRedelivers() {
        member.ask(START);
        member.ask("XGROUP POLICY s g OFF");
        member.clockJumpMs = -86_400_000;
        member.idle(1);
        member.ask("XGROUP POLICY s g REDELIVER 5000");
        assertEquals(5, secondsUntilRedelivery());
    }

    @Test
    void lowDiskDoesNotCountAndIsNotFilledFurther() {
        member.ask(START);
        member.idle(2);
        final long freeBytes = member.disk.free;
        member.disk.free = LOW_DISK_BYTES;
        member.idle(1);
        member.assertError("OOM", "XACK s g 1");
        final long lastIndex = member.log.lastIndex();
        member.idle(20);
        assertBetween(0, member.log.lastIndex() - lastIndex, 5);
        member.disk.free = freeBytes;
        assertBetween(2, secondsUntilRedelivery(), 4);
    }

    @Test
    void lostMajorityDoesNotCount() {
        final ScriptedCluster cluster = new ScriptedCluster(3);
        cluster.awaitAllFollow().ask(START);
        cluster.run(2000);
        cluster.members.forEach(cluster::cutOff);
        cluster.run(6000);
        cluster.heal();
        assertBetween(2000, msUntilRedelivery(cluster), 3200);
    }

    @Test
    void frequentElectionsDoNotStopTheTimeout() {
        final ScriptedCluster cluster = new ScriptedCluster(3);
        cluster.awaitAllFollow().ask(START);
        for (int i = 0; i < 12; i++) {
            cluster.run(450);
            final Member leader = cluster.awaitAllFollow();
            cluster.cutOff(leader);
            cluster.leader(cluster.except(leader));
            cluster.heal();
        }
        assertEquals(List.of(1), ids(cluster.awaitAllFollow().ask(READ)));
    }

    @ParameterizedTest
    @ValueSource(longs = {-120_000, -20_000, 20_000, 120_000})
    void newLeaderWithAnotherClockDelaysByAtMostOneTimeout(final long offsetMs) {
        final ScriptedCluster cluster = new ScriptedCluster(3);
        final Member leader = cluster.awaitAllFollow();
        final Member next = cluster.except(leader).get(0);
        next.clockOffsetMs = offsetMs;
        leader.ask(START);
        cluster.run(2000);
        leader.ask("TRANSFER " + next.id);
        assertBetween(2900, msUntilRedelivery(cluster), 8000);
    }

    private static long msUntilRedelivery(final ScriptedCluster cluster) {
        final Member leader = cluster.awaitAllFollow();
        final long startMs = cluster.wallMs();
        assertEquals(List.of(1), ids(leader.ask("XREADGROUP GROUP g c BLOCK 20000 STREAMS s >")));
        return cluster.wallMs() - startMs;
    }

    private static void assertBetween(final long least, final long value, final long most) {
        assertTrue(least <= value && value <= most, value + " is not from " + least + " to " + most);
    }
}
