package io.quorumlog.bench.load;

import io.quorumlog.client.internal.Access;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.HdrHistogram.Histogram;

/**
 * A load that keeps a number of appends in flight: after each acknowledgement it sends the next append. One thread, the
 * caller's. A single connection is read in blocking mode, because its next reply is all that there is to wait for.
 * Several connections are read with a selector.
 */
public final class ClosedLoop implements AutoCloseable {
    private static final long SILENCE_MS = 30_000;

    private final List<AppendPipe> pipes = new ArrayList<>();
    private final int perPipe;
    private final Selector selector;
    private final Consumer<SelectionKey> onReady = this::onReady;
    private final Histogram latencies = AppendPipe.newHistogram();
    private long available; // acknowledged and not taken
    private boolean isDraining;

    /** @param inFlight appends in flight over all connections; a multiple of their number */
    public ClosedLoop(final InetSocketAddress leader, final int connections, final int inFlight, final int payloadBytes)
            throws IOException {
        this(leader, Access.ANONYMOUS, connections, inFlight, Append.of(payloadBytes));
    }

    /** The same with authentication or TLS, or for another server. */
    public ClosedLoop(
            final InetSocketAddress leader,
            final Access access,
            final int connections,
            final int inFlight,
            final Append append)
            throws IOException {
        if (inFlight < connections || inFlight % connections != 0) {
            throw new IllegalArgumentException(
                    "in flight " + inFlight + ": must be a multiple of the connections, " + connections);
        }
        perPipe = inFlight / connections;
        selector = connections == 1 ? null : Selector.open();
        for (int i = 0; i < connections; i++) {
            final AppendPipe pipe = new AppendPipe(leader, access, append, perPipe);
            pipes.add(pipe);
            if (selector != null) {
                pipe.register(selector);
            }
        }
    }

    /** Sends as many appends as may be in flight. To be called when none is. */
    public void fill() throws IOException {
        isDraining = false;
        final long nowNs = System.nanoTime();
        for (final AppendPipe pipe : pipes) {
            pipe.add(perPipe, nowNs);
            send(pipe);
        }
    }

    /** Waits for an acknowledgement and takes it. The next append has been sent by then. */
    public void awaitAppend() throws IOException {
        while (available == 0) {
            turn();
        }
        available--;
    }

    /** Waits until nothing is in flight, and sends nothing more. */
    public void drain() throws IOException {
        isDraining = true;
        while (inFlight() > 0) {
            turn();
        }
        available = 0;
    }

    /**
     * Keeps the number in flight for the given times. Counts appends that were sent and acknowledged after the warm-up.
     */
    public LoadResult run(final long warmUpNs, final long measureNs) throws IOException {
        fill();
        final long startNs = System.nanoTime();
        while (System.nanoTime() - startNs < warmUpNs) {
            turn();
        }
        final long measuredFromNs = System.nanoTime();
        pipes.forEach(pipe -> pipe.recordFrom(measuredFromNs));
        latencies.reset();
        while (System.nanoTime() - measuredFromNs < measureNs) {
            turn();
        }
        final LoadResult result = new LoadResult(latencies.copy(), System.nanoTime() - measuredFromNs, 0);
        drain();
        return result;
    }

    /** Keeps the number in flight for the given time, waits for the last replies, and returns the number of appends. */
    public long burst(final long durationNs) throws IOException {
        final long before = latencies.getTotalCount();
        final long startNs = System.nanoTime();
        fill();
        while (System.nanoTime() - startNs < durationNs) {
            turn();
        }
        drain();
        return latencies.getTotalCount() - before;
    }

    /** Latencies in ns, from when an append was handed to the socket, or had to wait for it. */
    public Histogram latencies() {
        return latencies;
    }

    private long inFlight() {
        long inFlight = 0;
        for (int i = 0; i < pipes.size(); i++) {
            inFlight += pipes.get(i).inFlight();
        }
        return inFlight;
    }

    private void turn() throws IOException {
        if (selector == null) {
            receive(pipes.get(0));
        } else if (selector.select(onReady, SILENCE_MS) == 0) {
            throw new IOException("no reply for " + SILENCE_MS + " ms");
        }
    }

    private void onReady(final SelectionKey key) {
        final AppendPipe pipe = (AppendPipe) key.attachment();
        try {
            if (key.isReadable()) {
                receive(pipe);
            }
            if (key.isWritable()) {
                send(pipe);
            }
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void receive(final AppendPipe pipe) throws IOException {
        final int acknowledged = pipe.receive(latencies);
        available += acknowledged;
        if (!isDraining && acknowledged > 0) {
            pipe.add(acknowledged, System.nanoTime());
            send(pipe);
        }
    }

    private void send(final AppendPipe pipe) throws IOException {
        final boolean isAllWritten = pipe.flush();
        if (selector != null) {
            final SelectionKey key = pipe.keyFor(selector);
            final int wanted = isAllWritten ? SelectionKey.OP_READ : SelectionKey.OP_READ | SelectionKey.OP_WRITE;
            if (key.interestOps() != wanted) {
                key.interestOps(wanted);
            }
        }
    }

    @Override
    public void close() throws IOException {
        for (final AppendPipe pipe : pipes) {
            pipe.close();
        }
        if (selector != null) {
            selector.close();
        }
    }
}
