package io.quorumlog.bench;

import io.quorumlog.bench.cluster.LocalCluster;
import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.store.ChronicleFlags;
import io.quorumlog.store.tail.CommittedTailer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullUnmarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code scripts/bench tail}: the time from an append's acknowledgment to its delivery by a {@link CommittedTailer}. */
@Command(
        name = "scripts/bench tail",
        description = {
            "Measures how long after its acknowledgment an entry is delivered by a CommittedTailer",
            "that follows the files of the leader, and by one that follows those of a follower.",
        },
        sortOptions = false)
@NullUnmarked
final class TailMain implements Callable<Integer> {
    private static final int MEMBERS = 3;
    private static final int PAYLOAD_BYTES = 128;
    private static final int MAX_APPENDS = 10_000_000;
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(60);
    private static final double NS_PER_S = 1e9;
    private static final double NS_PER_MS = 1e6;

    @Option(
            names = "--rates",
            paramLabel = "N",
            split = ",",
            defaultValue = "5,50,1000,20000",
            description = "appends per second; default: 5,50,1000,20000")
    private int[] rates;

    @Option(names = "--seconds", paramLabel = "S", defaultValue = "6", description = "duration per rate; default: 6")
    private double seconds;

    @Option(
            names = "--durability",
            paramLabel = "fsync|page-cache",
            defaultValue = "fsync",
            description = "the nodes' durability; default: fsync")
    private String durability;

    @Spec
    private CommandSpec spec;

    private TailMain() {}

    /** Exits with 0, with 1 if the benchmark failed, or with 2 for wrong arguments. */
    public static void main(final String[] arguments) {
        ChronicleFlags.apply();
        System.exit(Program.run("tail", new TailMain(), arguments));
    }

    @Override
    public Integer call() throws Exception {
        Program.check(spec, seconds > 0, "--seconds", "must be positive");
        Program.check(
                spec,
                Arrays.stream(rates).allMatch(rate -> rate > 0 && rate * seconds <= MAX_APPENDS),
                "--rates",
                "must be positive, and give at most " + MAX_APPENDS + " appends each");
        Program.check(spec, durability.matches("fsync|page-cache"), "--durability", "must be fsync or page-cache");
        final ExecutorService readers = Executors.newFixedThreadPool(2);
        try (LocalCluster cluster = LocalCluster.launch(MEMBERS, "--durability=" + durability)) {
            final int leader = cluster.awaitLeader();
            try (QuorumLogClient client = QuorumLogClient.connect(
                            "127.0.0.1:" + cluster.address(leader).getPort());
                    CommittedTailer ofLeader = CommittedTailer.open(cluster.dataDirectory(leader), 1);
                    CommittedTailer ofFollower = CommittedTailer.open(cluster.dataDirectory(cluster.next(leader)), 1)) {
                final List<CommittedTailer> tailers = List.of(ofLeader, ofFollower);
                final int highest = Arrays.stream(rates).max().orElseThrow();
                measure(client, tailers, readers, highest, seconds / 2); // warm-up
                System.out.println("appends/s  files of    p50 ms    p99 ms    max ms");
                for (final int rate : rates) {
                    final List<long[]> lateness = measure(client, tailers, readers, rate, seconds);
                    print(rate, "leader", lateness.get(0));
                    print(rate, "follower", lateness.get(1));
                }
            }
        } finally {
            readers.shutdownNow();
        }
        return 0;
    }

    /** Returns each tailer's lateness in nanoseconds, sorted. An entry that arrives before its acknowledgment has 0. */
    private static List<long[]> measure(
            final QuorumLogClient client,
            final List<CommittedTailer> tailers,
            final ExecutorService readers,
            final int rate,
            final double seconds)
            throws Exception {
        final int count = (int) Math.ceil(rate * seconds);
        final List<Future<long[]>> deliveries = tailers.stream()
                .map(tailer -> readers.submit(() -> deliver(tailer, count)))
                .toList();
        final long[] acknowledgedNs = append(client, rate, count);
        final List<long[]> lateness = new ArrayList<>();
        for (final Future<long[]> delivery : deliveries) {
            final long[] deliveredNs = delivery.get();
            lateness.add(IntStream.range(0, count)
                    .mapToLong(i -> Math.max(0, deliveredNs[i] - acknowledgedNs[i]))
                    .sorted()
                    .toArray());
        }
        return lateness;
    }

    /** One connection keeps the order, so the nth acknowledgment belongs to the nth entry. */
    private static long[] append(final QuorumLogClient client, final int rate, final int count) {
        final byte[] payload = new byte[PAYLOAD_BYTES];
        final List<CompletableFuture<Long>> times = new ArrayList<>(count);
        final long startNs = System.nanoTime();
        for (int i = 0; i < count; i++) {
            final long dueNs = startNs + (long) (i * NS_PER_S / rate);
            while (dueNs - System.nanoTime() > 0) {
                LockSupport.parkNanos(dueNs - System.nanoTime());
            }
            times.add(client.appendAsync(payload).thenApply(index -> System.nanoTime()));
        }
        return times.stream().mapToLong(CompletableFuture::join).toArray();
    }

    private static long[] deliver(final CommittedTailer tailer, final int count) {
        final long[] deliveredNs = new long[count];
        long lastNs = System.nanoTime();
        for (int i = 0; i < count; ) {
            if (tailer.poll() != null) {
                lastNs = System.nanoTime();
                deliveredNs[i++] = lastNs;
            } else if (System.nanoTime() - lastNs > PATIENCE_NS) {
                throw new IllegalStateException("only " + i + " of " + count + " entries were delivered");
            } else {
                LockSupport.parkNanos(POLL_NS);
            }
        }
        return deliveredNs;
    }

    private static void print(final int rate, final String member, final long[] sortedNs) {
        final int last = sortedNs.length - 1;
        System.out.printf(
                Locale.ROOT,
                "%,9d  %-8s %9.1f %9.1f %9.1f%n",
                rate,
                member,
                sortedNs[last / 2] / NS_PER_MS,
                sortedNs[(int) Math.ceil(last * 0.99)] / NS_PER_MS,
                sortedNs[last] / NS_PER_MS);
    }
}
