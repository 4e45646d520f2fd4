package io.quorumlog.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.codec.record.Level;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.MessageEntry;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.log.EntryCursor;
import io.quorumlog.replica.SingleMember;
import io.quorumlog.table.TableLimits;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When a message stands for the change of its row. The simulation compares the rows that members derive. */
class ImpliedRowsTest {
    private final SingleMember member = new SingleMember(1 << 20, TableLimits.DEFAULT);

    /** The record version of each message that these requests add: 7 if it implies its row. */
    private List<Integer> versions(final String... requests) {
        final EntryCursor cursor = new EntryCursor(member.log.lastIndex() + 1);
        member.ask(requests);
        final List<Integer> versions = new ArrayList<>();
        while (cursor.index() <= member.log.lastIndex()) {
            final LogRecord entry = member.log.reader().next(cursor);
            if (entry.kind() == RecordKind.MESSAGE) {
                assertEquals(entry.version() == Level.VERSION_0_5, MessageEntry.impliesRow(entry));
                versions.add((int) entry.version());
            }
        }
        return versions;
    }

    @Test
    void onlyAPlainAdditionImpliesItsRow() {
        assertEquals(List.of(5, 5), versions("XADD a * f v", "XADD b * f v"), "it creates the stream");
        assertEquals(List.of(7, 7), versions("XADD a * f v", "XADD b MAXLEN 2 * f v"));
        assertEquals(List.of(5), versions("XADD b MAXLEN 2 * f v"), "it trims");
        assertEquals(List.of(7, 5), versions("XADD a * f v", "XADD a * f v"), "the batch has changed the row");
        assertEquals(List.of(5), versions("MULTI", "XADD a * f v", "EXEC"));
        for (int length = 6; length < 16; length++) {
            assertEquals(List.of(7), versions("XADD a * f v"));
        }
        assertEquals(List.of(5), versions("XADD a * f v"), "it fills a node");
        assertEquals(List.of(7), versions("XADD a * f v"));

        final String before = member.ask("XINFO STREAM a FULL COUNT 0", "XINFO STREAM b FULL");
        member.restart();
        assertEquals(before, member.ask("XINFO STREAM a FULL COUNT 0", "XINFO STREAM b FULL"));
    }
}
