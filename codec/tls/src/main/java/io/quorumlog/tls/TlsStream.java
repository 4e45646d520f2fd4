package io.quorumlog.tls;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.GatheringByteChannel;
import java.nio.channels.SelectionKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.function.Function;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import tlschannel.ClientTlsChannel;
import tlschannel.NeedsReadException;
import tlschannel.NeedsWriteException;
import tlschannel.ServerTlsChannel;
import tlschannel.TlsChannel;

/**
 * TLS on a socket that does not block. One thread at a time uses it.
 *
 * <p>Two things differ from a plain socket. A read decrypts a whole record, of which a part may wait here, where no selector
 * sees it: see {@link #mayHoldBytes}. A write may have taken bytes that are encrypted and wait here for the socket: see
 * {@link #hasUnwritten}.
 */
public final class TlsStream implements ByteChannel, GatheringByteChannel {
    private static final ByteBuffer[] NOTHING = {ByteBuffer.allocate(0)};

    private final TlsChannel tls;
    private final PeerCheck check;
    private final RecordBuffers buffers = new RecordBuffers();
    private boolean mayHoldBytes = true;
    private boolean hasRead;
    private boolean hasUnwritten;
    /** An answer that TLS itself gives must leave before reading goes on. */
    private boolean isReadHeldUp;

    /** What must hold for the other end's certificates, beyond what JSSE has checked. */
    private interface PeerCheck {
        void verify(X509Certificate[] chain) throws CertificateException;
    }

    private TlsStream(final Function<RecordBuffers, TlsChannel> channel, final PeerCheck check) {
        this.tls = channel.apply(buffers);
        this.check = check;
    }

    /**
     * For who connects to a node. The node's certificate must be for that host.
     *
     * @param host a name, or an address in digits without brackets
     */
    public static TlsStream client(
            final ByteChannel socket, final SSLContext context, final String host, final int port) {
        final SSLEngine engine = context.createSSLEngine(host, port);
        engine.setUseClientMode(true);
        if (host.indexOf('_') >= 0) {
            // Java's own check refuses every name with an underscore, which Docker Compose generates and OpenSSL
            // accepts.
            return dialed(socket, engine, chain -> {
                if (!CertificateNames.isFor(chain[0], host)) {
                    throw new CertificateException("No subject alternative name matches " + host);
                }
            });
        }
        final SSLParameters parameters = engine.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        engine.setSSLParameters(parameters);
        return dialed(socket, engine, chain -> {});
    }

    /** For a client of a node on the same machine. The certificate must be trusted, but may be for any host. */
    public static TlsStream clientOfAnyHost(final ByteChannel socket, final SSLContext context) {
        final SSLEngine engine = context.createSSLEngine();
        engine.setUseClientMode(true);
        return dialed(socket, engine, chain -> {});
    }

    /** For a member that dials another one. The caller checks for whom {@link #certificate} is. */
    public static TlsStream member(final ByteChannel socket, final TlsContext context) {
        final SSLEngine engine = context.current().createSSLEngine();
        engine.setUseClientMode(true);
        return dialed(socket, engine, context::verifyDates);
    }

    private static TlsStream dialed(final ByteChannel socket, final SSLEngine engine, final PeerCheck check) {
        return new TlsStream(
                buffers -> ClientTlsChannel.newBuilder(socket, engine)
                        .withPlainBufferAllocator(buffers)
                        .withEncryptedBufferAllocator(buffers)
                        .build(),
                check);
    }

    /**
     * For who accepts. The other end is asked for a certificate if there is a CA by which it could be known, and may have
     * none.
     *
     * @param needsCertificate whether it is refused without one
     */
    public static TlsStream server(final ByteChannel socket, final TlsContext context, final boolean needsCertificate) {
        return new TlsStream(
                buffers -> ServerTlsChannel.newBuilder(socket, context.current())
                        .withEngineFactory(from -> accepting(from, context.hasSigners(), needsCertificate))
                        .withPlainBufferAllocator(buffers)
                        .withEncryptedBufferAllocator(buffers)
                        .build(),
                context::verifyClient);
    }

    private static SSLEngine accepting(
            final SSLContext context, final boolean wantsCertificate, final boolean needsCertificate) {
        final SSLEngine engine = context.createSSLEngine();
        engine.setUseClientMode(false);
        final SSLParameters parameters = engine.getSSLParameters();
        parameters.setUseCipherSuitesOrder(true);
        if (needsCertificate) {
            parameters.setNeedClientAuth(true);
        } else {
            parameters.setWantClientAuth(wantsCertificate);
        }
        engine.setSSLParameters(parameters);
        return engine;
    }

    /**
     * Goes on with the handshake, which computes for some milliseconds.
     *
     * @return 0 when it is done; else the {@link SelectionKey}'s operation to wait for before the next call
     */
    public int handshake() throws IOException {
        try {
            tls.handshake();
            verifyPeer();
            return 0;
        } catch (final NeedsReadException e) {
            return SelectionKey.OP_READ;
        } catch (final NeedsWriteException e) {
            return SelectionKey.OP_WRITE;
        } catch (final SSLException e) {
            sendAlert();
            throw e;
        }
    }

    private void verifyPeer() throws SSLException {
        final X509Certificate[] chain = peerChain();
        try {
            if (chain.length > 0) {
                check.verify(chain);
            }
        } catch (final CertificateException e) {
            throw new SSLException(
                    "the certificate of '" + CertificateNames.identity(chain[0]) + "' is not valid: " + e.getMessage(),
                    e);
        }
    }

    /**
     * Tells the other end why the handshake has failed, which the library leaves out. Without that, a user whose certificate
     * is refused only sees the connection end.
     */
    private void sendAlert() {
        final SSLEngine engine = tls.getSslEngine();
        final ByteBuffer alert = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
        try {
            engine.wrap(NOTHING[0], alert);
            tls.getUnderlying().write(alert.flip());
        } catch (final IOException e) {
            // The other end has gone, or its socket is full.
        }
    }

    /** The other end's certificate, signed by one of those that the context trusts; null if it gave none. */
    public X509Certificate certificate() {
        final X509Certificate[] chain = peerChain();
        return chain.length == 0 ? null : chain[0];
    }

    private X509Certificate[] peerChain() {
        try {
            final Certificate[] chain = tls.getSslEngine().getSession().getPeerCertificates();
            return Arrays.copyOf(chain, chain.length, X509Certificate[].class);
        } catch (final SSLPeerUnverifiedException e) {
            return new X509Certificate[0];
        }
    }

    /** @return 0 if there is nothing now; -1 at the end, however it came */
    @Override
    public int read(final ByteBuffer target) throws IOException {
        if (!target.hasRemaining()) {
            return 0;
        }
        try {
            final int count = hasRead ? tls.read(target) : readFirstByte(target);
            mayHoldBytes = count > 0;
            return count;
        } catch (final NeedsReadException e) {
            mayHoldBytes = false;
            return 0;
        } catch (final NeedsWriteException e) {
            mayHoldBytes = false;
            hasUnwritten = true;
            isReadHeldUp = true;
            return 0;
        }
    }

    /**
     * The library takes a buffer in the handshake, and gives it back only after a record has gone through it. A target that
     * is too small makes the first record do so. Otherwise each connection would hold that buffer for life.
     */
    private int readFirstByte(final ByteBuffer target) throws IOException {
        final int limit = target.limit();
        try {
            final int count = tls.read(target.limit(target.position() + 1));
            hasRead = true;
            return count;
        } finally {
            target.limit(limit);
        }
    }

    /** Whether a read may give bytes although the socket has none. It is certain only after a read that gave 0. */
    public boolean mayHoldBytes() {
        return mayHoldBytes;
    }

    /** Bytes of the heap in which records wait here: to be whole, to be read, or for the socket. */
    public int bufferBytes() {
        return buffers.takenBytes();
    }

    @Override
    public int write(final ByteBuffer source) throws IOException {
        return (int) write(new ByteBuffer[] {source}, 0, 1);
    }

    @Override
    public long write(final ByteBuffer[] sources) throws IOException {
        return write(sources, 0, sources.length);
    }

    /** @return bytes taken. The last of them may wait here: see {@link #hasUnwritten}. */
    @Override
    public long write(final ByteBuffer[] sources, final int offset, final int length) throws IOException {
        final long before = remaining(sources, offset, length);
        try {
            tls.write(sources, offset, length);
            if (remaining(sources, offset, length) > 0) {
                // The other end has closed TLS both ways. The library then takes nothing, as if the socket were full.
                throw new ClosedChannelException();
            }
            hasUnwritten = false;
            mayHoldBytes |= isReadHeldUp;
            isReadHeldUp = false;
        } catch (final NeedsWriteException e) {
            hasUnwritten = true;
        }
        return before - remaining(sources, offset, length);
    }

    private static long remaining(final ByteBuffer[] buffers, final int offset, final int length) {
        long bytes = 0;
        for (int i = offset; i < offset + length; i++) {
            bytes += buffers[i].remaining();
        }
        return bytes;
    }

    /** Whether bytes that were taken wait for the socket. {@link #flush} is due when it takes more. */
    public boolean hasUnwritten() {
        return hasUnwritten;
    }

    /**
     * Writes what waits here.
     *
     * @return whether nothing is left
     */
    public boolean flush() throws IOException {
        if (hasUnwritten) {
            write(NOTHING, 0, 1);
        }
        return !hasUnwritten;
    }

    /** Tells the other end that nothing more will come. It is left out if the socket takes nothing. */
    public void shutdownOutput() {
        try {
            tls.shutdown();
        } catch (final IOException e) {
            // The other end will see the socket's end.
            return;
        }
    }

    @Override
    public boolean isOpen() {
        return tls.isOpen();
    }

    /** Closes the socket, too. */
    @Override
    public void close() throws IOException {
        tls.close();
    }
}
