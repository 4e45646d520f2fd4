package io.quorumlog.spring;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;

/** Finds the {@link JobOutbox} beans that can write to another table than the one that this application monitors. */
final class UnmonitoredOutboxes {
    /** Two pools or URLs can lead to one table, so the database identifies it. That needs no right on the table. */
    private static final String TABLE = """
            SELECT current_setting('transaction_read_only')::boolean,
              concat_ws(' ', extract(epoch FROM pg_postmaster_start_time()), current_database(),
                to_regclass(concat(quote_ident(?::text) || '.', 'quorumlog_outbox'))::oid)
            """;

    private static final int TIMEOUT_SECONDS = 10;

    /** Asking a target starts its pool, which must not happen for hundreds of tenants. */
    private static final int MAX_COMPARED_TARGETS = 8;

    private record Table(boolean isReadOnly, String identity) {}

    private final Map<String, JobOutbox> outboxes;
    private final DataSource monitoredSource;
    private final @Nullable String monitoredSchema;

    UnmonitoredOutboxes(final ListableBeanFactory beans, final DataSource source, final @Nullable String schema) {
        outboxes = beans.getBeansOfType(JobOutbox.class, false, false);
        monitoredSource = source;
        monitoredSchema = schema;
    }

    List<String> warnings() {
        final List<String> warnings = new ArrayList<>();
        outboxes.forEach((name, outbox) -> {
            final String finding = findingFor(outbox);
            if (finding != null) {
                warnings.add("the JobOutbox '" + name + "' " + finding
                        + "; give each outbox table a relay, and watch it with outbox status");
            }
        });
        return List.copyOf(warnings);
    }

    private @Nullable String findingFor(final JobOutbox outbox) {
        final AbstractRoutingDataSource router = routerOf(outbox.source);
        if (router != null) {
            return hasOnlyMonitoredTargets(router, outbox.schema)
                    ? null
                    : "has a routing DataSource, but this application monitors at most its default target";
        }
        try {
            return isMonitored(outbox.source, outbox.schema)
                    ? null
                    : "writes to a database or schema that this application neither relays nor monitors";
        } catch (RuntimeException e) {
            // An outage proves nothing, and the next check asks again.
            return null;
        }
    }

    private static @Nullable AbstractRoutingDataSource routerOf(final DataSource source) {
        try {
            return source.unwrap(AbstractRoutingDataSource.class);
        } catch (SQLException | RuntimeException e) {
            return null;
        }
    }

    private boolean hasOnlyMonitoredTargets(final AbstractRoutingDataSource router, final @Nullable String schema) {
        try {
            final Collection<DataSource> targets =
                    router.getResolvedDataSources().values();
            // A router without targets finds them in a way of its own.
            return !targets.isEmpty()
                    && targets.size() <= MAX_COMPARED_TARGETS
                    && targets.stream().allMatch(target -> isMonitored(target, schema))
                    && isMonitored(router, schema);
        } catch (RuntimeException e) {
            // A router without a default target fails here, as it does for the relay.
            return false;
        }
    }

    /** A replica accepts no row, so it needs no relay. */
    private boolean isMonitored(final DataSource source, final @Nullable String schema) {
        if (source.equals(monitoredSource) && Objects.equals(schema, monitoredSchema)) {
            return true;
        }
        final Table monitored = tableOf(monitoredSource, monitoredSchema);
        final Table table = tableOf(source, schema);
        return table.isReadOnly() || table.identity().equals(monitored.identity());
    }

    private static Table tableOf(final DataSource source, final @Nullable String schema) {
        final JdbcTemplate jdbc = new JdbcTemplate(source);
        jdbc.setQueryTimeout(TIMEOUT_SECONDS);
        final List<Table> rows = jdbc.query(
                TABLE,
                statement -> statement.setString(1, schema),
                (row, number) -> new Table(row.getBoolean(1), row.getString(2)));
        return rows.get(0);
    }
}
