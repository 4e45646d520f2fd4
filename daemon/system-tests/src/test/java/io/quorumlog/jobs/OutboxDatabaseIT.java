package io.quorumlog.jobs;

import static io.quorumlog.process.ProcessCluster.untilTrue;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The outbox shares its database with the application, and with other schemas' outboxes. */
@NullMarked
@Tag("slow")
final class OutboxDatabaseIT extends OutboxFixture {
    private void setInPool(final String setting) throws SQLException {
        sql(pool.connection, "SET " + setting);
        pool.connection.commit();
    }

    @Test
    void serializableDefaultReachesOnlyTheApplication() throws SQLException {
        setInPool("default_transaction_isolation = serializable");
        // Predicate locks, which cause the aborts, last as long as any overlapping transaction.
        final Connection order = transaction();
        order.setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE);
        sql(order, "SELECT 1");

        relayOneByOne("a", "b", "c", "d", "e", "f");
        assertEquals(0, new OutboxAdmin(pool).status().waiting());
        assertEquals(0, new OutboxAdmin(pool).retry());

        assertEquals("0", sql("SELECT count(*) FROM pg_locks WHERE mode = 'SIReadLock'"));
        assertEquals("serializable", sql(pool.connection, "SHOW transaction_isolation"));
    }

    @Test
    void failedStatementLeavesAUsableConnection() throws SQLException {
        setInPool("default_transaction_isolation = serializable");
        sql("REVOKE UPDATE ON quorumlog_outbox FROM relay");
        assertContains("permission denied", assertThrows(JobsException.class, new OutboxAdmin(pool)::retry));
        assertEquals("", sql("SELECT state FROM pg_stat_activity WHERE state LIKE 'idle in%'"));
        assertEquals("serializable", sql(pool.connection, "SHOW transaction_isolation"));
    }

    @Test
    void readOnlyConnectionServesTheStatusButIsDiscardedByARelay() throws SQLException {
        drain();
        setInPool("default_transaction_read_only = on");
        insert("mail", "a");
        assertEquals(1, new OutboxAdmin(pool).status().waiting());
        assertFalse(pool.connection.isClosed());

        drain();
        assertContains("read-only", relay.problem());
        assertTrue(pool.connection.isClosed());
        assertFalse(pool.isBorrowed);
        drain(otherRelay());
        assertJobs("mail", "a");
    }

    @ParameterizedTest
    @ValueSource(strings = {"Tenant 1", "quorumlog_outbox", "ü'\"\\?;$$\n--{}"})
    void otherSchemaIsNoticedAndHasItsOwnRelay(final String name) throws SQLException {
        final String quoted = '"' + name.replace("\"", "\"\"") + '"';
        sql("CREATE SCHEMA " + quoted);
        closeLater(() -> sql("DROP SCHEMA " + quoted + " CASCADE"));
        sql("DROP FUNCTION quorumlog_submit CASCADE");
        sql(OutboxAdmin.schemaIn(name));
        sql(OutboxAdmin.functionIn(name));
        assertEquals("2", sql("SELECT version FROM " + quoted + ".quorumlog_outbox_position"));
        sql(OutboxAdmin.submitUpgradeIn(name));
        assertEquals("", sql("SELECT to_regproc('public.quorumlog_submit')"));
        sql(insertion("mail", "tenant").replace("INTO ", "INTO " + quoted + "."));
        insert("mail", "public");
        assertContains("relay: '" + name + "']", admin.status().warnings());
        assertEquals(List.of(), problems());

        final OneConnectionPool tenantPool = closeLater(new OneConnectionPool(source("postgres")));
        final OutboxRelay tenantRelay =
                relay(OutboxRelay.builder(relayJobs, tenantPool).schema(name));
        drain(tenantRelay);
        assertJobs("mail", "tenant");
        assertEquals(1, admin.status().waiting());

        sql("DROP TABLE quorumlog_outbox, quorumlog_outbox_position");
        assertContains("has them: '" + name + "'", assertThrows(JobsException.class, admin::status));
        sql("DELETE FROM " + quoted + ".quorumlog_outbox_position");
        final OutboxAdmin tenant = new OutboxAdmin(tenantPool, name);
        assertTrue(tenant.resume(relayJobs, () -> true));
        assertEquals(0, tenant.retry());
        assertEquals(List.of(), tenant.status().warnings());
    }

    @Test
    void schemaCanBeSplitAtSemicolonsAndRunAgainAfterTheTablesAreDropped() {
        sql("DROP TABLE quorumlog_outbox, quorumlog_outbox_position");
        List.of(OutboxAdmin.schema().split(";", -1)).forEach(this::sql);
        assertEquals("quorumlog_send", sql("SELECT to_regproc('quorumlog_send')"));
    }

    @Test
    void manyDeadRowsAreAWarningButNoProblem() {
        relayOneByOne("a");
        assertEquals(List.of(), admin.status().warnings());
        sql("ALTER TABLE quorumlog_outbox SET (autovacuum_enabled = off)");
        postgres.sql("""
                BEGIN;
                INSERT INTO quorumlog_outbox (queue, fields) SELECT 'mail', '{}' FROM generate_series(1, 100000);
                ROLLBACK
                """);
        untilTrue("the statistics", () -> !admin.status().warnings().isEmpty());
        assertContains("dead rows", admin.status().warnings());
        assertEquals(List.of(), problems());
    }
}
