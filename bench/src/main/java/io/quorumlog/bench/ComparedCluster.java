package io.quorumlog.bench;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/**
 * Three nodes, ids 1 to 3, that {@code scripts/bench compare} measures. Unlike a {@link Contender}, the system is
 * reached through its own client library, and its leader can be killed.
 */
@NullMarked
interface ComparedCluster extends AutoCloseable {
    int NODES = 3;

    /** The names of its logs, one for each row of the table. Failover is measured on the first. */
    List<String> logs();

    /** Waits until a log has a leader and all replicas are in sync, and returns the leader's id. */
    int awaitLeader(String log);

    Client connect(String log);

    /** Discards the entries, if the system holds all of them in memory. */
    default void freeMemory() throws IOException {}

    ProcessHandle process(int id);

    /** Starts a killed node again. Does not wait for it. */
    void restart(int id) throws IOException;

    @Override
    void close();

    interface Client extends AutoCloseable {
        /** Returns a future that completes when the entry is replicated and acknowledged. */
        CompletableFuture<?> append(byte[] payload);

        @Override
        void close();
    }

    interface Launcher {
        /** Starts a cluster, with short failure detection timeouts if it is for the failover measurement. */
        ComparedCluster launch(boolean shortTimeouts) throws IOException;
    }
}
