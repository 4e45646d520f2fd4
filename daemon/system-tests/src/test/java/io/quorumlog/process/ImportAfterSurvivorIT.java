package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A {@code --writer} import in a cluster that was re-created from an older backup. */
@Tag("slow")
final class ImportAfterSurvivorIT {
    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(1);

    private ToolRun importLines(final List<String> lines) throws IOException {
        final String input = lines.stream().map(line -> "append " + line + "\n").collect(Collectors.joining());
        return ToolRun.client(cluster, input, "--writer", "import");
    }

    @Test
    void resumesAfterTheLastSurvivingLineAndRefusesOtherInput() throws IOException {
        final List<String> lines = IntStream.rangeClosed(1, 1000)
                .mapToObj(i -> i % 100 == 0 ? "" : "line " + i)
                .toList();
        cluster.startAll();
        final String clusterId = cluster.status(1).get("cluster_id");
        importLines(lines.subList(0, 600)).expect(0, "");
        final DirectoryCopy backup = DirectoryCopy.of(cluster.dataDir(1));
        importLines(lines).expect(0, "resuming after line 600");
        cluster.kill(1);
        backup.replace();
        ToolRun.offline(cluster, 1, "--survivor", "--cluster-id", clusterId).expect(0, "recreated");
        cluster.startAll();

        importLines(lines.subList(0, 599)).expect(1, "this input has only 599");
        importLines(lines.subList(1, 1000)).expect(1, "differs from this input");
        importLines(lines).expect(0, "resuming after line 600");
        importLines(lines).expect(0, "resuming after line 1000");

        assertEquals(
                lines,
                cluster.awaitEqualLogs().stream().map(RespClient.Entry::payload).toList());
    }
}
