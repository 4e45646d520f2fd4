package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.processes.NodeProcess;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A node on the platforms that {@code platform-limits.c} simulates. */
@Tag("slow")
final class PlatformLimitsIT {
    private static final String COPY = "data-dir is a copy";
    private static final String UNDETECTABLE = "a copy of data-dir can't be detected";

    private final List<String> appended = new ArrayList<>();

    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(1);

    /** Starts the node, appends an entry, and kills the node. Returns what it printed. */
    private String runOn(final String platform) {
        final Map<String, String> environment =
                new HashMap<>(PreloadedLibrary.build("platform-limits", cluster.directory()));
        environment.put("PLATFORM", platform);
        final NodeProcess node = cluster.start(1, environment);
        cluster.awaitLeader();
        appended.add("entry " + appended.size());
        cluster.append(appended.get(appended.size() - 1));
        assertEquals(
                appended,
                cluster.awaitEqualLogs().stream().map(RespClient.Entry::payload).toList());
        node.kill();
        return node.output();
    }

    private static void assertSays(final boolean expected, final String text, final String output) {
        assertEquals(expected, output.contains(text), output);
    }

    @Test
    void fallsBackToDirectWritesIfOnlyAnEmptyMadviseSucceeds() {
        cluster.setting("write-mode", "mapped");

        assertSays(true, "write-mode=direct reason=", runOn("gvisor"));
    }

    @Test
    void logFileWithCreationTimeZeroIsNoCopy() {
        assertSays(false, UNDETECTABLE, runOn("linux"));

        assertSays(false, COPY, runOn("btrfs"));
        assertSays(false, COPY, runOn("linux"));
    }

    @Test
    void runsOnAShareThatRefusesToSetTimes() {
        runOn("share");

        final String output = runOn("share");

        assertSays(true, UNDETECTABLE, output);
        assertSays(false, COPY, output);
    }

    @Test
    void detectsACopyWhereAnEarlyModificationTimeLowersTheCreationTime() {
        runOn("macos");
        assertSays(false, COPY, runOn("macos"));

        DirectoryCopy.of(cluster.dataDir(1)).replace();

        assertSays(true, COPY, runOn("macos"));
    }
}
