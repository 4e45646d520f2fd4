package io.quorumlog.sim;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that the simulation finds the seeded bugs of one area. Each area has a subclass, which CI selects by name. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class SeededBugSuite {
    private final BugArea area;

    SeededBugSuite(final BugArea area) {
        this.area = area;
    }

    final List<KnownMistake> bugs() {
        return area.bugs();
    }

    @ParameterizedTest
    @MethodSource("bugs")
    void simulationFindsTheBug(final KnownMistake bug) {
        assertTrue(
                SeedHints.ofCheckout().search(bug, System.out).isPresent(),
                bug.name() + " breaks none of " + bug.about().rules() + " in seeds 1 to " + SeedHints.LAST_SEED
                        + ". Correct its row, or add the missing invariant or fault to the simulation.");
    }
}
