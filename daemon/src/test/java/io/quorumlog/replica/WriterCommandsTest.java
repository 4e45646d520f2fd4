package io.quorumlog.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.table.TableLimits;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The commands of exactly-once writers, and their errors. */
class WriterCommandsTest {
    private SingleMember member = new SingleMember(64 * 1024, SingleMember.SMALL_LIMITS);

    @Test
    void repeatGetsTheFirstIndexAndAppendsNothing() {
        final long id = member.register("WRITER");
        final long first = member.log.lastIndex() + 1;
        final String one = "APPENDONCE " + id + " 1 a";
        final String two = "APPENDONCE " + id + " 2 b";

        assertEquals(":" + first + " :" + (first + 1) + " :" + first, member.ask(one, two, one));
        final long last = member.log.lastIndex();
        assertEquals(":" + (first + 1) + " :" + first, member.connect().ask(two, one));

        assertEquals(last, member.log.lastIndex());
        assertEquals(2, member.count(RecordKind.CLIENT));
        assertEquals("*1 *4 :" + id + " $-1 :2 :" + (first + 1), member.ask("WRITERS"));
        assertEquals("*0", member.ask("WRITERS " + id));
    }

    @Test
    void numbersThatWerePassedOverOrGivenUpAreNeverAppended() {
        final long id = member.register("WRITER");
        final long index = member.number("APPENDONCE " + id + " 5 a");

        assertEquals(index, member.number("OUTCOME " + id + " 5"));
        assertEquals(0, member.number("OUTCOME " + id + " 4"));
        assertEquals(0, member.number("OUTCOME " + id + " 9"));
        member.restart();

        for (final int seq : new int[] {4, 6, 9}) {
            member.assertError("SKIPPED " + seq + " ", "APPENDONCE " + id + " " + seq + " b");
        }
        final long highest = member.number("APPENDONCE " + id + " " + Long.MAX_VALUE + " c");
        assertEquals(highest, member.number("OUTCOME " + id + " " + Long.MAX_VALUE));
        assertEquals(index, member.number("APPENDONCE " + id + " 5 a"));
        assertEquals(2, member.count(RecordKind.CLIENT));
    }

    @Test
    void failedAppendKeepsItsNumberAndARepeatIgnoresItsCondition() {
        final long id = member.register("WRITER");

        assertEquals("-CONFLICT last is 0", member.ask("APPENDIFONCE " + id + " 1 7 a"));
        member.assertError("TOOBIG", "APPENDONCE " + id + " 1 " + "x".repeat(SingleMember.MAX_ENTRY_BYTES + 1));
        final long index = member.number("APPENDIFONCE " + id + " 1 0 a");

        assertEquals(index, member.number("APPENDIFONCE " + id + " 1 0 a"));
        assertEquals("-CONFLICT last is " + index, member.ask("APPENDIFONCE " + id + " 2 0 b"));
        assertTrue(member.number("APPENDIFONCE " + id + " 2 " + index + " b") > index);
    }

    @Test
    void nameIsTakenOverWithItsHistoryUnlessTheInstanceIsTheSame() {
        final long old = member.register("WRITER orders one");
        final long index = member.number("APPENDONCE " + old + " 3 a");
        assertEquals("*2 :" + old + " :3", member.ask("WRITER orders one"));

        final long id = member.register("WRITER orders two");

        assertNotEquals(old, id);
        assertEquals("*1 *4 :" + id + " $6 orders :3 :" + index, member.ask("WRITERS"));
        assertEquals(index, member.number("APPENDONCE " + id + " 3 a"));
        for (final String request : List.of("APPENDONCE %d 4 b", "OUTCOME %d 3", "WRITEREND %d")) {
            member.assertError("EXPIRED writer " + old + " was replaced", request.formatted(old));
        }
        assertNotEquals(member.register("WRITER orders"), member.register("WRITER orders"));
    }

    @Test
    void endedWriterIsForgottenAndItsNameStartsAgain() {
        final long id = member.register("WRITER orders");
        member.number("APPENDONCE " + id + " 1 a");

        assertEquals("+OK +OK *0", member.ask("WRITEREND " + id, "WRITEREND " + id, "WRITERS"));
        member.restart();

        member.assertError("EXPIRED writer " + id + " is unknown", "APPENDONCE " + id + " 1 a");
        assertTrue(member.ask("WRITER orders").endsWith(" :0"));
    }

    @Test
    void leastRecentlyUsedUnnamedWriterIsEvicted() {
        final long named = member.register("WRITER oldest");
        final long used = member.register("WRITER");
        final long idle = member.register("WRITER");
        final long newer = member.register("WRITER");
        member.number("APPENDONCE " + used + " 1 a");

        final long newest = member.register("WRITER");
        member.restart();

        member.assertError("EXPIRED", "APPENDONCE " + idle + " 1 a");
        for (final long id : new long[] {named, used, newer, newest}) {
            member.number("APPENDONCE " + id + " 2 b");
        }
    }

    @Test
    void nameBeyondTheLimitIsRefusedUntilAnotherEnds() {
        member.register("WRITER a");
        final long id = member.register("WRITER b");

        member.assertError("OOM the cluster has reached its limit of 2 named writers", "WRITER c");
        member.register("WRITER a");
        member.register("WRITER");
        member.ask("WRITEREND " + id);
        member.register("WRITER c");
    }

    @Test
    void pagesListEveryWriterOnceInOrder() {
        member = new SingleMember(64 * 1024, TableLimits.DEFAULT);
        final List<Long> ids = new ArrayList<>();
        for (int i = 0; i < 600; i++) {
            ids.add(member.register("WRITER " + "%064d".formatted(i)));
        }
        Collections.sort(ids);

        final List<Long> listed = new ArrayList<>();
        int pages = 0;
        for (String page = member.ask("WRITERS"); !page.equals("*0"); pages++) {
            assertTrue(listed.size() < ids.size(), page);
            Pattern.compile("\\*4 :(\\d+)")
                    .matcher(page)
                    .results()
                    .forEach(id -> listed.add(Long.valueOf(id.group(1))));
            page = member.ask("WRITERS " + listed.get(listed.size() - 1));
        }

        assertEquals(ids, listed);
        assertTrue(pages > 1);
    }

    @Test
    void invalidArgumentsAppendNothing() {
        final String tooLong = "x".repeat(65);
        for (final String request : List.of(
                "WRITER ",
                "WRITER a\tb",
                "WRITER \u00e9",
                "WRITER " + tooLong,
                "WRITER a ",
                "WRITER a " + tooLong,
                "APPENDONCE 0 1 x",
                "APPENDONCE 9007199254740992 1 x",
                "APPENDONCE 1 0 x",
                "APPENDONCE 1 -1 x",
                "APPENDONCE 1 1",
                "APPENDIFONCE 1 1 x x",
                "OUTCOME 1 0",
                "OUTCOME x 1",
                "WRITEREND 0",
                "WRITERS x")) {
            member.assertError("ERR ", request);
        }
        assertEquals(1, member.log.lastIndex());
    }

    @Test
    void logWithoutWritersHasNoTableEntries() {
        member.ask("APPEND a", "MULTI", "APPEND b", "APPEND c", "EXEC", "WRITERS", "WRITEREND 5", "OUTCOME 5 1");
        member.restart();
        member.ask("APPENDONCE 5 1 d", "TRIM 2");
        member.idle(1);

        assertEquals(3, member.count(RecordKind.CLIENT));
        assertEquals(0, member.count(RecordKind.TABLE) + member.count(RecordKind.CHECKPOINT));
    }

    @Test
    void appendsInTheSteadyStateAllocateNothing() {
        member = new SingleMember(4 * 1024 * 1024, TableLimits.DEFAULT);
        final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        final long[] ids = {member.register("WRITER"), member.register("WRITER named")};
        long least = Long.MAX_VALUE;
        int seq = 0;
        for (int attempt = 0; attempt < 20; attempt++) {
            for (int i = 0; i < 200; i++) {
                member.client.send("APPENDONCE " + ids[i / 3 % 2] + " " + ++seq + " payload");
            }
            final long before = threads.getCurrentThreadAllocatedBytes();
            member.client.await();
            least = Math.min(least, threads.getCurrentThreadAllocatedBytes() - before);
        }

        assertEquals(seq, member.count(RecordKind.CLIENT));
        assertEquals(0, least, "bytes in 200 requests");
    }
}
