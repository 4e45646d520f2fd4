package io.quorumlog.jobs.internal.outbox;

import io.quorumlog.jobs.internal.values.Errors;
import io.quorumlog.jobs.internal.values.Fields;
import io.quorumlog.jobs.internal.values.NewJob;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The relay's statements. No snapshot of the tables has a row that a receipt up to its position names. */
public final class OutboxTables {
    public static final String NO_POSITION =
            "quorumlog_outbox_position has no row, so it is unknown which jobs were sent; run: outbox resume";

    /** Always one row, for {@link #positionOf}. */
    public static final String STATE = """
            (SELECT row_security_active('quorumlog_outbox')
                 OR row_security_active('quorumlog_outbox_position') AS hides_rows) security
            LEFT JOIN (SELECT * FROM quorumlog_outbox_position LIMIT 1) state ON true
            """;

    /** It has the column submit. */
    private static final int FORMAT_2 = 2;

    /**
     * The position and the rows must come from one snapshot. A batch fits the transaction of a node with little memory. If the table
     * lacks the column submit, that name refers to the outer query's null, so the statement also works through an upgrade.
     */
    private static final String READ = """
            WITH waiting AS NOT MATERIALIZED (
              SELECT o.*, CASE WHEN o.submit IS NOT NULL OR (run_at IS NULL AND job_key IS NULL) THEN queue
                               ELSE queue || ':scheduled' END AS stream
              FROM (SELECT NULL::text AS submit) format_1,
                LATERAL (SELECT id, uid, queue, fields, run_at, job_key, cancel, submit, bytes, error FROM quorumlog_outbox) o),
            first_rows AS (SELECT * FROM waiting o WHERE <condition> ORDER BY id LIMIT ?),
            batch AS (
              SELECT id, uid, queue, fields, run_at, job_key, cancel, submit, row_number() OVER in_order AS number,
                sum(coalesce(bytes, 0) + octet_length(concat(queue, job_key)) + 100) OVER in_order AS batch_bytes
              FROM first_rows WINDOW in_order AS (ORDER BY id))
            SELECT hides_rows, version, receipts, position, total_bytes, id, uid, queue, job_key, cancel, submit,
              run_at IS NOT NULL AS has_time,
              ceil(extract(epoch FROM greatest(run_at, 'epoch')) * 1000)::bigint AS time_ms,
              ARRAY(SELECT ARRAY[key, value] FROM jsonb_each_text(fields) WHERE value IS NOT NULL) AS fields
            FROM <state> LEFT JOIN batch ON number = 1 OR batch_bytes <= 200000
            ORDER BY id
            """.replace("<state>", STATE);

    private static final String EARLIER_WITH_KEY = """
            SELECT FROM waiting earlier
            WHERE earlier.queue = o.queue AND earlier.job_key = o.job_key AND earlier.id < o.id AND earlier.error IS NULL
            """;

    /**
     * With CASE, the planner expects many matches whatever its statistics say. It therefore reads in the order of the index, and its
     * estimate stays below the cost at which it would compile the statement (JIT) for each batch.
     */
    public static final String READ_SENDABLE = READ.replace("<condition>", """
            CASE WHEN error IS NOT NULL THEN false
                 WHEN <is held> THEN false
                 WHEN job_key IS NULL OR (queue <> ALL (?::text[]) AND queue || ':scheduled' <> ALL (?::text[])) THEN true
                 ELSE NOT EXISTS (<earlier> AND CASE WHEN <is held> THEN true END) END
            """)
            .replace("<earlier>", EARLIER_WITH_KEY)
            .replace("<is held>", "stream = ANY (?::text[]) AND (NOT cancel OR stream = ANY (?::text[]))");

    private static final String READ_STREAM = READ.replace("<condition>", """
            CASE WHEN error IS NOT NULL OR stream <> ? THEN false ELSE NOT EXISTS (<earlier>) END
            """).replace("<earlier>", EARLIER_WITH_KEY);

    /** With NOT EXISTS, the planner would expect an early match, and scan the whole backlog. */
    private static final String MOVE = """
            UPDATE quorumlog_outbox_position SET position = ?, total_bytes = ?
            WHERE receipts = ? AND position = ? AND NOT row_security_active('quorumlog_outbox')
              AND (SELECT count(*) FROM quorumlog_outbox WHERE uid = ANY (?::uuid[])) = 0
            """;

    private static final String REPORT = """
            UPDATE quorumlog_outbox_position SET relay_seen_at = now(), problem = ?, held = jsonb_object(?::text[], ?::text[])
            WHERE version <= ?
            """;

    record Batch(OutboxPosition position, List<OutboxRow> rows) {
        List<UUID> uids() {
            return rows.stream().map(OutboxRow::uid).toList();
        }
    }

    private final OutboxDatabase database;

    public OutboxTables(final OutboxDatabase database) {
        this.database = database;
    }

    /** Throws if the tables can't be trusted. */
    public static Optional<OutboxPosition> positionOf(final ResultSet state) throws SQLException {
        if (state.getBoolean("hides_rows")) {
            throw Errors.of("row-level security can hide rows of the outbox from this database user;"
                    + " disable it on both tables, or give the user BYPASSRLS");
        }
        final String stream = state.getString("receipts");
        if (stream == null) {
            return Optional.empty();
        }
        if (state.getInt("version") > FORMAT_2) {
            throw Errors.of("the outbox's tables have format " + state.getInt("version")
                    + ", but this version of quorumlog supports only formats up to " + FORMAT_2 + "; upgrade it");
        }
        return Optional.of(new OutboxPosition(stream, state.getString("position"), state.getLong("total_bytes")));
    }

    public Optional<OutboxPosition> findPosition() {
        return database.query("SELECT * FROM " + STATE, state -> {
            state.next();
            return positionOf(state);
        });
    }

    public OutboxPosition position() {
        return findPosition().orElseThrow(() -> Errors.of(NO_POSITION));
    }

    /**
     * A cancellation passes the held rows of other keys, because it may free the room that they wait for. No row passes a held one with
     * its own key, even in the queue's other stream.
     */
    Batch readSendable(final OutboxHolds holds, final int maxRows) {
        final Object held = array(holds.streams());
        final Object refusing = array(holds.streamsRefusingCancellations());
        return database.query(
                READ_SENDABLE, OutboxTables::batchOf, held, refusing, held, held, held, refusing, maxRows);
    }

    Batch readFirstOf(final String stream) {
        return database.query(READ_STREAM, OutboxTables::batchOf, stream, 1);
    }

    private static Batch batchOf(final ResultSet result) throws SQLException {
        result.next();
        final OutboxPosition position = positionOf(result).orElseThrow(() -> Errors.of(NO_POSITION));
        final List<OutboxRow> rows = new ArrayList<>();
        for (boolean hasRow = result.getString("uid") != null; hasRow; hasRow = result.next()) {
            rows.add(rowOf(result));
        }
        return new Batch(position, rows);
    }

    private static OutboxRow rowOf(final ResultSet row) throws SQLException {
        final Map<String, byte[]> fields = Fields.encode(OutboxDatabase.pairs(row, "fields"));
        final String submit = row.getString("submit");
        final NewJob.Mode mode = submit == null ? null : NewJob.Mode.ofOutbox(submit);
        final NewJob job = new NewJob(row.getString("queue"), fields, timeOf(row), row.getString("job_key"), mode);
        return new OutboxRow(row.getLong("id"), UUID.fromString(row.getString("uid")), job, row.getBoolean("cancel"));
    }

    private static @Nullable String timeOf(final ResultSet row) throws SQLException {
        if (row.getBoolean("has_time")) {
            return Fields.time(Instant.ofEpochMilli(row.getLong("time_ms")));
        }
        // Only a schedule knows the keys of plain jobs.
        final boolean needsSchedule = row.getString("job_key") != null && row.getString("submit") == null;
        return needsSchedule ? Fields.time(Duration.ZERO) : null;
    }

    /** Deletes the rows of the receipts between two positions, and then moves the position, unless another relay has done so. */
    public void complete(final OutboxPosition from, final OutboxPosition to, final List<UUID> uids) {
        delete(uids);
        final int moved = database.update(MOVE, to.id(), to.totalBytes(), from.stream(), from.id(), array(uids));
        if (moved == 0 && position().equals(from)) {
            throw Errors.of("the database has ignored the deletion of sent rows, or the new position;"
                    + " remove any trigger or rule that you have added to the outbox's tables");
        }
    }

    public void delete(final List<UUID> uids) {
        database.update("DELETE FROM quorumlog_outbox WHERE uid = ANY (?::uuid[])", array(uids));
    }

    void fail(final OutboxRow row, final String reason) {
        database.update("UPDATE quorumlog_outbox SET error = ? WHERE uid = ?", reason, row.uid());
    }

    public void report(final @Nullable String problem, final Map<String, String> held) {
        database.update(REPORT, problem, array(held.keySet()), array(held.values()), FORMAT_2);
    }

    private static Object array(final Collection<?> values) {
        return values.stream().map(Object::toString).toArray(String[]::new);
    }
}
