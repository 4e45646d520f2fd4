package io.quorumlog.jobs;

import static io.quorumlog.process.ProcessCluster.untilTrue;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.jobs.internal.outbox.OutboxTables;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each committed row becomes one job, and a refused row holds up no other queue. */
@Tag("slow")
@Tag("core")
final class OutboxRelayIT extends OutboxFixture {
    @Test
    void relayThatFreezesAfterAnyStatementDoublesNoJob() throws SQLException {
        final OutboxRelay other = otherRelay();
        interruptEverywhere(() -> {
            drain(other);
            drain(other);
        });
    }

    @Test
    void relayThatFailsAfterAnyStatementLosesNoJob() {
        interruptEverywhere(() -> {
            throw new IllegalStateException("the connection is lost");
        });
    }

    private void interruptEverywhere(final Runnable interruption) {
        final List<String> expected = new ArrayList<>();
        boolean wasInterrupted = true;
        for (int statements = 1; wasInterrupted; statements++) {
            expected.add("job" + statements);
            insert("mail", "job" + statements);
            advanceSeconds(5);
            pool.interruptAfter(statements, interruption);
            drain();
            wasInterrupted = pool.wasInterrupted();
            pool.interruptAfter(0, interruption);
            drain();
            assertEquals(expected, names("mail"));
            assertEquals(0, admin.status().waiting());
        }
        assertTrue(expected.size() > 5);
    }

    @Test
    void lateCommitIsSentAndRollbackIsNot() throws SQLException {
        final Connection late = transaction();
        final Connection rolledBack = transaction();
        sql(late, insertion("mail", "late"));
        sql(rolledBack, insertion("mail", "never"));
        relayOneByOne("early");
        late.commit();
        rolledBack.rollback();
        drain();
        assertJobs("mail", "early", "late");
    }

    @Test
    void queueThatIsDeletedAfterItsCheckLosesNoJob() {
        jobs.declare("sms");
        relayOneByOne("first");
        jobs.link.call("DEL", "mail");
        insert("sms", "a");
        insert("mail", "b", "c");
        insert("sms", "d");
        drain();
        assertJobs("sms", "a", "d");
        assertContains("the jobs for 'mail' are held", problems());

        jobs.declare("mail");
        relayOneByOne("e");
        assertJobs("mail");
        advanceSeconds(5);
        drain();
        assertJobs("mail", "b", "c", "e");
        assertEquals(List.of(), problems());
    }

    @Test
    void rowsOfAHeldStreamOutlastTheBatchThatTheyWereReadWith() {
        insert("mail", "a");
        insert("sms", "b", "c");
        insert("mail", "d");
        drain();
        assertJobs("mail", "a", "d");
        assertEquals(2, admin.status().waiting());

        jobs.declare("sms");
        advanceSeconds(5);
        drain();
        assertJobs("sms", "b", "c");
    }

    @Test
    void missingQueuesAndRightsHoldUpNoOtherQueue() {
        jobs.declare("forbidden");
        insert("forbidden", "a");
        sql("INSERT INTO quorumlog_outbox (queue, fields) SELECT 'sms' || n % 3, '{}' FROM generate_series(1, 2000) n");
        for (int round = 0; round < 3; round++) {
            insert("mail", "ada");
            advanceSeconds(5);
            relay.poll();
        }
        assertJobs("mail", "ada", "ada", "ada");
        assertContains("NOPERM", admin.status().held().get("forbidden"));
        assertContains("does not exist", admin.status().held().get("sms1"));
        assertEquals(2001, admin.status().waiting());
    }

    @Test
    void badRowsFailAndLaterRowsPass() {
        relayOneByOne("a");
        mail.repeat("digest", Rule.every(Duration.ofDays(300)), Map.of("to", "all"));
        insert("mail", "x".repeat(600_000), "b");
        schedule("digest", "once");
        schedule("other", "later");
        insert(receipts(), "x");
        insert("outbox:" + "0".repeat(32), "x");
        insert("mail:scheduled", "x");
        sql("INSERT INTO quorumlog_outbox (queue, fields, run_at) VALUES ('mail:scheduled', '{}', now())");
        relayOneByOne("c");
        assertJobs("mail", "a", "b", "c");
        assertJobs("mail:scheduled", "all", "later");
        assertEquals(6, admin.status().failed());
        assertEquals(0, admin.status().waiting());
        assertContains("TOOBIG", problems());

        mail.cancel("digest");
        assertEquals(6, admin.retry());
        drain();
        assertJobs("mail:scheduled", "later", "once");
        assertEquals(5, admin.status().failed());
    }

    @Test
    void keysAreReplacedAndCanceledInOrder() {
        schedule("a", "old");
        schedule("b", "canceled");
        cancel("c");
        schedule("a", "new");
        cancel("b");
        schedule("c", "kept");
        sql("INSERT INTO quorumlog_outbox (queue, fields, run_at) VALUES ('mail', '{\"to\": \"past\"}', '-infinity')");
        sql("INSERT INTO quorumlog_outbox (queue, fields, job_key) VALUES ('mail', '{\"to\": \"now\"}', 'd')");
        drain();
        untilTrue("the due jobs", () -> length("mail") == 2);
        assertJobs("mail", "past", "now");
        assertJobs("mail:scheduled", "new", "kept");
    }

    @Test
    void cancellationPassesTheRowsOfAFullScheduleUnlessOneHasItsKey() {
        schedule("first", "first");
        sql("""
                INSERT INTO quorumlog_outbox (queue, fields, job_key, run_at)
                SELECT 'mail', '{}', 'key' || n, now() + interval '1 day' FROM generate_series(1, 4000) n
                """);
        schedule("last", "last");
        cancel("last");
        cancel("first");
        relayOneByOne("plain");
        assertJobs("mail", "plain");
        assertContains("OOM", admin.status().held().get("mail:scheduled"));
        assertFalse(names("mail:scheduled").contains("first"));
        assertEquals("last", sql("SELECT string_agg(job_key, ' ') FROM quorumlog_outbox WHERE cancel"));

        sql(
                "INSERT INTO quorumlog_outbox (queue, job_key, cancel) SELECT 'mail', 'key' || n, true FROM generate_series(1, 4000) n");
        drain();
        advanceSeconds(5);
        drain();
        assertJobs("mail:scheduled");
        assertEquals(0, admin.status().waiting());
    }

    @Test
    void suspendedScheduleHoldsItsCancellationsButNoQueue() {
        jobs.link.call("XCFGSET", "mail:scheduled", "SCHEDULE", "OFF");
        schedule("a", "held");
        cancel("b");
        relayOneByOne("plain");
        assertJobs("mail", "plain");
        assertContains("TRYAGAIN", admin.status().held());
        assertEquals(2, admin.status().waiting());
    }

    @Test
    void plainStreamGetsNoScheduledJob() {
        jobs.link.call("XCFGSET", "mail:scheduled", "SCHEDULE", "OFF");
        jobs.link.call("DEL", "mail:scheduled");
        jobs.link.call("XADD", "mail:scheduled", "*", "to", "foreign");
        schedule("a", "held");
        drain();
        assertJobs("mail:scheduled", "foreign");
        assertContains("serves another purpose", problems());
    }

    @Test
    void anyJsonObjectBecomesFields() {
        sql("""
                INSERT INTO quorumlog_outbox (queue, fields) VALUES
                ('mail', '{"data": {"a": [1, "é", null, []]}, "n": 1.50, "yes": true, "no": null, "": "NULL"}'), ('mail', '{}')
                """);
        drain();
        final Map<String, String> first =
                Map.of("data", "{\"a\": [1, \"é\", null, []]}", "n", "1.50", "yes", "true", "", "NULL");
        assertEquals(List.of(first, Map.of("job-at", "0")), messages("mail"));
    }

    @Test
    void tableRefusesInvalidRowsAndTheApplicationMayOnlyInsert() throws SQLException {
        final Connection app = closeLater(source("app").getConnection());
        final Map<String, String> refusals = Map.of(
                "(queue, fields) VALUES ('', '{}')", "queue_has",
                "(queue, fields) VALUES ('mail', '[]')", "fields_are_an_object",
                "(queue) VALUES ('mail')", "fields_are_an_object",
                "(queue, fields) VALUES ('mail', jsonb_build_object('a', repeat('x', 1000000)))", "a_million_bytes",
                "(queue, fields) VALUES ('mail', '{\"job-at\": 1}')", "reserved",
                "(queue, fields, run_at) VALUES ('mail', '{}', 'infinity')", "run_at_is_before",
                "(queue, fields, job_key) VALUES ('mail', '{}', '')", "job_key_has",
                "(queue, cancel) VALUES ('mail', true)", "cancel_needs_job_key",
                "(queue, fields, uid) VALUES ('mail', '{}', gen_random_uuid())", "permission denied");
        refusals.forEach((row, reason) -> assertContains(
                reason, assertThrows(SQLException.class, () -> sql(app, "INSERT INTO quorumlog_outbox " + row))));
        assertThrows(SQLException.class, () -> sql(app, "DELETE FROM quorumlog_outbox"));
    }

    @Test
    void batchesAreLimitedInRowsAndBytes() {
        sql("INSERT INTO quorumlog_outbox (queue, fields) SELECT 'mail', '{}' FROM generate_series(1, 501)");
        relay.poll();
        assertEquals(500, length("mail"));
        insert("mail", "x".repeat(150_000), "y".repeat(300_000));
        relay.poll();
        assertEquals(502, length("mail"));
        relay.poll();
        assertEquals(503, length("mail"));
    }

    @Test
    void batchDoesNotReadTheWholeBacklog() throws SQLException {
        sql("INSERT INTO quorumlog_outbox (queue, fields) SELECT 'mail', '{}' FROM generate_series(1, 30000)");
        sql("ANALYZE quorumlog_outbox");
        relay.poll();
        assertEquals(500, length("mail"));
        pool.connection.setAutoCommit(true);
        sql(pool.connection, "SELECT pg_stat_force_next_flush()");
        final String rows = sql(
                pool.connection,
                "SELECT seq_tup_read + idx_tup_fetch FROM pg_stat_user_tables WHERE relname = 'quorumlog_outbox'");
        assertEquals(1500, Integer.parseInt(rows), 1000.0);
    }

    @Test
    void backlogWithFewKeysIsReadWithoutJit() {
        sql(
                "INSERT INTO quorumlog_outbox (queue, fields, job_key) SELECT 'mail', '{}', n % 3 FROM generate_series(1, 30000) n");
        sql("ANALYZE quorumlog_outbox");
        final String read = OutboxTables.READ_SENDABLE.replace("?::", "'{}'::").replace("?", "500");
        final String cost = sql("EXPLAIN " + read).replaceAll(".*\\.\\.(\\S+) .*", "$1");
        assertTrue(Double.parseDouble(cost) < Double.parseDouble(sql("SHOW jit_above_cost")), cost);
    }

    @Test
    void relayCommitsAtOncePreparesNothingAndReturnsTheConnectionUnchanged() throws SQLException {
        relayOneByOne("a", "b", "c", "d", "e", "f");
        assertEquals("0", sql("SELECT count(*) FROM quorumlog_outbox"));
        assertFalse(pool.isBorrowed);
        assertFalse(pool.connection.getAutoCommit());
        assertEquals(0, pool.connection.getNetworkTimeout());
        assertEquals("", sql(pool.connection, "SELECT statement FROM pg_prepared_statements"));
    }

    @Test
    void namesWithQuotesAreOnlyData() {
        final String name = "sms'\"\\{,}?";
        insert(name.replace("'", "''"), "a");
        relayOneByOne("b");
        assertEquals(Set.of(name), admin.status().held().keySet());
        jobs.declare(name);
        advanceSeconds(5);
        drain();
        assertJobs(name, "a");
    }

    @Test
    void onlyTheNewestReceiptsWriterPollsQuickly() throws SQLException {
        final OutboxRelay other = otherRelay();
        drain(other);
        relayOneByOne("a");
        assertEquals(Duration.ofMillis(50), relay.poll());
        assertEquals(Duration.ofSeconds(1), other.poll());
        insert("mail", "b");
        drain(other);
        assertEquals(Duration.ofSeconds(1), relay.poll());
        assertEquals(Duration.ofMillis(50), other.poll());
    }

    @Test
    void statusNoticesADeadRelayWithAndWithoutRows() {
        insert("mail", "a");
        assertEquals(List.of(), problems());
        sql("UPDATE quorumlog_outbox SET created_at = now() - interval '2 hours'");
        assertContains("check that a relay is running", problems());
        drain();
        sql("UPDATE quorumlog_outbox_position SET relay_seen_at = now() - interval '2 hours'");
        assertContains("no relay has reported", problems());
        advanceSeconds(5);
        drain();
        assertEquals(List.of(), problems());
    }
}
