package io.quorumlog.jobs;

import static io.quorumlog.process.ProcessCluster.untilTrue;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorumlog.jobs.internal.tracked.States;
import io.quorumlog.jobs.internal.values.Replies;
import io.quorumlog.process.Version;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tracked jobs in the outbox, and the upgrade to format 2. No user gets a further right for either. */
@Tag("slow")
final class OutboxSubmitIT extends OutboxFixture {
    private static final Duration DAY = Duration.ofDays(1);

    private Connection app;
    private Outbox outbox;

    @BeforeEach
    void openTransaction() throws SQLException {
        jobs.declare("mail", QueueOptions.defaults().tracked());
        app = transaction();
        outbox = mail.outbox(app);
    }

    /** Each test starts with the tables of format 1. */
    @Override
    String schema() {
        return OutboxAdmin.schema().replace(OutboxAdmin.submitUpgrade(), "");
    }

    private void upgrade() {
        sql(OutboxAdmin.submitUpgrade());
    }

    private static Submission job(final String key, final String name) {
        return Submission.of(Map.of("to", name)).key(key);
    }

    private void commitAndDrain() throws SQLException {
        app.commit();
        drain();
    }

    private void assertStates(final String expected, final String... keys) {
        final Stream<String> states =
                Stream.of(keys).map(key -> States.word(mail.job(key).status().state()));
        assertEquals(
                expected, String.join(" ", states.toList()), () -> problems().toString());
    }

    /** Starts the only ready job, and returns its message's ID. */
    private String startJob() {
        jobs.link.call("XREADGROUP", "GROUP", "workers", "worker", "STREAMS", "mail", ">");
        return Replies.text(
                Replies.map(jobs.link.call("XINFO", "STREAM", "mail")).get("last-generated-id"));
    }

    private void failJob(final String id) {
        jobs.link.call("XNACK", "mail", "workers", "FAIL", "DELAY", DAY.toMillis(), "IDS", 1, id);
    }

    @Test
    void format1AbortsASubmissionsTransaction() throws SQLException {
        outbox.send(Map.of("to", "rolled back"));
        assertContains("schema --submit", assertThrows(SQLException.class, () -> outbox.submit(job("b", "b"))));
        assertContains("aborted", assertThrows(SQLException.class, () -> sql(app, "SELECT 1")));
        app.rollback();
        commitAndDrain();
        assertJobs("mail");
    }

    @Test
    void format1CancelsTrackedJobsInEveryWaitingState() throws SQLException {
        mail.submit(job("retrying", "retrying"));
        failJob(startJob());
        mail.submit(job("ready", "ready"));
        mail.submit(job("scheduled", "scheduled").delay(DAY));
        mail.submit(job("other", "other"));
        outbox.cancel("retrying");
        outbox.cancel("ready");
        outbox.cancel("scheduled");
        commitAndDrain();
        assertStates("canceled canceled canceled ready", "retrying", "ready", "scheduled", "other");
    }

    @Test
    void newTablesAcceptSubmissions() throws SQLException {
        sql("DROP TABLE quorumlog_outbox, quorumlog_outbox_position");
        sql(OutboxAdmin.schema() + "GRANT ALL ON quorumlog_outbox, quorumlog_outbox_position TO app, relay");
        assertEquals("2", sql("SELECT version FROM quorumlog_outbox_position"));
        outbox.submit(job("a", "a"));
        commitAndDrain();
        assertStates("ready", "a");
    }

    @Test
    void upgradeLetsOthersContinueWhileItWaitsForATransaction() throws SQLException {
        outbox.send(Map.of("to", "late"));
        final CompletableFuture<String> upgrade =
                CompletableFuture.supplyAsync(() -> postgres.sql(OutboxAdmin.submitUpgrade()));
        untilTrue(
                "the lock request",
                () -> !sql("SELECT pid FROM pg_locks WHERE NOT granted").isEmpty());
        relayOneByOne("early");
        insert("mail", "waiting");
        assertFalse(upgrade.isDone());
        app.commit();
        upgrade.join();

        outbox.submit(job("a", "tracked"));
        // A repeat needs no lock, and so does not wait for this transaction.
        Stream.of(OutboxAdmin.submitUpgrade().split(";", -1)).forEach(this::sql);
        commitAndDrain();
        assertJobs("mail", "early", "late", "waiting", "tracked");
        assertEquals(List.of(), problems());
    }

    @Test
    void neitherTheSqlOfFormat1NorResumeUndoesTheUpgrade() throws SQLException {
        upgrade();
        for (final String statement : schema().split(";", -1)) {
            sql("DO $try$ BEGIN EXECUTE $sql$" + statement + "$sql$; EXCEPTION WHEN OTHERS THEN END $try$");
        }
        sql("DELETE FROM quorumlog_outbox_position");
        admin.resume(relayJobs, () -> true);
        assertEquals("2", sql("SELECT version FROM quorumlog_outbox_position"));
        outbox.submit(job("a", "a"));
        commitAndDrain();
        assertStates("ready", "a");
    }

    @Test
    void loadingDataOfFormat1DoesNotUndoTheUpgrade(@TempDir final Path directory) throws SQLException {
        insert("mail", "restored");
        final String dump = directory.resolve("dump").toString();
        postgres.run("pg_dump", "--data-only", "--format=custom", "--file", dump);
        upgrade();
        sql("TRUNCATE quorumlog_outbox, quorumlog_outbox_position");
        postgres.run("pg_restore", "--dbname=postgres", dump);
        assertEquals("2", sql("SELECT version FROM quorumlog_outbox_position"));
        outbox.submit(job("a", "canceled"));
        outbox.cancel("a");
        commitAndDrain();
        assertJobs("mail", "restored");
    }

    @Test
    void repeatedUpgradeEnablesTheTriggerForAllSessions() throws SQLException {
        upgrade();
        sql("ALTER TABLE quorumlog_outbox DISABLE TRIGGER ALL");
        assertContains("schema --submit", assertThrows(SQLException.class, () -> outbox.submit(job("a", "a"))));
        app.rollback();
        upgrade();
        final Connection loader = closeLater(source("postgres").getConnection());
        sql(loader, "SET session_replication_role = replica");
        loader.setAutoCommit(false);
        mail.outbox(loader).submit(job("a", "a"));
        loader.commit();
        drain();
        assertStates("ready", "a");
    }

    @Test
    void downgradeOfTheManualWaitsForSubmissions(@TempDir final Path directory) throws IOException, SQLException {
        final String manual = Files.readString(Version.ROOT.resolve("docs/operate/relay.md"));
        final String section = manual.substring(manual.indexOf("## Upgrade the tables"));
        final String downgrade = section.split("```sql", -1)[1].split("```", -1)[0];
        upgrade();
        outbox.submit(job("a", "a"));
        app.commit();
        // With this setting, a transaction continues after an error.
        final Path script = Files.writeString(directory.resolve("script"), "\\set ON_ERROR_ROLLBACK on" + downgrade);
        assertContains("is violated", postgres.run("psql", "--no-psqlrc", "--file", script.toString()));
        drain();
        assertStates("ready", "a");
        insert("mail", "b");
        postgres.sql(downgrade);
        assertEquals("1", sql("SELECT version FROM quorumlog_outbox_position"));
        assertContains("schema --submit", assertThrows(SQLException.class, () -> outbox.submit(job("c", "c"))));
        app.rollback();
        drain();
        upgrade();
        outbox.submit(job("c", "c"));
        commitAndDrain();
        assertJobs("mail", "a", "b", "c");
    }

    @Test
    void oneBatchAppliesModesAndCancellationsInOrder() throws SQLException {
        upgrade();
        mail.submit(job("running", "first"));
        startJob();
        outbox.submit(job("running", "duplicate"));
        outbox.submit(job("running", "second").until(Until.STARTED));
        outbox.submit(job("running", "duplicate").until(Until.STARTED));
        outbox.submit(job("moved", "replaced"));
        outbox.submit(job("moved", "later").replace().delay(DAY));
        outbox.submit(job("gone", "canceled"));
        outbox.cancel("gone");
        outbox.submit(job("again", "canceled").delay(DAY));
        outbox.cancel("again");
        outbox.submit(job("again", "again"));
        outbox.schedule("plain", DAY, Map.of("to", "canceled"));
        outbox.cancel("plain");
        commitAndDrain();
        assertEquals(1, length(receipts()));
        assertJobs("mail", "first", "second", "again");
        assertJobs("mail:scheduled", "later");
        assertStates("ready scheduled canceled ready", "running", "moved", "gone", "again");
    }

    @Test
    void replacingAndCancelingReachAJobThatWaitsForItsRetry() throws SQLException {
        upgrade();
        final JobHandle replaced = mail.submit(job("a", "old"));
        failJob(startJob());
        final JobHandle earlier = mail.submit(job("b", "earlier"));
        final String id = startJob();
        mail.submit(job("b", "latest").until(Until.STARTED));
        failJob(id);
        outbox.submit(job("a", "new").replace());
        outbox.cancel("b");
        commitAndDrain();
        assertJobs("mail", "new");
        assertEquals(JobState.READY, replaced.status().state());
        assertEquals(JobState.CANCELED, earlier.status().state());
    }

    @Test
    void cancellationByIdFailsUntilARelayMayRead() throws SQLException {
        outbox.cancel(mail.submit(job("a", "a")).id());
        outbox.send(Map.of("to", "later"));
        commitAndDrain();
        assertContains("read=mail", sql("SELECT error FROM quorumlog_outbox"));
        assertJobs("mail", "a", "later");

        admin.retry();
        drain(relay(OutboxRelay.builder(jobs, pool)));
        assertStates("canceled", "a");
    }

    @Test
    void restoredRowIsNotSubmittedAgainAfterItsJobHasEnded() throws SQLException {
        upgrade();
        sql("CREATE RULE keep AS ON DELETE TO quorumlog_outbox DO INSTEAD NOTHING");
        outbox.submit(job("a", "a"));
        commitAndDrain();
        mail.cancel("a");
        sql("DROP RULE keep ON quorumlog_outbox");
        drain(otherRelay());
        assertEquals(0, admin.status().waiting());
        assertStates("canceled", "a");
    }

    @Test
    void untrackedQueueHoldsItsRowsAndLaterRowsWithTheirKeys() throws SQLException {
        upgrade();
        jobs.link.call("XCFGSET", "mail", "JOBS", "OFF");
        mail.schedule("plain", DAY, Map.of("to", "canceled"));
        outbox.submit(job("a", "canceled"));
        outbox.submit(job("b", "b"));
        outbox.cancel("a");
        outbox.cancel("plain");
        commitAndDrain();
        assertContains("queue create mail --tracked", admin.status().held().get("mail"));
        assertJobs("mail:scheduled");

        jobs.declare("mail", QueueOptions.defaults().tracked());
        advanceSeconds(5);
        drain();
        assertStates("canceled ready", "a", "b");
    }

    @Test
    void submissionWaitsForAHeldCancellationOfItsKey() throws SQLException {
        upgrade();
        jobs.link.call("DEL", "mail:scheduled");
        outbox.cancel("a");
        outbox.submit(job("a", "a"));
        outbox.send(Map.of("to", "plain"));
        commitAndDrain();
        assertJobs("mail", "plain");

        jobs.declare("mail");
        advanceSeconds(5);
        drain();
        assertJobs("mail", "plain", "a");
    }

    @Test
    void heldQueueIsRetriedWithARowThatWaitsForNoOther() throws SQLException {
        upgrade();
        jobs.link.call("DEL", "mail", "mail:scheduled");
        outbox.cancel("a");
        outbox.submit(job("a", "a"));
        outbox.send(Map.of("to", "plain"));
        commitAndDrain();
        jobs.link.call("XGROUP", "CREATE", "mail", "workers", 0, "MKSTREAM");
        advanceSeconds(5);
        relay.poll();
        drain();
        assertJobs("mail", "plain");
    }

    @Test
    void fullShareHoldsTheQueueUntilCancellationsFreeIt() {
        upgrade();
        sql("""
                INSERT INTO quorumlog_outbox (queue, fields, job_key, submit, run_at)
                SELECT 'mail', '{}', 'key' || n, 'ended', now() + interval '1 day' FROM generate_series(1, 2500) n
                """);
        drain();
        assertContains("table-bytes", admin.status().held().get("mail"));

        sql(
                "INSERT INTO quorumlog_outbox (queue, job_key, cancel) SELECT 'mail', 'key' || n, true FROM generate_series(1, 2500) n");
        drain();
        advanceSeconds(5);
        drain();
        assertEquals(List.of(), problems());
        assertJobs("mail:scheduled");
    }

    @Test
    void badSubmissionsFailAndLaterRowsPass() throws SQLException {
        upgrade();
        final String insert = "INSERT INTO quorumlog_outbox (queue, fields, job_key, cancel, submit) VALUES ";
        for (final String rest : List.of("'k', false, 'once'", "null, false, 'ended'", "'k', true, 'ended'")) {
            assertContains(
                    "submit_is",
                    assertThrows(AssertionError.class, () -> sql(insert + "('mail', '{}', " + rest + ")")));
        }
        sql(insert + "('mail', '{\"dead-letter-reason\": 1}', 'reserved', false, 'ended')");
        jobs.link.call("XGROUP", "CREATE", "mail", "audit", 0);
        outbox.schedule("plain", DAY, Map.of());
        outbox.submit(job("plain", "refused"));
        outbox.submit(job("large", "x".repeat(600_000)));
        outbox.submit(job("shared", "first"));
        outbox.submit(job("shared", "refused").replace());
        outbox.submit(job("last", "last"));
        commitAndDrain();
        assertJobs("mail", "first", "last");
        assertEquals(4, admin.status().failed());
    }
}
