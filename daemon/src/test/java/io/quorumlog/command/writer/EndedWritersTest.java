package io.quorumlog.command.writer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.log.format.RecordStream;
import io.quorumlog.replica.SingleMember;
import io.quorumlog.table.TableLimits;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a cluster that was re-created from a survivor knows of the earlier writers. */
final class EndedWritersTest {
    private final SingleMember member = new SingleMember(1024 * 1024, TableLimits.DEFAULT);

    private void survive() {
        final int file = member.stream.currentFile();
        member.restartCutOff(RecordStream.position(file, member.stream.usedBytes(file)));
    }

    private long appendAs(final String name, final int number) {
        final long id = member.register("WRITER " + name);
        member.number("APPENDONCE " + id + " " + number + " x");
        return id;
    }

    /** Returns the last number of each named writer. */
    private Map<String, Integer> writers() {
        final Map<String, Integer> writers = new HashMap<>();
        final Pattern row = Pattern.compile("\\*4 :(\\d+) \\$\\d+ ([^:]+) :(\\d+)");
        for (Matcher page = row.matcher(member.ask("WRITERS")); page.find(); ) {
            String id;
            do {
                id = page.group(1);
                assertNull(writers.put(page.group(2), Integer.valueOf(page.group(3))));
            } while (page.find());
            page = row.matcher(member.ask("WRITERS " + id));
        }
        return writers;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void nameIsFreeAndItsLastNumberIsListed(final boolean hasStreams) {
        if (hasStreams) {
            member.ask("XADD s 1 f v");
        }
        final long old = appendAs("a", 7);
        appendAs("b", 3);
        member.register("WRITER idle");

        survive();

        member.assertError("EXPIRED", "APPENDONCE " + old + " 8 x");
        assertEquals("+OK", member.ask("WRITEREND " + old));
        member.register("WRITER a");
        assertEquals(Map.of("a", 0, "a (ended)", 7, "b (ended)", 3), writers());

        appendAs("a", 2);
        survive();

        assertEquals(Map.of("a (ended)", 2, "b (ended)", 3), writers());
        assertEquals(hasStreams ? 1 : 0, member.number("XLEN s"));
    }

    @Test
    void repeatedRecoveryRevivesNoEarlierId() {
        final List<Long> ids = List.of(appendAs("a", 1), appendAs("a", 2), appendAs("a", 3));

        for (int run = 0; run < 4; run++) {
            survive();
            ids.forEach(id -> member.assertError("EXPIRED", "APPENDONCE " + id + " 9 x"));
        }
    }

    @Test
    void newestOfTheLongestNamesOutlastATrim() {
        final Map<String, Integer> expected = new HashMap<>();
        for (final String prefix : List.of("a", "b")) {
            expected.clear();
            for (int i = 1; i <= TableLimits.DEFAULT.namedWriters(); i++) {
                final String name = prefix.repeat(60) + (1000 + i);
                appendAs(name, i);
                expected.put(name + " (ended)", i);
            }
            survive();
        }

        final long last = member.number("APPEND last");
        member.number("TRIM " + (last + 1));
        member.idle(10);
        member.restart();

        assertTrue(member.log.baseIndex() >= last);
        assertEquals(expected, writers());
    }
}
