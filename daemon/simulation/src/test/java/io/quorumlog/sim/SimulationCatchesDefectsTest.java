package io.quorumlog.sim;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the mechanism of the seeded bugs. The subclasses of {@link SeededBugSuite} plant the bugs themselves. */
@Tag("slow")
class SimulationCatchesDefectsTest {
    private static final String LEADER = "io/quorumlog/raft/Leader.java";

    /** Otherwise whatever comes of the other class loader would be taken for what comes of the mistake. */
    @Test
    void productThatIsCompiledAnewUnchangedBreaksNothing() {
        final LongFunction<String> seedRun = new ChangedProduct(LEADER, "final class Leader ", "final class Leader ")
                .seedRun(Mix.of(Feature.PLAIN_ENTRIES));

        for (long seed = 1; seed <= 5; seed++) {
            assertNull(seedRun.apply(seed), "seed " + seed);
        }
    }

    @Test
    void mistakeWhosePlaceIsNotThereOrNotTheOnlyOneIsNotPlanted() {
        assertPlantsNothing("does not contain", LEADER, "no such piece");
        assertPlantsNothing("has several matches", LEADER, "final ");
        assertPlantsNothing("does not compile", LEADER, "final class Leader ");
        assertPlantsNothing("NoSuch.java", "io/quorumlog/raft/NoSuch.java", "class");
    }

    private static void assertPlantsNothing(final String why, final String source, final String text) {
        final IllegalStateException refused =
                assertThrows(IllegalStateException.class, () -> new ChangedProduct(source, text, "no Java"));
        assertTrue(refused.getMessage().contains(why), refused.getMessage());
        assertTrue(refused.getMessage().contains(SourceDefect.ADVICE), refused.getMessage());
    }

    @Test
    void tableTellsWhichRuleFindsADefectAndHowOften() {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        final DefectTable table = new DefectTable(1, 3, new PrintStream(bytes, true, StandardCharsets.UTF_8));

        assertTrue(table.add(new FakeBug("FREQUENT", Map.of(2L, FakeBug.RULE, 3L, FakeBug.RULE))));
        assertFalse(table.add(new FakeBug("RARE", Map.of(1L, "AnotherRule", 4L, FakeBug.RULE))));

        final String text = bytes.toString(StandardCharsets.UTF_8);
        assertTrue(text.matches("(?s)frequent +2 +2 +Liveness 2\\R.*\\Rrare +0 +- +NOT FOUND\\R.*"), text);
    }
}
