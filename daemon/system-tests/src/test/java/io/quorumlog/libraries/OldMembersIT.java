package io.quorumlog.libraries;

import static io.quorumlog.process.ProcessCluster.untilTrue;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.Level;
import io.quorumlog.process.ProcessCluster;
import io.quorumlog.process.RespClient;
import io.quorumlog.process.Version;
import java.util.List;
import org.awaitility.Awaitility;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Today's nodes meet members of the previous release, in a cluster below the lowest level that today's nodes serve. */
@NullMarked
@Tag("slow")
final class OldMembersIT extends UpgradeScenarios {
    /** The member with the lower ID dials, so node 2 meets an old member in each direction. */
    @Test
    void membersThatAllowOnlyALowerLevelAreRefusedAndANewMajorityRaisesTheCluster() {
        startAtTooLowLevel();
        cluster.lead(1);
        cluster.awaitCommit(2, cluster.append("before"));

        restartWithoutLimit(2, Version.TODAY);
        final String byNew =
                "refused: it allows only level " + TOO_LOW + ", but this version needs level " + Level.OLDEST;
        final String byOld = "refused: .* level " + Level.OLDEST + ", but this member supports only level " + TOO_LOW;
        awaitLogged(1, "peer=2 .*" + byOld);
        awaitLogged(2, "port=peer .*" + byNew);
        awaitLogged(2, "peer=3 .*" + byNew);
        awaitLogged(3, "port=peer .*" + byOld);

        final long index = cluster.append("beside a new minority");
        cluster.awaitCommit(3, index);
        awaitReadiness(2, "^503 ");
        assertEquals(0, cluster.figure(2, "leader_id"));
        assertTrue(cluster.figure(2, "last_index") < index);
        assertEquals(TOO_LOW, cluster.figure(1, "level"));

        restartWithoutLimit(3, Version.TODAY);
        List.of(2, 3).forEach(this::awaitReady);
        untilTrue("the old leader to step down", () -> cluster.leader() > 1);
        cluster.append("beside an old minority");
        assertEquals(Level.OLDEST, cluster.figure(2, "level"));
        assertEquals(TOO_LOW, cluster.figure(1, "level"));

        restartWithoutLimit(1, Version.TODAY);
        awaitReady(1);
        assertEquals(List.of("before", "beside a new minority", "beside an old minority"), payloads());
        assertLevel(Level.OLDEST);
    }

    @Test
    void membersThatAllowTheLevelAreAcceptedAndANewLeaderRaisesTheCluster() {
        startAtTooLowLevel();
        cluster.append("before");
        for (final int id : List.of(1, 2)) {
            restartWithoutLimit(id, Version.previous());
            awaitReady(id);
        }
        cluster.lead(1);
        restartWithoutLimit(3, Version.TODAY);
        cluster.awaitCommit(3, cluster.append("with a new follower"));
        assertLevel(TOO_LOW);

        cluster.lead(3);
        NODES.forEach(this::awaitReady);
        cluster.append("with a new leader");
        assertEquals(List.of("before", "with a new follower", "with a new leader"), payloads());
        assertLevel(Level.OLDEST);
    }

    private void awaitLogged(final int id, final String pattern) {
        Awaitility.await()
                .atMost(ProcessCluster.PATIENCE)
                .untilAsserted(() -> assertFinds(pattern, cluster.node(id).output()));
    }

    private List<String> payloads() {
        return cluster.awaitEqualLogs().stream().map(RespClient.Entry::payload).toList();
    }
}
