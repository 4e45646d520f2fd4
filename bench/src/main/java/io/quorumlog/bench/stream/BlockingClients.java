package io.quorumlog.bench.stream;

import io.quorumlog.bench.cluster.NodeQuery;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;
import java.util.stream.DoubleStream;

/** Threads that each send a pipeline, wait for its replies, and repeat that for a time. */
final class BlockingClients {
    private final List<FutureTask<double[]>> tasks = new ArrayList<>();

    BlockingClients(
            final InetSocketAddress address,
            final int clients,
            final long durationNs,
            final Supplier<List<String>> requests) {
        final long endNs = System.nanoTime() + durationNs;
        for (int i = 0; i < clients; i++) {
            tasks.add(new FutureTask<>(() -> run(address, endNs, requests)));
            new Thread(tasks.get(i), "client").start();
        }
    }

    private static double[] run(
            final InetSocketAddress address, final long endNs, final Supplier<List<String>> requests)
            throws IOException {
        final DoubleStream.Builder latencies = DoubleStream.builder();
        try (NodeQuery query = new NodeQuery(address)) {
            do {
                final long startNs = System.nanoTime();
                query.ask(requests.get());
                latencies.add((System.nanoTime() - startNs) / 1e6);
            } while (System.nanoTime() - endNs < 0);
        }
        return latencies.build().toArray();
    }

    /** Waits for the end, and returns one value per pipeline, sorted. */
    double[] latenciesMs() throws IOException, InterruptedException {
        final List<double[]> all = new ArrayList<>();
        for (final FutureTask<double[]> task : tasks) {
            try {
                all.add(task.get());
            } catch (ExecutionException e) {
                throw new IOException(e.getMessage(), e);
            }
        }
        return all.stream().flatMapToDouble(DoubleStream::of).sorted().toArray();
    }
}
