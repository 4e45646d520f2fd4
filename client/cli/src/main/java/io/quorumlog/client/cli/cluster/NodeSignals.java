package io.quorumlog.client.cli.cluster;

import io.quorumlog.processes.OsProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Signals a set of nodes and waits for them to exit. Their processes are found once, since their files may vanish. */
final class NodeSignals {
    static final int STOP_TIMEOUT_S = 15;

    private static final int POLL_MS = 20;

    private final DataDirectory data;
    private final List<Integer> ids;
    private final Map<Integer, OsProcess> running;

    private NodeSignals(DataDirectory data, List<Integer> ids, Map<Integer, OsProcess> running) {
        this.data = data;
        this.ids = ids;
        this.running = running;
    }

    /** Fails at once if one of the nodes belongs to another user, because no signal would reach it. */
    static NodeSignals of(DataDirectory data, List<Integer> ids) throws IOException, InterruptedException {
        Map<Integer, OsProcess> running = new NodeFinder(data).find(ids);
        List<String> foreign = new ArrayList<>();
        for (Map.Entry<Integer, OsProcess> node : running.entrySet()) {
            OsProcess process = node.getValue();
            if (!process.signal("0") && process.isRunning()) {
                foreign.add("node " + node.getKey() + " (process " + process.pid() + ") of user " + process.user());
            }
        }
        if (!foreign.isEmpty()) {
            throw CommandException.failure(
                    "owned by another user, so only that user or root can do this: " + String.join(", ", foreign));
        }
        return new NodeSignals(data, ids, running);
    }

    /** Stops every node of the cluster, even if it was removed or the file that lists the nodes was deleted. */
    static void stopAll(DataDirectory data) throws IOException, InterruptedException {
        int lastId = data.readTopology().map(Topology::lastId).orElse(Topology.MAX_ID);
        List<Integer> left = of(data, Topology.idsUpTo(lastId)).terminate();
        if (!left.isEmpty()) {
            throw CommandException.failure("still running after " + STOP_TIMEOUT_S + " s: node "
                    + Topology.join(left, " ")
                    + "; force it to stop with scripts/cluster kill ID");
        }
    }

    boolean isAnyRunning() {
        return !running.isEmpty();
    }

    boolean isAnyPaused() {
        return running.values().stream().anyMatch(OsProcess::isPaused);
    }

    void send(String signal) throws IOException, InterruptedException {
        for (OsProcess process : running.values()) {
            // The number of a process that has exited may be reused.
            if (process.isRunning()) {
                process.signal(signal);
            }
        }
    }

    /** Asks the nodes to stop, and returns the IDs of those that did not. */
    List<Integer> terminate() throws IOException, InterruptedException {
        send("TERM");
        send("CONT"); // A paused process does not handle TERM.
        return awaitExit();
    }

    void terminateOrFail() throws IOException, InterruptedException {
        List<Integer> left = terminate();
        if (!left.isEmpty()) {
            throw CommandException.failure("node " + left.get(0) + " is still running after " + STOP_TIMEOUT_S
                    + " s; force it to stop with scripts/cluster kill " + left.get(0));
        }
    }

    /** Returns the IDs of the nodes that did not exit in time, and deletes the pid files of the others. */
    List<Integer> awaitExit() throws IOException, InterruptedException {
        List<Integer> left = new ArrayList<>();
        for (int id : ids) {
            OsProcess process = running.get(id);
            if (process != null && !awaitExit(process)) {
                left.add(id);
            } else if (Files.exists(data.pidFile(id))) {
                Files.deleteIfExists(data.pidFile(id));
            }
        }
        return left;
    }

    private static boolean awaitExit(OsProcess process) throws InterruptedException {
        long deadlineNs = System.nanoTime() + Duration.ofSeconds(STOP_TIMEOUT_S).toNanos();
        while (process.isRunning()) {
            if (System.nanoTime() - deadlineNs > 0) {
                return false;
            }
            Thread.sleep(POLL_MS);
        }
        return true;
    }
}
