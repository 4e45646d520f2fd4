package io.quorumlog.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.LogCapture;
import io.quorumlog.replica.ScriptedCluster;
import io.quorumlog.replica.SingleMember;
import io.quorumlog.table.TableLimits;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongUnaryOperator;
import java.util.function.ToIntFunction;
import org.junit.jupiter.api.Test;

/** The warm-up on a virtual clock, with a load whose jobs each take one sample. */
class WarmUpTest {
    private static final int JOBS = 100;

    private long nowNs;
    private long busyNs;
    private boolean isStopping;

    /** The percentage of its time that the event loop works, by the number of the sample. */
    private LongUnaryOperator loopLoad = sample -> 0;

    private void pass(final long ns) {
        busyNs += ns * loopLoad.applyAsLong(nowNs / WarmUp.SAMPLE_NS) / 100;
        nowNs += ns;
    }

    private int runJobs(final BooleanSupplier mayContinue) {
        int jobs = 0;
        for (; jobs < JOBS && mayContinue.getAsBoolean(); jobs++) {
            pass(WarmUp.SAMPLE_NS);
        }
        return jobs;
    }

    private List<String> run(final ToIntFunction<BooleanSupplier> load) {
        try (LogCapture log = LogCapture.begin()) {
            new WarmUp(() -> busyNs, () -> isStopping, () -> nowNs, this::pass).run(load);
            return log.lines();
        }
    }

    @Test
    void continuesBesideAModerateLoad() {
        loopLoad = sample -> 50;

        assertEquals(List.of("warm-up finished jobs=100 ms=25000"), run(this::runJobs));
    }

    @Test
    void pausesDuringABurst() {
        loopLoad = sample -> sample >= 10 && sample < 18 ? 90 : 0;

        assertEquals(List.of("warm-up finished jobs=100 ms=27000"), run(this::runJobs));
    }

    @Test
    void doesNoMoreWorkUnderALastingLoadAndEnds() {
        loopLoad = sample -> sample >= 10 ? 51 : 0;

        assertEquals(List.of("warm-up ended early, because this node is busy: jobs=11 ms=12500"), run(this::runJobs));
    }

    @Test
    void endsSilentlyAtAStop() {
        loopLoad = sample -> {
            isStopping = sample == 3;
            return 0;
        };

        assertEquals(List.of(), run(this::runJobs));
        assertEquals(4 * WarmUp.SAMPLE_NS, nowNs);
    }

    @Test
    void evenAnErrorIsOnlyAWarning() {
        final List<String> lines = run(unused -> {
            throw new OutOfMemoryError("no room");
        });

        assertEquals(1, lines.size());
        assertTrue(lines.get(0).startsWith("the warm-up failed"), lines::toString);
    }

    @Test
    void onlyAVoterThatHasCaughtUpAndIsNotAloneCouldTakeOver() {
        final SingleMember alone = new SingleMember(1 << 20, TableLimits.DEFAULT);
        alone.idle(1);
        assertFalse(alone.replica.couldTakeOver());

        final ScriptedCluster cluster = new ScriptedCluster(3);
        final ScriptedCluster.Member leader = cluster.awaitAllFollow();
        final ScriptedCluster.Member follower = cluster.except(leader).get(0);
        assertTrue(follower.replica.couldTakeOver());

        cluster.kill(follower);
        leader.ask("XADD s * f v");
        follower.restart();
        follower.losesEntries = true;
        cluster.heal();
        cluster.run(1000);
        assertFalse(follower.replica.couldTakeOver());
        follower.losesEntries = false;
        cluster.await("the follower to catch up", follower.replica::couldTakeOver);

        final ScriptedCluster.Member added = cluster.newNode();
        cluster.heal();
        leader.client.send("ADD 4 peer:4 client:4");
        cluster.stepUntil(added.replica::couldTakeOver);
        assertTrue(added.log.membership().isVoter(4));
    }
}
