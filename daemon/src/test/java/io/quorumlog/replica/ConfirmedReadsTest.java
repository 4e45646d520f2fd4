package io.quorumlog.replica;

import static io.quorumlog.replica.ScriptedCluster.ELECTION_TIMEOUT_MS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.replica.ScriptedCluster.Member;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Without STALE, READ and TAIL never take one member's end of the log for the cluster's. */
class ConfirmedReadsTest {
    private static final Pattern PAYLOAD = Pattern.compile("old|new");

    private final ScriptedCluster cluster = new ScriptedCluster(3).forwarding();
    private final Member leader = cluster.awaitAllFollow();
    private final Member follower = cluster.except(leader).get(0);

    private static List<String> payloads(final String replies) {
        return PAYLOAD.matcher(replies).results().map(match -> match.group()).toList();
    }

    private static long errors(final String replies) {
        return Pattern.compile("-(NOLEADER|NOTLEADER) ")
                .matcher(replies)
                .results()
                .count();
    }

    /** The follower gets the entry "old", and is cut off before "new". */
    private void letFollowerFallBehind() {
        leader.ask("APPEND old");
        follower.ask("LAST FRESH");
        cluster.cutOff(follower);
        leader.ask("APPEND new");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "READ 0",
                "READ 0 COUNT 2",
                "READ 0 ALL",
                "READ 0 BLOCK 0",
                "READ @0",
                "READ @9999999999999",
                "READ 1000",
                "READ 1000 BLOCK 1",
                "READ $",
                "READ 0 COUNT 1 FRESH",
                "TAIL 0",
                "TAIL $"
            })
    void memberThatIsCutOffRefusesToNameTheEnd(final String request) {
        letFollowerFallBehind();

        final String reply = follower.ask(request);

        assertTrue(reply.startsWith("-NOLEADER "), reply);
    }

    @Test
    void deposedLeaderRefusesToo() {
        leader.ask("APPEND old");
        cluster.cutOff(leader);
        leader.isPaused = true;
        cluster.leader(cluster.except(leader)).ask("APPEND new");
        leader.isPaused = false;

        assertEquals(1, errors(leader.ask("READ 0")));
    }

    @Test
    void readWaitsForTheMissingEntries() {
        letFollowerFallBehind();
        follower.client.send("READ 0", "READ 0 BLOCK 1");
        cluster.run(20);
        assertEquals("", follower.client.replies());

        cluster.heal();
        follower.client.await();

        assertEquals(List.of("old", "new", "old", "new"), payloads(follower.client.replies()));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "READ 0 COUNT 1",
                "READ @0 COUNT 1 ALL",
                "READ 0 STALE",
                "READ 0 stale COUNT 5 BLOCK 0 ALL",
                "TAIL 0 ALL STALE"
            })
    void fullPageAndStaleReadNeedNoLeader(final String request) {
        letFollowerFallBehind();

        follower.client.send(request);
        cluster.run(1);

        assertEquals(List.of("old"), payloads(follower.client.replies()));
    }

    @Test
    void pageThatReachesTheByteLimitIsFull() {
        final SingleMember member = new SingleMember(16 << 20, SingleMember.SMALL_LIMITS);
        for (int i = 0; i < 5; i++) {
            member.number("APPEND " + "x".repeat(1_000_000));
        }

        member.client.send("READ 0", "READ 3");
        member.client.offer();

        // No iteration has run, so nothing is confirmed.
        final List<String> lines = member.client.replyLines();
        assertEquals("*4", lines.get(0));
        assertEquals(1 + 4 * 6, lines.size());
    }

    @Test
    void pipelineSharesOneRoundTrip() {
        leader.ask("APPEND old");
        cluster.delayFrames(20);

        leader.client.send(Collections.nCopies(10, "READ 0").toArray(String[]::new));
        cluster.run(60);

        assertEquals(10, payloads(leader.client.replies()).size());
    }

    @Test
    void pipelineSharesOneWaitForALeader() {
        letFollowerFallBehind();

        follower.client.send(Collections.nCopies(10, "READ 0").toArray(String[]::new));
        cluster.run(5 * ELECTION_TIMEOUT_MS);

        assertEquals(10, errors(follower.client.replies()));
    }

    @Test
    void blockedReadIsConfirmedWhileItWaits() {
        leader.client.send("READ 0 BLOCK 0");
        cluster.delayFrames(20);
        cluster.run(100);

        leader.connect().ask("APPEND new");
        cluster.run(1);

        assertEquals(List.of("new"), payloads(leader.client.replies()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"READ $ BLOCK 0", "TAIL $"})
    void waitAtTheEndGetsWhatIsCommittedDuringItsConfirmation(final String request) {
        leader.ask("APPEND old");
        cluster.delayFrames(20);

        leader.client.send(request);
        leader.connect().ask("APPEND new");
        cluster.run(100);

        assertEquals(List.of("new"), payloads(leader.client.replies()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"TAIL 0", "READ 0 BLOCK 0", "READ 0 BLOCK 60000", "TAIL 0 FRESH"})
    void waitWithoutALeaderEndsWhenThatOfXreadDoes(final String request) {
        final ReplicaClient streamReader = follower.connect();
        streamReader.send("XREAD BLOCK 0 STREAMS s $");
        follower.client.send(request);
        cluster.run(100);
        follower.client.replies();

        cluster.cutOff(follower);
        cluster.run(10 * ELECTION_TIMEOUT_MS);
        assertEquals("", follower.client.replies());
        streamReader.await();
        cluster.run(1);

        final String error = follower.client.replies();
        assertEquals(1, errors(error));
        assertEquals(streamReader.replies(), error);
        assertEquals("+PONG", follower.ask("PING"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"TAIL 0", "READ 0 BLOCK 0"})
    void libraryThatWaitsForeverIsDisconnectedInstead(final String request) {
        follower.ask("CLIENT SETNAME library");
        follower.client.send(request);
        cluster.run(100);
        follower.client.replies();

        cluster.cutOff(follower);
        cluster.await("the disconnect", follower.client.session::isFinished);

        assertEquals("", follower.client.replies());
    }

    @ParameterizedTest
    @ValueSource(strings = {"TAIL 0", "READ 0 BLOCK 0"})
    void waitSurvivesAnElection(final String request) {
        follower.client.send(request);
        cluster.run(100);

        cluster.kill(leader);
        final Member next = cluster.leader(cluster.except(leader));
        cluster.run(20 * ELECTION_TIMEOUT_MS);
        next.connect().ask("APPEND new");
        cluster.run(100);

        assertEquals(List.of("new"), payloads(follower.client.replies()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"TAIL $ STALE", "READ $ BLOCK 0 STALE"})
    void staleWaitSurvivesAnOutage(final String request) {
        cluster.cutOff(follower);
        follower.client.send(request);
        cluster.run(20 * ELECTION_TIMEOUT_MS);
        assertFalse(follower.client.session.isFinished());

        cluster.heal();
        leader.ask("APPEND new");
        cluster.run(ELECTION_TIMEOUT_MS);

        assertEquals(List.of("new"), payloads(follower.client.replies()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"READ 0 FRESH STALE", "TAIL 0 STALE FRESH", "READ 0 STALE STALE"})
    void staleIsGivenOnceAndWithoutFresh(final String request) {
        final String reply = leader.ask(request);

        assertTrue(reply.matches("-ERR .*STALE.*"), reply);
    }
}
