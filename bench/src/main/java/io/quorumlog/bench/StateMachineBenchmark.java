package io.quorumlog.bench;

import io.quorumlog.bench.cluster.LocalCluster;
import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.Replica;
import io.quorumlog.client.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;
import org.openjdk.jmh.infra.IterationParams;
import org.openjdk.jmh.runner.IterationType;

/**
 * Proposals and reads per second of one replica, on a cluster of three processes. Before each iteration, the client's
 * nearest call for the plain log runs for as long on the same cluster, so that drift cancels out of their ratio.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.Throughput)
@OutputTimeUnit(TimeUnit.SECONDS)
@Warmup(iterations = 12, time = 1)
@Measurement(iterations = 15, time = 1)
@Fork(value = 1, jvmArgsAppend = "-XX:+UseSerialGC")
@NullMarked
@SuppressWarnings("NullAway.Init") // JMH sets the parameters, and calls the setup.
public class StateMachineBenchmark {
    private static final int MEMBERS = 3;

    /** Either {@code propose-N}, with N proposals in flight, or {@code read}. */
    @Param({"propose-1", "propose-1024", "read"})
    public String load;

    @Param("128")
    public int payloadBytes;

    private LocalCluster cluster;
    private QuorumLogClient client;
    private Replica<Counter> replica;
    private Calls measured;
    private Calls baseline;

    /** Starts the cluster, and opens the replica. */
    @Setup
    public void start() throws IOException, InterruptedException {
        if (!load.matches("read|propose-[1-9][0-9]{0,3}")) {
            throw new IllegalArgumentException("load " + load + ": expected read, or propose-1 to propose-9999");
        }
        cluster = LocalCluster.launch(MEMBERS);
        WarmUpWait.await(cluster.processesFrom(1));
        client = QuorumLogClient.connect(cluster.servers());
        replica = Replica.open(client, "counter", Counter::new);
        if (load.equals("read")) {
            measured = new Calls("read", 1, () -> CompletableFuture.completedFuture(replica.read(c -> c.count)));
            baseline = new Calls("lastFresh", 1, () -> CompletableFuture.completedFuture(client.lastFresh()));
        } else {
            final int inFlight = Integer.parseInt(load.substring("propose-".length()));
            final byte[] payload = new byte[payloadBytes];
            measured = new Calls("proposeAsync", inFlight, () -> replica.proposeAsync(payload));
            baseline = new Calls("appendAsync", inFlight, () -> client.appendAsync(payload));
        }
    }

    /** Measures the call for the plain log. */
    @Setup(Level.Iteration)
    public void runBaseline(final IterationParams iteration) {
        final long endNs = System.nanoTime() + iteration.getTime().convertTo(TimeUnit.NANOSECONDS);
        baseline.begin();
        do {
            baseline.next();
        } while (System.nanoTime() - endNs < 0);
        baseline.end(iteration);
        measured.begin();
    }

    /** One proposal or read. */
    @Benchmark
    public void call() {
        measured.next();
    }

    /** Waits for the proposals in flight. */
    @TearDown(Level.Iteration)
    public void drain(final IterationParams iteration) {
        measured.end(iteration);
    }

    /** Prints the ratio, and ends the cluster. */
    @TearDown
    public void stop() {
        try {
            System.out.printf(
                    "%n%s: %s; %s; ratio %s%n%s%n",
                    load, measured, baseline, Statistics.ratio(measured.rates, baseline.rates), Statistics.LEGEND);
            replica.close();
            client.close();
        } finally {
            cluster.close();
        }
    }

    /** Keeps a number of calls in flight, and records their rate in each measured iteration. */
    private static final class Calls {
        private final String name;
        private final int inFlight;
        private final Supplier<CompletableFuture<?>> call;
        private final Queue<CompletableFuture<?>> pending = new ArrayDeque<>();
        private final List<Double> rates = new ArrayList<>();
        private long startNs;
        private long count;

        Calls(final String name, final int inFlight, final Supplier<CompletableFuture<?>> call) {
            this.name = name;
            this.inFlight = inFlight;
            this.call = call;
        }

        void begin() {
            count = 0;
            startNs = System.nanoTime();
        }

        void next() {
            pending.add(call.get());
            count++;
            if (pending.size() == inFlight) {
                pending.remove().join();
            }
        }

        void end(final IterationParams iteration) {
            while (!pending.isEmpty()) {
                pending.remove().join();
            }
            if (iteration.getType() == IterationType.MEASUREMENT) {
                rates.add(count * 1e9 / (System.nanoTime() - startNs));
            }
        }

        @Override
        public String toString() {
            return name + " " + Statistics.summary("%,.0f", rates.stream().mapToDouble(rate -> rate)) + " per second";
        }
    }

    /** The cheapest state machine, so that the library's cost is measured. */
    private static final class Counter implements StateMachine {
        private long count;

        @Override
        public byte[] apply(final byte[] command, final Instant time) {
            return ByteBuffer.allocate(Long.BYTES).putLong(++count).array();
        }

        @Override
        public void snapshot(final DataOutputStream out) throws IOException {
            out.writeLong(count);
        }

        @Override
        public void restore(final DataInputStream in) throws IOException {
            count = in.readLong();
        }
    }
}
