package io.quorumlog.client.web;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.client.Entry;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class NewestEntriesTest {
    private static List<LogEntry> window(long... indexes) {
        return LongStream.of(indexes)
                .mapToObj(index -> LogEntry.of(new Entry(index, 1, 0, new byte[0])))
                .toList();
    }

    @Test
    void gapsAreNotCountedAsEntries() {
        assertEquals(99, NewestEntries.entriesBetween(100, window(200, 201, 202)));
        assertEquals(49, NewestEntries.entriesBetween(100, window(200, 202, 204)));
        assertEquals(0, NewestEntries.entriesBetween(198, window(200, 202, 204)));
        assertEquals(0, NewestEntries.entriesBetween(204, window(200, 202, 204)));
    }
}
