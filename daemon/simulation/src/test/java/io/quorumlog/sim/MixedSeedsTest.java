package io.quorumlog.sim;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/** A sample of seeds that draw their own mix. They follow those of {@link LongSimulationTest}. */
class MixedSeedsTest {
    private static final long FIRST = LongSimulationTest.MIXED_SEEDS + 1;
    private static final long SEEDS = 16;

    static final long END = FIRST + SEEDS;

    @Test
    void allInvariantsHoldInASample() {
        assertTrue(SeedRange.run(FIRST, SEEDS, Mix::draw).events() > 1_000 * SEEDS);
    }
}
