package io.quorumlog.net.io;

import io.quorumlog.tls.TlsStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.GatheringByteChannel;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.SocketChannel;
import java.security.cert.X509Certificate;

/** How a connection's bytes travel: as they are, or by TLS. */
public final class Transport {
    private final SocketChannel socket;
    private final PeekedChannel first;
    private final TlsStream tls;
    private final ReadableByteChannel source;
    private final GatheringByteChannel target;

    private Transport(final SocketChannel socket, final PeekedChannel first, final TlsStream tls) {
        this.socket = socket;
        this.first = first;
        this.tls = tls;
        this.source = tls != null ? tls : first != null ? first : socket;
        this.target = tls != null ? tls : socket;
    }

    public static Transport plain(final SocketChannel socket) {
        return new Transport(socket, null, null);
    }

    /** A plain one, of whose bytes some were read before. */
    static Transport plain(final PeekedChannel first) {
        return new Transport(first.socket(), first, null);
    }

    /** One whose handshake is done. */
    static Transport encrypted(final SocketChannel socket, final TlsStream tls) {
        return new Transport(socket, null, tls);
    }

    public boolean isEncrypted() {
        return tls != null;
    }

    /** The other end's certificate; null if it has shown none. */
    public X509Certificate certificate() {
        return tls == null ? null : tls.certificate();
    }

    int read(final ByteBuffer space) throws IOException {
        return source.read(space);
    }

    /**
     * Whether a read may give bytes that no selector reports. Whoever stops reading before a read has given 0 must come back
     * by himself.
     */
    public boolean mayHoldBytes() {
        return tls != null ? tls.mayHoldBytes() : first != null && first.hasRemaining();
    }

    /**
     * Writes what waits in a buffer.
     *
     * @return whether nothing waits any more, neither there nor here
     */
    public boolean write(final OutputBuffer output, final ByteBuffer[] gather) throws IOException {
        return output.writeTo(target, gather) && (tls == null || tls.flush());
    }

    /** Whether bytes that have left the output's buffer are not in the socket yet. */
    public boolean hasUnwritten() {
        return tls != null && tls.hasUnwritten();
    }

    /** Bytes of the heap in which records of TLS wait. */
    public int bufferBytes() {
        return tls == null ? 0 : tls.bufferBytes();
    }

    /** Tells the other end that nothing more will come. */
    public void shutdownOutput() throws IOException {
        if (tls != null) {
            tls.shutdownOutput();
        }
        socket.shutdownOutput();
    }

    public void close() {
        Sockets.closeQuietly(tls != null ? tls : socket);
    }
}
