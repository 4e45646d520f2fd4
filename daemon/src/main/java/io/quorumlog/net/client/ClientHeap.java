package io.quorumlog.net.client;

/**
 * Tracks and limits the heap memory that client connections use. Loop thread only.
 *
 * <p>Each connection uses a small fixed amount, and new clients wait while there is no room for it. A TLS connection
 * uses more while it buffers records. Records cannot be refused in advance, so a connection is closed when they exceed
 * the limit.
 */
public final class ClientHeap {
    /** Reserved for the rest of the node, mainly the slots of in-flight requests and TLS handshakes. */
    private static final long OTHER_BYTES = 36L * 1024 * 1024;

    // Measured sizes of an idle connection. The TLS size includes a client certificate.
    private static final int PLAIN_BYTES = 2_400;
    private static final int ENCRYPTED_BYTES = 10_000;

    /**
     * The JDK's TLS engine buffers up to this much of an incomplete TLS message internally, without reporting it. No
     * library sends such a message, so this is counted only for unauthenticated clients.
     */
    private static final int UNSEEN_BYTES = 32 * 1024;

    /** The amounts currently counted for one connection. */
    static final class Share {
        private final int lastingBytes;
        private int stuckBytes;
        private boolean isUnauthenticated;

        private Share(final int lastingBytes) {
            this.lastingBytes = lastingBytes;
        }
    }

    private final long heapBytes;
    private final long mostBytes;
    private long lastingBytes;
    private long stuckBytes;
    private long unauthenticatedBytes;
    private int remoteSessions;

    /** @param heapBytes the JVM's maximum heap size */
    ClientHeap(final long heapBytes) {
        this.heapBytes = heapBytes;
        this.mostBytes = Math.max(heapBytes - OTHER_BYTES, heapBytes / 3);
    }

    /** Whether a port without TLS may accept another client. No memory is reserved for records and handshakes. */
    public boolean hasRoomWithoutTls() {
        return lastingBytes < heapBytes / 6 * 5;
    }

    /** Whether a port with TLS may accept another client, given the number pending in the {@link TlsHandshaker}. */
    public boolean hasRoom(final int pendingHandshakes) {
        return lastingBytes + (long) pendingHandshakes * ENCRYPTED_BYTES < mostBytes / 4 * 3;
    }

    /** Sets the number of sessions for other members' clients, each of which takes as much as a connection. */
    public ClientHeap withRemoteSessions(final int count) {
        lastingBytes += (long) (count - remoteSessions) * PLAIN_BYTES;
        remoteSessions = count;
        return this;
    }

    Share open(final boolean isEncrypted) {
        final Share share = new Share(isEncrypted ? ENCRYPTED_BYTES : PLAIN_BYTES);
        lastingBytes += share.lastingBytes;
        return share;
    }

    /**
     * Updates the amounts counted for a TLS connection.
     *
     * @param recordBytes size of the record buffers that the connection holds
     * @param isUnauthenticated whether the client has yet to authenticate
     */
    void count(final Share share, final int recordBytes, final boolean isUnauthenticated) {
        add(share, -1);
        share.stuckBytes = recordBytes + (isUnauthenticated ? UNSEEN_BYTES : 0);
        share.isUnauthenticated = isUnauthenticated;
        add(share, 1);
    }

    void close(final Share share) {
        add(share, -1);
        lastingBytes -= share.lastingBytes;
    }

    private void add(final Share share, final int sign) {
        stuckBytes += (long) sign * share.stuckBytes;
        unauthenticatedBytes += share.isUnauthenticated ? (long) sign * share.stuckBytes : 0;
    }

    /** Whether a connection must be closed. */
    boolean isOverfull() {
        return stuckBytes > Math.max(mostBytes - lastingBytes, mostBytes / 4);
    }

    /**
     * Whether this connection is a candidate for eviction. Unauthenticated clients are evicted first, so that they
     * cannot displace authenticated ones. They may keep an eighth of the limit, so that stalled authenticated clients
     * cannot prevent others from authenticating.
     */
    boolean isEvictable(final Share share) {
        return share.stuckBytes > 0 && share.isUnauthenticated == unauthenticatedBytes > mostBytes / 8;
    }
}
