package io.quorumlog.stream;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.replica.SlowDisk;
import io.quorumlog.stream.index.ImpliedRows;
import io.quorumlog.table.ReplicatedTable;
import io.quorumlog.table.TableLimits;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which transactions may still add messages when producers are refused. */
class FollowUpRoomTest extends QueueFixture {
    private static final String ACK = "XACK s g IFOWNER c 1";
    private static final long ONLY_FOR_FOLLOW_UPS = 236L << 20;

    private void takeJob(final int bytes) {
        start("", "REDELIVER 600000");
        member.ask("XADD s 1 f " + "v".repeat(bytes), READ);
    }

    private void fillDisk() {
        member.disk.free = ONLY_FOR_FOLLOW_UPS;
        member.idle(4);
        member.assertError("OOM", "XADD s * f v");
    }

    private static String followUp(final int bytes) {
        return "XADD s NOMKSTREAM * f " + "v".repeat(bytes);
    }

    private boolean commits(final String... requests) {
        member.ask("MULTI");
        member.ask(requests);
        final String reply = member.ask("EXEC");
        assertTrue(reply.matches("-EXECABORT .*OOM.*|\\*(?!.*OOM).*"), reply);
        return reply.startsWith("*");
    }

    /** A value of 1,004 bytes makes fields of 1 KiB. */
    @ParameterizedTest
    @CsvSource({"5, 1004", "9000, 9000"})
    void followUpsMayBeAsLargeAsTheirJobOrOneKibibyte(final int jobBytes, final int mostBytes) {
        takeJob(jobBytes);
        fillDisk();
        assertFalse(commits(ACK, followUp(mostBytes + 1)));
        assertFalse(commits(ACK, followUp(mostBytes), followUp(1)));
        assertFalse(commits("XACK s g 1", followUp(1)));
        assertFalse(commits("XCLAIM s g c 0 1 IFOWNER c", followUp(1)));
        assertTrue(commits(followUp(mostBytes), ACK));
        member.assertError("OOM", "XADD s * f v");
    }

    @Test
    void sizeOfAnOldJobIsReadFromTheDisk() {
        takeJob(9000);
        askEach(50, followUp(9000));
        final SlowDisk disk = new SlowDisk(member.stream);
        member.restartOn(disk);
        fillDisk();
        disk.dropCache();
        assertTrue(commits("XACKDEL s g IFOWNER c IDS 1 1", followUp(9000)));
        member.restartOn(member.stream);
    }

    @Test
    void deletedJobMayHaveASmallDelayedFollowUp() {
        takeJob(9000);
        member.ask("XDEL s 1", "XCFGSET later SCHEDULE at s REPLACEBY key");
        fillDisk();
        assertFalse(commits(ACK, followUp(9000)));
        assertTrue(commits(ACK, "XADD later NOMKSTREAM NOKEY * at +1h"));
    }

    @Test
    void fullTableTakesFollowUpsOnlyForQueues() {
        takeJob(5);
        askEach(100, "XADD other# * f v");
        restartWithTable(tableBytes());
        member.assertError("OOM", "XADD s * f v");
        assertFalse(commits("XADD other1 * f v", ACK));
        assertTrue(commits(followUp(9000), ACK));
    }

    private long tableBytes() {
        final ReplicatedTable table = new ReplicatedTable(member.log, TableLimits.DEFAULT, new ImpliedRows());
        table.loadOffline();
        return table.rows().bytes();
    }
}
