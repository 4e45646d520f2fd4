package io.quorumlog.net;

import io.quorumlog.tls.TlsStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.GatheringByteChannel;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.SocketChannel;
import java.security.cert.X509Certificate;

/** How a connection's bytes travel: as they are, or by TLS. */
final class Wire {
    private final SocketChannel socket;
    private final FirstBytes first;
    private final TlsStream tls;
    private final ReadableByteChannel source;
    private final GatheringByteChannel target;

    private Wire(final SocketChannel socket, final FirstBytes first, final TlsStream tls) {
        this.socket = socket;
        this.first = first;
        this.tls = tls;
        this.source = tls != null ? tls : first != null ? first : socket;
        this.target = tls != null ? tls : socket;
    }

    static Wire plain(final SocketChannel socket) {
        return new Wire(socket, null, null);
    }

    /** A plain one, of whose bytes some were read before. */
    static Wire plain(final FirstBytes first) {
        return new Wire(first.socket(), first, null);
    }

    /** One whose handshake is done. */
    static Wire encrypted(final SocketChannel socket, final TlsStream tls) {
        return new Wire(socket, null, tls);
    }

    boolean isEncrypted() {
        return tls != null;
    }

    /** The other end's certificate; null if it has shown none. */
    X509Certificate certificate() {
        return tls == null ? null : tls.certificate();
    }

    int read(final ByteBuffer space) throws IOException {
        return source.read(space);
    }

    /**
     * Whether a read may give bytes that no selector reports. Whoever stops reading before a read has given 0 must come back
     * by himself.
     */
    boolean mayHoldBytes() {
        return tls != null ? tls.mayHoldBytes() : first != null && first.hasRemaining();
    }

    /**
     * Writes what waits in a buffer.
     *
     * @return whether nothing waits any more, neither there nor here
     */
    boolean write(final OutputBuffer output, final ByteBuffer[] gather) throws IOException {
        return output.writeTo(target, gather) && (tls == null || tls.flush());
    }

    /** Whether bytes that have left the output's buffer are not in the socket yet. */
    boolean hasUnwritten() {
        return tls != null && tls.hasUnwritten();
    }

    /** Bytes of the heap in which records of TLS wait. */
    int bufferBytes() {
        return tls == null ? 0 : tls.bufferBytes();
    }

    /** Tells the other end that nothing more will come. */
    void shutdownOutput() throws IOException {
        if (tls != null) {
            tls.shutdownOutput();
        }
        socket.shutdownOutput();
    }

    void close() {
        Sockets.closeQuietly(tls != null ? tls : socket);
    }
}
