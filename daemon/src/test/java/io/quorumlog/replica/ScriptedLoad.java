package io.quorumlog.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.replica.ScriptedCluster.Member;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.BooleanSupplier;

/** Runs a {@link ScriptedCluster} while clients append unique payloads at every member that believes that it leads. */
public final class ScriptedLoad {
    private static final int INTERVAL_MS = 10;
    private static final int PIPELINED = 4;

    private record Connection(ReplicaClient client, Queue<String> pending) {}

    private final ScriptedCluster cluster;
    private final Map<Replica, Connection> connections = new LinkedHashMap<>();
    private final Map<String, Long> acknowledged = new HashMap<>();
    private final List<String> refused = new ArrayList<>();
    private int sent;
    private long lastAcknowledgedMs;
    private long longestPauseMs;

    public ScriptedLoad(final ScriptedCluster cluster) {
        this.cluster = cluster;
        lastAcknowledgedMs = cluster.wallMs();
    }

    public void run(final int ms) {
        for (int i = 0; i < ms; i++) {
            exchange(true);
            cluster.run(1);
        }
    }

    /** Runs until this many more appends are acknowledged. */
    public void awaitMore(final int appends) {
        final int expected = acknowledged.size() + appends;
        await(appends + " more appends", () -> acknowledged.size() >= expected);
    }

    public void await(final String what, final BooleanSupplier condition) {
        cluster.await(what, () -> {
            exchange(true);
            return condition.getAsBoolean();
        });
    }

    /** Pipelines requests that have one-line replies, and runs until all are answered. */
    public List<String> ask(final Member member, final String... requests) {
        final List<String> replies = new ArrayList<>();
        member.client.send(requests);
        await("the replies", () -> {
            replies.addAll(member.client.replyLines());
            return replies.size() == requests.length;
        });
        return replies;
    }

    /** The longest time without an acknowledgement, including the current one. */
    public long longestPauseMs() {
        return Math.max(longestPauseMs, cluster.wallMs() - lastAcknowledgedMs);
    }

    /** Waits for the pending replies. Asserts that the logs are equal, ordered, free of duplicates, and match every reply. */
    public void assertLogsMatchReplies() {
        cluster.await("the pending replies", () -> {
            exchange(false);
            return connections.values().stream().allMatch(each -> each.pending().isEmpty());
        });
        final Map<String, Long> indexes = new HashMap<>();
        ReadEntry previous = new ReadEntry(0, 0, 0, "");
        for (final ReadEntry entry : cluster.awaitEqualLogs()) {
            assertTrue(entry.index() > previous.index(), () -> "out of order: " + entry);
            assertTrue(entry.timestampMs() >= previous.timestampMs(), () -> "the timestamp decreases: " + entry);
            assertNull(indexes.put(entry.payload(), entry.index()), () -> "duplicate: " + entry);
            previous = entry;
        }
        acknowledged.forEach((payload, index) -> assertEquals(index, indexes.get(payload), payload));
        refused.forEach(payload -> assertNull(indexes.get(payload), () -> payload + " was refused"));
    }

    private void exchange(final boolean maySend) {
        for (final Member member : cluster.members) {
            if (member.isStalled || member.isPaused) {
                continue;
            }
            final Connection connection = connections.computeIfAbsent(
                    member.replica,
                    replica -> new Connection(new ReplicaClient(replica, () -> cluster.run(1)), new ArrayDeque<>()));
            connection
                    .client()
                    .replyLines()
                    .forEach(reply -> onReply(connection.pending().remove(), reply));
            if (maySend && member.replica.isLeader() && cluster.wallMs() % INTERVAL_MS == 0) {
                fillPipeline(connection);
            }
            connection.client().offer();
        }
    }

    private void fillPipeline(final Connection connection) {
        while (connection.pending().size() < PIPELINED) {
            final String payload = "load-" + sent++;
            connection.pending().add(payload);
            connection.client().send("APPEND " + payload);
        }
    }

    private void onReply(final String payload, final String reply) {
        if (reply.startsWith(":")) {
            acknowledged.put(payload, Long.parseLong(reply.substring(1)));
            longestPauseMs = longestPauseMs();
            lastAcknowledgedMs = cluster.wallMs();
        } else if (!reply.startsWith("-UNCERTAIN")) {
            refused.add(payload);
        }
    }
}
