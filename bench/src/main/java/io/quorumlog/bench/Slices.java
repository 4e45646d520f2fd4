package io.quorumlog.bench;

import io.quorumlog.bench.cluster.LocalCluster;
import io.quorumlog.bench.load.Append;
import io.quorumlog.bench.load.ClosedLoop;
import io.quorumlog.client.internal.Access;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/** One load that runs in short slices over the same connections, with the time and the CPU time that they took. */
public final class Slices implements AutoCloseable {
    public static final String HEADER = "appends/s   CPU ns per append: leader  follower      load";

    private static final double NORMAL_QUANTILE_975 = 1.96;

    private final InetSocketAddress address;
    private final ClientLoad load;
    private final Append append;
    private final List<ProcessHandle> processes;
    private final long[] cpuNs;
    private final List<Double> rates = new ArrayList<>();
    private ClosedLoop loop;
    private long appends;

    public Slices(final LocalCluster cluster, final ClientLoad load, final Append append) throws IOException {
        final int leader = cluster.awaitLeader();
        processes = new ArrayList<>(cluster.processesFrom(leader));
        processes.add(ProcessHandle.current());
        cpuNs = new long[processes.size()];
        address = cluster.address(leader);
        this.load = load;
        this.append = append;
        connect();
    }

    /** Opens the connections, at first or after {@link #close}. */
    void connect() throws IOException {
        loop = new ClosedLoop(address, Access.ANONYMOUS, load.writers(), load.inFlight(), append);
    }

    /** Runs a slice that does not count. */
    public void warmUp(final long sliceNs) throws IOException {
        loop.burst(sliceNs);
    }

    public void measure(final long sliceNs) throws IOException {
        addCpuTimes(-1);
        final long startNs = System.nanoTime();
        final long acknowledged = loop.burst(sliceNs);
        rates.add(acknowledged * 1e9 / (System.nanoTime() - startNs));
        appends += acknowledged;
        addCpuTimes(1);
    }

    private void addCpuTimes(final int sign) {
        for (int i = 0; i < cpuNs.length; i++) {
            cpuNs[i] += sign
                    * processes
                            .get(i)
                            .info()
                            .totalCpuDuration()
                            .orElse(Duration.ZERO)
                            .toNanos();
        }
    }

    /** The columns of {@link #HEADER}. */
    public String text() {
        return String.format(
                Locale.ROOT,
                "%,9.0f %,27d %,9d %,9d",
                mean(rates),
                cpuNs[0] / appends,
                (cpuNs[1] + cpuNs[2]) / 2 / appends,
                cpuNs[3] / appends);
    }

    /** Divides the mean rates, and gives the 95% confidence interval that follows from the pairs of slices. */
    public static String ratio(final List<Double> dividends, final List<Double> divisors) {
        final int pairs = dividends.size();
        final double ratio = mean(dividends) / mean(divisors);
        final double squares = IntStream.range(0, pairs)
                .mapToDouble(i -> Math.pow(dividends.get(i) - ratio * divisors.get(i), 2))
                .sum();
        final double margin = NORMAL_QUANTILE_975 * Math.sqrt(squares / (pairs - 1) / pairs) / mean(divisors);
        return String.format(Locale.ROOT, "%.3f (%.3f to %.3f)", ratio, ratio - margin, ratio + margin);
    }

    public static double mean(final List<Double> values) {
        return values.stream().mapToDouble(Double::doubleValue).average().orElseThrow();
    }

    /** Appends per second, slice by slice. */
    public List<Double> rates() {
        return rates;
    }

    @Override
    public void close() throws IOException {
        loop.close();
    }
}
