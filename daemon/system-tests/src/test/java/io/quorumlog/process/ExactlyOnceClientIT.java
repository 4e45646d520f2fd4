package io.quorumlog.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorumlog.client.ConflictException;
import io.quorumlog.client.Entry;
import io.quorumlog.client.LogTail;
import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.WriterReplacedException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The Java client and the CLI append exactly once to a real cluster, whose leaders die. */
final class ExactlyOnceClientIT {
    private static final int BURST = 2_000;

    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(3).setting("durability", "page-cache");

    private int processes;

    private QuorumLogClient.Builder client() {
        return QuorumLogClient.builder().servers(cluster.servers()).timeout(ProcessCluster.PATIENCE);
    }

    private ClientProcess cli(final String... arguments) {
        final List<String> all = new ArrayList<>(
                List.of("--servers", cluster.servers(), "--timeout", "" + ProcessCluster.PATIENCE.toSeconds()));
        all.addAll(List.of(arguments));
        return new ClientProcess(
                "CLI", Version.TODAY.script("client", all), cluster.directory().resolve("cli-" + processes++));
    }

    private static byte[] bytes(final Object payload) {
        return payload.toString().getBytes(UTF_8);
    }

    private static List<String> numbers(final int count) {
        return IntStream.range(0, count).mapToObj(Integer::toString).toList();
    }

    @Test
    void pipelinedAppendsAndBatchesSurviveLeaderKills() {
        cluster.startAll();
        final List<CompletableFuture<List<Long>>> appends = new ArrayList<>();
        int count = 0;
        try (QuorumLogClient client = client().build()) {
            for (int round = 0; round < 2; round++) {
                final int leader = cluster.awaitLeader();
                for (int i = 0; i < BURST; i++) {
                    appends.add(
                            i % 10 == 0
                                    ? client.appendAllAsync(List.of(bytes(count++), bytes(count++)))
                                    : client.appendAsync(bytes(count++)).thenApply(List::of));
                }
                appends.get(round * BURST).join();
                cluster.kill(leader);
                appends.forEach(CompletableFuture::join);
                cluster.start(leader);
                cluster.awaitAllCount();
            }
        }

        final List<RespClient.Entry> log = cluster.awaitEqualLogs();
        assertEquals(numbers(count), log.stream().map(RespClient.Entry::payload).toList());
        assertEquals(
                log.stream().map(RespClient.Entry::index).toList(),
                appends.stream().flatMap(append -> append.join().stream()).toList());
    }

    @Test
    @Tag("slow")
    void namedWriterResumesAndShutsOutItsPredecessor() {
        cluster.startAll();
        try (QuorumLogClient first = client().writer("billing").build();
                QuorumLogClient second = client().writer("billing").build()) {
            final long index = first.append(1, bytes(0));
            final List<Long> batch = first.appendAllIf(2, index, List.of(bytes(1), bytes(2)));
            cluster.kill(cluster.awaitLeader());

            assertEquals(3, second.lastAppended());
            assertThrows(WriterReplacedException.class, () -> first.append(4, bytes("too late")));
            assertEquals(index, second.append(1, bytes(0)));
            assertEquals(batch, second.appendAllIf(2, index, List.of(bytes(1), bytes(2))));
            assertThrows(ConflictException.class, () -> second.appendIf(4, index, bytes("conflict")));
            assertEquals(OptionalLong.empty(), second.outcome(4));
            try (LogTail tail = second.tailFromEnd()) {
                final long last = second.append(5, bytes(3));

                assertEquals(last, tail.next(ProcessCluster.PATIENCE).index());
                assertEquals(last, second.lastFresh());
            }
            assertEquals(
                    numbers(4),
                    second.readFresh(0, 10).stream()
                            .map(entry -> new String(entry.payload(), UTF_8))
                            .toList());
        }
    }

    @Test
    @Tag("slow")
    void cliPipelineSurvivesALeaderKillAndReadsFromATimeOrTheEnd() {
        cluster.startAll();
        final List<String> indexes;
        try (ClientProcess cli = cli()) {
            final int leader = cluster.awaitLeader();
            cli.type("append 0");
            cli.awaitLine(1);
            for (int i = 1; i < BURST; i++) {
                cli.type("append " + i);
                if (i == BURST / 2) {
                    cluster.kill(leader);
                }
            }
            cli.end();
            indexes = cli.lines();
        }

        try (QuorumLogClient client = client().build();
                ClientProcess cli = cli("--raw")) {
            final List<Entry> log = client.readFresh(0, 2 * BURST);
            assertEquals(
                    numbers(BURST),
                    log.stream()
                            .map(entry -> new String(entry.payload(), UTF_8))
                            .toList());
            assertEquals(
                    indexes,
                    log.stream().map(entry -> Long.toString(entry.index())).toList());

            final long sinceMs = log.get(BURST - 1).timestampMs() + 1;
            ProcessCluster.untilTrue("a later timestamp", () -> System.currentTimeMillis() > sinceMs);
            client.append(bytes("a")); // One at a time, so that their indexes have gaps.
            client.append(bytes("b"));
            cli.type("read --last 3");
            cli.type("tail --since " + Instant.ofEpochMilli(sinceMs));
            cli.end();

            assertEquals(List.of("" + (BURST - 1), "a", "b", "a", "b"), cli.lines());
        }
    }
}
