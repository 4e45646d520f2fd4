package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Real nodes with the default settings gather interleaved streams, whose first messages release 0.4 has stored. Their disks are mounted, because a low one would pause that. */
@Tag("faults")
final class GatheringIT {
    private static final int STREAMS = 500;
    private static final int MESSAGES = 100;
    private static final int STORED_MESSAGES = 4;
    private static final int DISK_MIB = 2048;

    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(3);

    @RegisterExtension
    final ProcessCluster restored = new ProcessCluster(1);

    @Test
    void packsSurviveKillsABackupAndTheOfflineTools() throws IOException {
        StoredRelease.V0_4.data("scattered").unpackInto(cluster);
        for (int id = 1; id <= 3; id++) {
            final Path stored = cluster.dataDir(id);
            cluster.mountDisk(id, TestDisk.Kind.TMPFS, DISK_MIB);
            Commands.check("cp", "-r", stored.toString(), cluster.dataDir(id).toString());
        }
        cluster.setting("gathering", "on");
        cluster.startAll();
        cluster.awaitAllFollow();
        final int first = cluster.awaitLeader();
        fill(first, STORED_MESSAGES + 1, MESSAGES);

        ProcessCluster.untilTrue("the first pack", () -> cluster.figure(first, "gathered_messages_total") > 0);
        cluster.kill(first);
        cluster.start(first);
        ProcessCluster.untilTrue(
                "the end of gathering",
                () -> "idle".equals(cluster.status(cluster.awaitLeader()).get("gathering")));

        IntStream.rangeClosed(1, 3).forEach(id -> assertStreams(cluster, id));
        final String backup = cluster.directory().resolve("backup").toString();
        ToolRun.client(cluster, "", "backup", backup).expect(0, "000001-");
        final int last = cluster.awaitLeader();
        cluster.killAll();
        final String found = STREAMS * MESSAGES + " live messages, all found";
        ToolRun.offline(cluster, last, "--verify").expect(0, found);

        final List<String> arguments = new ArrayList<>(restored.arguments(1));
        arguments.addAll(List.of("--restore", backup));
        ToolRun.run(restored, Version.TODAY.script("node", arguments), "").expect(0, STREAMS * MESSAGES + " messages");
        ToolRun.offline(restored, 1, "--verify").expect(0, found);
        final long packed = ToolRun.offline(restored, 1, "--dump", "1", "999999999")
                .output()
                .lines()
                .filter(line -> line.contains("Z pack "))
                .mapToLong(line -> line.split("\\*2", -1).length - 1)
                .sum();
        assertEquals(STREAMS * MESSAGES, packed, "each message is in one pack");
        restored.startAll();
        assertStreams(restored, restored.awaitLeader());
    }

    private void fill(final int leader, final int from, final int to) {
        try (RespClient client = cluster.client(leader)) {
            for (int id = from; id <= to; id++) {
                for (int stream = 0; stream < STREAMS; stream++) {
                    client.send("XADD", "s" + stream, id, "f", stream + "." + id);
                }
                for (int stream = 0; stream < STREAMS; stream++) {
                    assertEquals(id + "-0", client.receive());
                }
            }
        }
    }

    private static void assertStreams(final ProcessCluster nodes, final int id) {
        try (RespClient client = nodes.client(id)) {
            IntStream.range(0, STREAMS)
                    .forEach(stream -> assertEquals(
                            IntStream.rangeClosed(1, MESSAGES)
                                    .mapToObj(ms -> List.of(ms + "-0", List.of("f", stream + "." + ms)))
                                    .toList(),
                            client.call("XRANGE", "s" + stream, "-", "+")));
        }
    }
}
