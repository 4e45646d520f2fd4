package io.quorumlog.client.cli.cluster;

import io.quorumlog.processes.OsProcess;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** {@code status}: prints one line per node. A dash stands for an unknown value. */
record StatusCommand(DataDirectory data, Environment environment, Terminal terminal) {
    private record Report(String line, Optional<String> refusal) {}

    void run() throws IOException, InterruptedException {
        Topology topology = data.readTopology().orElse(null);
        if (topology == null) {
            terminal.err().println(data.noClusterMessage());
            return;
        }
        Map<Integer, OsProcess> running = new NodeFinder(data).find(topology.ids());
        // One thread per node, so that the timeouts of unresponsive nodes do not add up.
        List<CompletableFuture<Report>> reports = new ArrayList<>();
        for (int id : topology.ids()) {
            reports.add(CompletableFuture.supplyAsync(
                    () -> query(topology, id, running.get(id)), task -> new Thread(task).start()));
        }
        reports.forEach(report -> terminal.out().println(report.join().line()));
        reports.stream()
                .flatMap(report -> report.join().refusal().stream())
                .findFirst()
                .ifPresent(terminal::warn);
    }

    private Report query(Topology topology, int id, @Nullable OsProcess process) {
        try (NodeProbe probe = NodeProbe.of(id, topology, data, environment)) {
            Map<String, String> status = process == null ? Map.of() : probe.status();
            String line = id
                    + (process != null && process.isRunning() ? " up pid=" + process.pid() : " down pid=-")
                    + " role=" + status.getOrDefault("role", "-")
                    + " term=" + status.getOrDefault("term", "-")
                    + " commit_index=" + status.getOrDefault("commit_index", "-")
                    + " leader=" + status.getOrDefault("leader_id", "-");
            return new Report(line, probe.refusal());
        }
    }
}
