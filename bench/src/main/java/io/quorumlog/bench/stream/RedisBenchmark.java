package io.quorumlog.bench.stream;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorumlog.bench.Contender;
import io.quorumlog.bench.Sample;
import io.quorumlog.bench.Series;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** One load that {@code redis-benchmark} sends to one system. */
final class RedisBenchmark implements Series.Workload {

    private static final String PROGRAM = "redis-benchmark";
    private static final long LEAST_REQUESTS = 2048;
    private static final Pattern RATE = Pattern.compile("^\"[^\"]*\",\"([0-9.]+)\"", Pattern.MULTILINE);

    private final InetSocketAddress address;
    private final List<ProcessHandle> processes;
    private final String arguments;
    private double lastRate;

    /** The arguments are options and a command, separated by spaces. */
    RedisBenchmark(final Contender.Target target, final String arguments) {
        this(target.address(), target.processes(), arguments);
    }

    RedisBenchmark(final InetSocketAddress address, final List<ProcessHandle> processes, final String arguments) {
        this.address = address;
        this.processes = processes;
        this.arguments = arguments;
    }

    @Override
    public Sample run(final long turnNs) throws IOException, InterruptedException {
        // The program's own rate leaves out its startup.
        return Sample.time(processes, () -> send(turnNs / 1e9)).withRate(lastRate);
    }

    private long send(final double seconds) throws IOException, InterruptedException {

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
            throw new IOException(PROGRAM + " failed on " + address + ": " + output.strip());
        }
        lastRate = Double.parseDouble(rate.group(1));
        return count;
    }
}
