package io.quorumlog.client.cli.cluster;

import io.quorumlog.client.internal.Deadlines;
import io.quorumlog.processes.OsProcess;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Predicate;

/** Waits until started nodes are ready, and reports those that exit instead. */
final class StartupWatch implements AutoCloseable {
    private static final int TIMEOUT_S = 60;
    /** How long a restarted node may take to learn the leader. Without a majority there is none. */
    private static final Duration FOLLOW_TIMEOUT = Duration.ofSeconds(5);

    private static final int POLL_MS = 25;
    private static final int LOG_TAIL_BYTES = 1 << 16;

    private record Node(int id, OsProcess process, NodeProbe probe) {}

    private final Topology topology;
    private final DataDirectory data;
    private final Terminal terminal;
    private final List<Node> nodes;
    private final long deadlineNs = Deadlines.after(Duration.ofSeconds(TIMEOUT_S));

    StartupWatch(
            Map<Integer, OsProcess> processes,
            Topology topology,
            DataDirectory data,
            Environment environment,
            Terminal terminal) {
        this.topology = topology;
        this.data = data;
        this.terminal = terminal;
        this.nodes = processes.entrySet().stream()
                .map(node -> new Node(
                        node.getKey(), node.getValue(), NodeProbe.of(node.getKey(), topology, data, environment)))
                .toList();
    }

    /**
     * Waits for a leader that has committed, and then for all nodes that are not paused, since clients get the
     * addresses of all. None may still be blank, or the first failure that the user tries would stop the cluster.
     * Returns the leader's ID, or nothing if a node has exited.
     */
    OptionalInt awaitLeader() throws InterruptedException {
        OptionalInt leader = OptionalInt.empty();
        while (!isPast(deadlineNs)) {
            if (reportExited(node -> !data.isRemoved(node.id()))) {
                return OptionalInt.empty();
            }
            if (leader.isEmpty()) {
                leader = nodes.stream()
                        .filter(node -> node.probe().isLeader())
                        .mapToInt(Node::id)
                        .findFirst();
            }
            if (leader.isEmpty()) {
                failIfAllRefuse();
            } else if (firstUnready().isEmpty()) {
                return leader;
            }
            Thread.sleep(POLL_MS);
        }
        if (leader.isEmpty()) {
            throw CommandException.failure(
                    "no leader within " + TIMEOUT_S + " s; see data/node-*/node.log and scripts/cluster status");
        }
        Optional<Node> unready = firstUnready();
        if (unready.isPresent()) {
            int id = unready.get().id();
            throw CommandException.failure("node " + id + " is still starting or copying the log after " + TIMEOUT_S
                    + " s; run scripts/cluster start again to keep waiting, or see " + data.log(id));
        }
        return leader;
    }

    /** A node whose addition was interrupted stays blank until {@code add} runs again. */
    private Optional<Node> firstUnready() {
        return nodes.stream()
                .filter(node -> !node.process().isPaused() && !data.isRemoved(node.id()))
                .filter(node ->
                        node.id() != topology.joiningId() && !node.probe().isReady())
                .findFirst();
    }

    /** Waits until the only watched node responds, and briefly until it knows a leader. Returns false if it exits. */
    boolean awaitRejoin() throws InterruptedException {
        return awaitNode(FOLLOW_TIMEOUT);
    }

    /** Waits until the only watched node responds. Returns false if it exits. */
    boolean awaitResponse() throws InterruptedException {
        return awaitNode(Duration.ZERO);
    }

    private boolean awaitNode(Duration followTimeout) throws InterruptedException {
        Node node = nodes.get(0);
        boolean hasResponded = false;
        long endNs = deadlineNs;
        while (!isPast(endNs)) {
            if (reportExited(any -> true)) {
                return false;
            }
            Map<String, String> status = node.probe().status();
            Optional<String> refusal = node.probe().refusal();
            if (refusal.isPresent()) {
                terminal.warn(refusal.get());
                return true;
            }
            if (!status.isEmpty()) {
                if (!"0".equals(status.get("leader_id"))) {
                    return true;
                }
                hasResponded = true;
                endNs = Deadlines.earlier(endNs, Deadlines.after(followTimeout));
            }
            Thread.sleep(POLL_MS);
        }
        if (!hasResponded) {
            throw CommandException.failure(
                    "node " + node.id() + " did not respond within " + TIMEOUT_S + " s; see " + data.log(node.id()));
        }
        return true;
    }

    private void failIfAllRefuse() {
        Optional<String> reason = Optional.empty();
        for (Node node : nodes) {
            if (node.probe().refusal().isPresent()) {
                reason = node.probe().refusal();
            } else if (!node.process().isPaused()) {
                return;
            }
        }
        if (reason.isPresent()) {
            throw CommandException.failure(
                    nodes.size() + " node(s) running, but the leader can't be determined: " + reason.get());
        }
    }

    private boolean reportExited(Predicate<Node> isUnexpected) {
        List<Node> exited = nodes.stream()
                .filter(node -> !node.process().isRunning() && isUnexpected.test(node))
                .toList();
        exited.forEach(node -> terminal.warnRaw("node " + node.id() + " has exited: " + lastLogLine(node.id())));
        return !exited.isEmpty();
    }

    private String lastLogLine(int id) {
        try (RandomAccessFile log = new RandomAccessFile(data.log(id).toFile(), "r")) {
            long length = log.length();
            byte[] tail = new byte[(int) Math.min(length, LOG_TAIL_BYTES)];
            log.seek(length - tail.length);
            log.readFully(tail);
            String text = new String(tail, StandardCharsets.ISO_8859_1);
            int end = text.endsWith("\n") ? text.length() - 1 : text.length();
            return text.substring(text.lastIndexOf('\n', end - 1) + 1, end);
        } catch (IOException noLog) {
            return "";
        }
    }

    private static boolean isPast(long timeNs) {
        return System.nanoTime() - timeNs >= 0;
    }

    @Override
    public void close() {
        nodes.forEach(node -> node.probe().close());
    }
}
