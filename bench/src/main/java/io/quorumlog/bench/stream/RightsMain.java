package io.quorumlog.bench.stream;

import io.quorumlog.bench.ClientLoad;
import io.quorumlog.bench.Contender;
import io.quorumlog.bench.Experiment;
import io.quorumlog.bench.Program;
import io.quorumlog.bench.Sample;
import io.quorumlog.bench.Series;
import io.quorumlog.bench.cluster.LocalCluster;
import io.quorumlog.bench.load.Append;
import io.quorumlog.bench.load.ClosedLoop;
import io.quorumlog.client.internal.Access;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code scripts/bench rights}: what the role {@code streams} costs. */
@Command(
        name = "scripts/bench rights",
        description =
                "Sends pipelined XADD to three nodes with 1,000 users of ten patterns each, in turn as a user whose last pattern"
                        + " matches and as one with the role append.",
        sortOptions = false)
final class RightsMain implements Callable<Integer> {
    private static final int USERS = 1000;
    private static final int PATTERNS = 10;
    private static final String PASSWORD = "secret";
    private static final String HASH = "2bb80d537b1da3e38bd30361aa855686bde0eacd7162fef6a25fe97bf527a25b";
    private static final long TURN_NS = TimeUnit.MILLISECONDS.toNanos(100);

    @Option(names = "--pairs", paramLabel = "N", description = "default: ${DEFAULT-VALUE}")
    private int pairs = 150;

    private RightsMain() {}

    public static void main(final String[] arguments) {
        System.exit(Program.run("rights", new RightsMain(), arguments));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        final Path users = Files.createTempFile("quorumlog-users", "");
        Files.write(
                users,
                Stream.concat(
                                Stream.of("all append " + HASH),
                                IntStream.range(0, USERS).mapToObj(RightsMain::line))
                        .toList());
        try (LocalCluster cluster = LocalCluster.launch(
                        3, "--users", users.toString(), "--anonymous", "any", "--tls-peers", "off");
                ClosedLoop limited = connect(cluster, "service-0");
                ClosedLoop unlimited = connect(cluster, "all")) {
            final List<ProcessHandle> processes = cluster.processesFrom(cluster.awaitLeader());
            final List<Series> row = List.of(
                    new Series("streams", turnNs -> Sample.time(processes, () -> limited.burst(turnNs))),
                    new Series("append", turnNs -> Sample.time(processes, () -> unlimited.burst(turnNs))));
            new Experiment(Math.max(1, pairs), TURN_NS).run(pairs * TURN_NS, row);
            Series.printThroughput("XADD by role: " + ClientLoad.PIPELINES.title(), row);
        } finally {
            Files.delete(users);
        }
        return 0;
    }

    private static String line(final int user) {
        return "service-" + user + " streams " + HASH
                + IntStream.range(0, PATTERNS)
                        .mapToObj(i -> " add=service-" + user + ":events-" + i + ":*")
                        .collect(Collectors.joining());
    }

    private static ClosedLoop connect(final LocalCluster cluster, final String user) throws IOException {
        return new ClosedLoop(
                cluster.address(cluster.awaitLeader()),
                Access.ANONYMOUS.withUser(user, PASSWORD),
                ClientLoad.PIPELINES.writers(),
                ClientLoad.PIPELINES.inFlight(),
                Append.of(
                        Contender.PAYLOAD_BYTES,
                        2,
                        "XADD",
                        "service-0:events-" + (PATTERNS - 1) + ":orders",
                        "*",
                        "p"));
    }
}
