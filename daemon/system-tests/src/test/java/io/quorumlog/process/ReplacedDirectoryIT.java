package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The data directory of a running node is replaced by a link to a copy. Later appends would not be in that copy. */
@Tag("slow")
final class ReplacedDirectoryIT {
    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(1);

    @ParameterizedTest
    @ValueSource(strings = {"fsync", "page-cache"})
    void nothingIsAcknowledgedAfterTheSwap(final String durability) throws IOException {
        cluster.setting("durability", durability).startAll();
        final Path data = cluster.dataDir(1);
        final Path copy = cluster.directory().resolve("other-disk");
        final Path link = Files.createSymbolicLink(cluster.directory().resolve("link"), copy);
        Object reply;
        try (RespClient client = cluster.client(1)) {
            client.call("APPEND", "before");
            Commands.check("cp", "-a", data.toString(), copy.toString());
            Files.move(data, cluster.directory().resolve("old"));
            Files.move(link, data);
            reply = client.call("APPEND", "after");
        } catch (final UncheckedIOException stopped) {
            reply = stopped;
        }

        assertFalse(reply instanceof Long, "acknowledged: " + reply);
        assertEquals(1, cluster.node(1).awaitExit());
        assertTrue(
                cluster.node(1).outputTail(1).endsWith("has stopped acknowledging entries"), cluster.node(1)::output);
    }
}
