package io.quorumlog.bench.load;

import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.agrona.CloseHelper;

/** Many connections that each send one command. One thread reads whatever comes for them, and only counts it. */
public final class ReaderPool implements AutoCloseable {
    private static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(30);
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(5);

    private record Reader(SocketChannel channel, AtomicLong bytes) {}

    private final List<Reader> readers = new ArrayList<>();
    private final Selector selector = Selector.open();
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(64 * 1024);
    private volatile Exception failure;

    /** Returns when each connection has its first reply. */
    public ReaderPool(final InetSocketAddress server, final int size, final String command) throws IOException {
        this(server, size, unused -> command);
    }

    /** The same with a command for each connection's number. */
    public ReaderPool(final InetSocketAddress server, final int size, final IntFunction<String> commands)
            throws IOException {
        try {
            for (int i = 0; i < size; i++) {
                final Reader reader = new Reader(SocketChannel.open(server), new AtomicLong());
                readers.add(reader);
                reader.channel.write(StandardCharsets.US_ASCII.encode(commands.apply(i) + "\r\n"));
                reader.channel.configureBlocking(false).register(selector, SelectionKey.OP_READ, reader);
            }
            final Thread thread = new Thread(this::readAll, "crowd");
            thread.setDaemon(true);
            thread.start();
            awaitBytes(1);
        } catch (final IOException e) {
            close();
            throw new IOException(size + " connections: " + e.getMessage(), e);
        }
    }

    /** Waits until each connection has received at least this many bytes. */
    public void awaitBytes(final long least) throws IOException {
        final long deadlineNs = System.nanoTime() + PATIENCE_NS;
        for (final Reader reader : readers) {
            while (reader.bytes.get() < least) {
                if (failure != null || System.nanoTime() - deadlineNs > 0) {
                    throw new IOException("a reader has got " + reader.bytes + " of " + least + " bytes"
                            + (failure == null ? "" : ": " + failure.getMessage()));
                }
                LockSupport.parkNanos(PAUSE_NS);
            }
        }
    }

    private void readAll() {
        final Consumer<SelectionKey> onReady = key -> read((Reader) key.attachment());
        try {
            while (selector.isOpen()) {
                selector.select(onReady);
            }
        } catch (final IOException | RuntimeException e) {
            failure = e;
        }
    }

    private void read(final Reader reader) {
        try {
            final int count = reader.channel.read(buffer.clear());
            if (count < 0) {
                throw new EOFException("the server has closed a connection");
            }
            reader.bytes.addAndGet(count);
        } catch (final IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
    }

    @Override
    public void close() {
        CloseHelper.quietClose(selector);
        readers.forEach(reader -> CloseHelper.quietClose(reader.channel));
    }
}
