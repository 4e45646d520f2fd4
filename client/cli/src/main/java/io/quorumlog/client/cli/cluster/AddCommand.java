package io.quorumlog.client.cli.cluster;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.QuorumLogException;
import io.quorumlog.client.cli.members.MemberList;
import io.quorumlog.client.cli.members.MembershipChange;
import io.quorumlog.client.cli.members.Progress;
import io.quorumlog.processes.OsProcess;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/**
 * {@code add}: starts one more node, and waits until it votes. The node is recorded as joining before it starts, so that
 * the other commands manage it, and so that an interrupted {@code add} resumes with the same node.
 */
record AddCommand(Installation installation, Environment environment, Terminal terminal) {
    int run(Topology current) throws IOException, InterruptedException {
        DataDirectory data = installation.data();
        Topology topology = current.joiningId() == 0 ? recordNewNode(current) : current;
        int id = topology.joiningId();
        try {
            OsProcess process = startIfDown(topology);
            try (StartupWatch watch = new StartupWatch(Map.of(id, process), topology, data, environment, terminal)) {
                if (!watch.awaitResponse()) {
                    throw CommandException.failure("node " + id + " did not start");
                }
            }
            MemberList members = join(topology, process);
            // Another command may have changed the file meanwhile.
            Topology latest = data.readTopology().orElse(topology);
            Topology next = latest.joiningId() == id ? latest.afterJoin() : latest;
            data.writeTopology(next);
            terminal.out()
                    .println("Node " + id + " was added at " + next.clientAddress(id) + ". " + next.describeMembers());
            members.warning().ifPresent(terminal::warn);
        } catch (CommandException | QuorumLogException | MembershipChange.CancelledException e) {
            throw CommandException.failure(e.getMessage() + "; " + topology.describeUnfinishedAdd());
        }
        return terminal.out().checkError() ? CommandException.FAILED : 0;
    }

    /** Finds every problem that can be found before anything is written. */
    private Topology recordNewNode(Topology current) throws IOException, InterruptedException {
        if (current.nodes() == Topology.MAX_NODES) {
            throw CommandException.failure(
                    "the cluster already has " + Topology.MAX_NODES + " nodes, which is the maximum; remove one first");
        }
        if (current.lastId() == Topology.MAX_ID) {
            throw CommandException.failure(
                    "all IDs up to " + Topology.MAX_ID + " have been used; to start over, run scripts/cluster wipe");
        }
        Topology topology = current.withJoiningNode();
        Ports.checkRoomForJoiningNode(topology);
        try (QuorumLogClient client = ClusterClient.open(current, installation.data(), environment)) {
            ClusterClient.leaderStatus(client); // It fails unless there is a leader.
        }
        new DaemonSettingsCheck(installation, environment, terminal).validate(topology);
        Ports.checkFree(topology, List.of(topology.joiningId()));
        SavedSettings saved = new SavedSettings(installation.data());
        saved.checkRestorable(current.memberIds().get(0), environment);
        // Before the node is recorded, because from then on start and restart use these settings.
        saved.write(topology.joiningId(), saved.read(current.memberIds().get(0)).orElse(Map.of()));
        installation.data().writeTopology(topology);
        return topology;
    }

    private OsProcess startIfDown(Topology topology) throws IOException, InterruptedException {
        int id = topology.joiningId();
        OsProcess running =
                new NodeFinder(installation.data()).find(List.of(id)).get(id);
        return running != null
                ? running
                : new NodeLauncher(installation, topology, environment, terminal).launch(id, true);
    }

    private MemberList join(Topology topology, OsProcess process) throws IOException, InterruptedException {
        int id = topology.joiningId();
        DataDirectory data = installation.data();
        try (QuorumLogClient client = ClusterClient.open(topology, data, environment)) {
            ClusterClient.leaderStatus(client); // A paused node would not answer ADD for the whole timeout.
            return MembershipChange.add(client, id, topology.peerAddress(id), topology.clientAddress(id))
                    .await(progress -> report(id, progress), () -> {
                        if (!process.isRunning()) {
                            throw CommandException.failure("node " + id + " has exited; see " + data.log(id));
                        }
                    });
        }
    }

    private void report(int id, Progress progress) {
        // The usual text for this stage asks the user to start the node.
        terminal.err()
                .println(
                        progress.stage() == Progress.Stage.NOT_CONNECTED
                                ? "member " + id + " is not connected yet"
                                : progress.text());
    }
}
