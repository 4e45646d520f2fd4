package io.quorumlog.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs enough seeds that every fault and every outcome occurs. */
@Tag("slow")
class LongSimulationTest {
    static final long PLAIN_SEEDS = 400;
    static final long MIXED_SEEDS = 300;

    private static final Mix PLAIN = Mix.of(Feature.PLAIN_ENTRIES);
    private static final long UPGRADE_SEEDS = 120;
    private static final long SLOW_TAIL_SEEDS = 120;

    /** Beside the invariants, everything that can go wrong does so, and everything that may come of it is seen. */
    @Test
    void allInvariantsHoldWhateverHappens() {
        final Tally tally = SeedRange.run(1, PLAIN_SEEDS, seed -> PLAIN);
        tally.add(SeedRange.run(1, MIXED_SEEDS, Mix::draw));
        // Few drawn seeds break an upgrade off.
        tally.add(SeedRange.run(1, UPGRADE_SEEDS, seed -> Mix.of(Feature.PLAIN_ENTRIES, Feature.UPGRADES)));
        // Nor do many let a trim overtake a TAIL.
        tally.add(SeedRange.run(
                1,
                SLOW_TAIL_SEEDS,
                seed -> Mix.of(Feature.PLAIN_ENTRIES, Feature.FAST_FAILOVERS, Feature.DEFERRED_READS)));
        // Writes stop so early that a member rarely needs its reserve. This is also the regression seed of a
        // leader that stayed without room for copies, although the others could clean.
        tally.add(SeedRange.run(
                1798625261349659L,
                1,
                seed -> Mix.parse(
                        "plain-entries,streams,pipelines,finite-disks,backups,long-outages,gathering,queues")));
        assertEquals(List.of(), tally.missing(), "never happened");
    }
}
