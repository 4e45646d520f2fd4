package io.quorumlog.bench;

import io.quorumlog.bench.cluster.LocalCluster;
import io.quorumlog.client.Election;
import io.quorumlog.client.QuorumLogClient;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/** The time from the holder's {@link Election#close} until a standby's first fenced write is confirmed. */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.SingleShotTime)
@OutputTimeUnit(TimeUnit.MILLISECONDS)
@Warmup(iterations = 5)
@Measurement(iterations = 30)
@Fork(value = 1, jvmArgsAppend = "-XX:+UseSerialGC")
@NullMarked
@SuppressWarnings("NullAway.Init") // JMH sets the parameters, and calls the setup.
public class HandoverBenchmark {
    private static final int MEMBERS = 3;
    private static final long STANDBY_MS = 300;
    private static final long PATIENCE_SECONDS = 60;

    private LocalCluster cluster;
    private QuorumLogClient client;
    private Candidate holder;
    private Candidate standby;

    private record Candidate(Election election, CompletableFuture<Long> firstWrite) {
        long awaitFirstWrite() {
            return firstWrite.orTimeout(PATIENCE_SECONDS, TimeUnit.SECONDS).join();
        }
    }

    /** Starts the cluster, and elects the first holder. */
    @Setup
    public void start() throws IOException, InterruptedException {
        cluster = LocalCluster.launch(MEMBERS);
        WarmUpWait.await(cluster.processesFrom(1));
        client = QuorumLogClient.connect(cluster.servers());
        holder = join();
        holder.awaitFirstWrite();
    }

    /** Adds a standby, and gives it time to connect and to begin its wait. */
    @Setup(Level.Iteration)
    public void addStandby() throws InterruptedException {
        standby = join();
        Thread.sleep(STANDBY_MS);
    }

    /** One handover. Returns the new token. */
    @Benchmark
    public long close() {
        holder.election().close();
        holder = standby;
        return holder.awaitFirstWrite();
    }

    /** Ends the cluster. */
    @TearDown
    public void stop() {
        try {
            holder.election().close();
            client.close();
        } finally {
            cluster.close();
        }
    }

    private Candidate join() {
        final CompletableFuture<Long> firstWrite = new CompletableFuture<>();
        final Election election = Election.join(client, "handover", "candidate", lease -> {
            lease.add("holders", Map.of("token", lease.token()));
            firstWrite.complete(lease.token());
            lease.awaitLoss();
        });
        return new Candidate(election, firstWrite);
    }
}
