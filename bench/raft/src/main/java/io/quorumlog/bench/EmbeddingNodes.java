package io.quorumlog.bench;

import static io.quorumlog.bench.ComparedCluster.NODES;

import io.quorumlog.bench.cluster.ProcessGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** Starts three JVMs that embed a Raft library, and learns from their output whom they follow. */
@NullMarked
final class EmbeddingNodes {
    private static final String LEADER_IS = "the leader is node ";

    private EmbeddingNodes() {}

    /** Gives each JVM these arguments and then its id. Closes the group if that fails. */
    static void start(final ProcessGroup processes, final String... arguments) {
        try {
            for (int id = 1; id <= NODES; id++) {
                final List<String> withId = new ArrayList<>(List.of(arguments));
                withId.add(Integer.toString(id));
                processes.start(id, ComparedProgram.java(processes.directory(), withId.toArray(String[]::new)));
            }
        } catch (final RuntimeException e) {
            processes.close();
            throw e;
        }
    }

    /** A node calls this when it starts to lead or to follow. */
    static void announceLeader(final int id) {
        System.out.println(LEADER_IS + id);
    }

    static int awaitLeader(final ProcessGroup processes, final String system) {
        final int[] leader = new int[1];
        processes.await("a leader of " + system + " that all nodes follow", () -> {
            leader[0] = announcedLeader(processes, 1);
            return leader[0] > 0
                    && IntStream.rangeClosed(2, NODES).allMatch(id -> announcedLeader(processes, id) == leader[0]);
        });
        return leader[0];
    }

    /** Returns 0 if the node has announced none. */
    private static int announcedLeader(final ProcessGroup processes, final int id) {
        return processes
                .get(id)
                .output()
                .lines()
                .filter(line -> line.matches(LEADER_IS + "\\d"))
                .mapToInt(line -> Integer.parseInt(line.substring(LEADER_IS.length())))
                .reduce(0, (earlier, later) -> later);
    }
}
