package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.Level;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** With every read of a log file delayed by 50 ms, only reader threads read them. */
@Tag("slow")
final class SlowReadsIT {
    private static final int MESSAGES = 200;
    private static final String LARGE = "L".repeat(300_000);

    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(3);

    @Test
    void eventLoopNeverReadsAFile() throws IOException {
        final Path readers = cluster.directory().resolve("readers");
        final Map<String, String> environment =
                new HashMap<>(PreloadedLibrary.build("slow-reads", cluster.directory()));
        environment.put("SLOW_READS", readers.toString());
        IntStream.rangeClosed(1, 3).forEach(id -> cluster.start(id, environment));
        final int leader = cluster.awaitAllCount();
        cluster.awaitLevel(Level.NEWEST);
        final int lagging = cluster.follower(leader);
        cluster.kill(lagging);
        try (RespClient client = cluster.client(leader)) {
            client.call("XADD", "large", 1, "f", LARGE);
            for (int id = 1; id <= MESSAGES; id++) {
                client.call("XADD", "s", id, "f", id);
                client.call("XADD", "t", id, "f", id);
                client.call("APPEND", "x".repeat(100_000));
            }
            final long term = cluster.figure(leader, "term");
            Files.createFile(readers);

            client.call("XGROUP", "CREATE", "t", "g", 100);
            assertTrue(client.call("XREADGROUP", "GROUP", "g", "c", "COUNT", 40, "STREAMS", "t", ">")
                    .toString()
                    .endsWith("[f, 140]]]]]"));
            assertEquals(1L, client.call("XDEL", "t", 60));
            client.call("MULTI");
            client.call("XDEL", "t", 40, 170);
            assertEquals(List.of(2L), client.call("EXEC"));
            assertEquals(19L, client.call("XTRIM", "t", "MINID", 20));
            assertEquals(
                    IntStream.rangeClosed(1, MESSAGES)
                            .mapToObj(id -> List.of(id + "-0", List.of("f", "" + id)))
                            .toList(),
                    client.call("XRANGE", "s", "-", "+"));
            assertEquals(List.of(List.of("1-0", List.of("f", LARGE))), client.call("XRANGE", "large", "-", "+"));
            assertEquals(30, ((List<?>) client.call("READ", 0, "COUNT", 30)).size());
            cluster.start(lagging);
            cluster.awaitCommit(lagging, cluster.figure(leader, "commit_index"));

            assertEquals(term, cluster.term());
            assertEquals(Set.of("reader"), Set.copyOf(Files.readAllLines(readers)));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"zfs", "gvisor"})
    void searchOverLargeEntriesEndsWhereThePageCacheIsHidden(final String platform) throws IOException {
        final Path readers = cluster.directory().resolve("readers");
        final Map<String, String> environment =
                new HashMap<>(PreloadedLibrary.build("slow-reads", cluster.directory()));
        environment.putAll(Map.of("SLOW_READS", readers.toString(), "HIDDEN_CACHE", platform));
        IntStream.rangeClosed(1, 3).forEach(id -> cluster.start(id, environment));
        try (RespClient client = cluster.client(cluster.awaitAllCount())) {
            for (int i = 0; i < 100; i++) {
                client.call("APPEND", LARGE.repeat(3));
            }
            Files.createFile(readers);
            assertEquals(client.call("READ", 0, "COUNT", 1), client.call("READ", "@1", "COUNT", 1));
            final Set<String> threads = new HashSet<>(Files.readAllLines(readers));
            threads.remove("birth-note"); // It reads a record of each new file.
            assertEquals(Set.of("reader"), threads);
        }
    }
}
