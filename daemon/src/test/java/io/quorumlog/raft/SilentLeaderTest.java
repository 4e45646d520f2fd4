package io.quorumlog.raft;

import static io.quorumlog.raft.CoreFixture.ELECTION_TIMEOUT_MS;
import static io.quorumlog.raft.CoreFixture.HEARTBEAT_MS;
import static io.quorumlog.raft.CoreFixture.STAGGER_MS;
import static io.quorumlog.raft.Messages.appendEntries;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The election after a leader has stopped sending, while its connections stay open. */
@NullMarked
class SilentLeaderTest {
    private static final long FIRST_CAMPAIGN_MS = ELECTION_TIMEOUT_MS + STAGGER_MS;
    private static final long PATIENT_CAMPAIGN_MS = ELECTION_TIMEOUT_MS * 3 / 2 + STAGGER_MS;

    @Test
    void followersCampaignInTheOrderOfTheirIds() {
        final CoreFixture fixture = ledBy(2, 5);

        assertEquals(
                List.of(305L, 310L, 315L, 320L),
                IntStream.of(1, 3, 4, 5).mapToObj(id -> waitMs(fixture, id)).toList());
    }

    @ParameterizedTest
    @CsvSource({"3, 1, 2", "3, 3, 1", "5, 1, 2", "5, 4, 1"})
    void firstFollowerLeadsAfterOneTimeout(final int members, final int leader, final int successor) {
        final CoreFixture fixture = ledBy(leader, members);
        fixture.isolate(leader);

        fixture.run(FIRST_CAMPAIGN_MS);

        assertEquals(successor, fixture.leader());
        assertEquals(2, fixture.term(successor));
    }

    /** Member 3 refuses the first request, because it still hears the leader. It cannot win with its shorter log. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void followerThatHeardTheLeaderLastDelaysTheElectionOnlyUntilItsOwnTimeout(final boolean hasShorterLog) {
        final CoreFixture fixture = ledBy(1, 3);
        if (hasShorterLog) {
            fixture.propose(1, "reaches only member 2");
            fixture.deliverAll(1, 2);
        }
        fixture.isolate(1);
        fixture.run(20);
        fixture.receive(3, appendEntries(1, 1, 1, 1, 1));

        fixture.run(FIRST_CAMPAIGN_MS + STAGGER_MS);

        assertEquals(2, fixture.term(fixture.leader()));
    }

    /** Otherwise the next follower would get the same pre-votes, and the two would split the votes. */
    @Test
    void followersWaitForACandidateThatFlushesItsVote() {
        final CoreFixture fixture = ledBy(1, 5);
        fixture.isolate(1);
        fixture.timeout(2);
        for (int id = 3; id <= 5; id++) {
            fixture.deliver(2, id);
            fixture.deliver(id, 2);
        }
        assertEquals(RoleKind.CANDIDATE, fixture.role(2));

        fixture.advance(HEARTBEAT_MS - 1);

        for (int id = 3; id <= 5; id++) {
            fixture.fire(id);
            assertEquals(RoleKind.FOLLOWER, fixture.role(id));
        }
    }

    @ParameterizedTest
    @CsvSource({"200, 305", "201, 455"})
    void followerWaitsLongerAfterItsLeaderWasLate(final long silenceMs, final long expectedMs) {
        final CoreFixture fixture = ledBy(1, 3);

        stall(fixture, 1, silenceMs);

        assertEquals(expectedMs, waitMs(fixture, 2));
    }

    @Test
    void lateLeaderIsForgottenAfterAHundredTimeouts() {
        final CoreFixture fixture = ledBy(1, 3);
        stall(fixture, 1, 250);

        fixture.run(99 * ELECTION_TIMEOUT_MS);
        fixture.timeout(1);
        fixture.settle();
        assertEquals(PATIENT_CAMPAIGN_MS, waitMs(fixture, 2));

        fixture.run(ELECTION_TIMEOUT_MS);
        fixture.timeout(1);
        fixture.settle();
        assertEquals(FIRST_CAMPAIGN_MS, waitMs(fixture, 2));
    }

    /** One impatient member would be enough to depose the successor, so the former leader must wait longer too. */
    @Test
    void allFollowersWaitLongerAfterAStalledLeaderWasDeposed() {
        final CoreFixture fixture = ledBy(1, 3);
        fixture.timeout(2);
        fixture.settle();

        assertEquals(2, fixture.leader());
        assertEquals(PATIENT_CAMPAIGN_MS, waitMs(fixture, 1));
        assertEquals(PATIENT_CAMPAIGN_MS + STAGGER_MS, waitMs(fixture, 3));
    }

    @Test
    void leaderWhoseConnectionsBreakWasNotLate() {
        final CoreFixture fixture = ledBy(1, 3);
        fixture.isolate(1);
        fixture.run(3 * ELECTION_TIMEOUT_MS);
        for (int id = 2; id <= 3; id++) {
            fixture.cut(1, id);
            fixture.heal(1, id);
        }
        fixture.unmute();

        fixture.timeout(2);
        fixture.settle();

        assertEquals(FIRST_CAMPAIGN_MS, waitMs(fixture, 1));
        assertEquals(FIRST_CAMPAIGN_MS + STAGGER_MS, waitMs(fixture, 3));
    }

    @Test
    void leaderThatTransfersItsLeadershipWasNotLate() {
        final CoreFixture fixture = ledBy(1, 3);
        fixture.run(3 * ELECTION_TIMEOUT_MS);
        fixture.transfer(1, 2);
        fixture.run(HEARTBEAT_MS);

        fixture.timeout(2);
        fixture.settle();

        assertEquals(FIRST_CAMPAIGN_MS, waitMs(fixture, 1));
    }

    /** Returns a cluster whose followers have just heard the leader. */
    private static CoreFixture ledBy(final int leader, final int members) {
        final CoreFixture fixture = CoreFixture.cluster(members);
        fixture.elect(leader);
        return fixture;
    }

    private static void stall(final CoreFixture fixture, final int leader, final long lengthMs) {
        fixture.advance(lengthMs);
        fixture.fire(leader);
        fixture.settle();
    }

    /** Returns the time until a follower campaigns. */
    private static long waitMs(final CoreFixture fixture, final int id) {
        return fixture.core(id).deadlineNs() / 1_000_000 - fixture.nowMs();
    }
}
