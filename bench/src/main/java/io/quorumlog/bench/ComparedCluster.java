package io.quorumlog.bench;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * Three nodes, ids 1 to 3, that {@code scripts/bench compare} or {@code raft} measures. Unlike a {@link Contender}, the
 * system is reached through its own client library, and its leader can fail.
 */
@NullMarked
interface ComparedCluster extends AutoCloseable {
    int NODES = 3;

    /** The election timeout of a cluster with short timeouts, if the system allows it. */
    int ELECTION_TIMEOUT_MS = 300;

    /** The names of its logs, one for each column of the tables. The start and the pauses are measured on the first. */
    List<String> logs();

    /** Waits until a log has a leader that all nodes follow, and returns the leader's id. */
    int awaitLeader(String log);

    Client connect(String log);

    /** Discards the entries, if the system holds all of them in memory. */
    default void freeMemory() throws IOException {}

    ProcessHandle process(int id);

    @Override
    void close();

    /** Joins a text for each node's id. */
    static String forAllNodes(final String separator, final IntFunction<String> item) {
        return IntStream.rangeClosed(1, NODES).mapToObj(item).collect(Collectors.joining(separator));
    }

    interface Client extends AutoCloseable {
        /** Returns a future that completes when the entry is replicated and acknowledged. */
        CompletableFuture<?> append(byte[] payload);

        /** Measures {@link #append}, unless a client runs the load in another process. */
        default CompareLoad.Figures measure(final int inFlight, final long measureNs)
                throws IOException, InterruptedException {
            return new CompareLoad(this::append).run(inFlight, measureNs);
        }

        @Override
        void close();
    }

    interface Launcher {
        /** Starts a cluster with empty directories, and with short timeouts if its leader is going to fail. */
        ComparedCluster launch(boolean shortTimeouts) throws IOException;
    }
}
