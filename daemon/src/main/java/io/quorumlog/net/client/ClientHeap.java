package io.quorumlog.net.client;

/**
 * Counts what the connections of clients take of the heap, and bounds it. The loop's thread only.
 *
 * <p>Each connection takes a little for as long as it lives. New clients wait while there is no room for
 * that. A connection by TLS takes more while records are stuck in it. Records can't be refused beforehand, so a
 * connection is closed when they pass the bound.
 */
public final class ClientHeap {
    /** For all else in a node: above all the slots of requests in flight, and handshakes. */
    private static final long OTHER_BYTES = 36L * 1024 * 1024;

    // Of a connection at rest, as measured; the second with a certificate of its client.
    private static final int PLAIN_BYTES = 2_400;
    private static final int ENCRYPTED_BYTES = 10_000;

    /**
     * Java's engine keeps this much of an unfinished message of TLS itself, and does not tell. No library sends such a
     * message, so it is counted only for clients that have not logged in.
     */
    private static final int UNSEEN_BYTES = 32 * 1024;

    /** What one connection was last counted with. */
    static final class Share {
        private final int lastingBytes;
        private int stuckBytes;
        private boolean isStranger;

        private Share(final int lastingBytes) {
            this.lastingBytes = lastingBytes;
        }
    }

    private final long heapBytes;
    private final long mostBytes;
    private long lastingBytes;
    private long stuckBytes;
    private long strangersBytes;

    /** @param heapBytes the largest heap that the JVM allows */
    ClientHeap(final long heapBytes) {
        this.heapBytes = heapBytes;
        this.mostBytes = Math.max(heapBytes - OTHER_BYTES, heapBytes / 3);
    }

    /** Whether a port without TLS may accept one more client. Nothing is kept for records and handshakes there. */
    public boolean hasRoomWithoutTls() {
        return lastingBytes < heapBytes / 6 * 5;
    }

    /** Whether a port with TLS may accept one more client, beside so many that wait in the {@link TlsHandshaker}. */
    public boolean hasRoom(final int guests) {
        return lastingBytes + (long) guests * ENCRYPTED_BYTES < mostBytes / 4 * 3;
    }

    Share open(final boolean isEncrypted) {
        final Share share = new Share(isEncrypted ? ENCRYPTED_BYTES : PLAIN_BYTES);
        lastingBytes += share.lastingBytes;
        return share;
    }

    /**
     * Counts a connection by TLS anew.
     *
     * @param recordBytes of the buffers that it holds
     * @param isStranger whether its client has yet to log in
     */
    void count(final Share share, final int recordBytes, final boolean isStranger) {
        add(share, -1);
        share.stuckBytes = recordBytes + (isStranger ? UNSEEN_BYTES : 0);
        share.isStranger = isStranger;
        add(share, 1);
    }

    void close(final Share share) {
        add(share, -1);
        lastingBytes -= share.lastingBytes;
    }

    private void add(final Share share, final int sign) {
        stuckBytes += (long) sign * share.stuckBytes;
        strangersBytes += share.isStranger ? (long) sign * share.stuckBytes : 0;
    }

    /** Whether a connection must be closed. */
    boolean isOverfull() {
        return stuckBytes > Math.max(mostBytes - lastingBytes, mostBytes / 4);
    }

    /**
     * Whether this connection is among those of which one is closed. Strangers go first, so that they can't drive users
     * away. An eighth of the bound is left to them, so that users who are stuck can't keep others from logging in.
     */
    boolean mayGo(final Share share) {
        return share.stuckBytes > 0 && share.isStranger == strangersBytes > mostBytes / 8;
    }
}
