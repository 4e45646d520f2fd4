package io.quorumlog.bench;

import io.quorumlog.bench.cluster.LocalCluster;
import io.quorumlog.bench.cluster.NodeQuery;
import io.quorumlog.bench.load.Append;
import io.quorumlog.bench.load.ClosedLoop;
import io.quorumlog.bench.load.LoadResult;
import io.quorumlog.bench.load.OpenLoop;
import io.quorumlog.client.internal.Access;
import io.quorumlog.client.internal.AccessOptions;
import io.quorumlog.client.internal.PasswordPrompt;
import io.quorumlog.codec.text.HostPort;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * {@code scripts/bench load}: appends at a fixed rate ({@link OpenLoop}), or as fast as a number in flight allows
 * ({@link ClosedLoop}), to a cluster that runs or to one of its own. Prints throughput and the percentiles of latency.
 */
@Command(
        name = "scripts/bench load",
        description = {
            "Appends at a fixed rate (latency counts from the time at which an append was meant to be sent), or as",
            "fast as a number in flight allows. Prints throughput and percentiles of latency.",
        },
        sortOptions = false,
        modelTransformer = AccessFlags.class)
final class LoadMain implements Callable<Integer> {
    private static final int MEMBERS = 3;
    private static final int CONNECTIONS = 8;

    /** One of these options, or none. */
    private static final class Pace {
        @Option(
                names = "--rate",
                paramLabel = "N",
                description = "appends per second, sent on schedule (within 0.1 ms) without waiting for replies")
        private double rate;

        @Option(names = "--inflight", paramLabel = "N", description = "appends in flight (default: 1024)")
        private int inFlight;
    }

    @ArgGroup
    private Pace pace = new Pace();

    @Option(
            names = "--connections",
            paramLabel = "N",
            description = "default: 8, but 1 with --rate and for up to 8 in flight")
    private int connections;

    @Option(names = "--payload", paramLabel = "BYTES", defaultValue = "128", description = "default: 128")
    private int payloadBytes;

    @Option(names = "--seconds", paramLabel = "S", defaultValue = "10", description = "default: 10")
    private double seconds;

    @Option(
            names = "--warm-up",
            paramLabel = "S",
            defaultValue = "5",
            description = "seconds of load before the measurement; default: 5")
    private double warmUpSeconds;

    @Option(
            names = "--servers",
            paramLabel = "HOST:PORT,…",
            split = ",",
            description = "members of a running cluster (default: three temporary nodes)")
    private List<String> servers = new ArrayList<>();

    @Option(
            names = "--durability",
            paramLabel = "fsync|page-cache",
            defaultValue = "fsync",
            description = "the temporary nodes' durability; default: fsync")
    private String durability;

    @Option(names = "--json", description = "print one JSON object")
    private boolean json;

    @Spec
    private CommandSpec spec;

    private LoadMain() {}

    /** Runs the load and ends the process: 0, 1 if it failed, 2 for wrong arguments. */
    public static void main(final String[] arguments) {
        System.exit(Program.run("load", new LoadMain(), arguments));
    }

    @Override
    public Integer call() throws IOException {
        Program.check(spec, pace.rate >= 0, "--rate", "must be positive");
        Program.check(spec, pace.inFlight >= 0, "--inflight", "must be positive");
        Program.check(spec, connections >= 0, "--connections", "must be positive");
        Program.check(spec, payloadBytes >= 0, "--payload", "must not be negative");
        Program.check(spec, seconds > 0 && warmUpSeconds >= 0, "--seconds, --warm-up", "must be a number of seconds");
        final boolean isOpen = pace.rate > 0;
        final int inFlight = isOpen ? 0 : pace.inFlight == 0 ? 1024 : pace.inFlight;
        final int pipes = connections > 0 ? connections : isOpen || inFlight <= CONNECTIONS ? 1 : CONNECTIONS;
        Program.check(
                spec, isOpen || inFlight % pipes == 0, "--inflight", "must be a multiple of the connections, " + pipes);
        final LoadResult result;
        if (servers.isEmpty()) {
            try (LocalCluster cluster = LocalCluster.launch(MEMBERS, "--durability=" + durability)) {
                result = run(cluster.addresses(), Access.ANONYMOUS, inFlight, pipes);
            }
        } else {
            result = run(servers.stream().map(this::address).toList(), access(), inFlight, pipes);
        }
        print(result, inFlight, pipes);
        return 0;
    }

    private Access access() {
        try {
            return AccessOptions.of(
                            AccessFlags.given(spec.commandLine().getParseResult()),
                            System.getenv(),
                            PasswordPrompt::ask)
                    .access();
        } catch (final IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), e.getMessage(), e);
        }
    }

    private LoadResult run(
            final List<InetSocketAddress> members, final Access access, final int inFlight, final int pipes)
            throws IOException {
        final long warmUpNs = (long) (warmUpSeconds * TimeUnit.SECONDS.toNanos(1));
        final long measureNs = (long) (seconds * TimeUnit.SECONDS.toNanos(1));
        if (inFlight == 0) {
            try (OpenLoop load = new OpenLoop(members, access, pipes, payloadBytes)) {
                return load.run(pace.rate, warmUpNs, measureNs);
            }
        }
        final InetSocketAddress leader = NodeQuery.findLeaderPatiently(members, access);
        if (leader == null) {
            throw new IOException("none of " + members + " is the leader");
        }
        try (ClosedLoop load = new ClosedLoop(leader, access, pipes, inFlight, Append.of(payloadBytes))) {
            return load.run(warmUpNs, measureNs);
        }
    }

    private void print(final LoadResult result, final int inFlight, final int pipes) {
        if (json) {
            System.out.println(String.format(
                    Locale.ROOT,
                    "{\"rate\":%s,\"inFlight\":%d,\"connections\":%d,\"payloadBytes\":%d,%s}",
                    inFlight == 0 ? Double.toString(pace.rate) : "null",
                    inFlight,
                    pipes,
                    payloadBytes,
                    result.json()));
        } else {
            System.out.println(result.text());
        }
    }

    private InetSocketAddress address(final String server) {
        final HostPort address = HostPort.parse(server);
        if (address == null) {
            throw new ParameterException(spec.commandLine(), "--servers '" + server + "' must be " + HostPort.EXPECTED);
        }
        return new InetSocketAddress(address.host(), address.port());
    }
}
