package io.quorumlog.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Every run also checks the invariants, so these seeds follow those of {@link LongSimulationTest}. */
class DeterminismTest {
    private static final long FIRST = LongSimulationTest.MIXED_SEEDS + 1;
    private static final long SEEDS = 8;

    @Test
    void sameSeedGivesTheSameTrace() {
        final Set<Long> hashes = new HashSet<>();
        for (long seed = FIRST; seed < FIRST + SEEDS; seed++) {
            final long hash = traceHash(seed);
            assertEquals(hash, traceHash(seed), "seed " + seed);
            assertTrue(hashes.add(hash), "seed " + seed + " has the trace of an earlier seed");
        }
    }

    private static long traceHash(final long seed) {
        final Simulation simulation = new Simulation(seed, Mix.draw(seed));
        simulation.run();
        return simulation.traceHash();
    }
}
