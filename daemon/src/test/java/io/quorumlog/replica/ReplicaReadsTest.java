package io.quorumlog.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads that start at a time or at the end, fresh reads, and reads across table entries. */
class ReplicaReadsTest {
    private final SingleMember member = new SingleMember(4 * 1024, SingleMember.SMALL_LIMITS);

    private static List<Long> indexes(final String replies) {
        assertTrue(!replies.startsWith("-"), replies);
        return Pattern.compile("\\*4 :(\\d+)")
                .matcher(replies)
                .results()
                .map(match -> Long.valueOf(match.group(1)))
                .toList();
    }

    private List<Long> read(final String arguments) {
        return indexes(member.ask("READ " + arguments));
    }

    @Test
    void timeSelectsTheFirstRetainedEntryThatIsNotOlder() {
        final long id = member.register("WRITER");
        final TreeMap<Long, Long> firstAt = new TreeMap<>();
        for (int i = 1; i <= 100; i++) {
            final String replies = member.ask("APPENDONCE " + id + " " + i + " a", "APPEND b");
            final long index = Long.parseLong(replies.substring(1, replies.indexOf(' ')));
            firstAt.put(member.log.reader().timestampMs(index), index);
            member.iterate();
        }
        member.restart();

        for (long ms = firstAt.firstKey() - 1; ms <= firstAt.lastKey(); ms++) {
            assertEquals(List.of(firstAt.ceilingEntry(ms).getValue()), read("@" + ms + " COUNT 1"), "at " + ms);
        }
        assertEquals(List.of(), read("@" + (firstAt.lastKey() + 1)));
        assertEquals(List.of(), read("@" + Long.MAX_VALUE));

        final long first = firstAt.lastEntry().getValue();
        member.number("TRIM " + first);
        member.idle(2);
        assertEquals(List.of(first, first + 1), read("@0"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"TAIL %s", "TAIL %s FRESH", "READ %s BLOCK 0", "READ %s FRESH BLOCK 0"})
    void endAndFutureTimeWaitForTheirEntry(final String request) {
        member.number("APPEND old");
        final ReplicaClient fromEnd = member.connect();
        final ReplicaClient fromTime = member.connect();
        fromEnd.send(request.formatted("$"));
        fromTime.send(request.formatted("@" + (member.wallMs() + 2500)));
        member.idle(1);

        final long early = member.number("APPEND early");
        member.idle(1);
        assertEquals(List.of(early), indexes(fromEnd.replies()));
        assertEquals(List.of(), indexes(fromTime.replies()));
        member.idle(1);
        final long late = member.number("APPEND late");
        member.idle(1);

        assertEquals(List.of(late), indexes(fromTime.replies()));
    }

    @Test
    void freshReadsSeeTheAppendBeforeThem() {
        assertEquals(":2 :2 *0", member.ask("APPEND a", "LAST FRESH", "READ $ FRESH"));
        assertEquals(List.of(2L, 3L), indexes(member.ask("APPEND b", "READ 1 COUNT 5 BLOCK 1 fresh")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "READ @",
                "READ @-1",
                "READ @1x",
                "READ $1",
                "READ ",
                "READ 1 FRESH FRESH",
                "TAIL @",
                "TAIL 1 x",
                "LAST x"
            })
    void invalidArgumentsAreRefused(final String request) {
        member.assertError("ERR ", request);
    }

    @Test
    void tableEntriesAreInvisibleAlsoAfterARestartFromFileIndexes() {
        final long id = member.register("WRITER");
        final List<Long> entries = new ArrayList<>();
        long seq = 0;
        long last = 0;
        for (final int stretch : new int[] {300, 1, 31, 32, 33, 0, 400}) {
            for (int i = 0; i < stretch; i++) {
                member.number("OUTCOME " + id + " " + ++seq);
            }
            assertInvisible(entries, last);
            member.restart();
            assertInvisible(entries, last);
            last = member.number("APPENDIF " + last + " x");
            entries.add(last);
        }
        assertTrue(member.unreadFiles > 0);

        for (long from = 1; from <= member.log.lastIndex() + 1; from++) {
            final long lowest = from;
            assertEquals(entries.stream().filter(index -> index >= lowest).toList(), read(Long.toString(from)));
        }
    }

    private void assertInvisible(final List<Long> entries, final long last) {
        assertEquals(last, member.number("LAST"));
        assertEquals(last, member.number("LAST FRESH"));
        assertEquals("-CONFLICT last is " + last, member.ask("APPENDIF " + (last + 1) + " x"));
        assertEquals(entries, read("0"));
    }
}
