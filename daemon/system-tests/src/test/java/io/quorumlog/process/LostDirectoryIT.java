package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Somebody moves or deletes the data of nodes that run. What they acknowledged afterwards would be found by nobody. */
@Tag("slow")
final class LostDirectoryIT {
    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(3);

    @Test
    void nodesWhoseDirectoriesWereMovedStopAndLoseNothing() throws IOException {
        cluster.startAll();
        try (AppendLoad load = new AppendLoad(cluster, 2)) {
            load.awaitMore(1_000);
            for (int id = 1; id <= 3; id++) {
                Files.move(cluster.dataDir(id), moved(id));
            }
            for (int id = 1; id <= 3; id++) {
                assertStopped(id, "its file LOCK is gone (no such file)");
                Files.move(moved(id), cluster.dataDir(id));
            }
            cluster.startAll();
            load.awaitMore(1_000);
            load.close();
            load.check(cluster.awaitEqualLogs());
        }
    }

    @Test
    void nodeStopsWhenAnotherDirectoryTakesThePlaceOfItsOwn() throws IOException {
        cluster.startAll();

        // Between these steps it would find no LOCK at all, and say that instead.
        cluster.pause(2);
        Files.move(cluster.dataDir(2), moved(2));
        Files.createDirectory(cluster.dataDir(2));
        Files.createFile(cluster.dataDir(2).resolve("LOCK"));
        cluster.resume(2);

        assertStopped(2, "it was replaced by another directory");
        cluster.append("the others go on");
    }

    private Path moved(final int id) {
        return cluster.directory().resolve("moved-" + id);
    }

    private void assertStopped(final int id, final String how) {
        assertEquals(1, cluster.node(id).awaitExit());
        final String last = cluster.node(id).outputTail(1);
        assertTrue(last.contains("data directory " + cluster.dataDir(id) + ": " + how), last);
    }
}
