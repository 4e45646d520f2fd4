package io.quorumlog.sim;

import java.util.function.LongFunction;

/** Runs consecutive seeds for a test. A broken invariant throws {@link SimulationFailure}. */
final class SeedRange {
    private SeedRange() {}

    static Tally run(final long firstSeed, final long seeds, final LongFunction<Mix> mixes) {
        final Tally tally = new Tally();
        for (long seed = firstSeed; seed < firstSeed + seeds; seed++) {
            final Simulation simulation = new Simulation(seed, mixes.apply(seed));
            simulation.run();
            tally.add(simulation.tally());
        }
        System.out.println("simulation from seed " + firstSeed + ": " + tally);
        return tally;
    }
}
