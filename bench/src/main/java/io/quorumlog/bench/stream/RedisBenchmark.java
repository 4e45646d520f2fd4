package io.quorumlog.bench.stream;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorumlog.bench.Slices;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** One load that {@code redis-benchmark} sends to one system, turn by turn, with its rates and the servers' CPU time. */
@NullMarked
final class RedisBenchmark {
    static final String HEADER = "requests/s   CPU ns per request: leader  follower";

    private static final String PROGRAM = "redis-benchmark";
    private static final long LEAST_REQUESTS = 2048;
    private static final Pattern RATE = Pattern.compile("^\"[^\"]*\",\"([0-9.]+)\"", Pattern.MULTILINE);

    private final String name;
    private final InetSocketAddress address;
    private final List<ProcessHandle> servers;
    private final String arguments;
    private final long[] cpuNs;
    private final List<Double> rates = new ArrayList<>();
    private double lastRate;
    private long requests;

    /**
     * @param servers the process that serves the address, and then its followers
     * @param arguments options and a command, separated by spaces
     */
    RedisBenchmark(
            final String name,
            final InetSocketAddress address,
            final List<ProcessHandle> servers,
            final String arguments) {
        this.name = name;
        this.address = address;
        this.servers = servers;
        this.arguments = arguments;
        cpuNs = new long[servers.size()];
    }

    /** Runs a turn that does not count, and returns its number of requests. */
    long warmUp(final double seconds) throws IOException, InterruptedException {
        // The program takes no duration, so the last turn's rate sets the length of this one.
        final long count = Math.max(LEAST_REQUESTS, (long) (lastRate * seconds));
        final List<String> command = new ArrayList<>(List.of(PROGRAM, "--csv", "-n", Long.toString(count)));
        command.addAll(List.of("-h", address.getAddress().getHostAddress(), "-p", Integer.toString(address.getPort())));
        command.addAll(List.of(arguments.split(" ")));
        final Process process =
                new ProcessBuilder(command).redirectErrorStream(true).start();
        final String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        final Matcher rate = RATE.matcher(output);
        // An error reply ends the program with status 1, so a refusal never counts as a request.
        if (process.waitFor() != 0 || !rate.find()) {
            throw new IOException(PROGRAM + " failed on " + name + ": " + output.strip());
        }
        lastRate = Double.parseDouble(rate.group(1));
        return count;
    }

    void measure(final double seconds) throws IOException, InterruptedException {
        addCpuTimes(-1);
        requests += warmUp(seconds);
        addCpuTimes(1);
        rates.add(lastRate);
    }

    private void addCpuTimes(final int sign) {
        for (int i = 0; i < cpuNs.length; i++) {
            final Duration total = servers.get(i).info().totalCpuDuration().orElse(Duration.ZERO);
            cpuNs[i] += sign * total.toNanos();
        }
    }

    String name() {
        return name;
    }

    /** Requests per second, turn by turn. */
    List<Double> rates() {
        return rates;
    }

    /** The columns of {@link #HEADER}. */
    String text() {
        final String leader = String.format(Locale.ROOT, "%,10.0f %,28d", Slices.mean(rates), cpuNs[0] / requests);
        return cpuNs.length == 1
                ? leader
                : leader + String.format(Locale.ROOT, " %,9d", (cpuNs[1] + cpuNs[2]) / 2 / requests);
    }
}
