package io.quorumlog.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.replica.FakeDisk;
import io.quorumlog.replica.SingleMember;
import io.quorumlog.table.TableLimits;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** How the leader works through its schedules, and what it reports if it can't. */
class SchedulerTest {
    private final SingleMember member = new SingleMember(8 << 20, TableLimits.DEFAULT);

    private void schedule(final int messages, final String time) {
        member.ask(IntStream.rangeClosed(1, messages)
                .mapToObj(id -> "XADD later " + id + " at " + time)
                .toArray(String[]::new));
    }

    private long warnings(final String text) {
        return member.notices.stream().filter(line -> line.contains(text)).count();
    }

    /** The rows of so few are not searched for in advance. */
    @Test
    void fewCanceledMessagesHoldUpNoOther() {
        member.ask("XCFGSET later SCHEDULE at jobs");
        schedule(100, "+1s");
        member.ask("XDEL later 1 50");
        member.idle(2);
        assertEquals(":0 :98", member.ask("XLEN later", "XLEN jobs"));
    }

    @Test
    void fullDiskIsWarnedOfAgainAndTheMostOverdueStreamIsNamed() {
        member.ask("XCFGSET later SCHEDULE at jobs", "XCFGSET other SCHEDULE at jobs", "XADD other 1 at +5s");
        schedule(1, "+1s");
        member.disk.free = 1 << 20;
        member.idle(10);
        assertEquals(
                "later",
                Objects.requireNonNull(member.replica.figures().schedules()).overdueStream());
        assertEquals(1, warnings("'later'"), member.notices::toString);
        member.stall(3_600_000);
        member.idle(2);
        assertEquals(2, warnings("'later'"), member.notices::toString);
        member.disk.free = FakeDisk.TOTAL_BYTES / 2;
        member.idle(2);
        assertEquals(2, member.number("XLEN jobs"));
    }

    @Test
    void tableWithoutRoomForOlderMessagesIsWarnedOf() {
        schedule(3000, "1900000000000");
        member.ask(IntStream.range(0, 900)
                .mapToObj(i -> "XADD other-" + i + " 1 f v")
                .toArray(String[]::new));
        member.ask("XCFGSET later SCHEDULE at jobs");
        member.limits = member.limits.withTableBytes(65_536);
        member.restart();
        member.idle(2);
        assertEquals(1, warnings("table-bytes is used up. Cancel"), member.notices::toString);
    }

    @Test
    void backlogMovesWithoutPausesBetweenItsSlices() {
        member.ask("XCFGSET later SCHEDULE at jobs");
        schedule(1000, "+1s");
        member.stall(2000);
        for (int iteration = 0; iteration < 20; iteration++) {
            member.ask("DBSIZE");
        }
        assertEquals(1000, member.number("XLEN jobs"));
    }
}
