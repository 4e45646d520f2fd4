package io.quorumlog.stream.index;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.stream.LongStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EncodedNodeCacheTest {
    private final EncodedNodeCache cache = new EncodedNodeCache();
    private final Varints input = new Varints();

    @Test
    void nodeThatAnotherLeaderHasReplacedIsNotFound() {
        final UnsafeBuffer source = new UnsafeBuffer(new byte[] {10, 20, 30});
        cache.put(7, 1, source, 0, 2);
        assertFalse(cache.find(7, 2, input));
        assertFalse(cache.find(8, 1, input));

        cache.put(7, 2, source, 1, 1);
        assertTrue(cache.find(7, 2, input));
        assertEquals(20, input.next());
        assertFalse(input.hasNext());
    }

    @ParameterizedTest
    @ValueSource(ints = {5, 500})
    void staysWithinItsLimitsAndNeverReturnsAnotherNode(final int length) {
        final UnsafeBuffer source = new UnsafeBuffer(new byte[length]);
        final int count = 5 * EncodedNodeCache.MAX_NODES / 2;
        for (int index = 0; index < count; index++) {
            Varints.put(source, 0, index);
            cache.put(index, 1, source, 0, length);
        }

        final long[] kept =
                LongStream.range(0, count).filter(i -> cache.find(i, 1, input)).toArray();
        assertTrue(kept.length <= EncodedNodeCache.MAX_NODES);
        assertTrue(kept.length * length <= EncodedNodeCache.MAX_BYTES);
        assertEquals(count - 1, kept[kept.length - 1]);
        for (final long index : kept) {
            cache.find(index, 1, input);
            assertEquals(index, input.next());
        }
    }
}
