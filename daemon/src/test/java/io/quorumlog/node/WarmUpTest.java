package io.quorumlog.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.LogCapture;
import io.quorumlog.replica.ScriptedCluster;
import io.quorumlog.replica.SingleMember;
import io.quorumlog.table.TableLimits;
import io.quorumlog.warmup.WarmUpLoad;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.LongUnaryOperator;
import java.util.function.ToIntFunction;
import org.junit.jupiter.api.Test;

/** The warm-up on a virtual clock. Its load has 100 steps, of which 25 are essential, and each takes one sample. */
class WarmUpTest {
    private static final int JOBS_PER_STEP = WarmUpLoad.JOBS / 100;

    private long nowNs;
    private long busyNs;
    private long records;
    private boolean isStopping;
    private boolean isNewMember;
    private boolean hasLoadStarted;

    /** The sample in which each step has started. */
    private final List<Long> steps = new ArrayList<>();

    /** The percentage of its time that the event loop works, by the number of the sample. */
    private LongUnaryOperator loopLoad = sample -> 0;

    /** The records that the node stores, by the number of the sample. */
    private LongUnaryOperator writes = sample -> 0;

    private long sample() {
        return nowNs / WarmUp.SAMPLE_NS;
    }

    private void pass(final long ns) {
        busyNs += ns * loopLoad.applyAsLong(sample()) / 100;
        records += ns * writes.applyAsLong(sample()) / WarmUp.SAMPLE_NS;
        nowNs += ns;
    }

    private int runJobs(final IntPredicate mayContinue) {
        hasLoadStarted = true;
        int jobs = 0;
        for (; jobs < WarmUpLoad.JOBS && mayContinue.test(jobs); jobs += JOBS_PER_STEP) {
            steps.add(sample());
            pass(WarmUp.SAMPLE_NS);
        }
        return jobs;
    }

    private List<String> run(final ToIntFunction<IntPredicate> load) {
        try (LogCapture log = LogCapture.begin()) {
            final WarmUp.Host host = new WarmUp.Host(isNewMember, () -> busyNs, () -> records, () -> isStopping);
            new WarmUp(host, () -> nowNs, this::pass).run(load);
            return log.lines();
        }
    }

    /** The time is that of one sample before the steps, of the steps, and of a pause before each step that is not essential. */
    @Test
    void continuesBesideAModerateLoadAndFewWrites() {
        isNewMember = true;
        loopLoad = sample -> 50;
        writes = sample -> WarmUp.MIN_RECORDS - 1;

        assertEquals(List.of("warm-up finished jobs=3200 ms=25550"), run(this::runJobs));
    }

    @Test
    void pausesDuringABurst() {
        loopLoad = sample -> sample >= 10 && sample < 18 ? 90 : 0;

        assertEquals(List.of("warm-up finished jobs=3200 ms=27550"), run(this::runJobs));
    }

    @Test
    void doesNoMoreWorkUnderALastingLoadAndEnds() {
        loopLoad = sample -> sample >= 10 ? 51 : 0;

        assertEquals(List.of("warm-up ended early, because this node is busy: jobs=320 ms=12500"), run(this::runJobs));
    }

    @Test
    void doesNotEvenCreateItsClusterOnABusyNode() {
        loopLoad = sample -> 51;

        assertEquals(List.of("warm-up ended early, because this node is busy: jobs=0 ms=10000"), run(this::runJobs));
        assertFalse(hasLoadStarted);
    }

    @Test
    void aRestartedMemberRunsOnlyTheEssentialJobsBesideWritesButAtOnce() {
        writes = sample -> WarmUp.MIN_RECORDS;

        assertEquals(List.of("warm-up ended early, because this node is busy: jobs=800 ms=16254"), run(this::runJobs));
        assertEquals(List.of(1L, 25L), List.of(steps.get(0), steps.get(24)));
    }

    @Test
    void aNewMemberLeavesItsFirstSecondsToWritesAndThenRunsTheEssentialJobs() {
        isNewMember = true;
        writes = sample -> WarmUp.MIN_RECORDS;

        assertEquals(List.of("warm-up ended early, because this node is busy: jobs=800 ms=16254"), run(this::runJobs));
        assertEquals(List.of(40L, 64L), List.of(steps.get(0), steps.get(24)));
    }

    @Test
    void finishesOnceTheWritesPause() {
        isNewMember = true;
        writes = sample -> sample < 20 || (sample >= 60 && sample < 70) ? 1000 : 0;

        assertEquals(List.of("warm-up finished jobs=3200 ms=33050"), run(this::runJobs));
        assertEquals(
                List.of(),
                steps.stream().filter(at -> at < 20 || (at > 60 && at < 70)).toList());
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
