package io.quorumlog.bench.stream;

import io.quorumlog.bench.ClusterContender;
import io.quorumlog.bench.cluster.NodeQuery;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/** Waits for a cluster's gathering and compaction, and prints what they took. */
@NullMarked
final class GatheringWatch {
    private static final long POLL_MS = 200;
    private static final long COMPACTION_REST_NS = TimeUnit.SECONDS.toNanos(10);

    private final ClusterContender system;
    private final InetSocketAddress leader;

    GatheringWatch(final ClusterContender system) throws IOException {
        this.system = system;
        leader = system.prepare().address();
    }

    private String status(final String field) {
        return NodeQuery.status(leader).getOrDefault(field, "");
    }

    /** Versions before 0.5 do not, and neither does a node with {@code gathering=off}. */
    boolean gathers() {
        return !List.of("", "off").contains(status("gathering"));
    }

    void awaitStart() throws IOException, InterruptedException {
        final String before = status("gathered_messages_total");
        while (hasWork() && status("gathered_messages_total").equals(before)) {
            Thread.sleep(POLL_MS);
        }
    }

    /** Returns the seconds in which messages were gathered. */
    double awaitEnd() throws IOException, InterruptedException {
        long activeNs = 0;
        while (hasWork()) {
            final long startNs = System.nanoTime();
            final String before = status("gathered_messages_total");
            Thread.sleep(POLL_MS);
            activeNs += status("gathered_messages_total").equals(before) ? 0 : System.nanoTime() - startNs;
        }
        return activeNs / 1e9;
    }

    private boolean hasWork() throws IOException {
        final String state = status("gathering");
        if (!List.of("waiting", "running", "idle").contains(state)) {
            throw new IOException(system.name() + " does not gather: "
                    + (state.isEmpty() ? "its leader has changed" : status("gathering_paused_by")));
        }
        return !state.equals("idle");
    }

    /** Turns compaction on, and waits until the log keeps its size. */
    void compact() throws IOException, InterruptedException {
        try (NodeQuery query = new NodeQuery(leader)) {
            query.ask("COMPACTION on");
        }
        String bytes = "";
        for (long sinceNs = System.nanoTime();
                System.nanoTime() - sinceNs < COMPACTION_REST_NS;
                Thread.sleep(POLL_MS)) {
            final String now = status("log_bytes");
            sinceNs = now.equals(bytes) ? sinceNs : System.nanoTime();
            bytes = now;
        }
    }

    void printBytes(final String when, final long messages) {
        System.out.println(system.name() + ": " + Long.parseLong(status("log_bytes")) / Math.max(1, messages)
                + " bytes of disk per message " + when);
    }
}
