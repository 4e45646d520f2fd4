package io.quorumlog.command.stream;

import static io.quorumlog.replica.GroupReplies.adds;
import static io.quorumlog.replica.GroupReplies.ids;
import static io.quorumlog.replica.GroupReplies.range;
import static io.quorumlog.replica.GroupReplies.words;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.replica.ReplicaClient;
import io.quorumlog.replica.ScriptedCluster;
import io.quorumlog.replica.ScriptedCluster.Member;
import io.quorumlog.table.TableLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Consumer groups when the leader is lost. */
class GroupFailoverTest {
    private static final String READ = "XREADGROUP GROUP g a COUNT 2 STREAMS s >";
    private static final String BLOCKING_READ = "XREADGROUP GROUP g a BLOCK 0 STREAMS s >";

    private ScriptedCluster cluster;
    private Member leader;

    GroupFailoverTest() {
        start();
    }

    private void start() {
        cluster = new ScriptedCluster(3);
        leader = cluster.leader(cluster.members);
        leader.ask("XGROUP CREATE s g 0 MKSTREAM");
    }

    private static String state(final Member member) {
        return member.ask("XINFO STREAM s FULL").replaceAll(":17\\d{11}", "time");
    }

    /** The member that replaces the leader, which is killed and restarted. */
    private Member kill() {
        cluster.cutOff(leader);
        leader.restart();
        final Member successor = cluster.leader(cluster.except(leader));
        cluster.connect(cluster.members);
        cluster.run(100);
        return successor;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void renewalOfAnOrderedBatchSurvivesTheLeader(final boolean isAtLeader) {
        cluster.awaitAllFollow();
        cluster.forwarding();
        final String rival = "XREADGROUP GROUP g b STREAMS s >";
        leader.ask("XGROUP POLICY s g REDELIVER 4000 ORDERBY k", "XADD s 1 k a", "XADD s 2 k b", READ);
        cluster.run(3000);
        assertEquals(":1", (isAtLeader ? leader : cluster.except(leader).get(0)).ask("XACK s g 1"));

        final Member successor = kill();
        cluster.run(2500);
        assertEquals(List.of(), ids(successor.ask(rival)));
        cluster.run(3000);
        assertEquals(List.of(2), ids(successor.ask(rival)));
    }

    /** A worker saves a commit this way, so its acknowledgment must not wait for the next job. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void acknowledgmentIsCommittedAlthoughTheReadBehindItBlocks(final boolean isAtLeader) {
        cluster.awaitAllFollow();
        leader.ask("XADD s 1 f v", READ);
        cluster.forwarding();
        final ReplicaClient worker =
                (isAtLeader ? leader : cluster.except(leader).get(0)).connect();
        worker.send("XACK s g 1", BLOCKING_READ);
        cluster.run(50);
        assertEquals(":1", worker.replies());

        assertEquals("*0", kill().ask("XPENDING s g - + 9"));
    }

    @ParameterizedTest
    @CsvSource({">, OFF, *-1", ">, REDELIVER 1000, *-1", "0, OFF, *1 *2 $1 s *0"})
    void emptyReadDuringATransferCreatesItsConsumer(final String id, final String policy, final String reply) {
        cluster.awaitAllFollow();
        cluster.forwarding();
        assertEquals("+OK", leader.ask("XGROUP POLICY s g " + policy));
        final Member target = cluster.except(leader).get(0);
        target.isPaused = true;
        leader.connect().send("TRANSFER " + target.id);
        cluster.run(5);

        leader.client.send("XREADGROUP GROUP g new STREAMS s " + id);
        cluster.run(20);
        target.isPaused = false;
        cluster.run(100);

        assertEquals(target, cluster.awaitAllFollow());
        assertEquals(reply, leader.client.replies());
        assertEquals(":0", target.ask("XGROUP CREATECONSUMER s g new"));
    }

    /** The transfer begins between two slices of the read, and without forwarding no later leader could send the reply. */
    @ParameterizedTest
    @CsvSource({">, >, OFF", ">, >, REDELIVER 60000", ">, 0, OFF", "0, >, OFF"})
    void readThatHasMessagesDoesNotWaitToCreateItsConsumerElsewhere(
            final String firstId, final String otherId, final String policy) {
        cluster = new ScriptedCluster(3, 1 << 20, id -> TableLimits.DEFAULT);
        leader = cluster.awaitAllFollow();
        final List<Integer> names = range(1, 300);
        leader.ask(names.stream()
                .flatMap(name ->
                        Stream.of("XGROUP CREATE " + name + " g 0 MKSTREAM", "XGROUP POLICY " + name + " g " + policy))
                .toArray(String[]::new));
        leader.ask("XADD 1 1 f v", "XREADGROUP GROUP g a STREAMS 1 >", "XADD 1 2 f v");
        cluster.run(500);
        final long before = leader.log.lastIndex();
        leader.client.send("XREADGROUP GROUP g a NOACK STREAMS " + words(names) + " " + firstId
                + (" " + otherId).repeat(names.size() - 1));
        cluster.await("the first slice", () -> leader.log.lastIndex() > before);

        final Member target = cluster.except(leader).get(0);
        target.isPaused = true;
        leader.connect().send("TRANSFER " + target.id);
        cluster.run(50);
        target.isPaused = false;
        cluster.run(100);

        final String reply = leader.client.replies();
        assertEquals(List.of(firstId.equals(">") ? 2 : 1), ids(reply), reply);
    }

    private void prepare() {
        start();
        leader.ask(adds("s", 1, 6));
        leader.ask(READ, "XREADGROUP GROUP g b COUNT 2 STREAMS s >");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                READ,
                "XREADGROUP GROUP g new STREAMS s >",
                "XREADGROUP GROUP g a STREAMS s 0",
                "XACK s g 1 3",
                "XNACK s g FAIL IDS 2 1 3",
                "XACKDEL s g IDS 2 1 3",
                "XDELEX s DELREF IDS 2 2 5",
                "XADD s MAXLEN 3 DELREF 7 f v",
                "XCLAIM s g new 0 2 3",
                "XAUTOCLAIM s g a 0 -",
                "XGROUP DELCONSUMER s g a",
                "XGROUP SETID s g 0",
                "XGROUP DESTROY s g",
                "DEL s"
            })
    void killAtAnyStepLeavesAllOrNothingAndKeepsWhatWasAnswered(final String request) {
        prepare();
        final String before = state(leader);
        final String answer = leader.ask(request);
        final String after = state(leader);
        assertFalse(before.equals(after));
        final List<String> outcomes = new ArrayList<>();
        String reply = "";
        for (int steps = 0; reply.isEmpty(); steps++) {
            prepare();
            leader.client.send(request);
            final int[] left = {steps};
            cluster.stepUntil(() -> left[0]-- == 0);
            reply = leader.client.replies();
            outcomes.add(state(kill()));
            assertTrue(List.of(before, after).contains(outcomes.get(steps)), outcomes.get(steps));
            assertEquals(outcomes.get(steps), state(leader));
        }
        assertEquals(answer, reply);
        assertEquals(before, outcomes.get(0));
        assertEquals(after, outcomes.get(outcomes.size() - 1));
    }

    @Test
    void isolatedLeaderConfirmsNothing() {
        prepare();
        cluster.cutOff(leader);
        leader.client.send("XACK s g 1", "XACK s g 1", READ);
        cluster.run(20);
        assertEquals("", leader.client.replies());
        final Member successor = cluster.leader(cluster.except(leader));
        leader.client.await();
        assertEquals(3, leader.client.replies().split("-(UNCERTAIN|NOLEADER|NOTLEADER)", -1).length - 1);
        assertEquals(range(1, 4), ids(successor.ask("XPENDING s g - + 9")));
        assertEquals(List.of(5, 6), ids(successor.ask(READ)));
    }

    @Test
    void readOfManyStreamsThatIsCommittedInPartIsUncertain() {
        // Long names make the changes exceed a peer frame.
        final String group = "g".repeat(256);
        final List<Integer> names = range(1, 400);
        leader.ask(names.stream()
                .flatMap(name ->
                        Stream.of("XGROUP CREATE " + name + " " + group + " 0 MKSTREAM", "XADD " + name + " 1 f v"))
                .toArray(String[]::new));
        cluster.run(1000);
        final long before = leader.log.lastIndex();
        for (final Member follower : cluster.except(leader)) {
            follower.afterFrame = () -> {
                if (follower.log.lastIndex() > before && !leader.isPaused) {
                    cluster.cutOff(leader);
                    leader.isPaused = true;
                }
            };
        }
        leader.client.send("XREADGROUP GROUP " + group + " " + "c".repeat(256) + " STREAMS " + words(names)
                + " >".repeat(names.size()));
        final Member successor = cluster.leader(cluster.except(leader));
        cluster.members.forEach(member -> member.afterFrame = () -> {});
        assertEquals(List.of(1), ids(successor.ask("XPENDING 1 " + group + " - + 9")));
        assertEquals(List.of(), ids(successor.ask("XPENDING 400 " + group + " - + 9")));

        cluster.connect(cluster.members);
        leader.isPaused = false;
        final String reply = leader.ask();
        assertTrue(reply.startsWith("-UNCERTAIN"), reply);
    }

    @ParameterizedTest
    @CsvSource({
        "XACK s g 1, ' 9 0-1', 1100, XPENDING s g 1 1 1",
        "XDEL s 1, ' 9', 40, XRANGE s 1 1",
        "DEL s, ' other', 200, XRANGE s 1 1"
    })
    void partThatFoundNothingIsRepeatedInALaterTerm(
            final String removal, final String filler, final int fillers, final String check) {
        prepare();
        cluster.cutOff(leader);
        final ReplicaClient other = new ReplicaClient(leader.replica, () -> cluster.run(1));
        other.send(removal); // The first part sees this change, which is never committed.
        other.offer();
        leader.client.send(removal + filler.repeat(fillers));
        cluster.run(1);
        leader.isPaused = true;
        leader.client.isOverfull = true; // So it is not redirected.
        final Member successor = cluster.leader(cluster.except(leader));
        cluster.connect(cluster.members);
        cluster.run(100);
        leader.isPaused = false;
        cluster.run(100);
        assertEquals("+OK", successor.ask("TRANSFER " + leader.id));

        leader.client.isOverfull = false;
        assertEquals(":1 *0", leader.ask(check));
    }

    @Test
    void deposedLeaderDoesNotSayThatThereAreNoMessages() {
        leader.ask(READ);
        cluster.cutOff(leader);
        leader.isPaused = true;
        cluster.leader(cluster.except(leader)).ask("XADD s 1 f v");
        leader.isPaused = false;
        assertTrue(leader.ask(READ).startsWith("-NO"));
    }

    @Test
    void transferClosesABlockedLibraryAndRedirectsOtherClients() {
        final ReplicaClient library = new ReplicaClient(leader.replica, () -> cluster.run(1));
        library.send("CLIENT SETNAME x", BLOCKING_READ);
        library.offer();
        final ReplicaClient other = new ReplicaClient(leader.replica, () -> cluster.run(1));
        other.send(BLOCKING_READ);
        other.offer();
        cluster.run(10);
        final Member successor = cluster.except(leader).get(0);
        assertEquals("+OK", leader.ask("TRANSFER " + successor.id));
        cluster.await("the end of the connection", library.session::isFinished);
        assertEquals("+OK", library.replies());
        other.await();
        assertTrue(other.replies().startsWith("-NOTLEADER " + successor.id));
        assertEquals(0, leader.replica.sessions().blockedReaders());
    }

    @ParameterizedTest
    @ValueSource(strings = {"blocked", "delivering", "late"})
    void libraryOfAnIsolatedLeaderIsClosedWithoutAnError(final String moment) {
        leader.ask("CLIENT SETNAME x", READ);
        if (moment.equals("delivering")) {
            leader.ask("XADD s 1 f v");
        }
        cluster.cutOff(leader);
        if (moment.equals("late")) {
            cluster.await("the resignation", () -> !leader.replica.isLeader());
        }
        leader.client.send(BLOCKING_READ);
        cluster.await("the end of the connection", leader.client.session::isFinished);
        assertEquals("", leader.client.replies());
    }

    @Test
    void wipedMemberGetsGroupsFromACheckpoint() {
        prepare();
        final String expected = state(leader);
        leader.ask("XGROUP CREATE idle g $ MKSTREAM", "XGROUP CREATE busy g 0 MKSTREAM", "DEL s");
        leader.ask(adds("busy", 1, 200));
        leader.ask("XREADGROUP GROUP g a COUNT 3 STREAMS busy >", "XTRIM busy MAXLEN 0");
        leader.ask("XGROUP CREATE s g 0 MKSTREAM");
        leader.ask(adds("s", 1, 6));
        leader.ask(READ, "XREADGROUP GROUP g b COUNT 2 STREAMS s >");
        leader.ask("TRIM " + (leader.replica.commitIndex() + 1));
        cluster.await("the deletion of files", () -> leader.log.baseIndex() > 0);
        final Member follower = cluster.except(leader).get(0);
        cluster.cutOff(follower);
        final Member wiped = cluster.wipe(follower);
        cluster.connect(cluster.members);
        cluster.await("the load", () -> wiped.replica.commitIndex() == leader.replica.commitIndex());
        assertEquals(expected, state(wiped));
        assertEquals(range(1, 3), ids(wiped.ask("XPENDING busy g - + 9")));
        assertTrue(wiped.ask("XINFO GROUPS idle").startsWith("*1 "));
    }
}
