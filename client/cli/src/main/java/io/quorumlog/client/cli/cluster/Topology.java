package io.quorumlog.client.cli.cluster;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The nodes of a cluster, and the ports of node 1. Each further ID has the next two ports.
 *
 * @param memberIds in ascending order
 * @param joiningId the node of an unfinished {@code add}, which may or may not be a member yet; 0 if there is none
 * @param lastId the highest ID that was ever used
 * @param isChanged whether the cluster's log records a membership change
 */
record Topology(
        List<Integer> memberIds, int joiningId, int lastId, boolean isChanged, int firstClientPort, int firstPeerPort) {
    static final String HOST = "127.0.0.1";
    static final int MAX_NODES = 9;
    static final int MAX_ID = 99;
    static final int MAX_PORT = 65_535;
    static final Topology DEFAULT = new Topology(3, 6500, 5500);

    /** A new cluster. */
    Topology(int nodes, int firstClientPort, int firstPeerPort) {
        this(idsUpTo(nodes), 0, nodes, false, firstClientPort, firstPeerPort);
    }

    static List<Integer> idsUpTo(int lastId) {
        return IntStream.rangeClosed(1, lastId).boxed().toList();
    }

    /** Returns the IDs of the nodes that should run. */
    List<Integer> ids() {
        return joiningId == 0
                ? memberIds
                : Stream.concat(memberIds.stream(), Stream.of(joiningId)).toList();
    }

    int nodes() {
        return ids().size();
    }

    int clientPort(int id) {
        return firstClientPort + id - 1;
    }

    int peerPort(int id) {
        return firstPeerPort + id - 1;
    }

    boolean isPeerPort(int port) {
        return ids().contains(port - firstPeerPort + 1);
    }

    String clientAddress(int id) {
        return HOST + ":" + clientPort(id);
    }

    String peerAddress(int id) {
        return HOST + ":" + peerPort(id);
    }

    /** Returns all nodes in the syntax of the daemon's {@code --cluster} flag. */
    String members() {
        return describe(ids());
    }

    /**
     * Returns the flags that tell a node its cluster. Until an {@code add} has finished, the other nodes keep their
     * flags: these are right if the change never happens, and the log overrides them if it does.
     */
    String clusterFlags(int id) {
        boolean isJoining = id == joiningId;
        return "--cluster " + describe(isJoining ? ids() : memberIds) + (isJoining || isChanged ? " --join true" : "");
    }

    Topology withPorts(int clientPort, int peerPort) {
        return new Topology(memberIds, joiningId, lastId, isChanged, clientPort, peerPort);
    }

    Topology withJoiningNode() {
        return new Topology(memberIds, lastId + 1, lastId + 1, isChanged, firstClientPort, firstPeerPort);
    }

    Topology afterJoin() {
        return new Topology(ids(), 0, lastId, true, firstClientPort, firstPeerPort);
    }

    /** The joining node never became a member. */
    Topology afterCancelledJoin() {
        return new Topology(memberIds, 0, lastId, isChanged, firstClientPort, firstPeerPort);
    }

    Topology afterRemoval(int id) {
        List<Integer> rest = memberIds.stream().filter(other -> other != id).toList();
        Topology next =
                new Topology(rest, id == joiningId ? 0 : joiningId, lastId, true, firstClientPort, firstPeerPort);
        // A cluster never removes its last voter, so the joining node has become one.
        return rest.isEmpty() ? next.afterJoin() : next;
    }

    /** Parses the ID of a current node. */
    int parseId(String text) {
        int id = parseUsedId(text);
        if (!ids().contains(id)) {
            throw CommandException.usage("ID=" + text + ": that node was removed; the nodes are " + join(ids(), ", "));
        }
        return id;
    }

    /** Parses the ID of a current or a removed node. */
    int parseUsedId(String text) {
        if (!text.matches("[1-9][0-9]?") || Integer.parseInt(text) > lastId) {
            throw CommandException.usage("ID=" + text + ": must be "
                    + (nodes() == lastId ? "a whole number from 1 to " + lastId : "one of " + join(ids(), ", ")));
        }
        return Integer.parseInt(text);
    }

    String describeMembers() {
        return (memberIds.size() == 1 ? "The only member is " : "The members are ") + join(memberIds, ", ") + ".";
    }

    String describeUnfinishedAdd() {
        return "adding node " + joiningId + " is unfinished: resume with scripts/cluster add, or cancel with"
                + " scripts/cluster remove " + joiningId;
    }

    static String join(List<Integer> numbers, String separator) {
        return numbers.stream().map(String::valueOf).collect(Collectors.joining(separator));
    }

    private String describe(List<Integer> ids) {
        return ids.stream()
                .map(id -> id + "=" + peerAddress(id) + ":" + clientPort(id))
                .collect(Collectors.joining(","));
    }
}
