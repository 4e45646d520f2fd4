package io.quorumlog.client.cli.cluster;

import io.quorumlog.processes.OsProcess;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What {@code start} was asked for, checked against the existing cluster. Making a plan changes nothing. */
record StartPlan(Topology topology, Map<Integer, OsProcess> running) {
    private static final int MAX_FIRST_PORT = Topology.MAX_PORT - Topology.MAX_NODES + 1;

    static StartPlan of(List<String> arguments, DataDirectory data, Environment environment)
            throws IOException, InterruptedException {
        Optional<Topology> existing = data.readTopology();
        Topology last = existing.orElse(Topology.DEFAULT);
        int nodes = arguments.isEmpty() ? last.nodes() : parseSize(arguments.get(0));
        if (existing.isPresent() && nodes != last.nodes()) {
            throw CommandException.failure(data.path() + " holds a cluster of " + last.nodes()
                    + " node(s); delete it with scripts/cluster wipe");
        }
        int clientPort = port(environment, "CLIENT_PORT", last.firstClientPort());
        int peerPort = port(environment, "PEER_PORT", last.firstPeerPort());
        String ports = "CLIENT_PORT=" + clientPort + " PEER_PORT=" + peerPort;
        boolean hasOtherPorts = clientPort != last.firstClientPort() || peerPort != last.firstPeerPort();
        if (Math.abs(clientPort - peerPort) < nodes) {
            throw CommandException.usage(ports + ": must be " + nodes + " or more apart");
        }
        if (hasOtherPorts && (last.isChanged() || last.joiningId() != 0)) {
            throw CommandException.failure(
                    ports + ": after add or remove, the log records the ports, so they must stay "
                            + last.firstClientPort() + " and " + last.firstPeerPort()
                            + "; to start over, run scripts/cluster wipe");
        }
        Topology topology =
                existing.isPresent() ? last.withPorts(clientPort, peerPort) : new Topology(nodes, clientPort, peerPort);
        Map<Integer, OsProcess> running = new NodeFinder(data).find(topology.ids());
        if (!running.isEmpty() && hasOtherPorts) {
            throw CommandException.failure(ports + ": the running nodes use " + last.firstClientPort() + " and "
                    + last.firstPeerPort() + "; stop them with scripts/cluster stop");
        }
        return new StartPlan(topology, running);
    }

    List<Integer> stoppedIds() {
        return topology.ids().stream().filter(id -> !running.containsKey(id)).toList();
    }

    private static int parseSize(String text) {
        if (!text.matches("[1-9]")) {
            throw CommandException.usage("N=" + text + ": must be a whole number from 1 to " + Topology.MAX_NODES);
        }
        return Integer.parseInt(text);
    }

    private static int port(Environment environment, String name, int fallback) {
        String text = environment.text(name).isEmpty() ? Integer.toString(fallback) : environment.text(name);
        if (!text.matches("[1-9][0-9]{0,4}") || Integer.parseInt(text) > MAX_FIRST_PORT) {
            throw CommandException.usage(name + "=" + text + ": must be a whole number from 1 to " + MAX_FIRST_PORT);
        }
        return Integer.parseInt(text);
    }
}
