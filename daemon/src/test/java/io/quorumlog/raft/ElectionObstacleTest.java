package io.quorumlog.raft;

import static io.quorumlog.raft.CoreFixture.ELECTION_TIMEOUT_MS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class ElectionObstacleTest {
    @Test
    void newClusterNamesTheMembersForWhichItWaits() {
        final CoreFixture fixture = CoreFixture.blankCluster(3);
        final String waits = "this node has no data, and a new cluster starts only when all its members are connected";
        assertEquals("", fixture.core(1).electionObstacle());

        fixture.crash(3);
        assertEquals(waits + ", but member 3 is not", fixture.core(1).electionObstacle());
        fixture.crash(2);
        assertEquals(waits + ", but members 2 and 3 are not", fixture.core(1).electionObstacle());
    }

    @Test
    void bothSurvivorsNameTheBlankMemberAndTheMissingOne() {
        final CoreFixture fixture = CoreFixture.cluster(3);
        fixture.elect(1);
        fixture.crash(3);
        fixture.crash(1);
        fixture.cut(1, 3);
        fixture.wipe(3).start(3);

        fixture.run(10 * ELECTION_TIMEOUT_MS);

        final String expected = "member 3 is blank, so no leader can be elected while member 1 is not connected";
        assertEquals(expected, fixture.core(2).electionObstacle());
        assertEquals(expected, fixture.core(3).electionObstacle());

        fixture.start(1).heal(1, 3);
        fixture.run(10 * ELECTION_TIMEOUT_MS);
        assertEquals("", fixture.core(2).electionObstacle());
    }

    /** Followers last saw each other as blank, when they connected. */
    @Test
    void ordinaryFailoverOfANewClusterBlamesNobody() {
        final CoreFixture fixture = CoreFixture.blankCluster(3);
        fixture.elect(1);

        fixture.crash(1);

        assertEquals("", fixture.core(2).electionObstacle());
    }

    @Test
    void followerThatHearsNobodyBlamesNobody() {
        final CoreFixture fixture = CoreFixture.blankCluster(3);
        fixture.elect(1);

        fixture.isolate(2);
        fixture.run(10 * ELECTION_TIMEOUT_MS);

        assertEquals("", fixture.core(2).electionObstacle());
    }

    @Test
    void outageWithoutABlankMemberIsNotExplained() {
        final CoreFixture fixture = CoreFixture.cluster(3);
        fixture.elect(1);
        fixture.crash(1);
        fixture.crash(2);

        fixture.run(10 * ELECTION_TIMEOUT_MS);

        assertEquals("", fixture.core(3).electionObstacle());
    }

    @Test
    void damagedMajorityIsNamedAlthoughAllAreConnected() {
        final CoreFixture fixture = CoreFixture.cluster(3);
        fixture.elect(1);
        fixture.propose(1, "lost");
        fixture.settle();
        for (int id = 1; id <= 2; id++) {
            fixture.crash(id);
            fixture.loseEntriesAfter(id, 1);
        }
        fixture.start(1).start(2);

        fixture.run(10 * ELECTION_TIMEOUT_MS);

        assertEquals(
                "members 1 and 2 are blank, and too few members can vote; see the nodes' logs",
                fixture.core(3).electionObstacle());
    }
}
