package io.quorumlog.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the simulation over fixed seeds; {@code scripts/simulate} runs others, and single ones. */
class SimulationTest {
    private static final long PLAIN_SEEDS = 1_000;
    private static final long SAMPLE_SEEDS = 200;
    private static final long WRITER_SEEDS = 100;
    private static final long FAILOVER_SEEDS = 30;
    private static final long MEMBERSHIP_SEEDS = 30;
    private static final long STREAM_SEEDS = 30;
    private static final long GROUP_SEEDS = 8;
    private static final long TRANSACTION_SEEDS = 8;
    private static final int DISK_SEEDS = 12;
    private static final int FORWARD_SEEDS = 48;
    private static final int MISTAKE_SEEDS = 30;
    private static final int FURTHER_TRANSACTION_SEEDS = 72;

    private static final int FURTHER_GROUP_SEEDS = 58;

    /** Takes the seeds that follow those of {@link #allInvariantsHoldWhateverHappens}. */
    @Test
    void allInvariantsHoldInASampleOfEachKind() {
        final Tally tally = run(PLAIN_SEEDS + 1, PLAIN_SEEDS + SAMPLE_SEEDS);
        tally.add(runAfter(WriterPlan.BLOCK + WRITER_SEEDS, 10));
        tally.add(runAfter(WriterPlan.FAILOVER_BLOCK + FAILOVER_SEEDS, 5));
        tally.add(runAfter(MembershipPlan.BLOCK + MEMBERSHIP_SEEDS, 5));
        tally.add(runAfter(WriterPlan.STREAM_BLOCK + STREAM_SEEDS, 3));
        tally.add(runAfter(WriterPlan.GROUP_BLOCK + GROUP_SEEDS, 1));
        tally.add(runAfter(WriterPlan.TRANSACTION_BLOCK + TRANSACTION_SEEDS, 1));
        tally.add(runAfter(DiskPlan.BLOCK + DISK_SEEDS, 3));
        tally.add(runAfter(WriterPlan.FORWARD_BLOCK + FORWARD_SEEDS, 4));
        assertTrue(tally.events() > 1_000 * SAMPLE_SEEDS);
    }

    /** Beside the invariants, everything that can go wrong does so, and everything that may come of it is seen. */
    @Test
    @Tag("slow")
    void allInvariantsHoldWhateverHappens() {
        final Tally tally = run(1, PLAIN_SEEDS);
        tally.add(run(WriterPlan.BLOCK + 1, WriterPlan.BLOCK + WRITER_SEEDS));
        tally.add(run(WriterPlan.FAILOVER_BLOCK + 1, WriterPlan.FAILOVER_BLOCK + FAILOVER_SEEDS));
        tally.add(run(MembershipPlan.BLOCK + 1, MembershipPlan.BLOCK + MEMBERSHIP_SEEDS));
        tally.add(run(WriterPlan.STREAM_BLOCK + 1, WriterPlan.STREAM_BLOCK + STREAM_SEEDS));
        tally.add(run(WriterPlan.GROUP_BLOCK + 1, WriterPlan.GROUP_BLOCK + GROUP_SEEDS));
        tally.add(run(WriterPlan.TRANSACTION_BLOCK + 1, WriterPlan.TRANSACTION_BLOCK + TRANSACTION_SEEDS));
        tally.add(runAfter(DiskPlan.BLOCK, DISK_SEEDS));
        tally.add(runAfter(WriterPlan.FORWARD_BLOCK, FORWARD_SEEDS));
        tally.add(runAfter(WriterPlan.FORWARD_BLOCK + WriterPlan.SLOW_READS, 16));
        tally.add(runAfter(WriterPlan.STREAM_BLOCK + WriterPlan.SLOW_READS, 12));
        tally.add(runAfter(DiskPlan.BLOCK + WriterPlan.SLOW_READS, 4));
        tally.add(runAfter(WriterPlan.TRANSACTION_BLOCK + WriterPlan.SLOW_READS, 8));
        tally.add(runAfter(WriterPlan.GROUP_BLOCK + WriterPlan.POLICIES, 8));
        tally.add(runAfter(WriterPlan.FORWARD_BLOCK + WriterPlan.SLOW_READS + WriterPlan.POLICIES, 16));
        assertEquals(List.of(), tally.missing(), "never happened");
    }

    /** Takes the seeds that follow those of {@link #allInvariantsHoldInASampleOfEachKind}. */
    @Test
    @Tag("slow")
    void allInvariantsHoldInFurtherSeedsWithGroupsAndTransactions() {
        final Tally tally = runAfter(WriterPlan.GROUP_BLOCK + GROUP_SEEDS + 1, FURTHER_GROUP_SEEDS);
        tally.add(runAfter(WriterPlan.TRANSACTION_BLOCK + TRANSACTION_SEEDS + 1, FURTHER_TRANSACTION_SEEDS));
        assertTrue(tally.events() > 1_000 * (FURTHER_GROUP_SEEDS + FURTHER_TRANSACTION_SEEDS));
    }

    @Test
    void operatorMistakesNeitherTrimTheLogNorBootstrapASecondCluster() {
        assertTrue(runAfter(OperatorMistakes.BLOCK, MISTAKE_SEEDS).events() > 100 * MISTAKE_SEEDS);
    }

    /** In order: release 0.1 on an uncommitted LEVEL entry, endless split votes, twice a learner with a small disk, and a frame from a removed member. */
    @ParameterizedTest
    @ValueSource(longs = {1_798_441_247, 1_910_012_789, 21_039, 21_099, 50_507})
    void allInvariantsHoldInSeedsThatFoundBugs(final long seed) {
        assertTrue(run(seed, seed).events() > 100);
    }

    private static Tally runAfter(final long seed, final int seeds) {
        return run(seed + 1, seed + seeds);
    }

    private static Tally run(final long firstSeed, final long lastSeed) {
        final Tally tally = new Tally();
        for (long seed = firstSeed; seed <= lastSeed; seed++) {
            final Simulation simulation = new Simulation(seed);
            simulation.run();
            tally.add(simulation.tally());
        }
        System.out.println("simulation of seeds " + firstSeed + " to " + lastSeed + ": " + tally);
        return tally;
    }

    @Test
    void sameSeedGivesTheSameTrace() {
        for (long seed = 1; seed <= 5; seed++) {
            assertEquals(traceHash(seed), traceHash(seed), "seed " + seed);
            final long withWriters = WriterPlan.BLOCK + seed;
            assertEquals(traceHash(withWriters), traceHash(withWriters), "seed " + withWriters);
            final long withFailovers = WriterPlan.FAILOVER_BLOCK + seed;
            assertEquals(traceHash(withFailovers), traceHash(withFailovers), "seed " + withFailovers);
        }
        assertEquals(traceHash(MembershipPlan.BLOCK + 1), traceHash(MembershipPlan.BLOCK + 1));
        assertEquals(traceHash(WriterPlan.STREAM_BLOCK + 1), traceHash(WriterPlan.STREAM_BLOCK + 1));
        assertNotEquals(traceHash(1), traceHash(2));
    }

    private static long traceHash(final long seed) {
        final Simulation simulation = new Simulation(seed);
        simulation.run();
        return simulation.traceHash();
    }
}
