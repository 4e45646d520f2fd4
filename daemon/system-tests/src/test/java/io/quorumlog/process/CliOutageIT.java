package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.Level;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** CLI commands that must wait for longer than their timeout. */
@Tag("slow")
final class CliOutageIT {
    /** Longer than the CLI's default timeout. */
    private static final Duration OUTAGE = Duration.ofSeconds(7);

    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(3).setting("election-timeout-ms", 1000);

    private ClientProcess cli(final String... words) {
        final List<String> arguments = Stream.concat(Stream.of("--servers", cluster.servers()), Stream.of(words))
                .toList();
        return new ClientProcess(
                words[0],
                Version.TODAY.script("client", arguments),
                cluster.directory().resolve(words[0]));
    }

    private void addMessage(final String id, final String value) {
        try (RespClient client = cluster.client(cluster.awaitLeader())) {
            assertEquals(id, client.call("XADD", "s", id, "f", value));
        }
    }

    @Test
    void tailsOutlastTheLossOfAMajority() {
        final int leader = cluster.startAll();
        cluster.awaitLevel(Level.OLDEST);
        addMessage("1-0", "before");
        try (ClientProcess stream = cli("xtail", "s", "0");
                ClientProcess all = cli("tail", "0", "all")) {
            final List<ClientProcess> tails = List.of(stream, all);
            tails.forEach(tail -> assertTrue(tail.awaitLine(1).endsWith("before"), tail::toString));

            cluster.kill(cluster.follower(leader));
            cluster.kill(leader);
            ProcessCluster.pass(OUTAGE);
            checkOnlyStaleReadsSucceed();
            cluster.start(leader);
            addMessage("2-0", "after");

            tails.forEach(tail -> assertTrue(tail.awaitLine(2).endsWith("after"), tail::toString));
        }
    }

    private void checkOnlyStaleReadsSucceed() {
        try (ClientProcess read = cli("read", "0", "all")) {
            final String errors = read.awaitFailure();
            assertTrue(errors.contains("add stale"), errors);
        }
        try (ClientProcess read = cli("read", "0", "all", "stale")) {
            assertTrue(read.awaitLine(1).endsWith("before"), read::toString);
        }
    }

    @Test
    void removeWaitsForTheLeadersRefusal() {
        final int leader = cluster.startAll();
        cluster.awaitLevel(Level.OLDEST);
        cluster.kill(cluster.follower(leader));

        try (ClientProcess remove = cli("remove", Integer.toString(cluster.follower(leader)))) {
            final String errors = remove.awaitFailure();
            assertTrue(errors.contains("majority"), errors);
        }
    }
}
