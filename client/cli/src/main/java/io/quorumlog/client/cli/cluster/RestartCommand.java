package io.quorumlog.client.cli.cluster;

import io.quorumlog.processes.OsProcess;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/** {@code restart}: stops a node if it runs, and starts it with its last settings. */
record RestartCommand(Installation installation, Environment environment, Terminal terminal) {
    int run(Topology topology, int id) throws IOException, InterruptedException {
        DataDirectory data = installation.data();
        NodeSignals node = NodeSignals.of(data, List.of(id));
        // If the settings can't be used, fail while the node still runs.
        new SavedSettings(data).checkRestorable(id, environment);
        node.terminateOrFail();
        OsProcess process = new NodeLauncher(installation, topology, environment, terminal).launch(id, true);
        new DaemonSettingsCheck(installation, environment, terminal).warn(topology);
        try (StartupWatch watch = new StartupWatch(Map.of(id, process), topology, data, environment, terminal)) {
            return watch.awaitRejoin() ? 0 : CommandException.FAILED;
        }
    }
}
