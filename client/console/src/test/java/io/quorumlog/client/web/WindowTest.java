package io.quorumlog.client.web;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The newest entries, when more come, and some were trimmed before they were read. */
class WindowTest {
    private static Window window(long first, long last, Window.Stretch... trimmed) {
        return new Window(
                LongStream.rangeClosed(first, last)
                        .mapToObj(index -> new LogEntry(index, 1, 1, 0, new byte[0]))
                        .toList(),
                List.of(trimmed));
    }

    private static Window.Stretch stretch(long first, long last) {
        return new Window.Stretch(first, last);
    }

    private static void assertIs(long first, long last, List<Window.Stretch> trimmed, Window window) {
        assertEquals(
                LongStream.rangeClosed(first, last).boxed().toList(),
                window.entries().stream().map(LogEntry::index).toList());
        assertEquals(trimmed, window.trimmed());
    }

    @Test
    void whatIsTrimmedLeavesWithTheEntriesBehindIt() {
        Window old = window(11, 15, stretch(1, 10));

        assertIs(11, 17, List.of(stretch(1, 10)), old.and(window(16, 17), 7));
        assertIs(12, 17, List.of(), old.and(window(16, 17), 6));
        Window gap = old.and(window(21, 22, stretch(16, 20)), 3);
        assertEquals(List.of(stretch(16, 20)), gap.trimmed());
        assertIs(21, 23, List.of(), gap.and(window(23, 23), 3));
    }

    @Test
    void stretchesWithNothingBetweenAreOne() {
        Window nothingLeft = window(1, 0, stretch(1, 10)).and(window(1, 0, stretch(11, 12)), 5);

        assertIs(1, 0, List.of(stretch(1, 12)), nothingLeft);
        assertEquals(12, nothingLeft.last());
    }
}
