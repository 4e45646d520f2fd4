package io.quorumlog.languages;

import static io.quorumlog.process.ProcessCluster.untilTrue;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.client.Entry;
import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.process.NetworkCluster;
import io.quorumlog.process.ProcessCluster;
import io.quorumlog.process.RespClient;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The consumers of {@code docs/develop/plain-log.md} get every entry once through faults. They run together, to share the waits. */
@Tag("faults")
final class ConsumerOutageIT {
    @RegisterExtension
    final NetworkCluster cluster = new NetworkCluster(3);

    private final List<NodeProxy> proxies = new ArrayList<>();
    private final Map<Library, RunningProgram> consumers = new EnumMap<>(Library.class);

    @AfterEach
    void endPrograms() {
        consumers.values().forEach(RunningProgram::close);
        proxies.forEach(NodeProxy::close);
    }

    @Test
    void consumersOutlastACutOffLeaderAFrozenOneAndAnOutage() throws IOException {
        cluster.startAll();
        cluster.lead(1); // The programs name this node first, so they also ask it for the leader.
        startConsumers();

        try (QuorumLogClient reader = QuorumLogClient.connect(cluster.clientAddress(1))) {
            final long last = reader.last();
            cluster.network().isolate(1);
            untilTrue(
                    "another leader",
                    () -> List.of("2", "3").contains(cluster.status(2).get("leader_id")));
            final long index = appendAndAwait("after the cut", consumers.keySet());
            untilTrue(
                    "a loop of reads to get the entry",
                    () -> reader.read(last + 1, 10, Duration.ofMillis(200)).stream()
                            .map(Entry::index)
                            .anyMatch(read -> read == index));
        }
        cluster.network().heal();

        final int frozen = cluster.awaitAllCount();
        cluster.pause(frozen);
        // The page says that node-redis may wait for a frozen node.
        appendAndAwait("after the freeze", EnumSet.complementOf(EnumSet.of(Library.NODE_REDIS)));
        cluster.resume(frozen);

        cluster.killAll();
        // Of all libraries, ours retries the longest before it reports an outage.
        consumers
                .get(Library.QUORUMLOG_CLIENT)
                .awaitLines(
                        "report of the outage",
                        lines -> lines.stream().anyMatch(line -> line.startsWith("retrying: ")));
        cluster.startAll();
        appendAndAwait("after the outage", consumers.keySet());

        final List<String> log =
                cluster.awaitEqualLogs().stream().map(ConsumerOutageIT::line).toList();
        consumers.forEach((library, consumer) -> assertEquals(
                log,
                consumer.lines().stream()
                        .filter(line -> line.startsWith("tail "))
                        .toList(),
                library.name()));
    }

    /** The programs look for the nodes on this machine, where proxies lead to them. */
    private void startConsumers() throws IOException {
        for (int id = 1; id <= cluster.size(); id++) {
            final int port = cluster.clientPort(id);
            final InetSocketAddress node =
                    new InetSocketAddress(cluster.clientAddress(id).split(":", -1)[0], port);
            proxies.add(new NodeProxy("127.0.0.1", port, node, request -> NodeProxy.Play.HAND_ON));
        }
        for (final Library library : Library.values()) {
            library.assume();
            final Path directory = Files.createDirectories(cluster.directory().resolve(library.name()));
            final RunningProgram consumer = library.start(directory, library.program(cluster));
            consumers.put(library, consumer);
            consumer.awaitLines("first entry", lines -> lines.stream().anyMatch(line -> line.startsWith("tail ")));
        }
    }

    private long appendAndAwait(final String payload, final Set<Library> libraries) {
        final long index = cluster.append(payload);
        final String line = "tail " + index + " " + payload;
        await().atMost(ProcessCluster.PATIENCE)
                .untilAsserted(() -> assertAll(libraries.stream().map(library -> () -> {
                    final List<String> lines = consumers.get(library).lines();
                    assertTrue(lines.contains(line), () -> library + " lacks '" + line + "': " + lines);
                })));
        return index;
    }

    private static String line(final RespClient.Entry entry) {
        return "tail " + entry.index() + " " + entry.payload();
    }
}
