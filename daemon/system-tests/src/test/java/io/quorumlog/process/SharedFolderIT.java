package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.processes.NodeProcess;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Data on a folder that another machine shares, whose file system does less than one of this machine. */
@Tag("slow")
final class SharedFolderIT {
    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(1);

    @Test
    void nodeRunsWhereNoDirectoryCanBeFlushedAndSaysSo() {
        final Map<String, String> folder = PreloadedLibrary.build("shared-folder", cluster.directory());
        final NodeProcess node = cluster.start(1, folder);
        cluster.awaitLeader();
        final long index = cluster.append("kept");

        assertEquals(0, node.terminate(), node::output);
        final List<String> warnings = node.endLines();
        assertEquals(1, warnings.size(), node::output);
        assertTrue(
                warnings.get(0).matches("\\S+Z WARN .*: its file system \\(\\w+\\) can't flush a directory: .*"),
                warnings.get(0));
        cluster.start(1, folder);
        cluster.awaitCommit(1, index);
        assertEquals("kept", cluster.awaitEqualLogs().get(0).payload());
    }

    @Test
    void nodeRefusesWhereNoFileCanBeLockedAndNamesTheFileSystem() {
        final Map<String, String> folder = new HashMap<>(PreloadedLibrary.build("shared-folder", cluster.directory()));
        folder.put("NO_LOCKS", "yes");
        final NodeProcess node = cluster.start(1, folder);

        assertEquals(1, node.awaitExit(), node::output);
        assertTrue(
                node.outputTail(1)
                        .matches("\\S+Z ERROR data directory " + cluster.dataDir(1)
                                + ": its file system \\(\\w+\\) can't lock a file \\(No locks available\\), .*"),
                node::output);
    }
}
