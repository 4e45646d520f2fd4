package io.quorumlog.bench.stream;

import io.quorumlog.bench.Sample;
import io.quorumlog.bench.Series;
import io.quorumlog.bench.cluster.NodeQuery;
import io.quorumlog.codec.resp.Reply;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/** One reader that follows a load of appends with READ, as the Java client's tail does. Its rate is that of the entries it gets. */
final class CaughtUpReader implements Series.Workload {
    private static final long POLL_NS = 100_000;

    private final Series.Workload appends;
    private final InetSocketAddress leader;
    private final InetSocketAddress member;
    private final AtomicLong received = new AtomicLong();
    private volatile boolean isOver;

    /** @param member the one that the reader asks */
    CaughtUpReader(final Series.Workload appends, final InetSocketAddress leader, final InetSocketAddress member) {
        this.appends = appends;
        this.leader = leader;
        this.member = member;
    }

    @Override
    public Sample run(final long turnNs) throws IOException, InterruptedException {
        received.set(0);
        isOver = false;
        try (NodeQuery control = new NodeQuery(leader);
                NodeQuery connection = new NodeQuery(member)) {
            final long first = number(control.ask("LAST")) + 1;
            final FutureTask<Long> reader = new FutureTask<>(() -> follow(connection, first));
            new Thread(reader, "reader").start();
            final Sample sample = appends.run(turnNs);
            final long appendedNs = System.nanoTime();
            while (received.get() < sample.requests() && !reader.isDone()) {
                LockSupport.parkNanos(POLL_NS);
            }
            final double lagSeconds = (System.nanoTime() - appendedNs) / 1e9;
            isOver = true;
            reader.get();
            return sample.withRate(sample.requests() / (sample.requests() / sample.rate() + lagSeconds));
        } catch (final ExecutionException e) {
            throw new IOException("the reader of " + member + " failed: " + e.getCause(), e);
        }
    }

    /** Returns the index at which it has stopped. */
    private long follow(final NodeQuery connection, final long first) throws IOException {
        long next = first;
        while (!isOver) {
            final List<Reply> entries = values(connection.ask("READ " + next + " COUNT 1000 BLOCK 50"));
            if (!entries.isEmpty()) {
                next = number(values(entries.get(entries.size() - 1)).get(0)) + 1;
                received.addAndGet(entries.size());
            }
        }
        return next;
    }

    private static List<Reply> values(final Reply reply) {
        return ((Reply.Array) reply).values();
    }

    private static long number(final Reply reply) {
        return ((Reply.Number) reply).value();
    }
}
