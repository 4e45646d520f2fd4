package io.quorumlog.sim;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/** A sample of seeds that draw their own mix. They follow those of {@link MixedSeedsTest}. */
class MoreMixedSeedsTest {
    private static final long FIRST = MixedSeedsTest.END;
    private static final long SEEDS = 16;

    static final long END = FIRST + SEEDS;

    @Test
    void allInvariantsHoldInASample() {
        assertTrue(SeedRange.run(FIRST, SEEDS, Mix::draw).events() > 1_000 * SEEDS);
    }
}
