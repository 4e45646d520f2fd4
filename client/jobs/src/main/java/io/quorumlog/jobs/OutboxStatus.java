package io.quorumlog.jobs;

import io.quorumlog.jobs.internal.outbox.OutboxDatabase;
import io.quorumlog.jobs.internal.outbox.OutboxTables;
import io.quorumlog.jobs.internal.values.Errors;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The state of an outbox at one moment, as its database has it. */
public final class OutboxStatus {
    /** By default, a row that waits for longer is a problem. */
    public static final Duration DEFAULT_MAX_AGE = Duration.ofMinutes(1);

    private static final String QUERY = """
            SELECT *,
              (extract(epoch FROM clock_timestamp() - oldest) * 1000)::bigint AS oldest_ms,
              (extract(epoch FROM clock_timestamp() - relay_seen_at) * 1000)::bigint AS silence_ms,
              ARRAY(SELECT ARRAY[key, value] FROM jsonb_each_text(held)) AS held_streams,
              (SELECT 'row ' || id || ': ' || error FROM quorumlog_outbox WHERE id = first_failed) AS first_error,
              pg_stat_get_dead_tuples('quorumlog_outbox'::regclass) AS dead_rows
            FROM
              (SELECT count(*) - count(error) AS waiting, count(error) AS failed,
                 min(created_at) FILTER (WHERE error IS NULL) AS oldest,
                 min(id) FILTER (WHERE error IS NOT NULL) AS first_failed
               FROM quorumlog_outbox) counts,
            """ + OutboxTables.STATE;

    /** It reads only the catalog, and so needs no right in those schemas. */
    private static final String OTHER_SCHEMAS = """
            SELECT nspname FROM pg_class JOIN pg_namespace ON pg_namespace.oid = relnamespace
            WHERE relname = ?::name AND relkind IN ('r', 'p') AND relpersistence <> 't'
              AND pg_class.oid IS DISTINCT FROM to_regclass('quorumlog_outbox')
            ORDER BY nspname
            """;

    /** A relay reports every five seconds, so a shorter silence means nothing. */
    private static final Duration NORMAL_SILENCE = Duration.ofSeconds(15);

    /** From about here, an empty poll reads over a thousand pages. */
    private static final long MANY_DEAD_ROWS = 100_000;

    private static final int MAX_NAMED_SCHEMAS = 100;

    private final long waiting;
    private final long failed;
    private final Duration oldestAge;
    private final Map<String, String> held;
    private final @Nullable Duration relaySilence;
    private final @Nullable String relayProblem;
    private final @Nullable String firstError;
    private final long deadRows;
    private final List<String> otherSchemas;

    private OutboxStatus(final ResultSet row, final List<String> otherSchemas) throws SQLException {
        row.next();
        final boolean hasPosition = OutboxTables.positionOf(row).isPresent();
        waiting = row.getLong("waiting");
        failed = row.getLong("failed");
        oldestAge = Duration.ofMillis(row.getLong("oldest_ms"));
        held = Collections.unmodifiableMap(OutboxDatabase.pairs(row, "held_streams"));
        final long silenceMs = row.getLong("silence_ms");
        relaySilence = row.wasNull() ? null : Duration.ofMillis(silenceMs);
        relayProblem = hasPosition ? row.getString("problem") : OutboxTables.NO_POSITION;
        firstError = row.getString("first_error");
        deadRows = row.getLong("dead_rows");
        this.otherSchemas = otherSchemas;
    }

    static OutboxStatus read(final OutboxDatabase database) {
        final List<String> others = database.query(OTHER_SCHEMAS, OutboxStatus::namesOf, "quorumlog_outbox");
        try {
            return database.query(QUERY, row -> new OutboxStatus(row, others));
        } catch (JobsException e) {
            if (e.kind() != JobsException.Kind.MISSING || others.isEmpty()) {
                throw e;
            }
            throw Errors.of(e.kind(), e.getMessage() + "; or choose a schema that has them: " + listOf(others));
        }
    }

    private static List<String> namesOf(final ResultSet rows) throws SQLException {
        final List<String> names = new ArrayList<>();
        while (rows.next()) {
            names.add(rows.getString(1));
        }
        return names;
    }

    /** Returns the number of rows that have yet to be sent, including those of held streams. */
    public long waiting() {
        return waiting;
    }

    /** Returns the age of the oldest waiting row, or zero. */
    public Duration oldestAge() {
        return oldestAge;
    }

    /** Returns the number of rows that are skipped until {@link OutboxAdmin#retry}. */
    public long failed() {
        return failed;
    }

    /** Returns up to 100 streams that refuse their jobs, with the reasons. */
    public Map<String, String> held() {
        return held;
    }

    /** Returns the time since any relay has reported, which each does every five seconds. It is empty if none has ever run. */
    public Optional<Duration> relaySilence() {
        return Optional.ofNullable(relaySilence);
    }

    /**
     * Describes everything that needs attention.
     *
     * @param maxAge for how long a row may wait, and all relays may be silent
     */
    public List<String> problems(final Duration maxAge) {
        final List<String> problems = new ArrayList<>();
        if (relayProblem != null) {
            problems.add("a relay sends nothing: " + relayProblem);
        }
        if (relaySilence != null && relaySilence.compareTo(maxAge) > 0 && relaySilence.compareTo(NORMAL_SILENCE) > 0) {
            problems.add("no relay has reported for " + relaySilence.toSeconds() + " s; start one, or read its log");
        }
        held.forEach((stream, reason) -> problems.add("the jobs for '" + stream + "' are held: " + reason));
        if (oldestAge.compareTo(maxAge) > 0) {
            final String advice = problems.isEmpty() ? "; check that a relay is running" : "";
            problems.add("the oldest row has waited for " + oldestAge.toSeconds() + " s" + advice);
        }
        if (failed > 0) {
            problems.add("failed rows wait for outbox retry; the first is " + firstError);
        }
        return List.copyOf(problems);
    }

    /** Describes what may need attention although this outbox works: the outboxes of other schemas, and many dead rows. */
    public List<String> warnings() {
        final List<String> warnings = new ArrayList<>();
        if (!otherSchemas.isEmpty()) {
            warnings.add("this status omits the outboxes of other schemas, each of which needs its own relay: "
                    + listOf(otherSchemas));
        }
        if (deadRows >= MANY_DEAD_ROWS) {
            warnings.add("the outbox has about " + deadRows + " dead rows, which can slow every poll; if that lasts,"
                    + " look for a long transaction or a replication slot that keeps VACUUM from removing them");
        }
        return List.copyOf(warnings);
    }

    private static String listOf(final List<String> schemas) {
        final int named = Math.min(schemas.size(), MAX_NAMED_SCHEMAS);
        final String names = "'" + String.join("', '", schemas.subList(0, named)) + "'";
        return named == schemas.size() ? names : names + " and " + (schemas.size() - named) + " more";
    }
}
