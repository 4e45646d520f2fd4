package io.quorumlog.net.io;

import io.quorumlog.codec.ProtocolException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;

/**
 * A socket, and the bytes that wait to be written to it. All bytes queued in a turn are written together at its end.
 * The loop watches for readiness to write only while the socket has not taken all of them. The loop's thread only.
 */
public abstract class Connection implements SelectionHandler {
    public final SocketChannel channel;
    public final OutputBuffer output;
    private Transport wire;
    private final PendingWrites writes;
    private SelectionKey key;
    private int interest;
    private boolean open = true;
    private boolean isListed;
    private boolean isSocketFull;

    public Connection(
            final SocketChannel channel, final Transport wire, final OutputBuffer output, final PendingWrites writes) {
        this.channel = channel;
        this.wire = wire;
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

    public final Transport wire() {
        return wire;
    }

    /** To be called when the connection has begun to speak TLS, before any byte has gone by the old wire. */
    public final void wire(final Transport encrypted) {
        wire = encrypted;
    }

    public final boolean isReady(final int operation) {
        return (key.readyOps() & operation) != 0;
    }

    /** Says whether readiness for an operation is to wake the loop. */
    public final void interestIn(final int operation, final boolean on) {
        final int wanted = on ? interest | operation : interest & ~operation;
        if (wanted != interest && open) {
            interest = wanted;
            key.interestOps(wanted);
        }
    }

    /**
     * Reads what is there.
     *
     * @return 0 if there is nothing now; -1 at the end
     */
    public final int read(final ByteBuffer space) throws IOException {
        final int count = wire.read(space);
        if (wire.hasUnwritten()) {
            outputQueued(); // TLS answers by itself when the other end changes its keys.
        }
        return count;
    }

    /** To be called after something was queued. */
    public final void outputQueued() {
        if (!isListed && !isSocketFull && open) {
            isListed = true;
            writes.add(this);
        }
    }

    /** To be called when the socket takes bytes again. */
    public final void socketTakesMore() {
        if (isSocketFull) {
            isSocketFull = false;
            outputQueued();
        }
    }

    /** Writes as much of the queue as possible. An error of this connection is not thrown; it ends the connection. */
    final void write(final ByteBuffer[] gather) {
        isListed = false;
        if (!open) {
            return;
        }
        try {
            isSocketFull = !wire.write(output, gather);
            interestIn(SelectionKey.OP_WRITE, isSocketFull);
            onWritten();
        } catch (IOException | ProtocolException e) {
            onFailure(e);
        }
    }

    /** What waits has been written, or as much of it as the socket took. */
    public abstract void onWritten() throws IOException;

    /** Frees the socket and its buffers. Events that the selector still reports for it must be ignored. */
    public final void closeSocket() {
        if (open) {
            open = false;
            output.release();
            wire.close();
        }
    }
}
