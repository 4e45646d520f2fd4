package io.quorumlog.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.replica.ScriptedCluster.Member;
import java.util.List;
import org.junit.jupiter.api.Test;

/** ADD, REMOVE and REPLACE on real replicas, with the faults that matter at each step. */
class MembershipChangeTest {
    private static String addresses(final int id) {
        return id + " peer:" + id + " client:" + id;
    }

    private static List<Integer> voters(final Member member) {
        return member.log.membership().voterIds().boxed().toList();
    }

    private static void assertStartsWith(final String expected, final String actual) {
        assertTrue(actual.startsWith(expected), actual);
    }

    private static void awaitVoters(final ScriptedCluster cluster, final Member member, final Integer... ids) {
        cluster.await(
                "voters " + List.of(ids),
                () -> member.log.lastIndex() > 0
                        && voters(member).equals(List.of(ids))
                        && member.replica.commitIndex()
                                >= member.log.membership().index());
    }

    /** Returns a cluster of three whose log has a MEMBERS entry. */
    private static ScriptedCluster grownToThree() {
        final ScriptedCluster cluster = new ScriptedCluster(1);
        final Member founder = cluster.leader(cluster.members);
        cluster.newNode();
        cluster.newNode();
        founder.ask("ADD " + addresses(2), "ADD " + addresses(3));
        cluster.connect(cluster.members);
        cluster.members.forEach(member -> awaitVoters(cluster, member, 1, 2, 3));
        return cluster;
    }

    @Test
    void addedMembersElectALeaderWithoutTheFounder() {
        final ScriptedCluster cluster = grownToThree();
        final Member founder = cluster.members.get(0);
        final String index = founder.ask("APPEND kept");

        cluster.cutOff(founder);

        assertEquals(index, cluster.leader(cluster.except(founder)).ask("LAST"));
    }

    @Test
    void learnerThatNeverConnectsCostsNothingAndCanBeRemoved() {
        final ScriptedCluster cluster = new ScriptedCluster(1);
        final Member leader = cluster.leader(cluster.members);

        final String index = leader.ask("ADD " + addresses(65_535));
        cluster.run(2000);

        assertEquals(index, leader.ask("ADD " + addresses(65_535)));
        assertTrue(leader.ask("MEMBERS").endsWith(" learner"));
        assertEquals("-ERR member 65535 is a learner", leader.ask("TRANSFER 65535"));
        assertStartsWith(":", leader.ask("APPEND x"));
        final String removal = leader.ask("REMOVE 65535");
        assertEquals(removal, leader.ask("REMOVE 65535"));
        assertStartsWith("-ERR ID 65535 belonged to a member that was removed", leader.ask("ADD " + addresses(65_535)));
        assertStartsWith(":", leader.ask("ADD " + addresses(2)));
    }

    @Test
    void invalidRequestsAreRefusedWithTheReasonAndAppendNothing() {
        final ScriptedCluster cluster = new ScriptedCluster(1);
        final Member leader = cluster.leader(cluster.members);
        leader.ask("REPLACE 1 " + addresses(2), "ADD " + addresses(3));
        final long last = leader.log.lastIndex();

        assertEquals("-ERR member 1 is the only voter", leader.ask("REMOVE 1"));
        assertEquals("-ERR member 7 is not in the cluster", leader.ask("REMOVE 7"));
        assertStartsWith("-ERR at most 2 members can catch up", leader.ask("ADD " + addresses(4)));
        assertStartsWith("-ERR member 1 already has that address", leader.ask("ADD 3 PEER.:1 client:3"));
        assertStartsWith("-ERR the peer address and the client", leader.ask("ADD 3 a:1 a:1"));
        assertStartsWith("-ERR member 2 is still replacing member 1", leader.ask("REPLACE 1 " + addresses(3)));
        assertStartsWith("-ERR member 2 is a learner", leader.ask("REPLACE 2 " + addresses(3)));
        assertStartsWith("-ERR a replacement needs a new ID", leader.ask("REPLACE 1 " + addresses(1)));
        assertStartsWith("-ERR 'peer' is not a valid address", leader.ask("ADD 3 peer client:3"));
        assertStartsWith("-ERR id ", leader.ask("REMOVE 65536"));
        assertEquals(last, leader.log.lastIndex());
    }

    @Test
    void removalThatLeavesNoWorkingMajorityIsRefused() {
        final ScriptedCluster cluster = new ScriptedCluster(3);
        final Member leader = cluster.leader(cluster.members);
        final Member dead = cluster.except(leader).get(0);
        final Member healthy = cluster.except(leader).get(1);
        cluster.cutOff(dead);
        cluster.run(1000);

        assertEquals(
                "-ERR no working majority would remain: 2 of 2 voters are needed, but members [" + dead.id
                        + "] are down or behind",
                leader.ask("REMOVE " + healthy.id));
        assertStartsWith("-ERR no working majority", leader.ask("REMOVE " + leader.id));
        assertStartsWith(":", leader.ask("REMOVE " + dead.id));
    }

    @Test
    void leaderTransfersLeadershipInsteadOfRemovingItself() {
        final ScriptedCluster cluster = new ScriptedCluster(2);
        final Member first = cluster.leader(cluster.members);
        final Member second = cluster.except(first).get(0);

        assertEquals("-NOTLEADER " + second.id + " client:" + second.id, first.ask("REMOVE " + first.id));
        assertStartsWith(":", second.ask("REMOVE " + first.id));

        assertEquals(List.of(second.id), voters(second));
        assertTrue(first.log.membership().isChanged(), "the other founder must know that members change");
        cluster.await("the removal", () -> second.replica.directory().isRemoved(first.id));
    }

    @Test
    void nextLeaderCompletesTheReplacementOfTheLeader() {
        final ScriptedCluster cluster = grownToThree();
        final Member old = cluster.leader(cluster.members);
        final Member added = cluster.newNode();

        old.ask("REPLACE 1 " + addresses(4));
        cluster.connect(cluster.members);

        awaitVoters(cluster, added, 2, 3, 4);
        assertEquals(0, added.log.membership().entry().member(4).replaces());
    }

    @Test
    void memberJoinsATrimmedLogAndKeepsTheMembersAcrossARestart() {
        final ScriptedCluster cluster = grownToThree();
        final Member leader = cluster.leader(cluster.members);
        final Member added = cluster.newNode();
        leader.ask("ADD " + addresses(4));
        final long entry = leader.log.membership().index();
        while (leader.log.baseIndex() <= entry) {
            leader.ask("APPEND " + "x".repeat(ScriptedCluster.FILE_BYTES / 16));
            leader.ask("TRIM " + leader.log.lastIndex());
            cluster.run(100);
        }
        cluster.cutOff(leader);
        leader.restart();
        assertEquals(entry, leader.log.membership().index());

        cluster.connect(cluster.members);
        awaitVoters(cluster, added, 1, 2, 3, 4);
        cluster.cutOff(added);
        added.restart();

        assertTrue(added.log.baseIndex() > entry);
        assertEquals(List.of(1, 2, 3, 4), voters(added));
    }

    @Test
    void supersededChangeIsUndone() {
        final ScriptedCluster cluster = new ScriptedCluster(3);
        final Member deposed = cluster.leader(cluster.members);
        cluster.cutOff(deposed);

        assertStartsWith(
                "-UNCERTAIN", deposed.ask("REMOVE " + cluster.except(deposed).get(0).id));
        assertEquals(2, voters(deposed).size());
        cluster.leader(cluster.except(deposed));
        cluster.connect(cluster.members);

        awaitVoters(cluster, deposed, 1, 2, 3);
        assertFalse(deposed.replica.directory().members().isChanged());
    }

    @Test
    void secondChangeWaitsUntilTheFirstIsCommitted() {
        final ScriptedCluster cluster = new ScriptedCluster(3);
        final Member leader = cluster.leader(cluster.members);
        final ReplicaClient other = new ReplicaClient(leader.replica, () -> cluster.run(1));
        cluster.except(leader).forEach(member -> member.isPaused = true);

        leader.client.send("ADD " + addresses(4));
        other.send("ADD " + addresses(5));
        cluster.run(1);
        other.offer();
        cluster.run(100);
        assertEquals(4, leader.log.membership().size());

        cluster.members.forEach(member -> member.isPaused = false);
        other.offerAndAwait();
        assertEquals(5, leader.log.membership().size());
    }

    @Test
    void memberThatWasAwayFollowsALeaderThatItsLogDoesNotName() {
        final ScriptedCluster cluster = new ScriptedCluster(3);
        final Member leader = cluster.leader(cluster.members);
        final Member away = cluster.except(leader).get(0);
        final Member added = cluster.newNode();
        cluster.cutOff(away);
        leader.ask("ADD " + addresses(4));
        cluster.connect(cluster.except(away));
        awaitVoters(cluster, added, 1, 2, 3, 4);
        assertEquals("+OK", leader.ask("TRANSFER 4"));

        cluster.connect(List.of(away, added));

        awaitVoters(cluster, away, 1, 2, 3, 4);
        assertEquals("-NOTLEADER 4 client:4", away.ask("APPEND x"));
    }

    @Test
    void wipedMembersOfAChangedClusterDoNotVote() {
        final ScriptedCluster cluster = new ScriptedCluster(3);
        final Member leader = cluster.leader(cluster.members);
        leader.ask("ADD " + addresses(4));
        cluster.run(100);
        cluster.cutOff(leader);
        cluster.except(leader).forEach(cluster::wipe);

        cluster.cutOff(leader);
        leader.restart();
        cluster.connect(cluster.members);
        cluster.run(5000);

        // In a cluster that never changed, the two would vote after asking all others.
        assertTrue(cluster.members.stream().noneMatch(member -> member.replica.isLeader()));
    }

    @Test
    void wipedVoterOfAChangedClusterIsReadmittedByTheLeader() {
        final ScriptedCluster cluster = grownToThree();
        cluster.cutOff(cluster.members.get(2));
        final Member wiped = cluster.wipe(cluster.members.get(2));

        cluster.connect(cluster.members);

        cluster.await("the readmission", () -> !wiped.replica.isBlank());
        assertEquals(List.of(1, 2, 3), voters(wiped));
    }

    @Test
    void joiningNodesNeverBootstrap() {
        final ScriptedCluster cluster = new ScriptedCluster(1);
        final List<Member> joining = List.of(cluster.newNode(), cluster.newNode());

        cluster.connect(joining);
        cluster.run(5000);

        joining.forEach(member -> assertEquals(0, member.replica.term()));
    }

    @Test
    void changeNeedsARealFlushUnlikeAClientEntry() {
        final ScriptedCluster cluster = new ScriptedCluster(1);
        final Member leader = cluster.leader(cluster.members);

        leader.client.send("APPEND x");
        leader.client.offer();
        leader.replica.sendPending();
        assertFalse(leader.replica.needsDiskFlush());
        leader.client.await();

        leader.client.send("ADD " + addresses(2));
        leader.client.offer();
        leader.replica.answerClients();
        leader.replica.sendPending();
        assertTrue(leader.log.membership().isChanged());
        assertTrue(leader.replica.needsDiskFlush());
        cluster.run(1);
        assertFalse(leader.replica.needsDiskFlush());
    }

    @Test
    void learnerDoesNotBlockTheElectionOfAMemberThatHasPromotedIt() {
        final ScriptedCluster cluster = new ScriptedCluster(3);
        final Member first = cluster.leader(cluster.members);
        final Member learner = cluster.newNode();
        first.ask("ADD " + addresses(4));
        cluster.connect(cluster.members);
        cluster.stepUntil(() -> first.log.membership().isVoter(4));
        cluster.cutOff(first);

        // The next leader reaches only the learner, and then dies.
        final List<Member> others = cluster.except(first, learner);
        cluster.stepUntil(() -> others.stream().anyMatch(member -> member.replica.isLeader()));
        final Member second = cluster.leader(others);
        cluster.cutOff(second, learner);
        cluster.run(20);
        cluster.cutOff(second);
        cluster.connect(cluster.except(second));

        assertStartsWith(":", cluster.leader(cluster.except(second)).ask("APPEND x"));
    }
}
