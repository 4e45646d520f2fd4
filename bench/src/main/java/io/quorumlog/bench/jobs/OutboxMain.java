package io.quorumlog.bench.jobs;

import io.quorumlog.bench.Program;
import io.quorumlog.bench.cluster.LocalCluster;
import io.quorumlog.bench.cluster.ProcessGroup;
import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.codec.resp.Reply;
import io.quorumlog.jobs.Jobs;
import io.quorumlog.jobs.OutboxAdmin;
import io.quorumlog.postgres.PostgresServer;
import io.quorumlog.processes.NodeProcess;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Arrays;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code scripts/bench outbox}: the CLI's relay between PostgreSQL and three nodes. */
@Command(
        name = "scripts/bench outbox",
        description =
                "Measures how fast the relay drains a backlog, its memory meanwhile, and the delay from an INSERT to the handler.",
        showDefaultValues = true,
        sortOptions = false)
final class OutboxMain implements Callable<Integer> {
    private static final int PARTS = 10;
    private static final int PAUSE_MS = 10;
    private static final int PATIENCE_SECONDS = 120;

    @Option(names = "--backlog", paramLabel = "N", description = "rows that wait when the relay starts")
    private int backlog = 1_000_000;

    @Option(
            names = "--samples",
            paramLabel = "N",
            description = "jobs whose delay is measured, at up to 100 per second")
    private int samples = 2000;

    private OutboxMain() {}

    public static void main(final String[] arguments) {
        System.exit(Program.run("outbox", new OutboxMain(), arguments));
    }

    @Override
    public Integer call() throws IOException, InterruptedException, SQLException {
        if (backlog < 10_000 || samples < 1) {
            throw new IllegalArgumentException("--backlog must be at least 10000, and --samples at least 1");
        }
        try (PostgresServer postgres = new PostgresServer();
                Connection connection = DriverManager.getConnection(postgres.jdbcUrl("postgres", "postgres"));
                Statement sql = connection.createStatement()) {
            fill(sql);
            measure(postgres.url(), sql);
        }
        return 0;
    }

    private void fill(final Statement sql) throws SQLException {
        sql.execute(OutboxAdmin.schema());
        // As in production, the planner last saw an empty table.
        sql.execute("ANALYZE quorumlog_outbox");
        sql.execute("INSERT INTO quorumlog_outbox (queue, fields)"
                + " SELECT 'backlog', jsonb_build_object('data', repeat('x', 100)) FROM generate_series(1, " + backlog
                + ")");
    }

    private void measure(final String url, final Statement sql) throws IOException, InterruptedException, SQLException {
        try (LocalCluster cluster = LocalCluster.launch(3);
                ProcessGroup relays = new ProcessGroup("relay")) {
            final String leader =
                    "127.0.0.1:" + cluster.address(cluster.awaitLeader()).getPort();
            final ProcessBuilder relay =
                    new ProcessBuilder(LocalCluster.root() + "/scripts/client", "--servers", leader, "outbox", "run");
            relay.environment().put("QUORUMLOG_OUTBOX_URL", url);
            try (Jobs jobs = Jobs.connect(leader);
                    QuorumLogClient client = QuorumLogClient.connect(leader)) {
                jobs.declare("backlog");
                relays.start(1, relay);
                measureBacklog(client, relays.get(1));
                measureDelay(jobs, sql);
                if (awaitJobs(client, backlog) != backlog) {
                    throw new IllegalStateException("the queue has more jobs than the backlog had rows");
                }
            }
        }
    }

    private void measureBacklog(final QuorumLogClient client, final NodeProcess relay) throws InterruptedException {
        final long first = awaitJobs(client, 1);
        final long startNs = System.nanoTime();
        System.out.println("      jobs   per second so far   relay's resident MiB");
        for (long part = 1; part <= PARTS; part++) {
            final long count = awaitJobs(client, backlog * part / PARTS);
            final double rate = (count - first) * 1e9 / (System.nanoTime() - startNs);
            System.out.printf(Locale.ROOT, "%,10d %,19.0f %22d%n", count, rate, relay.residentKib() / 1024);
        }
    }

    private static long awaitJobs(final QuorumLogClient client, final long count) throws InterruptedException {
        final long startNs = System.nanoTime();
        while (System.nanoTime() - startNs < TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS)) {
            if (client.command("XLEN", "backlog") instanceof Reply.Number length && length.value() >= count) {
                return length.value();
            }
            Thread.sleep(PAUSE_MS);
        }
        throw new IllegalStateException("the relay has not reached " + count + " jobs in time");
    }

    private void measureDelay(final Jobs jobs, final Statement sql) throws InterruptedException, SQLException {
        final BlockingQueue<Long> delaysNs = new LinkedBlockingQueue<>();
        jobs.worker(jobs.declare("delay"))
                .concurrency(16)
                .start(job -> delaysNs.add(System.nanoTime() - Long.parseLong(job.text("ns"))));
        for (int i = 0; i < samples; i++) {
            sql.execute("INSERT INTO quorumlog_outbox (queue, fields) VALUES ('delay', '{\"ns\": " + System.nanoTime()
                    + "}')");
            Thread.sleep(PAUSE_MS);
        }
        final double[] delaysMs = new double[samples];
        for (int i = 0; i < samples; i++) {
            final Long delayNs = delaysNs.poll(PATIENCE_SECONDS, TimeUnit.SECONDS);
            delaysMs[i] = Objects.requireNonNull(delayNs, "a job has not arrived") / 1e6;
        }
        Arrays.sort(delaysMs);
        System.out.printf(
                Locale.ROOT,
                "From the INSERT to the handler: median %.0f ms, 99th percentile %.0f ms%n",
                delaysMs[samples / 2],
                delaysMs[(int) (samples * 0.99)]);
    }
}
