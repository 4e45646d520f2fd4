package io.quorumlog.jobs;

import static java.lang.System.Logger.Level.INFO;

import io.quorumlog.jobs.internal.outbox.OutboxCommands;
import io.quorumlog.jobs.internal.outbox.OutboxDatabase;
import io.quorumlog.jobs.internal.outbox.OutboxHolds;
import io.quorumlog.jobs.internal.outbox.OutboxReceipts;
import io.quorumlog.jobs.internal.outbox.OutboxSchema;
import io.quorumlog.jobs.internal.outbox.OutboxTables;
import io.quorumlog.jobs.internal.outbox.OutboxTransfer;
import io.quorumlog.jobs.internal.values.Log;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Adds the job of each committed row of an {@link Outbox} exactly once. Any number of relays may serve one database. A relay waits
 * through outages of either side, and {@link OutboxAdmin#status} tells how it is doing.
 *
 * <pre>{@code
 * OutboxRelay relay = OutboxRelay.builder(jobs, dataSource).start();
 * }</pre>
 */
public final class OutboxRelay implements AutoCloseable {
    private static final Duration POLL = Duration.ofMillis(50);
    private static final Duration SLOW_POLL = Duration.ofSeconds(1);
    private static final Duration MAINTENANCE = Duration.ofSeconds(5);
    private static final Duration CLOSING = Duration.ofSeconds(5);

    private record Report(@Nullable String problem, Map<String, String> held) {}

    private final Jobs jobs;
    private final OutboxDatabase database;
    private final OutboxTables tables;
    private final OutboxHolds holds;
    private final OutboxTransfer transfer;
    private final LongSupplier clockNs;
    private final CountDownLatch closing = new CountDownLatch(1);
    private final Thread thread = new Thread(this::run, "quorumlog-outbox");

    private volatile @Nullable String problem;
    private @Nullable Report lastReport;
    private long nextMaintenanceNs;

    OutboxRelay(final Builder builder, final LongSupplier clockNs) {
        this.clockNs = clockNs;
        jobs = builder.jobs;
        database = new OutboxDatabase(builder.source, builder.schema);
        tables = new OutboxTables(database);
        holds = new OutboxHolds(clockNs);
        final OutboxCommands commands = new OutboxCommands(jobs.setup, name -> jobs.queue(name).tracked);
        transfer = new OutboxTransfer(jobs.link, jobs.setup, commands, tables, holds, builder.retention);
        nextMaintenanceNs = clockNs.getAsLong();
    }

    /** Prepares a relay. It borrows a pool's connection for one statement at a time. */
    public static Builder builder(final Jobs jobs, final DataSource source) {
        return new Builder(jobs, source);
    }

    /** The settings of a relay. Receipts let it continue after a restore of the database, so they should cover the backups. */
    public static final class Builder {
        private static final Duration MAX_AGE = Duration.ofDays(36_500);

        private final Jobs jobs;
        private final DataSource source;
        private OutboxSchema schema = OutboxSchema.DEFAULT;
        private OutboxReceipts.Retention retention = new OutboxReceipts.Retention(Duration.ofDays(7), 1L << 30);

        private Builder(final Jobs jobs, final DataSource source) {
            this.jobs = Objects.requireNonNull(jobs, "jobs");
            this.source = Objects.requireNonNull(source, "source");
        }

        /** Sets the exact name of the tables' schema. By default, the connection's search path decides. */
        public Builder schema(final String name) {
            schema = OutboxSchema.named(name);
            return this;
        }

        /** Sets for how long the cluster keeps receipts. The default is seven days. */
        public Builder receiptsAge(final Duration age) {
            if (age.isNegative() || age.isZero() || age.compareTo(MAX_AGE) > 0) {
                throw new IllegalArgumentException(
                        "the receipts' age must be positive and at most 100 years, but is " + age);
            }
            retention = new OutboxReceipts.Retention(age, retention.bytes());
            return this;
        }

        /** Sets about how many bytes the receipts may take on each node. The default is 1 GiB. */
        public Builder receiptsSize(final long bytes) {
            if (bytes <= 0) {
                throw new IllegalArgumentException("the receipts' size must be positive, but is " + bytes);
            }
            retention = new OutboxReceipts.Retention(retention.age(), bytes);
            return this;
        }

        /**
         * Starts the relay in a thread of its own, also during an outage. It ends when it or its client is closed.
         *
         * @throws IllegalArgumentException if the database is not PostgreSQL
         */
        public OutboxRelay start() {
            final OutboxRelay relay = new OutboxRelay(this, System::nanoTime);
            try {
                relay.tables.position();
            } catch (JobsException e) {
                relay.setProblem(e.getMessage());
            }
            jobs.relays.add(relay);
            relay.thread.start();
            return relay;
        }
    }

    /** Returns why this relay can send nothing at present. */
    public Optional<String> problem() {
        return Optional.ofNullable(problem);
    }

    /** Waits until the relay has ended. */
    public void await() throws InterruptedException {
        thread.join();
    }

    private void run() {
        try (database) {
            Duration pause = Duration.ZERO;
            while (!closing.await(pause.toNanos(), TimeUnit.NANOSECONDS)) {
                pause = poll();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            jobs.relays.remove(this);
            problem = "the relay has ended";
        }
    }

    /** Does one round of work, and returns the pause before the next. */
    Duration poll() {
        final long startNs = clockNs.getAsLong();
        if (startNs - nextMaintenanceNs >= 0) {
            nextMaintenanceNs = startNs + MAINTENANCE.toNanos();
            lastReport = null;
        }
        try {
            if (lastReport == null || problem != null) {
                transfer.maintain();
            }
            final boolean hasMore = transfer.step();
            report(null);
            setProblem(null);
            return hasMore ? Duration.ZERO : idlePause(startNs);
        } catch (RuntimeException e) {
            onFailure(e);
            return SLOW_POLL;
        }
    }

    /** Passing many held rows is slow, and should not keep the database busy all the time. */
    private Duration idlePause(final long startNs) {
        final Duration elapsed = Duration.ofNanos(clockNs.getAsLong() - startNs);
        if (transfer.isStandby() || elapsed.compareTo(SLOW_POLL) > 0) {
            return SLOW_POLL;
        }
        return elapsed.compareTo(POLL) > 0 ? elapsed : POLL;
    }

    private void onFailure(final RuntimeException error) {
        if (error instanceof JobsException known && known.kind() == JobsException.Kind.CLOSED) {
            stop();
            return;
        }
        setProblem(error instanceof JobsException ? error.getMessage() : error.toString());
        try {
            report(problem);
        } catch (RuntimeException e) {
            // The database is the problem, which the log has just said.
        }
    }

    private void report(final @Nullable String currentProblem) {
        final Report report = new Report(currentProblem, holds.reasons());
        if (!report.equals(lastReport)) {
            tables.report(report.problem(), report.held());
            lastReport = report;
        }
    }

    private void setProblem(final @Nullable String current) {
        final String old = problem;
        problem = current;
        if (current == null && old != null) {
            Log.LOG.log(INFO, "the outbox relay continues");
        } else if (current != null && (old == null || !isSameCause(old, current))) {
            Log.warn("the outbox relay sends nothing: " + current);
        }
    }

    /** The errors of one outage differ in their ports and times. */
    private static boolean isSameCause(final String one, final String other) {
        return one.replaceAll("\\d", "").equals(other.replaceAll("\\d", ""));
    }

    void stop() {
        closing.countDown();
    }

    /** Stops the relay, and waits up to five seconds for its batch. The next relay completes an unfinished one. */
    @Override
    public void close() {
        stop();
        try {
            thread.join(CLOSING.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
