package io.quorumlog.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.spec.Specification;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Holds every action of every member in simulated runs against the specification, which was written from the thesis.
 * {@code -Dspec.seeds=N} says over how many seeds, {@code -Dsim.from=S} from which on.
 */
@Tag("slow")
class SimulationObeysSpecificationTest {
    private static final long DEFAULT_SEEDS = 40;
    private static final long WRITER_SEEDS = 2;
    private static final long MEMBERSHIP_SEEDS = 6;
    private static final long MIN_ACTIONS_PER_SEED = 100;
    private static final Set<Integer> ALL = IntStream.rangeClosed(1, 9).boxed().collect(Collectors.toSet());

    /** The lines with a field that only a cluster with changing members writes. */
    private long membershipLines;

    @Test
    void everyActionOfEveryRunIsAllowed() {
        final long from = Long.getLong("sim.from", 1);
        final long count = Long.getLong("spec.seeds", DEFAULT_SEEDS);

        check(from, count, Mix.of(Feature.PLAIN_ENTRIES));
        check(from, count / 4, Mix.of(Feature.PLAIN_ENTRIES, Feature.UPGRADES));
    }

    @Test
    void runsWithWritersAreAllowed() {
        check(1, WRITER_SEEDS, Mix.of(Feature.WRITERS));
        check(1, WRITER_SEEDS, Mix.of(Feature.WRITERS, Feature.FAST_FAILOVERS));
    }

    @Test
    void runsWithMembershipChangesAreAllowed() {
        check(1, MEMBERSHIP_SEEDS, Mix.of(Feature.WRITERS, Feature.MEMBERSHIP_CHANGES));
    }

    private void check(final long from, final long count, final Mix mix) {
        long lines = 0;
        for (long seed = from; seed < from + count; seed++) {
            final Specification specification = new Specification(ALL, Specification.World.SIMULATED);
            final String place = "seed " + seed;
            TracedRun.run(seed, mix, line -> {
                specification.accept(line, place);
                membershipLines += isAboutChanges(line) ? 1 : 0;
            });
            lines += specification.lines();
        }

        System.out.println("specification: " + count + " seeds from " + from + ", " + lines + " actions");
        assertTrue(lines >= MIN_ACTIONS_PER_SEED * count, "only " + lines + " actions were checked");
        assertEquals(
                mix.has(Feature.MEMBERSHIP_CHANGES),
                membershipLines > 0,
                "whether the traces mention membership changes");
    }

    private static boolean isAboutChanges(final String line) {
        return line.contains("AdoptMembership") || line.contains("membersIndex") || line.contains("membersChanged");
    }
}
