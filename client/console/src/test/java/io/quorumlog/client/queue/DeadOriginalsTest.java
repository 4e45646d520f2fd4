package io.quorumlog.client.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.client.streams.MessageId;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DeadOriginalsTest {
    @ParameterizedTest
    @CsvSource({"1, 5", "2, 3", "5, 1"})
    void findsAllIdsWithOneReadPerRange(final int capacity, final int expectedReads) {
        final List<Integer> dead = List.of(4, 9, 2, 8, 9, 5);
        final AtomicLong reads = new AtomicLong();
        final DeadOriginals originals = new DeadOriginals(capacity, visitor -> {
            reads.incrementAndGet();
            dead.forEach(ms -> visitor.accept(new MessageId(ms, 0)));
        });
        for (int ms = 10; ms > 0; ms--) {
            assertEquals(dead.contains(ms), originals.contains(new MessageId(ms, 0)), "ID " + ms);
        }
        assertEquals(expectedReads, reads.get());
    }
}
