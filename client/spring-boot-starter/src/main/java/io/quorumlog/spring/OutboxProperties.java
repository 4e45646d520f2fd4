package io.quorumlog.spring;

import io.quorumlog.jobs.Jobs;
import io.quorumlog.jobs.OutboxAdmin;
import io.quorumlog.jobs.OutboxRelay;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.convert.DataSizeUnit;
import org.springframework.boot.convert.DurationUnit;
import org.springframework.util.unit.DataSize;
import org.springframework.util.unit.DataUnit;

/**
 * The properties under {@code quorumlog.outbox}.
 *
 * @param enabled whether the application runs a relay, and monitors the outbox
 * @param relay if false, it only monitors
 * @param maxAge for how long a row may wait before that counts as a problem
 * @param receiptsAge for how long the cluster keeps receipts, by default seven days
 * @param receiptsSize how much the receipts may take on each node, by default 1 GB
 * @param schema the exact name of the outbox's schema; by default, the connection's search path decides
 */
public record OutboxProperties(
        boolean enabled,
        @DefaultValue("true") boolean relay,

        @DurationUnit(ChronoUnit.SECONDS) @DefaultValue("1m")
        Duration maxAge,

        @DurationUnit(ChronoUnit.DAYS) @Nullable Duration receiptsAge,
        @DataSizeUnit(DataUnit.MEGABYTES) @Nullable DataSize receiptsSize,
        @Nullable String schema) {
    /** An empty schema, as from an unset variable, counts as none. */
    public OutboxProperties {
        if (schema != null && schema.isEmpty()) {
            schema = null;
        }
    }

    OutboxAdmin admin(final DataSource source) {
        return schema == null ? new OutboxAdmin(source) : new OutboxAdmin(source, schema);
    }

    OutboxRelay startRelay(final Jobs jobs, final DataSource source) {
        final OutboxRelay.Builder builder = OutboxRelay.builder(jobs, source);
        if (schema != null) {
            builder.schema(schema);
        }
        if (receiptsAge != null) {
            builder.receiptsAge(receiptsAge);
        }
        if (receiptsSize != null) {
            builder.receiptsSize(receiptsSize.toBytes());
        }
        return builder.start();
    }
}
