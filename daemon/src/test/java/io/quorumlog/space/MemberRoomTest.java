package io.quorumlog.space;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.command.DiskUse;
import io.quorumlog.codec.peer.AppendReply;
import io.quorumlog.replica.FakeDisk;
import io.quorumlog.replica.NoEnvironment;
import io.quorumlog.replica.ScriptedCluster;
import io.quorumlog.replica.ScriptedSettings;
import io.quorumlog.state.Compaction;
import io.quorumlog.table.TableLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a leader of three members concludes from the free space of each. */
final class MemberRoomTest {
    private static final long TERM = 7;
    private static final long MS = 1_000_000;
    private static final long GIB = 1L << 30;
    private static final long AMPLE = FakeDisk.TOTAL_BYTES / 2;

    private final ScriptedCluster cluster = new ScriptedCluster(3);
    private final ScriptedCluster.Member leader = cluster.awaitAllFollow();
    private final int first = cluster.except(leader).get(0).id;
    private final int second = cluster.except(leader).get(1).id;
    private final FakeDisk disk = new FakeDisk();
    private final NoEnvironment environment =
            new NoEnvironment(true, disk, new ArrayList<>(), TableLimits.DEFAULT, new ArrayList<>(), Compaction.OFF);
    private final MemberCapacity capacity = new MemberCapacity(
            new ScriptedSettings(leader.config, leader.config, leader.log, environment.parts(), new UnsafeBuffer(0, 0))
                    .host,
            leader.log,
            TableLimits.DEFAULT);

    MemberRoomTest() {
        leader.ask("XADD s * f v");
    }

    private void update(final long retainFreeBytes, final long nowNs) {
        capacity.update(TERM, leader.replica.sessions().node().ports().streams(), retainFreeBytes, nowNs);
    }

    private void report(final int member, final long freeBytes, final long lackedEntries) {
        final AppendReply reply = new AppendReply()
                .wrapAndEncode(new UnsafeBuffer(new byte[256]), 0, member, TERM)
                .matchIndex(leader.log.lastIndex() - lackedEntries);
        reply.capacity(freeBytes, FakeDisk.TOTAL_BYTES, 1 << 20, 1 << 20, 1 << 20);
        capacity.onReply(member, reply);
        update(0, 0);
    }

    private void setFree(final long onLeader, final long onFirst, final long onSecond) {
        disk.free = onLeader;
        report(first, onFirst, 0);
        report(second, onSecond, 0);
    }

    @Test
    void fullFollowerIsOfferedEntriesSlowlyUntilItMakesProgress() {
        report(first, 0, 1);
        report(second, AMPLE, 1);
        assertEquals(
                List.of(true, false, true, true),
                IntStream.of(first, first, second, second)
                        .mapToObj(capacity::maySendTo)
                        .toList());
        update(0, 99 * MS);
        assertFalse(capacity.maySendTo(first));
        update(0, 100 * MS);
        assertTrue(capacity.maySendTo(first));
        update(0, 150 * MS);
        assertFalse(capacity.maySendTo(first));
        report(first, 0, 0);
        assertTrue(capacity.maySendTo(first));
    }

    @Test
    void entriesThatAFollowerHasYetToStoreLowerItsRoom() {
        final long startIndex = leader.log.lastIndex();
        final long startOffset = leader.log.offsets().end();
        for (int i = 0; i < 200; i++) {
            leader.ask("XADD s * f " + "v".repeat(1000));
        }
        final long lackedEntries = leader.log.lastIndex() - startIndex;
        final long lackedBytes = leader.log.offsets().end() - startOffset;
        // The leader only estimates where an entry starts.
        final double tolerance = 0.05 * lackedBytes;
        setFree(AMPLE, GIB, GIB);
        final long room = capacity.room(DiskUse.MESSAGES);

        report(first, GIB, lackedEntries);
        assertEquals((double) lackedBytes, (double) (room - capacity.leastCurrentRoom()), tolerance);
        assertEquals(room, capacity.room(DiskUse.MESSAGES), "a majority does not lag");

        report(second, GIB, lackedEntries);
        assertEquals((double) lackedBytes, (double) (room - capacity.room(DiskUse.MESSAGES)), tolerance);

        setFree(AMPLE, GIB, GIB);
        assertEquals(room, capacity.leastCurrentRoom());
    }

    @Test
    void voterIsUnknownUntilItReportsAndWhileItIsAway() {
        report(first, AMPLE, 0);
        assertEquals(second, capacity.unknownVoter());
        report(second, AMPLE, 0);
        assertEquals(0, capacity.unknownVoter());
        environment.disconnected().add(first);
        update(0, 0);
        assertEquals(first, capacity.unknownVoter());
    }

    @Test
    void leadershipMovesForSpaceOnlyIfBothFollowersHaveRoom() {
        setFree(AMPLE, AMPLE, AMPLE + GIB);
        assertFalse(capacity.isTight());
        assertEquals(0, capacity.successorForCleaning());

        setFree(1, AMPLE, AMPLE + GIB);
        assertTrue(capacity.isTight());
        assertEquals(second, capacity.successorForAppends());
        assertEquals(second, capacity.successorForCleaning());

        setFree(1, AMPLE, 1);
        assertEquals(0, capacity.successorForAppends());
        assertEquals(0, capacity.successorForCleaning());
    }

    @Test
    void leadershipDoesNotMoveToFollowersWhoseDisksAreUnknown() {
        disk.free = 1;
        for (final int member : new int[] {first, second}) {
            capacity.onReply(member, new AppendReply().wrapAndEncode(new UnsafeBuffer(new byte[256]), 0, member, TERM));
        }
        update(0, 0);

        assertEquals(0, capacity.successorForAppends());
    }

    /** A disk is low below a quarter, and optional copies stop 4 GiB earlier. */
    @ParameterizedTest
    @CsvSource({"24, true, true", "26, false, true", "28, false, true", "30, false, false"})
    void optionalCopiesStopBeforeAFollowersDiskIsLow(
            final long freeGib, final boolean isLow, final boolean lacksSpare) {
        setFree(AMPLE, AMPLE, freeGib * GIB);
        assertEquals(isLow ? second : 0, idOf(capacity.lowMember()));
        assertEquals(lacksSpare ? second : 0, idOf(capacity.memberWithoutSpare()));
    }

    private static int idOf(final @Nullable Capacity member) {
        return member == null ? 0 : member.member;
    }

    @Test
    void smallRetainFreeBytesLetsRetentionActBeforeWritesStop() {
        setFree(10 << 20, AMPLE, AMPLE);
        assertTrue(capacity.room(DiskUse.MESSAGES) < 0);
        update(8 << 20, 0);
        assertEquals(6 << 20, (double) capacity.room(DiskUse.MESSAGES), 1);
        update(GIB, 0);
        assertEquals(
                10 << 20,
                capacity.room(DiskUse.MESSAGES)
                        + capacity.limiting(null)
                                .neededBytes(
                                        DiskUse.MESSAGES,
                                        leader.replica
                                                .sessions()
                                                .node()
                                                .ports()
                                                .streams()
                                                .tableBytes()));
    }

    @Test
    void repairIsAdvisedOnlyIfNoMajorityCanStoreADeletion() {
        setFree(AMPLE, 0, 0);
        assertNull(capacity.repairAdvice());
        report(first, 0, 1);
        assertNull(capacity.repairAdvice());
        report(second, 0, 1);
        assertEquals(
                "free some space on member " + first + ", or free some space on member " + second
                        + "; a deletion can't be committed before that",
                capacity.repairAdvice());
        assertEquals(leader.log.lastIndex(), capacity.stuckIndex(1 << 20));
        assertEquals(Long.MAX_VALUE, capacity.stuckIndex((1 << 20) + 1));
    }

    @Test
    void followerThatIsLowOnMemoryIsNamedAsTheObstacleToLargeBatches() {
        setFree(AMPLE, AMPLE, AMPLE);
        final String before = String.valueOf(capacity.largeBatchObstacle());
        capacity.onReply(
                second,
                new AppendReply()
                        .wrapAndEncode(new UnsafeBuffer(new byte[256]), 0, second, TERM)
                        .lowOnMemory(true));
        assertFalse(before.contains("member " + second), before);
        assertTrue(String.valueOf(capacity.largeBatchObstacle()).contains("more memory on member " + second));
    }
}
