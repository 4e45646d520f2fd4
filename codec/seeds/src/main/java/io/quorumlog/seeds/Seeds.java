package io.quorumlog.seeds;

import java.util.SplittableRandom;

/** Runs a check once for each seed from 1 on, or only for the one that {@code -Dseed} names. */
public final class Seeds {
    /** A check, which throws if the values that it draws show a mistake. */
    @FunctionalInterface
    public interface Check {
        /** @param random follows from the seed alone; the check must have no other source of chance */
        void run(SplittableRandom random) throws Exception;
    }

    private Seeds() {}

    /** @throws AssertionError at the first seed with which the check fails; it names the seed */
    public static void run(final int seeds, final Check check) {
        final long only = Long.getLong("seed", 0);
        for (long seed = only == 0 ? 1 : only; seed <= (only == 0 ? seeds : only); seed++) {
            try {
                check.run(new SplittableRandom(seed));
            } catch (final Throwable t) {
                throw new AssertionError("fails with seed " + seed + " (-Dseed=" + seed + "): " + t.getMessage(), t);
            }
        }
    }
}
