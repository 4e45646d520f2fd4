package io.quorumlog.sim;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A seed also passes if it never stores a follow-up on a full disk, so such seeds must stay rare. */
@Tag("slow")
class FollowUpLivenessTest {
    private static final int SEEDS = 9;
    private static final int TOLERATED_MISSES = 2;

    @Test
    void mostSeedsStoreAFollowUpOnAFullDisk() {
        final Tally tally = SeedRange.run(1, SEEDS, seed -> Mix.of(Feature.WORKERS, Feature.FINITE_DISKS));
        final long stored = tally.of(Outcome.JOB_FINISHED_ON_A_FULL_DISK);
        assertTrue(
                stored >= SEEDS - TOLERATED_MISSES,
                "only " + stored + " of " + SEEDS + " seeds stored a follow-up, and "
                        + tally.of(Outcome.NO_JOB_FOR_A_FOLLOW_UP) + " got no job");
    }
}
