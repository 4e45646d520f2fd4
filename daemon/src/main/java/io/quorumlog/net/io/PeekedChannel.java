package io.quorumlog.net.io;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.nio.channels.SocketChannel;

/**
 * A socket whose first bytes were read to learn whether it speaks TLS. Whoever reads from here gets them once more, before
 * all others.
 */
public final class PeekedChannel implements ByteChannel {
    /** How many bytes tell TLS from a command, and from a frame between members. */
    private static final int ENOUGH = 3;

    /** More than the hello of a TLS client takes. */
    private static final int HELLO_BYTES = 4 * 1024;

    private static final int TLS_HANDSHAKE = 0x16;
    private static final int TLS_MAJOR_VERSION = 3;

    /** What the other end speaks. */
    enum Language {
        UNKNOWN,
        PLAIN,
        TLS
    }

    private final SocketChannel socket;
    private ByteBuffer first = ByteBuffer.allocate(ENOUGH);
    private boolean isAnswered;

    PeekedChannel(final SocketChannel socket) {
        this.socket = socket;
    }

    SocketChannel socket() {
        return socket;
    }

    /**
     * Reads as many bytes as it takes to tell. No command begins as TLS does. A frame between members does only if its third
     * byte is 0, because the first ones are short.
     *
     * @return {@link Language#UNKNOWN} if more bytes must come
     * @throws IOException if the stream has ended
     */
    Language listen() throws IOException {
        if (socket.read(first) < 0) {
            throw new IOException("closed by the other end");
        }
        final int count = first.position();
        if (count == 0) {
            return Language.UNKNOWN;
        }
        if (first.get(0) != TLS_HANDSHAKE || count > 1 && first.get(1) != TLS_MAJOR_VERSION) {
            return decided(Language.PLAIN);
        }
        if (count < ENOUGH) {
            return Language.UNKNOWN;
        }
        return decided(first.get(2) == 0 ? Language.PLAIN : Language.TLS);
    }

    /** Whether plain bytes are no member's first frame. */
    boolean isText() {
        return first.limit() == ENOUGH && first.get(2) != 0;
    }

    /** Whether a frame's length, little-endian, is the beginning of a TLS handshake. */
    public static boolean isTls(final int length) {
        return (length & 0xFFFF) == (TLS_HANDSHAKE | TLS_MAJOR_VERSION << 8) && (length >> 16 & 0xFF) != 0;
    }

    private Language decided(final Language language) {
        first.flip();
        return language;
    }

    /** Whether a client of TLS has gone. The stream's end stands behind its hello, so this reads the hello ahead. */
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

    /** Whether anything was written. TLS writes nothing before the client's hello is whole. */
    boolean isAnswered() {
        return isAnswered;
    }

    /** Whether a read gives bytes that no selector reports. */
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
            first = ByteBuffer.allocate(0); // The connection would hold the hello's buffer for life.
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
