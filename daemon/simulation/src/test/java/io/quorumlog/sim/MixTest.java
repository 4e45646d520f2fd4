package io.quorumlog.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MixTest {
    private static final int SEEDS = 1_000;

    @ParameterizedTest
    @ValueSource(longs = {1, 1_798_441_247, 1_798_441_247_000L})
    void anyThousandSeedsHaveEveryPairOfFeaturesAndManySmallMixes(final long from) {
        final List<Mix> mixes =
                LongStream.range(from, from + SEEDS).mapToObj(Mix::draw).toList();

        final Set<Feature> combinable =
                EnumSet.complementOf(EnumSet.of(Feature.OPERATOR_MISTAKES, Feature.SILENT_LEADERS));
        for (final Feature one : combinable) {
            for (final Feature other : combinable) {
                assertTrue(mixes.stream().anyMatch(mix -> mix.has(one) && mix.has(other)), one + " with " + other);
            }
        }
        assertTrue(mixes.contains(Mix.of(Feature.OPERATOR_MISTAKES)));
        assertTrue(mixes.stream().filter(mix -> mix.features().size() <= 2).count() > SEEDS / 4);
    }

    @Test
    void forcedFeaturesAreInEveryMixAndExcludedOnesInNone() {
        for (long seed = 1; seed <= SEEDS; seed++) {
            final Mix mix = Mix.draw(seed, Set.of(Feature.BACKUPS), Set.of(Feature.GROUPS, Feature.PLAIN_ENTRIES));

            assertTrue(mix.has(Feature.BACKUPS), "seed " + seed);
            assertFalse(mix.has(Feature.GROUPS) || mix.has(Feature.PLAIN_ENTRIES), "seed " + seed);
            assertEquals(mix, Mix.parse(mix.toString()));
        }
    }
}
