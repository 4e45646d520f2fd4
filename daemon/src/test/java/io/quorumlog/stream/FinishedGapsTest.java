package io.quorumlog.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.replica.FakeDisk;
import io.quorumlog.replica.SingleMember;
import io.quorumlog.table.TableLimits;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** TRIMACKED removes the finished messages after an unfinished one. */
@NullMarked
class FinishedGapsTest extends QueueFixture {
    static final long LOW_FREE_BYTES = FakeDisk.TOTAL_BYTES / 20;

    private static final String PATIENT = "REDELIVER 99000000";

    @BeforeEach
    void useDefaultLimits() {
        member = new SingleMember(8 << 20, TableLimits.DEFAULT);
    }

    /** Adds messages and delivers them. All but these are then acknowledged. */
    private void finishAllBut(final int messages, final Integer... unfinished) {
        startDistinct(messages, PATIENT);
        for (int received = 0; received < messages; ) {
            received += read().size();
        }
        acknowledge(IntStream.rangeClosed(1, messages)
                .filter(id -> !List.of(unfinished).contains(id)));
    }

    private void acknowledge(final IntStream ids) {
        final List<String> all = ids.mapToObj(Integer::toString).toList();
        for (int from = 0; from < all.size(); from += 500) {
            member.ask("XACK s g " + String.join(" ", all.subList(from, Math.min(all.size(), from + 500))));
        }
    }

    private List<Integer> leftUnder(final String limit) {
        assertEquals("+OK", member.ask("XCFGSET s " + limit));
        return left();
    }

    private List<Integer> left() {
        member.idle(2);
        return read("XRANGE s - +");
    }

    @Test
    void postponedAndRunningJobsKeepOnlyThemselves() {
        member = new SingleMember(8 << 20, TableLimits.DEFAULT);
        finishAllBut(1000, 3, 600);
        member.ask("XNACK s g FAIL IDS 1 3 DELAY 86400000");
        add("ab");

        assertEquals(List.of(3, 600, 1001, 1002), leftUnder("TRIMACKED 0"));
        assertEquals(2, lag());
        assertEquals(1000, field("XINFO GROUPS s", "entries-read"));
        assertEquals(0, member.replica.figures().groups().trouble().removedUnread());
        assertEquals(0, member.replica.figures().groups().trouble().removedPending());

        member.restart();
        assertEquals(List.of(1001, 1002), read());
        assertEquals(1002, field("XINFO GROUPS s", "entries-read"));
        member.ask("XACK s g 3 1001 1002");
        assertEquals(List.of(600, 1001, 1002), left());
    }

    @Test
    void newestMessagesStay() {
        finishAllBut(1000, 1);
        assertEquals(List.of(1, 998, 999, 1000), leftUnder("TRIMACKED 3"));
    }

    @Test
    void keepLastRemovesOnlyTheStart() {
        finishAllBut(1000, 3);
        assertEquals(range(3, 1000), leftUnder("KEEPLAST 0"));
    }

    @Test
    void shortGapStaysUntilADiskIsLow() {
        finishAllBut(514, 1, 257, 514);
        assertEquals(258, leftUnder("TRIMACKED 0").size());

        member.disk.free = LOW_FREE_BYTES;
        assertEquals(List.of(1, 257, 514), left());
    }

    @Test
    void fullDiskStillRemovesALongGap() {
        finishAllBut(1000, 1);
        member.ask("XGROUP CREATE s slow 0", "XCFGSET s TRIMACKED 0");
        assertEquals(1000, left().size());

        member.ask("XGROUP DESTROY s slow");
        member.disk.isUsingReserve = true;
        assertEquals(List.of(1), left());
    }

    @Test
    void messagesThatEveryGroupHasSkippedCountAsUnread() {
        finishAllBut(300, 1);
        add("a".repeat(400));
        member.ask("XGROUP SETID s g $");

        assertEquals(List.of(1), leftUnder("TRIMACKED 0"));
        member.idle(2);
        assertEquals(400, member.replica.figures().groups().trouble().removedUnread());
        assertTrue(member.notices.toString().contains("removed 400 messages"), member.notices::toString);
    }

    @Test
    void messageThatAwaitsItsReplayStays() {
        startDistinct(600, PATIENT + " MAXPENDING 1000 ORDERBY k");
        assertEquals(600, read().size() + read().size());
        member.ask("XGROUP SETID s g 299", READ, READ);
        acknowledge(IntStream.rangeClosed(2, 300));

        assertEquals(List.of(1, 300, 301), leftUnder("TRIMACKED 0").subList(0, 3));
        assertEquals(List.of(300), read());
    }

    @Test
    void longGapCostsOnlyThePathsToItsEnds() {
        finishAllBut(20_000, 7, 19_990);
        final long before = member.stream.bytes();

        assertEquals(12, leftUnder("TRIMACKED 0").size());
        assertTrue(member.stream.bytes() - before < 4096, () -> member.stream.bytes() - before + " bytes");
    }

    @Test
    void coldIndexIsReadInSlices() {
        member.limits = TableLimits.DEFAULT.withStreams(64 << 20, 16, 4);
        final List<Integer> unfinished =
                IntStream.range(0, 40).mapToObj(i -> 1 + 300 * i).toList();
        finishAllBut(12_000, unfinished.toArray(Integer[]::new));
        member.restart();
        member.ask("XCFGSET s TRIMACKED 0");
        member.stream.dropPageCache();

        for (int i = 0; i < 1000; i++) {
            final long before = member.stream.diskReads();
            member.iterate();
            assertTrue(member.stream.diskReads() - before < 40, member.stream.diskReads() - before + " reads");
        }
        assertEquals(unfinished, left());
    }
}
