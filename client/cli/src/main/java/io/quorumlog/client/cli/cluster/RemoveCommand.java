package io.quorumlog.client.cli.cluster;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.cli.members.MemberList;
import io.quorumlog.client.cli.members.MembershipChange;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/**
 * {@code remove}: removes a member, or cancels an unfinished {@code add}. The result is recorded last, so that an
 * interrupted {@code remove} can be repeated.
 */
record RemoveCommand(DataDirectory data, Environment environment, Terminal terminal) {
    void run(Topology topology, int id) throws IOException, InterruptedException {
        NodeSignals node = NodeSignals.of(data, List.of(id));
        if (!topology.ids().contains(id)) {
            finish(node, topology, "Node " + id + " was already removed.");
            return;
        }
        if (topology.joiningId() != 0 && topology.joiningId() != id) {
            throw CommandException.failure(topology.describeUnfinishedAdd());
        }
        try (QuorumLogClient client = ClusterClient.open(topology, data, environment)) {
            Map<String, String> status = ClusterClient.leaderStatus(client);
            if (id == topology.joiningId() && !status.containsKey("member_" + id)) {
                boolean isChanged =
                        !status.getOrDefault("membership_index", "0").equals("0");
                Topology next = isChanged ? topology.afterRemoval(id) : topology.afterCancelledJoin();
                finish(node, next, "Node " + id + " was removed.");
                return;
            }
            MemberList members = MembershipChange.remove(client, id).await(progress -> {});
            if (!node.isAnyPaused() && !node.awaitExit().isEmpty()) {
                terminal.warn("node " + id + " did not stop by itself within " + NodeSignals.STOP_TIMEOUT_S + " s");
            }
            // Another command may have changed the file meanwhile.
            finish(node, data.readTopology().orElse(topology).afterRemoval(id), "Node " + id + " was removed.");
            members.warning().ifPresent(terminal::warn);
        }
    }

    private void finish(NodeSignals node, Topology next, String result) throws IOException, InterruptedException {
        node.terminateOrFail();
        data.writeTopology(next);
        terminal.out().println(result + " " + next.describeMembers());
    }
}
