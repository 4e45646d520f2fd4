package io.quorumlog.spring;

import static java.time.temporal.ChronoUnit.SECONDS;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.jobs.Jobs;
import io.quorumlog.jobs.Overlap;
import io.quorumlog.jobs.QueueOptions;
import io.quorumlog.jobs.Rule;
import java.time.Duration;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.convert.DurationUnit;

/**
 * The properties under {@code quorumlog}. Those of the connection also come from the CLI's variables, such as {@code QUORUMLOG_SERVERS}.
 *
 * @param servers the nodes, as host:port or as Redis URLs; the default is the local cluster
 * @param user the user's name
 * @param password the user's password
 * @param tlsCa a PEM file with the trusted CA certificates, which turns on TLS
 * @param tlsCert a PEM file with the client certificate
 * @param tlsKey a PEM file with that certificate's key
 * @param sendTimeout for how long a call is retried during an outage
 * @param gracePeriod how long a shutdown waits for running jobs
 * @param workersEnabled whether this process runs its listeners
 * @param queues the queues to declare at startup, by their names
 * @param recurring the recurring jobs to register at startup, by their keys
 * @param outbox the relay for jobs that are sent in a database transaction
 */
@ConfigurationProperties(prefix = "quorumlog", ignoreUnknownFields = false)
public record QuorumLogProperties(
        @DefaultValue List<String> servers,
        @Nullable String user,
        @Nullable String password,
        @Nullable String tlsCa,
        @Nullable String tlsCert,
        @Nullable String tlsKey,
        @DurationUnit(SECONDS) @DefaultValue("30s") Duration sendTimeout,
        @DurationUnit(SECONDS) @DefaultValue("20s") Duration gracePeriod,
        @DefaultValue("true") boolean workersEnabled,
        @DefaultValue Map<String, Queue> queues,
        @DefaultValue Map<String, Recurring> recurring,
        @DefaultValue OutboxProperties outbox) {
    /**
     * The options of a queue, as in {@code QueueOptions}. The rate is a number of jobs per {@code rateSpan}. An existing queue gets the
     * order, limit, rate and tracking that it lacks, but removing an option turns nothing off. With {@code update}, it also gets the given
     * {@code timeout}, {@code backoff}, {@code attempts} and {@code keepDead}.
     */
    public record Queue(
            @Nullable String group,
            @DurationUnit(SECONDS) @Nullable Duration timeout,
            @DurationUnit(SECONDS) @Nullable Duration backoff,
            @Nullable Integer attempts,
            @Nullable Integer maxInFlight,
            @Nullable String orderBy,
            @Nullable Integer rate,
            @DurationUnit(SECONDS) @DefaultValue("1s") Duration rateSpan,
            @DefaultValue("true") boolean strictOrder,
            @Nullable Integer keepEnded,
            @DefaultValue("false") boolean tracked,
            @DurationUnit(SECONDS) @Nullable Duration keepResults,
            @Nullable Integer keepDead,
            @DefaultValue("false") boolean update) {
        QueueOptions options() {
            QueueOptions options = QueueOptions.defaults().strictOrder(strictOrder);
            options = group == null ? options : options.group(group);
            options = timeout == null ? options : options.timeout(timeout);
            options = backoff == null ? options : options.backoff(backoff);
            options = attempts == null ? options : options.attempts(attempts);
            options = maxInFlight == null ? options : options.maxInFlight(maxInFlight);
            options = orderBy == null ? options : options.orderBy(orderBy);
            options = keepEnded == null ? options : options.keepEnded(keepEnded);
            options = tracked ? options.tracked() : options;
            options = keepResults == null ? options : options.keepResults(keepResults);
            options = keepDead == null ? options : options.keepDead(keepDead);
            options = update ? options.update() : options;
            return rate == null ? options : options.rate(rate, rateSpan);
        }
    }

    /** A recurring job, with either {@code cron} and {@code zone}, or {@code every}. The field {@code data} holds a JSON payload. */
    public record Recurring(
            @DefaultValue("") String queue,
            @Nullable String cron,
            @Nullable ZoneId zone,
            @DurationUnit(SECONDS) @Nullable Duration every,
            @DefaultValue Map<String, String> fields,
            @Nullable Overlap overlap) {
        /** Throws for a missing property, and for JSON that YAML has read as a map or a list. */
        void check(final String key) {
            times(key);
            final boolean isSplit = fields.keySet().stream().anyMatch(name -> name.matches("data[.\\[].*"));
            if (isSplit || "".equals(fields.get(JobJson.FIELD))) {
                throw new IllegalArgumentException("quorumlog.recurring." + key + " has the fields " + fields.keySet()
                        + ", but no JSON payload; in YAML, put the JSON in quotes: data: '{...}'");
            }
        }

        Rule rule(final String key) {
            final Rule times = times(key);
            return overlap == null ? times : times.overlap(overlap);
        }

        private Rule times(final String key) {
            if (!queue.isEmpty() && cron != null && zone != null && every == null) {
                return Rule.cron(cron, zone);
            }
            if (!queue.isEmpty() && cron == null && every != null) {
                return Rule.every(every);
            }
            throw new IllegalArgumentException(
                    "quorumlog.recurring." + key + " needs a queue, and either cron and zone, or every");
        }
    }

    QuorumLogClient.Builder connection() {
        final Map<String, String> variables = new HashMap<>(System.getenv());
        variables.put("QUORUMLOG_SERVERS", String.join(",", servers));
        Optional.ofNullable(user).ifPresent(value -> variables.put("QUORUMLOG_USER", value));
        Optional.ofNullable(password).ifPresent(value -> variables.put("QUORUMLOG_PASSWORD", value));
        Optional.ofNullable(tlsCa).ifPresent(value -> variables.put("QUORUMLOG_TLS_CA", value));
        Optional.ofNullable(tlsCert).ifPresent(value -> variables.put("QUORUMLOG_TLS_CERT", value));
        Optional.ofNullable(tlsKey).ifPresent(value -> variables.put("QUORUMLOG_TLS_KEY", value));
        return QuorumLogClient.builder().environment(variables);
    }

    /** Call this before other beans get the client, because a constructor may use a queue, or declare it with the defaults. */
    void declareQueuesLazily(final Jobs jobs) {
        queues.forEach((name, queue) -> jobs.declare(name, queue.options().lazy()));
    }

    QueueOptions optionsOf(final String queue) {
        final Queue declared = queues.get(queue);
        return declared == null ? QueueOptions.defaults() : declared.options();
    }

    /** Leaves out the password. */
    @Override
    public String toString() {
        return "QuorumLogProperties" + servers;
    }
}
