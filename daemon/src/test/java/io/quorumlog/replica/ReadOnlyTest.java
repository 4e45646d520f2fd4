package io.quorumlog.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.log.Retained;
import io.quorumlog.table.TableLimits;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ReadOnlyTest {
    private static final String[] READS = {"XLEN aged", "XLEN expiring", "XPENDING jobs g", "EXISTS dead", "READ 0"};

    private final SingleMember member = new SingleMember(128 * 1024, TableLimits.DEFAULT);

    @Test
    void nodeRefusesChangesAndMakesNoneOfItsOwn() {
        member.ask(
                "APPEND plain",
                "XADD aged * f v",
                "XCFGSET aged MAXAGE 60000",
                "XADD expiring * f v",
                "EXPIRE expiring 60",
                "XADD jobs 1 f v",
                "XGROUP CREATE jobs g 0",
                "XGROUP POLICY jobs g REDELIVER 20000 MAXDELIVER 1 DEADLETTER dead",
                "XREADGROUP GROUP g c STREAMS jobs >");
        final String before = member.ask(READS);
        member.isReadOnly = true;
        member.retained = new Retained(0, 60_000, 0);
        member.restart();
        final long last = member.log.lastIndex();
        member.idle(200);
        for (final String change : List.of(
                "APPEND x",
                "XADD s * f v",
                "XACK jobs g 1",
                "XREADGROUP GROUP g c STREAMS jobs 0",
                "FLUSHALL",
                "TRIM 2",
                "COMPACTION on",
                "WRITER")) {
            member.assertError("READONLY", change);
        }
        assertTrue(member.ask("MULTI", "DEL jobs", "EXEC").matches(".*READONLY.*EXECABORT.*"));
        assertEquals(before, member.ask(READS));
        assertEquals(last, member.log.lastIndex());

        member.isReadOnly = false;
        member.restart();
        member.idle(200);
        assertEquals(":0 :0 *4 :0 $-1 $-1 *-1", member.ask("XLEN aged", "XLEN expiring", "XPENDING jobs g"));
    }
}
