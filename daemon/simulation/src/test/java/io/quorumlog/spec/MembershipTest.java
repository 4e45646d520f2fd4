package io.quorumlog.spec;

import static io.quorumlog.spec.ScriptedTrace.founders;
import static io.quorumlog.spec.ScriptedTrace.membership;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Violates each rule of membership changes. Every step before the last one of a test must be accepted. */
class MembershipTest {
    private ScriptedTrace trace = new ScriptedTrace(Specification.World.SIMULATED);

    /** Member 1 leads three founders in term 2, and has committed entry 2. */
    private void leadFounders() {
        trace.start(founders("1,2,3"));
        trace.lead(2);
        trace.commitWith(2);
    }

    /** The same, and the committed entry 3 adds learner 4. */
    private void leadWithLearner() {
        leadFounders();
        trace.change("1,2,3,4", "4", "");
        trace.commitWith(2);
    }

    // When a leader may change the membership.

    @Test
    void changeWaitsForAnEntryOfTheTerm() {
        trace.start(founders("1,2,3"));
        trace.lead(2);

        assertBroken(Rule.CHANGE_AFTER_OWN_COMMIT, () -> trace.change("1,2", "", "3"));
    }

    @Test
    void changeWaitsForThePreviousOne() {
        leadFounders();
        trace.change("1,2,3,4", "4", "");

        assertBroken(Rule.ONE_CHANGE_AT_A_TIME, () -> trace.change("1,2,3,4", "", ""));
    }

    @Test
    void replacementTakesTwoChanges() {
        leadWithLearner();

        assertBroken(Rule.ONE_VOTER_PER_CHANGE, () -> trace.change("1,2,4", "", "3"));
    }

    @Test
    void blankVoterAllowsALearnerButNoPromotion() {
        leadFounders();
        trace.connect(3, true);
        trace.change("1,2,3,4", "4", "");
        trace.commitWith(2);

        assertBroken(Rule.NO_CHANGE_WITH_BLANK_VOTER, () -> trace.change("1,2,3,4", "", ""));
    }

    @Test
    void blankLearnerIsNotPromoted() {
        leadWithLearner();
        trace.connect(4, true);
        trace.acknowledge(4, true, 0);

        assertBroken(Rule.NO_CHANGE_WITH_BLANK_VOTER, () -> trace.change("1,2,3,4", "", ""));
    }

    @Test
    void blankMemberThatIsReadmittedDisconnectedOrRemovedIsNoObstacle() {
        leadWithLearner();
        trace.connect(4, true);
        trace.acknowledge(4, false, 0);
        trace.connect(3, true);
        trace.line("Disconnect", "'peer':3");
        trace.change("1,2,3,4", "", "");
        trace.commitWith(2, 4);
        trace.connect(3, true);
        trace.change("1,2,4", "", "3");
    }

    @Test
    void oneOfTwoFoundersIsNotRemovedByTheFirstEntry() {
        trace.start(founders("1,2"));
        trace.lead(2);
        trace.commitWith(2);

        assertBroken(Rule.TWO_FOUNDERS_RECORD_FIRST, () -> trace.change("1", "", "2"));
    }

    @Test
    void removedIdIsNotAddedAgain() {
        leadFounders();
        trace.change("1,2", "", "3");
        trace.commitWith(2);

        assertBroken(Rule.IDS_ARE_NOT_REUSED, () -> trace.change("1,2,3", "3", "3"));
    }

    @Test
    void removedIdIsRecorded() {
        leadFounders();

        assertBroken(Rule.IDS_ARE_NOT_REUSED, () -> trace.change("1,2", "", ""));
    }

    // Who counts.

    @Test
    void learnerAndStrangerDoNotCountForACommit() {
        leadFounders();
        trace.change("1,2,3,4", "4", "");

        assertBroken(Rule.COMMIT_BY_MAJORITY, () -> trace.commitWith(4, 5));
    }

    @Test
    void promotionAppliesBeforeItIsCommitted() {
        leadWithLearner();
        trace.change("1,2,3,4", "", "");

        assertBroken(Rule.COMMIT_BY_MAJORITY, () -> trace.commitWith(2));
    }

    @Test
    void removalAppliesBeforeItIsCommitted() {
        leadFounders();
        trace.change("1,2", "", "3");

        assertBroken(Rule.COMMIT_BY_MAJORITY, () -> trace.commitWith(3));
    }

    @Test
    void learnerDoesNotConfirmARead() {
        leadWithLearner();
        trace.sendHeartbeat(4, 1, false);
        trace.acknowledge(4, false, 1);

        assertBroken(Rule.READ_IS_CONFIRMED, () -> trace.line("ConfirmRead", "'round':1"));
    }

    @Test
    void onlyVoterCommitsAndReadsWithoutMessages() {
        trace.start(founders("1"));
        trace.lead();
        trace.commitWith();
        trace.change("1,2", "2", "");
        trace.commitWith();
        trace.line("RequestRead", "'round':1");
        trace.line("ConfirmRead", "'round':1");
    }

    @Test
    void learnerDoesNotCountForAPreVote() {
        trace.start(membership(1, "1,2,3,4", "4", ""));

        assertBroken(Rule.PRE_VOTE_BEFORE_CAMPAIGN, () -> trace.campaign(4));
    }

    @Test
    void learnerDoesNotCountForAnElection() {
        trace.start(membership(1, "1,2,3,4", "4", ""));
        trace.campaign(2);
        trace.handleVote(4, false, false);

        assertBroken(Rule.LEADER_HAS_MAJORITY, () -> trace.line("BecomeLeader", "'leader':1"));
    }

    @Test
    void learnerVotesButDoesNotCampaign() {
        trace.start(membership(1, "1,2,3", "1", ""));
        trace.voteFor(2);

        assertBroken(Rule.ONLY_VOTERS_CAMPAIGN, () -> trace.campaign(2, 3));
    }

    // Which membership applies.

    @Test
    void supersededChangeRestoresThePreviousMembership() {
        leadWithLearner();
        trace.change("1,2,3,4", "", "");
        trace.supersedeAfter(3, 2, 2);
        trace.line("AdoptMembership", membership(3, "1,2,3,4", "4", ""));
        trace.flush();
        trace.lead(2);
    }

    @Test
    void membershipDoesNotOutliveItsEntry() {
        leadFounders();
        trace.change("1,2", "", "3");
        trace.supersedeAfter(2, 2, 2);

        assertBroken(Rule.MEMBERSHIP_FOLLOWS_LOG, trace::flush);
    }

    @Test
    void restartKeepsAnUncommittedChange() {
        leadFounders();
        trace.change("1,2", "", "3");
        trace.flush();
        trace.restart(membership(3, "1,2", "", "3"), 1, 0, "1,1,2,2");

        assertBroken(Rule.MEMBERSHIP_FOLLOWS_LOG, () -> trace.restart(founders("1,2,3"), 1, 0, "1,1,2,2"));
    }

    @Test
    void restartForgetsAChangeThatWasNotFlushed() {
        leadFounders();
        trace.change("1,2", "", "3");

        assertBroken(Rule.MEMBERSHIP_FOLLOWS_LOG, () -> trace.restart(membership(3, "1,2", "", "3"), 1, 0, "1,1,2,1"));
    }

    @Test
    void killedLeaderMayHaveAppendedAChangeThatItsTraceLacks() {
        trace = new ScriptedTrace(Specification.World.REAL);
        leadFounders();
        trace.restart(membership(3, "1,2", "", "3"), 1, 0, "1,1,2,2");
    }

    @Test
    void trimmedLogKeepsItsMembership() {
        leadWithLearner();
        trace.propose();
        trace.commitWith(2);
        trace.restart(membership(3, "1,2,3,4", "4", ""), 1, 4, "");

        assertBroken(Rule.MEMBERSHIP_FOLLOWS_LOG, () -> trace.restart(founders("1,2,3"), 1, 4, ""));
    }

    @Test
    void snapshotBringsAMembership() {
        trace.startBlank(membership(0, "1,2", "1", "") + ",'joining':true");
        trace.installSnapshot(9, 5);
        trace.line("AdoptMembership", membership(7, "1,2,5", "1", "3"));
        trace.line("AdvanceCommitIndex", "'commitIndex':9");
        trace.line("AdoptMembership", founders("2,3"));

        assertBroken(Rule.MEMBERSHIP_FOLLOWS_LOG, trace::flush);
    }

    // Blank members.

    @Test
    void blankMemberVotesUnlessItKnowsOfAChange() {
        trace.startBlank(founders("1,2,3"));
        trace.voteFor(2);
        trace.startBlank(founders("1,2,3"));
        trace.line("Greet", "'peer':3,'blank':false,'membersChanged':true");

        assertBroken(Rule.BLANK_ABSTAINS_AFTER_CHANGE, () -> trace.voteFor(2));
    }

    @Test
    void joiningMemberDoesNotVoteWhileBlank() {
        trace.startBlank(membership(0, "1,2", "1", "") + ",'joining':true");

        assertBroken(Rule.BLANK_ABSTAINS_AFTER_CHANGE, () -> trace.voteFor(2));
    }

    @Test
    void blankMemberWithAChangeInItsLogDoesNotCampaign() {
        trace.startBlank(founders("1,2,3"));
        trace.installSnapshot(9, 2);
        trace.line("AdoptMembership", membership(7, "1,2", "", "3"));

        assertBroken(Rule.BLANK_ABSTAINS_AFTER_CHANGE, () -> trace.campaign(2));
    }

    @Test
    void blankVoteDoesNotCountAfterAChange() {
        trace.start(membership(1, "1,2,3", "", "4"));
        trace.campaign(2);
        trace.handleVote(2, false, true);

        assertBroken(Rule.LEADER_HAS_MAJORITY, () -> trace.line("BecomeLeader", "'leader':1"));
    }

    /** Members 2 and 3 may have elected another leader before 2 was wiped. */
    @Test
    void blankMemberIsNotReadmittedDuringAChange() {
        leadFounders();
        trace.change("1,2", "", "3");
        trace.connect(2, true);
        trace.acknowledge(2, true, 0);

        assertBroken(Rule.BLANKNESS_OUTLASTS_CHANGE, () -> trace.sendHeartbeat(2, 0, true));
    }

    @Test
    void readmissionContinuesDuringALaterChange() {
        leadWithLearner();
        trace.connect(4, true);
        trace.acknowledge(4, true, 0);
        trace.change("1,2,3,4,5", "4,5", "");
        trace.sendHeartbeat(4, 0, true);
    }

    private static void assertBroken(final Rule rule, final Executable step) {
        assertEquals(rule, assertThrows(Violation.class, step).rule());
    }
}
