package io.quorumlog.space;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.peer.AppendReply;
import io.quorumlog.log.Retained;
import io.quorumlog.replica.FakeDisk;
import io.quorumlog.replica.ScriptedCluster;
import io.quorumlog.replica.ScriptedCluster.Member;
import io.quorumlog.replica.ScriptedSettings;
import io.quorumlog.table.TableLimits;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** With {@code retain-free-bytes}, only the disk of a member that votes can cause deletion. */
class SmallDiskTest {
    private final ScriptedCluster cluster = new ScriptedCluster(3);
    private final Member leader = leadWithSeveralFiles();

    private static Member withRetention(final Member member) {
        member.retention = new Retained(0, 0, FakeDisk.WANTED_FREE_BYTES);
        member.restart();
        return member;
    }

    private Member leadWithSeveralFiles() {
        cluster.members.forEach(cluster::cutOff);
        cluster.members.forEach(SmallDiskTest::withRetention);
        cluster.connect(cluster.members);
        final Member elected = cluster.leader(cluster.members);
        while (elected.log.newestFile() < 6) {
            assertTrue(elected.ask("APPEND " + "x".repeat(2000)).startsWith(":"));
        }
        return elected;
    }

    private Member addWithSmallDisk() {
        final Member learner = withRetention(cluster.newNode());
        learner.disk.low(true);
        cluster.run(500);
        leader.ask("ADD 4 peer:4 client:4");
        cluster.connect(cluster.members);
        cluster.run(1000);
        return learner;
    }

    private void assertBlockedAndNothingDeleted(final Member current) {
        cluster.run(2000);
        final String status = current.ask("STATUS");
        assertTrue(status.contains(" first_index:1 "), status);
        assertTrue(status.contains(",promotion_blocked=disk,role=learner"), status);
    }

    @Test
    void voterCausesDeletion() {
        cluster.except(leader).get(0).disk.low(true);

        cluster.await("a trim", () -> leader.log.firstIndex() > 1);
    }

    /** Version 0.3 asks for space whether or not it votes. */
    @ParameterizedTest
    @CsvSource({"2,false,2", "2,true,0", "4,false,0"})
    void requestOfABlankMemberOrALearnerIsIgnored(final int id, final boolean isBlank, final int requester) {
        leader.ask("ADD 4 peer:4 client:4");
        final SpaceHost host = new ScriptedSettings(
                        leader.config, leader.config, leader.log, leader.environment.parts(), new UnsafeBuffer(0, 0))
                .host;
        final MemberCapacity disks = new MemberCapacity(host, leader.log, TableLimits.DEFAULT);

        disks.onReply(
                id,
                new AppendReply()
                        .wrapAndEncode(new UnsafeBuffer(new byte[AppendReply.LENGTH]), 0, id, 1)
                        .blank(isBlank)
                        .diskShort(true));

        assertEquals(requester, disks.requester(report -> report.belowFreeBytesAt, false));
    }

    @Test
    void learnerIsPromotedOnlyOnceItHasSpace() {
        final Member learner = addWithSmallDisk();
        assertBlockedAndNothingDeleted(leader);

        learner.disk.low(false);

        cluster.await("the promotion", () -> leader.log.membership().isVoter(learner.id));
    }

    @Test
    void learnerThatLacksTheSettingsOfAMemberIsNotPromoted() {
        final Member learner = withRetention(cluster.newNode());
        learner.disk.low(true);
        leader.ask("ADD 4 peer:4 client:4");

        cluster.connect(List.of(leader, learner));

        assertBlockedAndNothingDeleted(leader);
    }

    @Test
    void nextLeaderDoesNotPromoteTheLearnerEither() {
        addWithSmallDisk();

        cluster.cutOff(leader);

        assertBlockedAndNothingDeleted(cluster.leader(cluster.except(leader)));
    }

    @Test
    void learnerIsNotPromotedWhileItDeletesTrimmedFiles() {
        final Member learner = addWithSmallDisk();

        learner.disk.isDeleting = true;
        cluster.run(500);
        learner.disk.isDeleting = false;

        assertBlockedAndNothingDeleted(leader);
    }

    @Test
    void reasonIsStillShownAfterTheLearnerHasStopped() {
        final Member learner = addWithSmallDisk();

        cluster.cutOff(learner);
        leader.replica.onPeerConnection(learner.id, false);

        assertBlockedAndNothingDeleted(leader);
    }
}
