package io.quorumlog.space;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.command.stream.StreamModel;
import io.quorumlog.log.Retained;
import io.quorumlog.replica.FakeDisk;
import io.quorumlog.replica.SingleMember;
import io.quorumlog.table.TableLimits;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What compaction reclaims, what it copies, and how well it estimates both. */
class CompactionTest {
    private static final int FILE_BYTES = 128 * 1024;
    /** Less than a file holds. */
    private static final int PIPELINE = 50;

    private static final String SMALL = " * f " + "v".repeat(20);
    private static final String LARGE = " * f " + "v".repeat(2000);

    private final SingleMember member = new SingleMember(FILE_BYTES, TableLimits.DEFAULT);

    /** Pipelines XADDs with these arguments, and returns how much the log has grown. */
    private long add(final int count, final IntFunction<String> arguments) {
        final long before = member.log.bytes();
        for (int from = 0; from < count; from += PIPELINE) {
            final String replies = member.ask(IntStream.range(from, Math.min(count, from + PIPELINE))
                    .mapToObj(i -> "XADD " + arguments.apply(i))
                    .toArray(String[]::new));
            assertFalse(replies.contains("-OOM") || replies.contains("-ERR"));
        }
        return member.log.bytes() - before;
    }

    private long figure(final String key) {
        return Long.parseLong(member.ask("STATUS").replaceAll(".* " + key + ":(\\d+) .*", "$1"));
    }

    private void assertComesToRest() {
        member.idle(60);
        final long last = member.log.lastIndex();
        member.idle(120);
        assertEquals(last, member.log.lastIndex());
    }

    @ParameterizedTest
    @CsvSource({"off,50,false", "off,24,false", "auto,26,false", "auto,24,true", "on,50,true"})
    void modeAndFreeSpaceDecideWhetherHistoryIsTrimmed(
            final String mode, final int freePercent, final boolean compacts) {
        member.ask("COMPACTION " + mode, "XADD quiet 1 f first");
        member.disk.free = FakeDisk.TOTAL_BYTES / 100 * freePercent;
        add(500, i -> "busy MAXLEN 5" + LARGE);
        assertComesToRest();

        assertEquals(compacts, member.log.bytes() < 3 * FILE_BYTES);
        assertEquals(compacts, member.ask("READ 0 ALL").startsWith("-TRIMMED"));
        assertEquals("*1 " + StreamModel.message("1-0", "first"), member.ask("XRANGE quiet - +"));
    }

    @Test
    void logStaysWithinTwiceItsLiveDataAndCopiesAtMostWhatClientsWrite() {
        member.ask("COMPACTION on");
        final long live = add(500, i -> "quiet" + LARGE);
        final String quiet = member.ask("XRANGE quiet - +");
        final int firstFile = member.log.newestFile();
        for (int round = 0; round < 200; round++) {
            add(25, i -> "busy MAXLEN 1" + LARGE);
            member.idle(3);
            assertTrue(member.log.bytes() < 2 * live + 4 * FILE_BYTES, () -> member.log.bytes() + " for " + live);
        }

        final long written = (long) (member.log.newestFile() - firstFile) * FILE_BYTES;
        assertTrue(written < 2.2 * 10 * live, written + " bytes for " + 10 * live);
        assertTrue(quiet.equals(member.ask("XRANGE quiet - +")));
        assertComesToRest();
    }

    @Test
    void oldTableChangesAreReclaimed() {
        member.ask("COMPACTION on", "XGROUP CREATE a g 0 MKSTREAM");
        for (int id = 1; member.log.newestFile() < 8; id++) {
            assertEquals("+OK", member.ask("XGROUP SETID a g " + id));
        }
        assertComesToRest();
        assertTrue(member.log.bytes() < 3 * FILE_BYTES);
    }

    @ParameterizedTest
    @CsvSource({"1,3000", "50,3000", "3000,3000", "2000,6000"})
    void mostlyLiveLogIsNotCopied(final int streams, final int messages) {
        member.ask("COMPACTION on");
        add(messages, i -> (i % 7 == 6 ? "dead MAXLEN 0" : "s" + i % streams) + LARGE);
        assertComesToRest();
        assertEquals(0, member.copies());
    }

    /** Most of such a log is old rows, so one copy may gain space. */
    @ParameterizedTest
    @CsvSource({"1,false", "50,false", "2000,false", "6000,false", "1,true", "50,true", "2000,true", "6000,true"})
    @Tag("slow")
    void tinyMessagesDoNotGrowTheLogWhenTheyAreCleaned(final int streams, final boolean isUrgent) {
        add(6000, i -> "s" + i % streams + SMALL);
        member.idle(5);
        final long before = member.log.bytes();
        final long end = member.log.offsets().end();
        member.disk.free = isUrgent ? 250 << 20 : member.disk.free;
        member.ask("COMPACTION on");
        assertComesToRest();

        final long written = member.log.offsets().end() - end;
        final String sizes = before + " bytes became " + member.log.bytes() + " by writing " + written;
        assertTrue(member.log.bytes() <= before + FILE_BYTES && written <= 2 * before, sizes);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 20})
    void copiesOfSmallMessagesAreNoLargerThanTheOriginals(final int streams) {
        final long originals = add(20_000, i -> "s" + i % streams + SMALL);
        final long last = member.number("APPEND last");
        final long end = member.log.offsets().end();
        member.number("TRIM " + (last + 1));
        assertComesToRest();

        assertEquals(20_000, member.copies());
        final long copies = member.log.offsets().end() - end;
        assertTrue(copies <= originals, copies + " > " + originals);
    }

    @Test
    void copiesDoNotMakeRetainBytesDeleteAFreshPlainEntry() {
        add(500, i -> "quiet" + LARGE);
        add(1200, i -> "dead MAXLEN 0" + LARGE);
        final long plain = member.number("APPEND fresh");
        member.retained = new Retained(4 * FILE_BYTES, 0, 0);
        member.restart();
        assertComesToRest();
        assertEquals(500, member.copies());
        assertTrue(member.ask("READ " + plain).contains("fresh"));

        member.restart();
        assertComesToRest();
        assertTrue(member.ask("READ " + plain).contains("fresh"));

        add(500, i -> "dead MAXLEN 0" + LARGE);
        member.idle(10);
        member.assertError("TRIMMED", "READ " + plain);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void estimatesWeighMessagesByTheirSize(final boolean deletesLarge) {
        add(1000, i -> "a " + (i + 1) + " f " + "v".repeat(i % 10 == 0 ? 50_000 : 20));
        IntStream.range(0, 1000)
                .filter(i -> (i % 10 == 0) == deletesLarge && i < 750)
                .forEach(i -> member.number("XDEL a " + (i + 1)));
        final double live = deletesLarge ? 25 * 50_000 + 900 * 100 : 100 * 50_000 + 225 * 100;

        for (int start = 0; start < 2; start++) {
            member.idle(10);
            final double total = (double) member.log.bytes();
            assertEquals(live, (double) figure("live_bytes"), total / 20);
            assertEquals(total - live, (double) figure("reclaimable_bytes"), total / 20);
            member.restart();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"s", "s MAXLEN 30000"})
    void estimateReadsNoOldNodesWhileAStreamIsOnlyAppendedToOrTrimmed(final String arguments) {
        add(30_000, i -> "s" + SMALL);
        member.idle(30);
        final long before = member.stream.diskReads();
        for (int second = 0; second < 10; second++) {
            member.stream.dropPageCache();
            add(1, i -> arguments + SMALL);
            member.idle(2);
        }
        final long reads = member.stream.diskReads() - before;
        assertTrue(reads < 200, reads + " reads");
    }

    @ParameterizedTest
    @ValueSource(strings = {"XDEL s ", "XTRIM s MINID "})
    void estimateFollowsTheRemovalOfMessagesThatItHasFoundLive(final String removal) {
        add(1000, i -> "s " + (i + 1) + " f " + "v".repeat(5000));
        member.idle(10);
        final long live = figure("live_bytes");
        IntStream.range(2, 500).forEach(id -> member.number(removal + id));
        member.idle(10);
        assertEquals(0.5, (double) figure("live_bytes") / live, 0.05);
    }

    @Test
    void estimateIsNotMisledByALoweredCounter() {
        add(1000, i -> "s " + (i + 1) + " f " + "v".repeat(5000));
        member.idle(10);
        assertEquals(":1000 +OK", member.ask("XTRIM s MAXLEN 0", "XSETID s 1000 ENTRIESADDED 0"));
        member.idle(10);
        assertTrue(figure("live_bytes") < member.log.bytes() / 10);
    }
}
