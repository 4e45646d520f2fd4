package io.quorumlog.net.io;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.nio.channels.SocketChannel;

/** A socket whose first bytes were read to detect TLS. Reads return those bytes first. */
public final class PeekedChannel implements ByteChannel {
    /** Bytes needed to distinguish TLS from a client command or a peer frame. */
    private static final int PEEK_BYTES = 3;

    /** Larger than a TLS ClientHello. */
    private static final int HELLO_BYTES = 4 * 1024;

    private static final int TLS_HANDSHAKE = 0x16;
    private static final int TLS_MAJOR_VERSION = 3;

    /** The protocol that the remote end uses. */
    enum Protocol {
        UNKNOWN,
        PLAIN,
        TLS
    }

    private final SocketChannel socket;
    private ByteBuffer first = ByteBuffer.allocate(PEEK_BYTES);
    private boolean isAnswered;

    PeekedChannel(final SocketChannel socket) {
        this.socket = socket;
    }

    SocketChannel socket() {
        return socket;
    }

    /**
     * Reads just enough bytes to detect the protocol. No client command starts like TLS. A peer frame may share the
     * first two bytes, but its third byte is 0, because the first frames are short.
     *
     * @return {@link Protocol#UNKNOWN} if more bytes are needed
     * @throws IOException if the stream has ended
     */
    Protocol detectProtocol() throws IOException {
        if (socket.read(first) < 0) {
            throw new IOException("closed by the other end");
        }
        final int count = first.position();
        if (count == 0) {
            return Protocol.UNKNOWN;
        }
        if (first.get(0) != TLS_HANDSHAKE || count > 1 && first.get(1) != TLS_MAJOR_VERSION) {
            return decided(Protocol.PLAIN);
        }
        if (count < PEEK_BYTES) {
            return Protocol.UNKNOWN;
        }
        return decided(first.get(2) == 0 ? Protocol.PLAIN : Protocol.TLS);
    }

    /** Whether the plaintext bytes cannot be the start of a peer's first frame. */
    boolean isText() {
        return first.limit() == PEEK_BYTES && first.get(2) != 0;
    }

    /** Whether a little-endian frame length is actually the start of a TLS handshake. */
    public static boolean isTls(final int length) {
        return (length & 0xFFFF) == (TLS_HANDSHAKE | TLS_MAJOR_VERSION << 8) && (length >> 16 & 0xFF) != 0;
    }

    private Protocol decided(final Protocol protocol) {
        first.flip();
        return protocol;
    }

    /** Whether a TLS client has disconnected. The end of the stream follows the ClientHello, so this buffers it. */
    boolean hasHungUp() {
        first = ByteBuffer.allocate(HELLO_BYTES).put(first);
        try {
            return socket.read(first) < 0 || socket.read(first) < 0;
        } catch (final IOException e) {
            return true;
        } finally {
            first.flip();
        }
    }

    /** Whether anything was written. TLS writes nothing until the ClientHello is complete. */
    boolean isAnswered() {
        return isAnswered;
    }

    /** Whether buffered bytes remain, which the selector does not report. */
    boolean hasRemaining() {
        return first.hasRemaining();
    }

    @Override
    public int read(final ByteBuffer target) throws IOException {
        if (!first.hasRemaining()) {
            return socket.read(target);
        }
        int count = 0;
        while (first.hasRemaining() && target.hasRemaining()) {
            target.put(first.get());
            count++;
        }
        if (!first.hasRemaining()) {
            first = ByteBuffer.allocate(0); // Otherwise the connection would retain the ClientHello buffer.
        }
        return count;
    }

    @Override
    public int write(final ByteBuffer source) throws IOException {
        isAnswered = true;
        return socket.write(source);
    }

    @Override
    public boolean isOpen() {
        return socket.isOpen();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
