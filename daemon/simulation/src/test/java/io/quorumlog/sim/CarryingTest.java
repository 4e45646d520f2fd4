package io.quorumlog.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Seeds in which plain entries are carried. A run in which nothing is carried proves nothing, so the outcomes are checked too. */
@NullMarked
class CarryingTest {
    @Test
    void entriesThatCommandsCarryStayReadable() {
        assertReached(
                SeedRange.run(1, 15, seed -> Mix.of(Feature.CARRYING)),
                Outcome.CARRIED_ON_REQUEST,
                Outcome.CARRIED_IN_PIECES,
                Outcome.CARRIED_AGAIN,
                Outcome.CARRIED_ENTRY_READ_ON_LEADER,
                Outcome.CARRIED_ENTRY_READ_ON_FOLLOWER,
                Outcome.REPLAY_TRIMMED);
    }

    @Test
    @Tag("slow")
    void entriesThatCompactionCarriesStayReadable() {
        assertReached(
                SeedRange.run(1, 8, seed -> Mix.of(Feature.CARRYING, Feature.FINITE_DISKS, Feature.QUEUES)),
                Outcome.CARRIED_BY_COMPACTION,
                Outcome.CARRIED_ENTRY_READ_ON_FOLLOWER,
                Outcome.LOG_BEGUN_ANEW);
    }

    @Test
    @Tag("slow")
    void carriedEntriesSurviveBackupsAndSlowDisks() {
        final Mix mix = Mix.of(Feature.CARRYING, Feature.WRITERS, Feature.BACKUPS, Feature.DEFERRED_READS);
        assertReached(
                SeedRange.run(1, 40, seed -> mix), Outcome.CARRIED_ENTRIES_TRIMMED, Outcome.RESTORED_WITH_TRIMMED_LOG);
    }

    private static void assertReached(final Tally tally, final Outcome... outcomes) {
        assertEquals(
                List.of(),
                Stream.of(outcomes).filter(outcome -> tally.of(outcome) == 0).toList(),
                "never happened");
    }
}
