package io.quorumlog.client.cli.cluster;

import io.quorumlog.processes.OsProcess;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;

/** {@code start}: starts the nodes that do not run, and waits for a leader. */
record StartCommand(Installation installation, Environment environment, Terminal terminal) {
    int run(List<String> arguments) throws IOException, InterruptedException {
        DataDirectory data = installation.data();
        StartPlan plan = StartPlan.of(arguments, data, environment);
        Topology topology = plan.topology();
        Map<Integer, OsProcess> processes = new TreeMap<>(plan.running());
        if (!plan.stoppedIds().isEmpty()) {
            check(plan);
            data.writeTopology(topology);
            NodeLauncher launcher = new NodeLauncher(installation, topology, environment, terminal);
            boolean restoreSettings = !plan.running().isEmpty();
            for (int id : plan.stoppedIds()) {
                processes.put(id, launcher.launch(id, restoreSettings));
            }
        }
        try (StartupWatch watch = new StartupWatch(processes, topology, data, environment, terminal)) {
            OptionalInt leader = watch.awaitLeader();
            if (leader.isEmpty()) {
                return CommandException.FAILED;
            }
            printSummary(plan, leader.getAsInt());
        }
        return terminal.out().checkError() ? CommandException.FAILED : 0;
    }

    /** Finds every problem that can be found before anything is written. */
    private void check(StartPlan plan) throws IOException, InterruptedException {
        Topology topology = plan.topology();
        new DaemonSettingsCheck(installation, environment, terminal).validate(topology);
        Ports.checkFree(topology, plan.stoppedIds());
        SavedSettings saved = new SavedSettings(installation.data());
        if (plan.running().isEmpty()) {
            plan.stoppedIds().forEach(saved::read);
        } else {
            plan.stoppedIds().forEach(id -> saved.checkRestorable(id, environment));
        }
    }

    private void printSummary(StartPlan plan, int leader) throws IOException {
        // A node that was removed while it was down may have learned of it just now.
        Topology topology = installation.data().readTopology().orElse(plan.topology());
        List<String> addresses =
                topology.ids().stream().map(topology::clientAddress).toList();
        // The client needs no flag for the default ports.
        String client = topology.firstClientPort() == Topology.DEFAULT.firstClientPort()
                ? "scripts/client"
                : "scripts/client --servers " + String.join(",", addresses);
        PrintStream out = terminal.out();
        // Scripts read the leader from this line, so its wording is fixed.
        out.println(topology.nodes() + " node(s) " + (plan.stoppedIds().isEmpty() ? "ran already" : "run") + ", node "
                + leader + " leads. Clients connect to:");
        addresses.forEach(address -> out.println("  " + address));
        out.println("Next, try:");
        out.println("  " + client + " append hello    # append an entry to the plain log");
        out.println("  " + client + " tail 0          # follow the plain log until Ctrl-C");
        out.println("  " + client + " xadd demo '*' text hello");
        out.println("  " + client + " xrange demo");
        out.println("  " + client + " web             # open the web console");
        out.println("To stop this cluster and delete its data, run: scripts/cluster wipe");
    }
}
