package io.quorumlog.client.cli.cluster;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.stream.Stream;

/** Checks the ports of nodes before they start. */
final class Ports {
    private Ports() {}

    static void checkFree(Topology topology, List<Integer> ids) {
        List<Integer> taken = of(topology, ids).filter(port -> !isFree(port)).toList();
        if (!taken.isEmpty()) {
            throw CommandException.failure(
                    "already in use by another process: port " + Topology.join(taken, " ") + " of " + Topology.HOST);
        }
    }

    /** The first start left room only for the nodes that it started. */
    static void checkRoomForJoiningNode(Topology topology) {
        int id = topology.joiningId();
        for (int port : of(topology, List.of(id)).toList()) {
            if (port > Topology.MAX_PORT || of(topology, topology.memberIds()).anyMatch(used -> used == port)) {
                throw CommandException.failure("node " + id + " would need port " + port + ", which "
                        + (port > Topology.MAX_PORT ? "is out of range" : "belongs to another node")
                        + "; this cluster needs other values of CLIENT_PORT and PEER_PORT to grow");
            }
        }
    }

    private static Stream<Integer> of(Topology topology, List<Integer> ids) {
        return ids.stream().flatMap(id -> Stream.of(topology.clientPort(id), topology.peerPort(id)));
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return true;
        } catch (IOException taken) {
            return false;
        }
    }
}
