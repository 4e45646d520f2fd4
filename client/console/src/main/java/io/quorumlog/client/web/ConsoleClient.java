package io.quorumlog.client.web;

import io.quorumlog.client.QuorumLogClient;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The client with which the console reads and appends. An idle client does not notice that all the members it knows are
 * replaced, so a new one is created for the addresses that {@link ClusterWatch} has found. Thread-safe.
 */
final class ConsoleClient implements Supplier<QuorumLogClient>, AutoCloseable {
    /** The newest client, and its predecessor, which may still have calls in flight. */
    private static final int MOST_OPEN = 2;

    private final ClusterWatch cluster;
    private final Function<List<String>, QuorumLogClient> factory;
    private final Deque<QuorumLogClient> created = new ArrayDeque<>();
    private QuorumLogClient current;
    private List<String> servers;

    /** @param first a client for {@code servers}; the caller closes it. */
    ConsoleClient(
            ClusterWatch cluster,
            QuorumLogClient first,
            List<String> servers,
            Function<List<String>, QuorumLogClient> factory) {
        this.cluster = cluster;
        this.current = first;
        this.servers = servers;
        this.factory = factory;
    }

    @Override
    public synchronized QuorumLogClient get() {
        List<String> responding = cluster.responding();
        if (!responding.isEmpty() && Collections.disjoint(responding, servers) && !cluster.isClosed()) {
            current = factory.apply(responding);
            servers = responding;
            created.addLast(current);
            if (created.size() > MOST_OPEN) {
                created.removeFirst().close();
            }
        }
        return current;
    }

    @Override
    public synchronized void close() {
        created.forEach(QuorumLogClient::close);
    }
}
