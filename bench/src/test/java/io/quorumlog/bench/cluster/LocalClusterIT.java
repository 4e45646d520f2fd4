package io.quorumlog.bench.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@NullMarked
final class LocalClusterIT {
    @Test
    void reportOutlivesTheClusterAndHasEachMembersStatusAndLog() throws IOException {
        final Path file;
        try (LocalCluster cluster = LocalCluster.launch(3)) {
            cluster.pause(1);
            cluster.kill(2);
            cluster.process(2).onExit().join();
            file = cluster.saveReport("what failed");
        }
        final String report = Files.readString(file);
        Files.delete(file);

        assertTrue(
                report.matches("(?s)what failed\n"
                        + ".*STATUS of node 1 .*is frozen\n---- log of node 1\n.*term=.*"
                        + "STATUS of node 2 .*has ended\n---- log of node 2\n.*term=.*"
                        + "STATUS of node 3 .*node_id:3.*---- log of node 3\n.*term=.*"),
                report);
    }
}
