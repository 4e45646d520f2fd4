package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Nodes on a system whose C library has less than Linux', such as a Mac's. */
@Tag("slow")
final class SmallLibraryIT {
    private static final int LARGE_ENTRIES = 150;
    /** Of a node with Linux' own library some 90 MiB are resident, with this one 150. */
    private static final long MOST_RESIDENT_KIB = 200 << 10;

    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(3);

    @Test
    void logIsWholeAndMemoryBoundedWithoutTheSystemsHelp() {
        final Map<String, String> environment = PreloadedLibrary.build("small-libc", cluster.directory());
        startAll(environment);

        // The entries are counted, so no append may time out and be replaced by another.
        final String padding = "/" + "x".repeat((1 << 20) - 16);
        try (RespClient client = cluster.client(cluster.awaitLeader())) {
            for (int i = 0; i < LARGE_ENTRIES; i++) {
                assertInstanceOf(Long.class, client.call("APPEND", i + padding));
            }
        }
        final long last = cluster.append("the last one");
        for (int id = 1; id <= 3; id++) {
            cluster.awaitCommit(id, last);
            final long residentKib = cluster.node(id).residentKib();
            assertTrue(residentKib < MOST_RESIDENT_KIB, "node " + id + ": " + residentKib + " KiB resident");
        }
        cluster.killAll();
        startAll(environment);

        final List<RespClient.Entry> entries = cluster.awaitEqualLogs();
        for (int id = 1; id <= 3; id++) {
            final String output = cluster.node(id).output();
            assertTrue(output.contains("reports file creation times"), output);
            assertFalse(output.contains("data-dir is a copy"), output);
        }
        assertEquals(LARGE_ENTRIES + 1, entries.size());
        assertEquals(last, entries.get(LARGE_ENTRIES).index());
    }

    private void startAll(final Map<String, String> environment) {
        for (int id = 1; id <= 3; id++) {
            cluster.start(id, environment);
        }
        cluster.awaitAllCount();
    }
}
