package io.quorumlog.model;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CopiesModelTest {
    private static final int WALKS = 10_000;

    @Test
    void nothingBreaksWhileAllRulesAreKept() {
        for (long walk = 0; walk < WALKS; walk++) {
            assertNull(CopiesModel.walk(walk), "walk " + walk);
        }
    }

    /** @param first a little before one that finds it, where few do */
    @ParameterizedTest
    @CsvSource({
        "COPY_IS_BLANK, 0",
        "BLANK_LEADER_NEEDS_ALL, 0",
        "BLANK_LEADER_TAKES_A_NEW_TERM, 500700",
        "BLANK_VOTER_ASKS_ALL, 0"
    })
    void eachRuleIsNeeded(final CopiesModel.Rule leftOut, final long first) {
        String broken = null;
        for (long walk = first; walk < first + WALKS && broken == null; walk++) {
            broken = CopiesModel.walk(walk, leftOut);
        }
        assertNotNull(broken, "nothing breaks without it");
    }
}
