package io.quorumlog.log.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.log.LogFixture;
import io.quorumlog.log.format.DamagedLogException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class SalvageTest {
    private static final int FILE_BYTES = 2 * 1024;

    private final LogFixture fixture = new LogFixture(FILE_BYTES);

    private static final class Seen extends ArrayList<String> implements Salvage.Visitor {
        private static final long serialVersionUID = 1L;

        @Override
        public void onEntry(final LogRecord entry, final boolean superseded) {
            add(LogFixture.payload(entry) + (superseded ? " superseded" : ""));
        }

        @Override
        public void onGap(final long from, final long to) {
            add("gap " + from + " to " + to);
        }
    }

    private Seen salvaged(final long from, final long to) {
        final Seen seen = new Seen();
        Salvage.visit(fixture.stream.storedFiles(), from, to, seen);
        return seen;
    }

    private void appendMany(final int count) {
        for (int i = 0; i < count; i++) {
            fixture.append("entry " + (fixture.log.lastIndex() + 1));
        }
    }

    private static List<String> entries(final int from, final int to) {
        return IntStream.rangeClosed(from, to)
                .mapToObj(index -> "entry " + index)
                .toList();
    }

    @Test
    void allButTheDamagedEntryIsShown() {
        fixture.log.persistHardState(1, 2, false);
        appendMany(4);
        final int damaged = fixture.stream.usedBytes(1) + 20;
        appendMany(90);
        fixture.settle();
        fixture.stream.flipBit(1, 8L * damaged);
        assertThrows(DamagedLogException.class, fixture::recover);

        final List<String> expected = Stream.of(entries(1, 4), List.of("gap 5 to 5"), entries(6, 94))
                .flatMap(List::stream)
                .toList();
        assertEquals(expected, salvaged(0, Long.MAX_VALUE));
        assertEquals(List.of("gap 5 to 5", "entry 6"), salvaged(5, 6));
        assertEquals(List.of("gap 5 to 5"), salvaged(5, 5));
    }

    @Test
    void supersededEntriesAreMarkedBehindAGap() {
        fixture.log.persistHardState(1, 2, false);
        appendMany(4);
        final int damaged = fixture.stream.usedBytes(1) + 20;
        appendMany(4);
        fixture.replicate(8, 1, "anew 8");
        fixture.settle();
        fixture.stream.flipBit(1, 8L * damaged);

        assertEquals(
                List.of("gap 5 to 5", "entry 6", "entry 7", "entry 8 superseded", "anew 8"),
                salvaged(5, Long.MAX_VALUE));
    }

    @Test
    void whatStandsBehindAMissingFileIsShown() {
        fixture.log.persistHardState(1, 2, false);
        appendMany(120);
        fixture.settle();
        final int firstLeft =
                (int) LogSurvey.of(fixture.stream.storedFiles()).files().get(1).firstIndex();
        fixture.stream.deleteFile(1);

        final List<String> expected = Stream.of(List.of("gap 1 to " + (firstLeft - 1)), entries(firstLeft, 120))
                .flatMap(List::stream)
                .toList();
        assertEquals(expected, salvaged(0, Long.MAX_VALUE));
    }
}
