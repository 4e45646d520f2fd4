package io.quorumlog.raft;

import static io.quorumlog.raft.Messages.appendEntries;
import static io.quorumlog.raft.Messages.appendReply;
import static io.quorumlog.raft.Messages.refusal;
import static io.quorumlog.raft.Messages.startLog;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorumlog.codec.ProtocolException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Logs whose oldest entries are gone: what is sent and believed at their begin. */
class TrimmedLogsTest {
    private static CoreFixture trimmed(final int members, final long upTo) {
        final CoreFixture fixture = CoreFixture.cluster(members);
        fixture.elect(1);
        for (int i = 0; i < 8; i++) {
            fixture.propose(1, "entry");
        }
        fixture.settle();
        fixture.heartbeat(1);
        fixture.log(1).trimTo(upTo);
        return fixture;
    }

    @Test
    void memberWithoutWhatIsGoneBeginsWhereTheLeaderBegins() {
        final CoreFixture fixture = trimmed(3, 5);
        fixture.crash(3);
        fixture.wipe(3).start(3);

        fixture.run(1_000);

        assertEquals(5, fixture.log(3).baseIndex());
        assertEquals(fixture.terms(1), fixture.terms(3));
        assertEquals(fixture.commit(1), fixture.commit(3));
        assertFalse(fixture.core(3).isBlank());
        fixture.crash(1);
        fixture.run(2_000);
        assertFalse(fixture.leader() == Raft.NONE, "the two others elect a leader");
    }

    @Test
    void memberThatHasTheLastOfWhatIsGoneKeepsItsLog() {
        final CoreFixture fixture = CoreFixture.puppets(3, 2, 1, 1, 1, 2);

        fixture.receive(1, startLog(2, 2, 1, 3, 1));
        assertEquals(0, fixture.log(1).baseIndex());
        assertEquals(List.of(1L, 1L, 1L, 2L), fixture.terms(1));
        assertEquals(List.of("AppendReply term=2 match=3 round=1"), fixture.sent(1, 2));

        fixture.receive(1, startLog(2, 2, 2, 4, 1));
        assertEquals(4, fixture.log(1).baseIndex(), "the entry before the begin is another one");
        assertEquals(4, fixture.log(1).lastIndex());
        assertEquals(4, fixture.commit(1));
    }

    /** The mistake: who has what was sent answers before it is on his disk. */
    @Test
    void beginIsAcknowledgedWhenItIsOnTheDisk() {
        final CoreFixture fixture = CoreFixture.puppets(3, 2, 1);

        fixture.receive(1, startLog(2, 2, 1, 7, 2));
        assertEquals(List.of("AppendReply term=2 match=0 round=1"), fixture.taken(1, 2));

        fixture.flush(1);
        assertEquals(List.of("AppendReply term=2 match=7 round=1"), fixture.taken(1, 2));
    }

    @Test
    void entriesFromBeforeTheBeginArePassedOver() {
        final CoreFixture fixture = CoreFixture.down(3).load(1, 2, Raft.NONE, 1, 1, 1, 1);
        fixture.log(1).trimTo(3);
        fixture.start(1, 3);

        fixture.receive(1, appendEntries(2, 2, 1, 1, 4, 1, 1, 1, 2));
        fixture.flush(1);

        assertEquals(3, fixture.log(1).baseIndex());
        assertEquals(List.of(1L, 2L), fixture.terms(1));
        assertEquals(4, fixture.commit(1));
    }

    @Test
    void leaderSendsItsBeginAsAProbe() {
        final CoreFixture fixture = CoreFixture.down(3).load(1, 1, Raft.NONE, 1, 1, 1, 1, 1);
        fixture.log(1).trimTo(3);
        fixture.start(1, 5);
        fixture.winAmongPuppets();

        fixture.receive(1, refusal(2, 2, 0, 5, 0, 0));
        assertEquals(List.of("StartLog term=2 round=0 behind=3@1"), fixture.taken(1, 2));
        fixture.receive(1, refusal(2, 2, 0, 5, 0, 0));
        assertEquals(List.of(), fixture.taken(1, 2), "one at a time");

        fixture.heartbeat(1);
        fixture.dropAll();
        fixture.receive(1, appendReply(2, 2, 3, 1));
        assertEquals(
                List.of("AppendEntries term=2 prev=3@1 commit=5 round=1 entries=4@1,5@1,6@2"), fixture.taken(1, 2));
    }

    /** The follower's window stays full, because it has stored none of the entries. Only heartbeats reach it. */
    @ParameterizedTest
    @ValueSource(longs = {64, 65, 66, 100})
    void followerWithAFullWindowGetsTheSnapshot(final long trimmedUpTo) {
        final CoreFixture fixture = CoreFixture.puppets(3, 0);
        fixture.winAmongPuppets();
        fixture.flush(1);
        fixture.receive(1, appendReply(2, 1, 1, 0));
        for (int i = 0; i < 2 * RaftLimits.WINDOW_MESSAGES; i++) {
            fixture.propose(1, "entry");
        }
        fixture.flush(1);
        fixture.receive(1, appendReply(3, 1, fixture.log(1).lastIndex(), 0));
        fixture.log(1).trimTo(trimmedUpTo);
        fixture.heartbeat(1);
        fixture.dropAll();

        final long heartbeatIndex = Math.max(1 + RaftLimits.WINDOW_MESSAGES, trimmedUpTo);
        fixture.receive(1, refusal(2, 1, 1, heartbeatIndex, 1, 1));

        assertEquals(List.of("StartLog term=1 round=1 behind=" + trimmedUpTo + "@1"), fixture.taken(1, 2));
    }

    @Test
    void impossibleBeginsAreRefused() {
        final CoreFixture fixture = CoreFixture.puppets(3, 2, 1);
        for (final byte[] message :
                List.of(startLog(2, 2, 1, 0, 1), startLog(2, 2, 1, 5, 0), startLog(2, 2, 1, 5, 3))) {
            assertThrows(ProtocolException.class, () -> fixture.receive(1, message));
        }
    }

    @Test
    void beginThatContradictsWhatIsCommittedStopsTheMember() {
        final CoreFixture fixture =
                CoreFixture.down(3).load(1, 2, Raft.NONE, 1, 1, 1, 1).start(1, 4);

        assertThrows(Invariant.Contradiction.class, () -> fixture.receive(1, startLog(2, 2, 1, 3, 2)));
    }
}
