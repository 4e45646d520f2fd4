package io.quorumlog.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs enough seeds that every fault and every outcome occurs. */
@Tag("slow")
class LongSimulationTest {
    static final long PLAIN_SEEDS = 400;
    static final long MIXED_SEEDS = 332;

    private static final Mix PLAIN = Mix.of(Feature.PLAIN_ENTRIES);
    private static final long UPGRADE_SEEDS = 120;
    private static final long SLOW_TAIL_SEEDS = 120;
    private static final long LAST_SEED = 1_000;

    private static final Mix UPGRADES = Mix.of(Feature.PLAIN_ENTRIES, Feature.UPGRADES);
    private static final Mix SLOW_TAILS = Mix.of(Feature.PLAIN_ENTRIES, Feature.FAST_FAILOVERS, Feature.DEFERRED_READS);
    private static final Map<Enum<?>, Mix> LIKELIEST_MIXES = Map.of(
            Fault.UPGRADE_BROKEN_OFF, UPGRADES,
            Outcome.RAISE_SUPERSEDED, UPGRADES,
            Outcome.TAIL_TRIMMED, SLOW_TAILS,
            Outcome.TRACKED_SHARE_FULL, Mix.of(Feature.TRACKED_JOBS),
            Outcome.TRACKED_PREDECESSOR_CANCELED, Mix.of(Feature.TRACKED_JOBS),
            Outcome.TRACKED_ROWS_SWEPT, Mix.of(Feature.TRACKED_JOBS),
            Outcome.CARRIED_BY_COMPACTION, Mix.of(Feature.CARRYING, Feature.FINITE_DISKS),
            Outcome.CARRIED_ENTRY_AWAITED, Mix.of(Feature.CARRYING, Feature.DEFERRED_READS),
            Outcome.RESERVE_USED, Mix.of(Feature.FINITE_DISKS));

    /** Beside the invariants, everything that can go wrong does so, and everything that may come of it is seen. */
    @Test
    void allInvariantsHoldWhateverHappens() {
        final Tally tally = SeedRange.run(1, PLAIN_SEEDS, seed -> PLAIN);
        tally.add(SeedRange.run(1, MIXED_SEEDS, Mix::draw));
        // Few drawn seeds break an upgrade off.
        tally.add(SeedRange.run(1, UPGRADE_SEEDS, seed -> UPGRADES));
        // Nor do many let a trim overtake a TAIL.
        tally.add(SeedRange.run(1, SLOW_TAIL_SEEDS, seed -> SLOW_TAILS));
        searchForMissing(tally);
        assertEquals(List.of(), tally.missing(), "never happened");
    }

    /** Any change to the product can move a rare case to other seeds. */
    private static void searchForMissing(final Tally tally) {
        for (long seed = PLAIN_SEEDS + 1; seed <= LAST_SEED && !tally.missing().isEmpty(); seed++) {
            final Mix mix = LIKELIEST_MIXES.getOrDefault(tally.missing().get(0), Mix.draw(seed));
            tally.add(SeedRange.run(seed, 1, unused -> mix));
        }
    }
}
