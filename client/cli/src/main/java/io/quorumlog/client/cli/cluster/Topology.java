package io.quorumlog.client.cli.cluster;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The size of a cluster and the ports of its first node. Each further node has the next two ports. */
record Topology(int nodes, int firstClientPort, int firstPeerPort) {
    static final String HOST = "127.0.0.1";
    static final int MAX_NODES = 9;
    static final int MAX_PORT = 65_535;
    static final Topology DEFAULT = new Topology(3, 6500, 5500);

    static List<Integer> allPossibleIds() {
        return IntStream.rangeClosed(1, MAX_NODES).boxed().toList();
    }

    List<Integer> ids() {
        return allPossibleIds().subList(0, nodes);
    }

    int clientPort(int id) {
        return firstClientPort + id - 1;
    }

    int peerPort(int id) {
        return firstPeerPort + id - 1;
    }

    boolean isPeerPort(int port) {
        return port >= firstPeerPort && port < firstPeerPort + nodes;
    }

    /** Returns the value of the daemon's {@code --cluster} flag. */
    String members() {
        return ids().stream()
                .map(id -> id + "=" + HOST + ":" + peerPort(id) + ":" + clientPort(id))
                .collect(Collectors.joining(","));
    }

    int parseId(String text) {
        if (!text.matches("[1-9]") || Integer.parseInt(text) > nodes) {
            throw CommandException.usage("ID=" + text + ": must be a whole number from 1 to " + nodes);
        }
        return Integer.parseInt(text);
    }
}
