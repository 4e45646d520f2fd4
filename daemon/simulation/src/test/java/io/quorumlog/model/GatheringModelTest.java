package io.quorumlog.model;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class GatheringModelTest {
    private static final int WALKS = 2_000;

    @Test
    void noEntryWaitsLongOrForNothing() {
        LongStream.range(0, WALKS).forEach(walk -> assertNull(GatheringModel.walk(walk), "walk " + walk));
    }

    @ParameterizedTest
    @EnumSource
    void eachRuleIsNeeded(final GatheringModel.Rule leftOut) {
        assertTrue(LongStream.range(0, WALKS).anyMatch(walk -> GatheringModel.walk(walk, leftOut) != null));
    }
}
