package io.quorumlog.command.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.replica.ScriptedCluster;
import io.quorumlog.replica.ScriptedCluster.Member;
import io.quorumlog.replica.ScriptedLoad;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A leadership transfer that cannot succeed fails soon, does not stop appends, and does not happen later. */
final class TransferTest {
    private static final int MAX_PAUSE_MS = 3 * ScriptedCluster.ELECTION_TIMEOUT_MS;
    private static final int SEVERAL_TIMEOUTS_MS = 4 * ScriptedCluster.ELECTION_TIMEOUT_MS;

    private final ScriptedCluster cluster = new ScriptedCluster(3);
    private final Member leader = cluster.awaitAllFollow();
    private final Member target = cluster.except(leader).get(0);
    private final long term = cluster.term();
    private final ScriptedLoad load = new ScriptedLoad(cluster);

    enum Fault {
        DEAD,
        STALLED,
        CUT_OFF,
        HEARS_NOTHING,
        IS_NOT_HEARD
    }

    @Test
    void transferToAnUnknownMemberFails() {
        load.awaitMore(50);

        assertTransferFailsSoon(9);

        assertLeaderStays();
    }

    @ParameterizedTest
    @EnumSource
    void transferToAFaultyMemberThatLagsFails(final Fault fault) {
        load.awaitMore(50);
        inject(fault);
        load.awaitMore(20);

        assertTransferFailsSoon(target.id);

        repair(fault);
        assertLeaderStays();
    }

    /** The target has the whole log, so the leader tells it to campaign. */
    @ParameterizedTest
    @EnumSource
    void transferToAFaultyMemberThatIsUpToDateFails(final Fault fault) {
        inject(fault);
        final long startMs = cluster.wallMs();

        final String reply = leader.ask("TRANSFER " + target.id);

        assertFailedSoon(reply, startMs);
        final String appended = leader.ask("APPEND after");
        assertTrue(appended.matches(":\\d+"), appended);
        repair(fault);
        assertLeaderStays();
    }

    @Test
    void pipelinedTransfersAreAnsweredOneByOneAndAppendsContinue() {
        load.awaitMore(50);
        // The leader is the target only after it has lost leadership.
        final String[] transfers = IntStream.range(0, 10)
                .mapToObj(i -> "TRANSFER " + ((leader.id + i) % 3 + 1))
                .toArray(String[]::new);

        final List<String> replies = load.ask(leader, transfers);

        final long succeeded = replies.stream().filter("+OK"::equals).count();
        assertTrue(succeeded >= 1, replies::toString);
        assertAppendsContinue();
        load.run(SEVERAL_TIMEOUTS_MS);
        assertEquals(term + succeeded, cluster.term(), replies::toString);
        load.assertLogsMatchReplies();
    }

    private void inject(final Fault fault) {
        switch (fault) {
            case DEAD -> cluster.kill(target);
            case STALLED -> target.isStalled = true;
            case CUT_OFF -> cluster.cutOff(target);
            case HEARS_NOTHING -> cluster.except(target).forEach(peer -> cluster.drop(peer, target));
            case IS_NOT_HEARD -> cluster.except(target).forEach(peer -> cluster.drop(target, peer));
        }
    }

    private void repair(final Fault fault) {
        if (fault == Fault.DEAD) {
            target.restart();
        }
        target.isStalled = false;
        cluster.heal();
    }

    private void assertTransferFailsSoon(final int id) {
        final long startMs = cluster.wallMs();
        assertFailedSoon(load.ask(leader, "TRANSFER " + id).get(0), startMs);
        assertAppendsContinue();
    }

    private void assertFailedSoon(final String reply, final long startMs) {
        final long tookMs = cluster.wallMs() - startMs;
        assertTrue(reply.startsWith("-"), reply);
        assertTrue(tookMs < MAX_PAUSE_MS, tookMs + " ms");
    }

    private void assertAppendsContinue() {
        load.awaitMore(50);
        assertTrue(load.longestPauseMs() < MAX_PAUSE_MS, load.longestPauseMs() + " ms");
    }

    private void assertLeaderStays() {
        assertEquals(leader.id, cluster.awaitAllFollow().id);
        load.run(SEVERAL_TIMEOUTS_MS);
        assertEquals(term, cluster.term());
        load.assertLogsMatchReplies();
    }
}
