package io.quorumlog.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.codec.peer.VoteReply;
import io.quorumlog.codec.peer.VoteRequest;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.log.MemoryRecordStream;
import io.quorumlog.log.RecoveredLog;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.log.format.NodeIdentity;
import io.quorumlog.log.recovery.Recovery;
import io.quorumlog.raft.Membership;
import io.quorumlog.raft.RoleKind;
import io.quorumlog.status.RecentTexts;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** What member 1 of 3 notes of an election, and in which order. */
class MemberEventsTest {
    private final ReplicaLog log = newLog();
    private final MemberEvents events = new MemberEvents(1, log, new NoEnvironment(true).parts());

    private static ReplicaLog newLog() {
        final NodeIdentity identity = new NodeIdentity(1, Membership.of(1, 2, 3));
        final MemoryRecordStream stream = new MemoryRecordStream(1 << 16);
        final RecoveredLog recovered = Recovery.recover(stream.storedFiles(), identity);
        stream.reopen(recovered);
        return new ReplicaLog(stream, recovered, identity);
    }

    private void told(final String... texts) {
        assertEquals(List.of(texts), RecentTexts.after(1, events.recent()));
    }

    @Test
    void startSaysWhatTheMemberHolds() {
        assertEquals(List.of("start term=0 last=0@0 blank=yes"), RecentTexts.after(0, events.recent()));
    }

    @Test
    void voteComesBehindTheRoleThatOpensItsTerm() {
        log.persistHardState(5, 2, true);
        events.onRole(RoleKind.FOLLOWER, 5, 0, "a later term");
        events.noteVote();

        told("role=follower term=5 leader=0 reason=\"a later term\"", "vote term=5 for=2");
    }

    @Test
    void voteThatChangesNoRoleComesBeforeTheNextRole() {
        log.persistHardState(5, 0, true);
        events.noteVote();
        log.persistHardState(5, 2, true);
        events.onRole(RoleKind.FOLLOWER, 5, 2, "its first message");

        told("vote term=5 for=2", "role=follower term=5 leader=2 reason=\"its first message\"");
    }

    @Test
    void leaderThatEndsBlanknessGotNoVote() {
        log.persistHardState(5, 0, true);
        events.noteVote();
        log.persistHardState(5, 2, false);
        events.onBlankStateEnded(5, 2);
        events.noteVote();

        told("blank=no term=5 leader=2");
    }

    @Test
    void onlyALeadersFirstCommitIsTold() {
        events.onCommit(3);
        log.persistHardState(5, 1, true);
        events.onRole(RoleKind.LEADER, 5, 1, "votes 1,2 of 3");
        events.onCommit(4);
        events.onCommit(5);

        told(
                "role=leader term=5 leader=1 reason=\"votes 1,2 of 3\"",
                "vote term=5 for=1",
                "first commit term=5 index=4");
    }

    // Errors.

    private void refuse(final boolean preVote, final long term, final long lastIndex) {
        events.onVoteRequest(
                2,
                new VoteRequest()
                        .wrapAndEncode(new UnsafeBuffer(new byte[VoteRequest.LENGTH]), 0, 2, term)
                        .preVote(preVote)
                        .lastTerm(lastIndex == 0 ? 0 : 5)
                        .lastIndex(lastIndex));
        events.onVoteReply(
                2,
                new VoteReply()
                        .wrapAndEncode(new UnsafeBuffer(new byte[VoteReply.LENGTH]), 0, 1, log.term())
                        .preVote(preVote)
                        .requestedTerm(term));
    }

    @Test
    void refusalNamesTheRuleThatForbidsTheVote() {
        log.persistHardState(5, 3, false);
        events.onRole(RoleKind.FOLLOWER, 5, 0, "a later term");
        refuse(false, 5, 0);
        refuse(false, 4, 0);
        refuse(true, 5, 0);
        events.onRole(RoleKind.FOLLOWER, 5, 3, "its first message");
        refuse(true, 6, 0);
        log.appendEntry(RecordKind.CLIENT, 5, 1, new UnsafeBuffer(new byte[1]), 0, 1);
        refuse(true, 6, 0);
        events.onRole(RoleKind.PRE_CANDIDATE, 5, 0, "the leader's connection broke");
        refuse(true, 6, 1);

        told(
                "role=follower term=5 leader=0 reason=\"a later term\"",
                "vote term=5 for=3",
                "vote refused term=5 candidate=2 reason=\"voted for 3\"",
                "vote refused term=4 candidate=2 reason=\"term 5 has begun\"",
                "pre-vote refused term=5 candidate=2 reason=\"term 5 has begun\"",
                "role=follower term=5 leader=3 reason=\"its first message\"",
                "pre-vote refused term=6 candidate=2 reason=\"hears leader 3\"",
                "pre-vote refused term=6 candidate=2 reason=\"its log is behind\"",
                "role=pre-candidate term=5 leader=0 reason=\"the leader's connection broke\"",
                "pre-vote refused term=6 candidate=2 reason=\"asks for votes itself, and goes first\"");
    }

    @Test
    void blankMembersReasonIsToldOnce() {
        events.onVoteRequest(
                2, new VoteRequest().wrapAndEncode(new UnsafeBuffer(new byte[VoteRequest.LENGTH]), 0, 2, 6));
        events.onVoteWithheld(2, 6, "member 3 is not connected");
        events.onVoteReply(
                2,
                new VoteReply()
                        .wrapAndEncode(new UnsafeBuffer(new byte[VoteReply.LENGTH]), 0, 1, 5)
                        .requestedTerm(6));

        told("vote refused term=6 candidate=2 reason=\"is blank: member 3 is not connected\"");
    }
}
