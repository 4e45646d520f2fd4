package io.quorumlog.sim;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/** A sample of seeds with plain entries, and the scripts. {@link DeterminismTest} has seeds that draw their own mix. */
class SimulationTest {
    private static final long SAMPLE_SEEDS = 80;
    private static final int MISTAKE_SEEDS = 30;
    private static final int SILENCE_SEEDS = 30;

    /** Takes the seeds that follow those of {@link LongSimulationTest}. */
    @Test
    void allInvariantsHoldInASample() {
        final Tally tally =
                SeedRange.run(LongSimulationTest.PLAIN_SEEDS + 1, SAMPLE_SEEDS, seed -> Mix.of(Feature.PLAIN_ENTRIES));
        assertTrue(tally.events() > 1_000 * SAMPLE_SEEDS);
    }

    @Test
    void operatorMistakesNeitherTrimTheLogNorBootstrapASecondCluster() {
        assertTrue(SeedRange.run(1, MISTAKE_SEEDS, seed -> Mix.of(Feature.OPERATOR_MISTAKES))
                        .events()
                > 100 * MISTAKE_SEEDS);
    }

    @Test
    void silentLeaderIsSucceededAfterOneTimeoutAndARepeatedStallIsTolerated() {
        final Tally tally = SeedRange.run(1, SILENCE_SEEDS, seed -> Mix.of(Feature.SILENT_LEADERS));
        assertTrue(tally.events() > 100 * SILENCE_SEEDS);
    }
}
