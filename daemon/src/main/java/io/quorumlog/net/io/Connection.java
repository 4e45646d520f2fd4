package io.quorumlog.net.io;

import io.quorumlog.codec.ProtocolException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;

/**
 * A socket and its queued output. All bytes queued in a loop iteration are written together at the end of that
 * iteration. The loop selects for writability only while the socket has not accepted all of them. Loop thread only.
 */
public abstract class Connection implements SelectionHandler {
    public final SocketChannel channel;
    public final OutputBuffer output;
    private Transport transport;
    private final PendingWrites writes;
    private SelectionKey key;
    private int interest;
    private boolean open = true;
    private boolean isListed;
    private boolean isSocketFull;

    public Connection(
            final SocketChannel channel,
            final Transport transport,
            final OutputBuffer output,
            final PendingWrites writes) {
        this.channel = channel;
        this.transport = transport;
        this.output = output;
        this.writes = writes;
    }

    public final void register(final Selector selector, final int operation) throws IOException {
        interest = operation;
        key = channel.register(selector, operation, this);
    }

    public final boolean isOpen() {
        return open;
    }

    public final Transport transport() {
        return transport;
    }

    /** Switches the connection to TLS. Must be called before any byte has passed through the previous transport. */
    public final void transport(final Transport encrypted) {
        transport = encrypted;
    }

    public final boolean isReady(final int operation) {
        return (key.readyOps() & operation) != 0;
    }

    /** Sets whether readiness for the operation wakes the loop. */
    public final void interestIn(final int operation, final boolean on) {
        final int wanted = on ? interest | operation : interest & ~operation;
        if (wanted != interest && open) {
            interest = wanted;
            key.interestOps(wanted);
        }
    }

    /**
     * Reads the available bytes.
     *
     * @return the number of bytes read, which may be 0; -1 at the end of the stream
     */
    public final int read(final ByteBuffer space) throws IOException {
        final int count = transport.read(space);
        if (transport.hasUnwritten()) {
            outputQueued(); // TLS responds on its own to a key update from the remote end.
        }
        return count;
    }

    /** Must be called after output was queued. */
    public final void outputQueued() {
        if (!isListed && !isSocketFull && open) {
            isListed = true;
            writes.add(this);
        }
    }

    /** Must be called when the socket becomes writable again. */
    public final void onWritable() {
        if (isSocketFull) {
            isSocketFull = false;
            outputQueued();
        }
    }

    /** Writes as much queued output as possible. A connection error closes the connection and is not thrown. */
    final void write(final ByteBuffer[] gather) {
        isListed = false;
        if (!open) {
            return;
        }
        try {
            isSocketFull = !transport.write(output, gather);
            interestIn(SelectionKey.OP_WRITE, isSocketFull);
            onWritten();
        } catch (IOException | ProtocolException e) {
            onFailure(e);
        }
    }

    /** Called after the queued output was written, or as much of it as the socket accepted. */
    public abstract void onWritten() throws IOException;

    /** Closes the socket and releases its buffers. Events that the selector still reports for it must be ignored. */
    public final void closeSocket() {
        if (open) {
            open = false;
            output.release();
            transport.close();
        }
    }
}
