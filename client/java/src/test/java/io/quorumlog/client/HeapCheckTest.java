package io.quorumlog.client;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
final class HeapCheckTest {
    private static final long MIB = 1 << 20;

    private final HeapCheck heap = new HeapCheck(300 * MIB, 20 * MIB);

    @Test
    void stateThatFitsOnlyOnceIsRefusedWithTheSizeThatItNeeds() {
        final IllegalStateException refusal =
                assertThrows(IllegalStateException.class, () -> heap.check("log", 200 * MIB, 100 * MIB));

        assertTrue(String.valueOf(refusal.getMessage()).endsWith("-Xmx500m or more"), refusal.getMessage());
    }

    @Test
    void stateThatFitsTwiceOpens() {
        assertDoesNotThrow(() -> heap.check("log", 150 * MIB, 100 * MIB));
    }

    @Test
    void smallStateIsNotBlamedForWhatOtherThreadsHaveAllocated() {
        assertDoesNotThrow(() -> heap.check("log", 250 * MIB, MIB));
    }
}
