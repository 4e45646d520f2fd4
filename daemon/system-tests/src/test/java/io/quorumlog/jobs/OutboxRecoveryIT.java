package io.quorumlog.jobs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.resp.Reply;
import io.quorumlog.jobs.internal.connection.Link;
import io.quorumlog.jobs.internal.values.Errors;
import io.quorumlog.process.ProcessCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** After a restore or an operator's mistake, a relay continues safely, or stops and says why. */
@Tag("slow")
@Tag("core")
final class OutboxRecoveryIT extends OutboxFixture {
    private String backup = "";

    private void backUpDatabase() {
        backup = postgres.run("pg_dump", "--clean", "--inserts").replaceAll("(?m)^\\\\.*", "");
    }

    private void restoreDatabase() {
        postgres.sql(backup);
        advanceSeconds(5);
    }

    @Test
    void restoredDatabaseRepeatsNoOldRowAndLosesNoRowWithAReusedId() {
        insert("mail", "revived");
        backUpDatabase();
        relayOneByOne(IntStream.range(0, 120).mapToObj(Integer::toString).toArray(String[]::new));
        final List<String> expected = new ArrayList<>(names("mail"));
        restoreDatabase();
        assertContains("intact", assertThrows(JobsException.class, () -> admin.resume(relayJobs, () -> true)));
        relayOneByOne("new");
        expected.add("new");
        assertEquals(expected, names("mail"));
        assertEquals(List.of(), problems());
    }

    @Test
    void missingReceiptStopsRelaysUntilResumeWhichUsesTheSurvivingOnes() {
        insert("sms", "held");
        insert("mail", "repeated");
        backUpDatabase();
        drain();
        jobs.declare("sms");
        advanceSeconds(5);
        drain();
        jobs.link.call("XTRIM", receipts(), "MAXLEN", 1);
        restoreDatabase();
        assertFalse(admin.resume(relayJobs, () -> false));
        relayOneByOne("new");
        assertJobs("mail", "repeated");
        assertContains("outbox resume", problems());

        assertTrue(admin.resume(relayJobs, () -> true));
        drain();
        assertJobs("mail", "repeated", "repeated", "new");
        assertJobs("sms", "held");
        assertEquals(List.of(), problems());
    }

    @ParameterizedTest
    @CsvSource({"0, 2", "1, 2", "2, 1", "2, 0"})
    void gapAmongIntactReceiptsStopsTheRelay(final int before, final int after) {
        insert("sms", "revived");
        backUpDatabase();
        writeReceipts(before);
        jobs.declare("sms");
        advanceSeconds(5);
        drain();
        final String missing = sql("SELECT position FROM quorumlog_outbox_position");
        writeReceipts(after);
        jobs.link.call("XDEL", receipts(), missing);
        assertEquals(before + after, length(receipts()));

        restoreDatabase();
        relayOneByOne("new");
        advanceSeconds(5);
        drain();
        assertJobs("sms", "revived");
        assertContains("outbox resume", problems());
        assertEquals(2, admin.status().waiting());
    }

    @ParameterizedTest
    @ValueSource(strings = {"DEL %s", "XADD %s * foreign message", "XSETID %s 99999999999999-0"})
    void damagedReceiptsAreNoticedWithoutAnyRow(final String command) {
        relayOneByOne("a");
        jobs.link.call((Object[]) command.formatted(receipts()).split(" ", -1));
        advanceSeconds(5);
        drain();
        drain();
        assertContains("outbox resume", problems());
        relayOneByOne("b");
        assertJobs("mail", "a");
        admin.resume(relayJobs, () -> true);
        drain();
        assertJobs("mail", "a", "b");
    }

    @Test
    void onlyResumeRecreatesAMissingPosition() {
        insert("mail", "a");
        backUpDatabase();
        drain();
        restoreDatabase();
        sql("DELETE FROM quorumlog_outbox_position");
        relayOneByOne("b");
        assertEquals("", receipts());
        assertContains("outbox resume", problems());
        admin.resume(relayJobs, () -> true);
        drain();
        assertJobs("mail", "a", "b");
    }

    @Test
    void recreatedTablesGetTheirOwnReceipts() {
        relayOneByOne("original");
        final String original = receipts();
        createTables();
        relayOneByOne("copy");
        assertEquals(1, length(original));
        assertJobs("mail", "original", "copy");
    }

    @Test
    void rowLevelSecurityStopsTheRelayAndStatus() {
        drain();
        sql("ALTER TABLE quorumlog_outbox ENABLE ROW LEVEL SECURITY");
        relayOneByOne("a");
        assertContains("row-level security", relay.problem());
        assertContains("row-level security", assertThrows(JobsException.class, admin::status));
    }

    @Test
    void rowLevelSecurityThatStartsDuringABatchDoublesNoJob() {
        drain();
        pool.interruptAfter(1, () -> sql("ALTER TABLE quorumlog_outbox ENABLE ROW LEVEL SECURITY"));
        relayOneByOne("a");
        assertJobs("mail", "a");
        sql("ALTER TABLE quorumlog_outbox DISABLE ROW LEVEL SECURITY");
        relayOneByOne("b");
        assertJobs("mail", "a", "b");
    }

    @Test
    void ignoredDeletionDoublesNoJob() {
        sql("CREATE RULE keep AS ON DELETE TO quorumlog_outbox DO INSTEAD NOTHING");
        relayOneByOne("a", "b");
        assertContains("trigger or rule", problems());
        sql("DROP RULE keep ON quorumlog_outbox");
        drain();
        assertJobs("mail", "a", "b");
    }

    @Test
    void newerFormatIsLeftAlone() {
        sql("UPDATE quorumlog_outbox_position SET version = 3");
        relayOneByOne("a");
        assertJobs("mail");
        assertContains("format 3", relay.problem());
        assertEquals("", sql("SELECT relay_seen_at FROM quorumlog_outbox_position"));
        assertContains("format 3", assertThrows(JobsException.class, admin::retry));
        assertContains("format 3", assertThrows(JobsException.class, () -> admin.resume(relayJobs, () -> true)));
    }

    @Test
    void receiptsExpireFromThePositionAndNotFromThePresent() {
        for (final int day : List.of(1, 3, 9)) {
            jobs.link.call("XADD", receipts(), Duration.ofDays(day).toMillis() + "-0", "to", "day" + day);
        }
        sql("UPDATE quorumlog_outbox_position SET position = '"
                + Duration.ofDays(9).toMillis() + "-0'");
        relayOneByOne("a");
        assertEquals(List.of("day3", "day9"), names(receipts()).subList(0, 2));
    }

    /** Receipts are trimmed by the millisecond. */
    private void writeReceipts(final int count) {
        for (int i = 0; i < count; i++) {
            sql("SELECT pg_sleep(0.002)");
            relayOneByOne("a");
        }
    }

    @Test
    void sizeLimitSparesTheReceiptsAfterThePosition() {
        writeReceipts(5);
        backUpDatabase();
        writeReceipts(10);
        restoreDatabase();
        relay = relay(OutboxRelay.builder(relayJobs, pool).receiptsSize(1000));
        drain();
        assertEquals(4, length(receipts()));
        assertEquals(List.of(), problems());
    }

    @Test
    void onlyAFullDiskTrimsReceiptsEarly() {
        writeReceipts(10);
        relayAgainst("OOM the schedule is full");
        assertEquals(10, length(receipts()));
        relayAgainst("OOM a member's disk is nearly full");
        assertEquals(4, length(receipts()));
        drain();
        assertEquals(12, length("mail"));
    }

    private void relayAgainst(final String refusal) {
        final Link link = new Link(connection("relay"), ProcessCluster.PATIENCE) {
            @Override
            public List<Reply> transaction(final List<List<Object>> commands) {
                assertFalse(pool.isBorrowed);
                throw Errors.of("EXECABORT Transaction discarded because of: " + refusal);
            }
        };
        insert("mail", "refused");
        drain(relay(OutboxRelay.builder(closeLater(new Jobs(link)), pool).receiptsSize(16_000)));
    }
}
