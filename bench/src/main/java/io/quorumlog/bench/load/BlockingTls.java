package io.quorumlog.bench.load;

import io.quorumlog.tls.TlsStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;

/** Blocking reads and writes over TLS on a nonblocking socket, for one reader thread and one writer thread. */
final class BlockingTls implements ByteChannel {
    private final TlsStream tls; // guarded by itself
    private final Selector readable = Selector.open();
    private final Selector writable = Selector.open();

    BlockingTls(final SocketChannel socket, final TlsStream tls) throws IOException {
        this.tls = tls;
        socket.register(readable, SelectionKey.OP_READ);
        socket.register(writable, SelectionKey.OP_WRITE);
    }

    @Override
    public int read(final ByteBuffer target) throws IOException {
        while (true) {
            synchronized (tls) {
                final int count = tls.read(target);
                if (count != 0) {
                    return count;
                }
            }
            await(readable);
        }
    }

    @Override
    public int write(final ByteBuffer source) throws IOException {
        final int before = source.remaining();
        while (true) {
            synchronized (tls) {
                tls.write(source);
                if (!source.hasRemaining() && !tls.hasUnwritten()) {
                    return before;
                }
            }
            await(writable);
        }
    }

    private static void await(final Selector selector) throws IOException {
        try {
            selector.select();
            selector.selectedKeys().clear();
        } catch (final ClosedSelectorException e) {
            throw new IOException("closed", e);
        }
    }

    @Override
    public boolean isOpen() {
        return readable.isOpen();
    }

    /** Wakes the waiting threads. The socket stays open. */
    @Override
    public void close() throws IOException {
        readable.close();
        writable.close();
    }
}
