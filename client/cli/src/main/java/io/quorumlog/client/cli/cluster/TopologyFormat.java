package io.quorumlog.client.cli.cluster;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The text of {@code data/cluster}, which {@code scripts/client} and the web console also read. It has the keys {@code
 * nodes}, {@code client_port} and {@code peer_port}; {@code last_id} once it differs from the number of members or they
 * have changed; {@code members} once they have changed; and {@code joining} during an {@code add}.
 */
final class TopologyFormat {
    private static final String ID = "[1-9][0-9]?";

    private TopologyFormat() {}

    static String format(Topology topology) {
        int members = topology.memberIds().size();
        return "nodes=" + members + "\nclient_port=" + topology.firstClientPort() + "\npeer_port="
                + topology.firstPeerPort() + "\n"
                + (topology.isChanged() || topology.lastId() != members ? "last_id=" + topology.lastId() + "\n" : "")
                + (topology.isChanged() ? "members=" + Topology.join(topology.memberIds(), " ") + "\n" : "")
                + (topology.joiningId() != 0 ? "joining=" + topology.joiningId() + "\n" : "");
    }

    /** @throws CommandException that names the file, if the text is malformed */
    static Topology parse(String text, Path file) {
        Map<String, String> values = new HashMap<>();
        String[] lines = text.split("\n", -1);
        // A last line without a line feed is incomplete.
        for (int i = 0; i < lines.length - 1; i++) {
            String[] parts = lines[i].split("=", 2);
            values.put(parts[0], parts.length == 2 ? parts[1] : "");
        }
        String nodes = values.getOrDefault("nodes", "");
        String clientPort = values.getOrDefault("client_port", Integer.toString(Topology.DEFAULT.firstClientPort()));
        String peerPort = values.getOrDefault("peer_port", Integer.toString(Topology.DEFAULT.firstPeerPort()));
        if (!(nodes + " " + clientPort + " " + peerPort).matches("[1-9]( [1-9][0-9]{0,4}){2}")) {
            throw CommandException.failure(
                    file + " is malformed; delete it, and start with the same ports and number of nodes as before");
        }
        Topology first =
                new Topology(Integer.parseInt(nodes), Integer.parseInt(clientPort), Integer.parseInt(peerPort));
        return withChanges(first, values, file);
    }

    private static Topology withChanges(Topology first, Map<String, String> values, Path file) {
        String members = values.getOrDefault("members", Topology.join(first.ids(), " "));
        String joining = values.getOrDefault("joining", "0");
        String lastId = values.getOrDefault("last_id", Integer.toString(first.lastId()));
        if (members.matches(ID + "( " + ID + "){0,8}") && joining.matches("0|" + ID) && lastId.matches(ID)) {
            Topology topology = new Topology(
                    Arrays.stream(members.split(" ", -1)).map(Integer::valueOf).toList(),
                    Integer.parseInt(joining),
                    Integer.parseInt(lastId),
                    values.containsKey("members"),
                    first.firstClientPort(),
                    first.firstPeerPort());
            List<Integer> valid = Topology.idsUpTo(topology.lastId()).stream()
                    .filter(topology.ids()::contains)
                    .toList();
            if (valid.equals(topology.ids())) {
                return topology;
            }
        }
        throw CommandException.failure(file + " is malformed; members must list the IDs in ascending order, separated"
                + " by spaces, and last_id must be the highest ID that was ever used");
    }
}
