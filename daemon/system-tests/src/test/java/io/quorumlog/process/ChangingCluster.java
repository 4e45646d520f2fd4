package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Machines of which only some are members at a time. Each has its own loopback address, so certificates differ. */
final class ChangingCluster extends ProcessCluster {
    ChangingCluster(final int machines) {
        super(machines);
    }

    @Override
    String host(final int id) {
        return "127.0.0." + id;
    }

    String peerAddress(final int id) {
        return host(id) + ":" + peerPort(id);
    }

    /** The client addresses of these machines. */
    String servers(final int... ids) {
        return Arrays.stream(ids).mapToObj(this::clientAddress).collect(Collectors.joining(","));
    }

    /** The {@code cluster} setting that lists these machines. */
    String clusterSetting(final int... ids) {
        return Arrays.stream(ids)
                .mapToObj(id -> id + "=" + peerAddress(id) + ":" + clientPort(id))
                .collect(Collectors.joining(","));
    }

    /** Starts a new cluster with these members, and waits until it has a leader and none of them is blank. */
    void bootstrap(final int... ids) {
        for (final int id : ids) {
            setting(id, "cluster", clusterSetting(ids)).start(id);
        }
        for (final int id : ids) {
            untilTrue("node " + id + " to count", () -> node(id).output().contains("blank=no"));
        }
        awaitLeader();
    }

    /** Starts a node with {@code join}, and with these machines in its {@code cluster} setting. */
    void join(final int id, final int... listed) {
        setting(id, "cluster", clusterSetting(listed)).setting(id, "join", true).start(id);
    }

    /** Repeats an idempotent command until a leader answers with an index. */
    void change(final Object... command) {
        untilTrue(Arrays.toString(command) + " to succeed", () -> {
            try (RespClient client = client(awaitLeader())) {
                return client.call(command) instanceof Long;
            }
        });
    }

    /** Waits until each of these nodes knows that they are the only members, and that all of them vote. */
    void awaitVoters(final int... ids) {
        final List<String> expected =
                IntStream.of(ids).sorted().mapToObj(id -> "member_" + id).toList();
        for (final int id : ids) {
            untilTrue("node " + id + " to have the voters " + Arrays.toString(ids), () -> {
                final Map<String, String> status = status(id);
                return status.keySet().stream()
                                .filter(key -> key.matches("member_[0-9]+"))
                                .sorted()
                                .toList()
                                .equals(expected)
                        && Integer.parseInt(status.get("voters")) == ids.length
                        && Long.parseLong(status.get("commit_index")) >= Long.parseLong(status.get("membership_index"));
            });
        }
    }

    /** Waits until a removed node has stopped by itself. */
    void awaitRemoved(final int id) {
        assertEquals(0, node(id).awaitExit(), node(id)::output);
    }
}
