package io.quorumlog.forward;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.auth.AccessPolicy;
import io.quorumlog.auth.Users;
import io.quorumlog.codec.command.Permission;
import io.quorumlog.connection.ForwardMode;
import io.quorumlog.replica.ReplicaClient;
import io.quorumlog.replica.ScriptedCluster;
import io.quorumlog.session.DrainStage;
import io.quorumlog.table.TableLimits;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What clients of a follower, or of a deposed leader, can rely on. */
final class ForwardingTest {
    private static final String BLOCK = "XREADGROUP GROUP g c BLOCK 0 STREAMS s >";
    private static final String FIRST_MESSAGE = "*1 *2 $1 s *1 *2 $3 1-0 *2 $1 f $1 v";

    private final ScriptedCluster cluster = new ScriptedCluster(3, 1 << 20, id -> TableLimits.DEFAULT).forwarding();
    private final ScriptedCluster.Member leader = cluster.awaitAllFollow();
    private final ScriptedCluster.Member follower = cluster.except(leader).get(0);
    private final ScriptedCluster.Member third = cluster.except(leader).get(1);

    @BeforeEach
    void createGroup() {
        assertEquals("+OK", follower.ask("XGROUP CREATE s g 0 MKSTREAM"));
    }

    private ReplicaClient blockedAt(final ScriptedCluster.Member member, final String request) {
        final ReplicaClient client = member.connect();
        client.send(request);
        cluster.run(30);
        assertEquals("", client.replies());
        return client;
    }

    private void transfer() {
        assertEquals("+OK", leader.connect().ask("TRANSFER " + third.id));
    }

    private static void assertStarts(final String prefix, final String reply) {
        assertTrue(reply.startsWith(prefix), reply);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void blockedConsumerOutlastsALeaderChangeOnAnyNode(final int position) {
        final ReplicaClient consumer = blockedAt(cluster.members.get(position), BLOCK);
        transfer();
        cluster.run(20 * ScriptedCluster.ELECTION_TIMEOUT_MS);
        follower.ask("XADD s 1 f v");
        assertEquals(FIRST_MESSAGE, consumer.ask());
    }

    @Test
    void blockTimeDoesNotStartAgainUnderTheNextLeader() {
        final ReplicaClient consumer = blockedAt(follower, BLOCK.replace("0", "1000"));
        cluster.run(800);
        transfer();
        cluster.run(300);
        assertEquals("*-1", consumer.replies());
    }

    @Test
    void consumerThatIsGoneOrUnblockedGetsNoMessage() {
        blockedAt(follower, BLOCK).session.close();
        final ReplicaClient ended = blockedAt(follower, BLOCK);
        ended.session.onEndOfInput();
        assertEquals("*-1", ended.ask());
        final ReplicaClient unblocked = blockedAt(follower, BLOCK);
        assertEquals(
                ":1",
                follower.ask("CLIENT UNBLOCK " + unblocked.session.context().connectionId() + " ERROR"));
        assertStarts("-UNBLOCKED", unblocked.ask());
        assertStarts("$3 1-0 *4 :0", follower.ask("XADD s 1 f v", "XPENDING s g"));
    }

    @Test
    void consumerOfADroppedChannelGetsNoMessage() {
        final ReplicaClient consumer = blockedAt(follower, BLOCK);
        follower.replica.onPeerConnection(leader.id, true);
        consumer.session.close();
        cluster.run(5);
        assertStarts("$3 1-0 *4 :0", leader.ask("XADD s 1 f v", "XPENDING s g"));
    }

    @Test
    void idlePollsDoNotGrowTheLog() {
        follower.ask("XREADGROUP GROUP g c STREAMS s >");
        final long lastIndex = leader.log.lastIndex();
        assertEquals("*-1 *-1", follower.ask("XREADGROUP GROUP g c STREAMS s >", BLOCK.replace("0", "5")));
        assertEquals(lastIndex, leader.log.lastIndex());
    }

    @Test
    void protocolCanChangeBetweenRequests() {
        follower.ask("HELLO 3");
        assertEquals("_", follower.ask("XADD none NOMKSTREAM * f v"));
    }

    @Test
    void plainLogKeepsNotLeaderAndNoMessageOvertakesARefusedAppend() {
        final String replies = follower.ask("XADD s 1 f v", "APPEND a", "XADD s 2 f v");
        assertTrue(replies.matches("\\$3 1-0( -NOTLEADER \\d \\S+){2}"), replies);
        assertTrue(third.ask("TRIM 1", "XADD s 2 f v").matches("-NOTLEADER .* \\$3 2-0"));
    }

    @Test
    void settingTurnsItOffOrHidesTheRole() {
        assertStarts("*5 $5 slave", follower.ask("ROLE"));
        follower.replica.sessions().node().setForwardMode(ForwardMode.AS_MASTER);
        assertStarts("*3 $6 master", follower.ask("ROLE"));
        assertTrue(follower.ask("INFO replication").contains("role:master"));
        third.replica.sessions().node().setForwardMode(ForwardMode.OFF);
        assertStarts("-NOTLEADER", third.ask("XADD s 1 f v"));
    }

    @Test
    void deposedLeaderDisconnectsOnlyLibrariesThatUseThePlainLog() {
        final ReplicaClient plain = leader.connect();
        plain.ask("CLIENT SETNAME a", "APPEND a");
        leader.ask("CLIENT SETNAME b", "XADD s 1 f v");
        transfer();
        assertEquals("$3 2-0", leader.ask("XADD s 2 f v"));
        assertTrue(plain.session.isFinished());
        assertFalse(leader.client.session.isFinished());
    }

    @Test
    void clientThatChoseTheLeaderByStatusIsRedirectedAfterItsStartedRequests() {
        final ReplicaClient library = leader.connect();
        library.ask("CLIENT SETNAME a", "STATUS");
        follower.ask("STATUS");
        leader.ask("STATUS");
        leader.client.send(BLOCK, "XADD t 9 f v");
        cluster.run(30);
        transfer();
        assertEquals("$3 1-0 $3 1-0", library.ask("XADD s 1 f v") + " " + follower.ask("XADD t 1 f v"));
        assertStarts(FIRST_MESSAGE + " -NOTLEADER " + third.id, leader.ask());
    }

    @Test
    void withoutAMajorityTheErrorSaysWhetherTheRequestMayHaveRun() {
        cluster.cutOff(follower);
        cluster.cutOff(third);
        cluster.members.forEach(member -> member.client.send("XADD s * f v"));
        cluster.run(9 * ScriptedCluster.ELECTION_TIMEOUT_MS);
        cluster.members.forEach(member -> assertEquals("", member.client.replies()));
        cluster.run(4 * ScriptedCluster.ELECTION_TIMEOUT_MS);
        assertStarts("-UNCERTAIN", leader.client.replies());
        assertStarts("-UNCERTAIN", follower.client.replies());
        assertStarts("-NOLEADER", third.client.replies());
        cluster.heal();
        cluster.awaitAllFollow();
        cluster.members.forEach(member -> assertStarts("$", member.ask("XADD s * f v")));
    }

    @Test
    void longPauseOfTheOwnNodeFailsNoRequest() {
        final ReplicaClient reader = leader.connect();
        cluster.cutOff(leader);
        leader.client.send("XADD s 1 f v");
        reader.send("EXISTS s");
        cluster.run(2);
        leader.isStalled = true;
        cluster.run(20 * ScriptedCluster.ELECTION_TIMEOUT_MS);
        leader.isStalled = false;
        cluster.heal();
        assertEquals("$3 1-0 :1", leader.ask() + " " + reader.ask());
    }

    @ParameterizedTest
    @CsvSource({
        "s, XADD other 1 f v;DEL other;XGROUP CREATE s h 0, *1 +PONG",
        "s, XADD s 1 f v, *-1",
        "s, EXPIRE s 99;PERSIST s, *-1",
        "new, XADD new 1 f v;DEL new, *-1",
        "new, MULTI;XADD new 1 f v;DEL new;EXEC, *-1",
        "new, XADD new 1 f v;FLUSHALL, *-1",
        "new, FLUSHALL, *1 +PONG"
    })
    void watchHoldsAcrossALeaderChangeUnlessItsStreamChanges(
            final String key, final String requests, final String reply) {
        cluster.members.forEach(member -> member.ask("WATCH " + key));
        leader.connect().ask(requests.split(";", -1));
        transfer();
        cluster.awaitAllFollow();
        cluster.members.forEach(member -> assertEquals("+OK +QUEUED " + reply, member.ask("MULTI", "PING", "EXEC")));
    }

    private static AccessPolicy users(final Permission permission, final String password) {
        final Users.User user = new Users.User("app", permission, List.of(Users.hash(password.getBytes(UTF_8))), false);
        return new AccessPolicy(AccessPolicy.Anonymous.NONE, new Users(Map.of("app", user)), false);
    }

    @Test
    void leaderChecksTheUserAgainstItsOwnFile() {
        leader.environment.policy().set(users(Permission.APPEND, "new"));
        assertStarts("-NOAUTH", follower.ask("XADD s 1 f v"));
        assertStarts("+OK +QUEUED -NOAUTH", follower.ask("MULTI", "XADD s 1 f v", "EXEC"));
        follower.environment.policy().set(users(Permission.ADMIN, "old"));
        assertStarts("+OK -NOAUTH", follower.ask("AUTH app old", "XADD s 1 f v"));
        follower.environment.policy().set(users(Permission.ADMIN, "new"));
        assertStarts("+OK $3 1-0 -NOPERM", follower.ask("AUTH app new", "XADD s 1 f v", "FLUSHALL"));
        assertStarts("+OK +QUEUED -EXECABORT", follower.ask("MULTI", "FLUSHALL", "EXEC"));
        leader.environment.policy().set(users(Permission.READ, "new"));
        assertStarts("-NOPERM", follower.ask("XADD s 2 f v"));
    }

    @Test
    void connectionStaysLoggedInWhenItsPasswordIsReplaced() {
        cluster.members.forEach(member -> member.environment.policy().set(users(Permission.APPEND, "old")));
        follower.ask("AUTH app old");
        cluster.members.forEach(member -> member.environment.policy().set(users(Permission.APPEND, "new")));
        assertEquals("$3 1-0", follower.ask("XADD s 1 f v"));
    }

    @Test
    void drainAnswersExactlyTheRequestsThatRun() {
        final ReplicaClient consumer = blockedAt(follower, BLOCK);
        follower.client.send("XADD t 1 f v");
        cluster.run(1);
        follower.replica.drain(DrainStage.NO_REQUESTS);
        follower.client.send("XADD t 2 f v");
        cluster.await("the drain", () -> follower.client.session.isFinished() && consumer.session.isFinished());
        assertEquals("$3 1-0  :1", follower.client.replies() + " " + consumer.replies() + " " + leader.ask("XLEN t"));
    }

    @Test
    void drainThatCannotFinishLeavesNoRequestWithoutAReply() {
        cluster.cutOff(leader);
        for (final ScriptedCluster.Member member : List.of(leader, follower)) {
            member.client.send("XADD t 1 f v", "MULTI", "XADD t 2 f v", "EXEC");
            cluster.run(1);
            member.replica.drain(DrainStage.GIVEN_UP);
            final String replies = member.client.replies();
            assertTrue(replies.matches("-UNCERTAIN [^+]* \\+OK \\+QUEUED -UNCERTAIN [^+]*"), replies);
            assertTrue(member.client.session.isFinished());
        }
    }

    @Test
    void largeBlockedRequestsAndClientsThatDoNotReadLeaveRoomForProducers() {
        final String message = "XADD t MAXLEN 1 * f " + "v".repeat(3000);
        for (int i = 0; i < 8; i++) {
            final ReplicaClient stalled = leader.connect();
            stalled.send(Collections.nCopies(400, message).toArray(String[]::new));
            cluster.run(1);
            stalled.isOverfull = true;
        }
        assertStarts("$", leader.ask(message));
        final String name = "n".repeat(250);
        follower.ask("XGROUP CREATE " + name + " g 0 MKSTREAM");
        for (int i = 0; i < 80; i++) {
            blockedAt(follower, "XREADGROUP GROUP g c BLOCK 0 STREAMS" + (" " + name).repeat(130) + " >".repeat(130));
        }
        assertStarts("$", follower.ask(message));
    }

    @Test
    void refusedConnectionRecoversOnceTheUsersFilesAgree() {
        leader.environment.policy().set(users(Permission.APPEND, "new"));
        follower.environment.policy().set(users(Permission.APPEND, "old"));
        assertStarts("+OK -NOAUTH", follower.ask("AUTH app old", "XADD s 1 f v"));
        follower.environment.policy().set(users(Permission.APPEND, "new"));
        assertEquals("$3 1-0", follower.ask("XADD s 1 f v"));
    }

    @Test
    void refusalByTheNextLeaderDoesNotHideCommittedParts() {
        leader.ask("XADD s 1 f v");
        third.environment.policy().set(users(Permission.READ, "other"));
        follower.client.send("XDEL s 1" + " 9".repeat(5000));
        cluster.run(10);
        transfer();
        assertStarts("-UNCERTAIN a part", follower.ask());
    }
}
