package io.quorumlog.bench;

import io.quorumlog.bench.load.LoadResult;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * What one turn of a workload has measured.
 *
 * @param rate per second; like the latencies, NaN if the workload does not measure it
 * @param cpuNs CPU time of each watched process
 */
@NullMarked
public record Sample(double rate, double p50Ms, double p99Ms, long requests, List<Long> cpuNs) {
    /** Work that returns its number of requests. */
    public interface Work {
        long run() throws IOException, InterruptedException;
    }

    static Sample of(final LoadResult result) {
        return new Sample(result.appendsPerSecond(), result.percentileMs(50), result.percentileMs(99), 0, List.of());
    }

    public static Sample ofLatency(final double p50Ms) {
        return new Sample(Double.NaN, p50Ms, Double.NaN, 0, List.of());
    }

    /** Measures the rate of some work, and the CPU time that these processes take meanwhile. */
    public static Sample time(final List<ProcessHandle> processes, final Work work)
            throws IOException, InterruptedException {
        final long[] before = processes.stream().mapToLong(Sample::totalCpuNs).toArray();
        final long startNs = System.nanoTime();
        final long requests = work.run();
        final double rate = requests * 1e9 / (System.nanoTime() - startNs);
        final List<Long> cpuNs = IntStream.range(0, before.length)
                .mapToObj(i -> totalCpuNs(processes.get(i)) - before[i])
                .toList();
        return new Sample(rate, Double.NaN, Double.NaN, requests, cpuNs);
    }

    private static long totalCpuNs(final ProcessHandle process) {
        return process.info().totalCpuDuration().orElse(Duration.ZERO).toNanos();
    }

    public double leaderCpuNsPerRequest() {
        return (double) cpuNs.get(0) / requests;
    }

    public Sample withRate(final double measured) {
        return new Sample(measured, p50Ms, p99Ms, requests, cpuNs);
    }
}
