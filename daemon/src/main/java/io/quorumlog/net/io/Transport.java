package io.quorumlog.net.io;

import io.quorumlog.tls.TlsStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.GatheringByteChannel;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.SocketChannel;
import java.security.cert.X509Certificate;

/** Reads and writes a connection's bytes, either in plaintext or through TLS. */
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

    /** Creates a plaintext transport for a socket whose first bytes were already read. */
    static Transport plain(final PeekedChannel first) {
        return new Transport(first.socket(), first, null);
    }

    /** Creates a TLS transport after a completed handshake. */
    static Transport encrypted(final SocketChannel socket, final TlsStream tls) {
        return new Transport(socket, null, tls);
    }

    public boolean isEncrypted() {
        return tls != null;
    }

    /** Returns the remote end's certificate, or null if it presented none. */
    public X509Certificate certificate() {
        return tls == null ? null : tls.certificate();
    }

    int read(final ByteBuffer space) throws IOException {
        return source.read(space);
    }

    /**
     * Whether buffered input may remain, which the selector does not report. A caller that stops before a read returns
     * 0 must then schedule the next read itself.
     */
    public boolean mayHoldBytes() {
        return tls != null ? tls.mayHoldBytes() : first != null && first.hasRemaining();
    }

    /**
     * Writes queued output.
     *
     * @return true if nothing remains to be written, either in {@code output} or in the TLS layer
     */
    public boolean write(final OutputBuffer output, final ByteBuffer[] gather) throws IOException {
        return output.writeTo(target, gather) && (tls == null || tls.flush());
    }

    /** Whether the TLS layer holds bytes that have not yet been written to the socket. */
    public boolean hasUnwritten() {
        return tls != null && tls.hasUnwritten();
    }

    /** Returns the heap bytes used for buffered TLS records. */
    public int bufferBytes() {
        return tls == null ? 0 : tls.bufferBytes();
    }

    /** Signals the end of the stream to the remote end. */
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
