package io.quorumlog.bench.load;

import io.quorumlog.bench.cluster.NodeQuery;
import io.quorumlog.client.internal.Access;
import io.quorumlog.client.internal.NodeConnection;
import io.quorumlog.tls.TlsStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import org.agrona.BitUtil;

/**
 * One connection that pipelines equal appends, and costs next to nothing. The load shares the processor with the nodes,
 * so what it takes is missing from the figure. Therefore this is no real client. The bytes of its requests are made
 * once and written many at a time, and replies are counted by their line ends. Appends that were sent together share a
 * slot of a ring, with the time and their number. Nothing is allocated.
 *
 * <p>Two threads at most: one adds and flushes, one receives.
 */
public final class AppendPipe implements AutoCloseable {
    /** Longest latency that is recorded; longer ones count as this. */
    private static final long LONGEST_NS = TimeUnit.MINUTES.toNanos(10);

    private static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(5);

    private static final int REQUESTS_BYTES = 256 * 1024;
    private static final int REPLIES_BYTES = 64 * 1024;
    private static final int REPLY_BYTES = 64;

    private final SocketChannel channel;
    private final TlsStream tls; // null: plain
    private ByteChannel stream;
    private final int requestBytes;
    private final ByteBuffer requests; // whole ones, one after another
    private final ByteBuffer replies;
    private final WriterNumbers numbers; // null: the requests have none
    private final int replyLines;
    private final StringBuilder refusal = new StringBuilder();

    // Only for the thread that sends.
    private long owedBytes;
    private int phase; // bytes of the next request that have been written

    // A slot is written by the sender before it raises the number of slots.
    private final long[] sentNs;
    private final int[] counts;
    private volatile long slots;
    private volatile long added;
    private volatile long answered;
    private volatile long recordFromNs = System.nanoTime();

    // Only for the thread that receives.
    private long slot;
    private int takenOfSlot;
    private boolean isLineStart = true;
    private int linesOfNextReply;

    /**
     * Connects, in blocking mode.
     *
     * @param mostInFlight sizes the buffers, so that a thousand connections with one append each stay small
     */
    public AppendPipe(final InetSocketAddress leader, final Access access, final Append append, final int mostInFlight)
            throws IOException {
        replyLines = append.replyLines();
        replies = ByteBuffer.allocateDirect(Math.min(REPLIES_BYTES / REPLY_BYTES, mostInFlight) * REPLY_BYTES);
        counts = new int[BitUtil.findNextPositivePowerOfTwo(mostInFlight)];
        sentNs = new long[counts.length];
        final long deadlineNs = System.nanoTime() + PATIENCE_NS;
        final NodeConnection connection = NodeQuery.connect(leader, access, PATIENCE_NS);
        try {
            if (access.isSomebody()) {
                connection.greet(deadlineNs); // which logs in
            }
            final int length = append.request().length;
            final Append own = append.isOnce() ? WriterNumbers.register(connection, length, deadlineNs) : append;
            numbers = append.isOnce() ? new WriterNumbers(own, length) : null;
            requestBytes = own.request().length;
            requests = own.repeated(Math.min(mostInFlight, Math.max(1, REQUESTS_BYTES / requestBytes)));
            channel = connection.release();
            tls = connection.tls();
            if (tls == null) {
                channel.configureBlocking(true);
                stream = channel;
            } else {
                stream = new BlockingTls(channel, tls);
            }
        } catch (final IOException e) {
            connection.close();
            throw e;
        }
    }

    /** A histogram for {@link #receive}, of ns. */
    public static Histogram newHistogram() {
        return new Histogram(LONGEST_NS, 3);
    }

    /** Registers with a selector, and switches to nonblocking mode. */
    SelectionKey register(final Selector selector) throws IOException {
        if (tls == null) {
            channel.configureBlocking(false);
        } else {
            stream.close();
            stream = tls;
        }
        return channel.register(selector, SelectionKey.OP_READ, this);
    }

    /** The connection's key in a selector. */
    SelectionKey keyFor(final Selector selector) {
        return channel.keyFor(selector);
    }

    // For the sender.

    /** Whether another {@link #add} is possible. */
    boolean hasRoom() {
        return inFlight() < counts.length; // Each slot holds one append or more.
    }

    /**
     * Adds appends to what {@link #flush} sends.
     *
     * @param timeNs the {@code System.nanoTime()} from which on their latency counts
     */
    public void add(final int count, final long timeNs) {
        final int next = (int) (slots & counts.length - 1);
        sentNs[next] = timeNs;
        counts[next] = count;
        slots++;
        added += count;
        owedBytes += (long) count * requestBytes;
    }

    /** Returns whether all pending bytes were written, which is always true in blocking mode. */
    public boolean flush() throws IOException {
        while (owedBytes > 0) {
            requests.limit((int) Math.min(requests.capacity(), phase + owedBytes))
                    .position(phase);
            if (numbers != null) {
                numbers.fill(requests);
            }
            final int written = stream.write(requests);
            if (numbers != null) {
                numbers.onSent(phase, phase + written);
            }
            owedBytes -= written;
            phase = (phase + written) % requestBytes;
            if (requests.hasRemaining()) {
                return false;
            }
        }
        return stream != tls || tls.flush();
    }

    /** Records only appends whose time is not before this one. */
    void recordFrom(final long timeNs) {
        recordFromNs = timeNs;
    }

    /** Appends added and not answered. */
    public long inFlight() {
        return added - answered;
    }

    // For the receiver.

    /**
     * Reads the available replies. A plain socket is read once, and a selector reports the rest. It does not see what TLS has
     * decrypted.
     *
     * @param latencies gets the latency of each acknowledged append
     * @return number of acknowledged appends
     * @throws RefusedException if a reply is an error; the connection must then be closed
     */
    public int receive(final Histogram latencies) throws IOException {
        int acknowledged = receiveOnce(latencies);
        while (stream == tls && tls.mayHoldBytes()) {
            acknowledged += receiveOnce(latencies);
        }
        return acknowledged;
    }

    private int receiveOnce(final Histogram latencies) throws IOException {
        replies.clear();
        final int length = stream.read(replies);
        if (length < 0) {
            throw new EOFException("the node has closed the connection");
        }
        final long nowNs = System.nanoTime();
        int lines = linesOfNextReply;
        boolean isStart = isLineStart;
        for (int i = 0; i < length; i++) {
            final byte b = replies.get(i);
            if (isStart && isRefusal(b) || refusal.length() > 0) {
                refusal.append((char) b);
                if (b == '\n') {
                    record(lines / replyLines, nowNs, latencies);
                    throw new RefusedException(refusal.toString().strip());
                }
            }
            isStart = b == '\n';
            if (isStart) {
                lines++;
            }
        }
        isLineStart = isStart;
        linesOfNextReply = lines % replyLines;
        record(lines / replyLines, nowNs, latencies);
        return lines / replyLines;
    }

    /** A reply of one line must be a number. Longer replies have lines of several kinds. */
    private boolean isRefusal(final byte firstOfLine) {
        return replyLines == 1 ? firstOfLine != ':' : firstOfLine == '-';
    }

    private void record(final int acknowledged, final long nowNs, final Histogram latencies) {
        // This also reads the field that the sender writes last, after its slots, so that these can be read below.
        if (acknowledged > inFlight()) {
            throw new IllegalStateException("there are more replies than requests");
        }
        int left = acknowledged;
        while (left > 0) {
            final int at = (int) (slot & counts.length - 1);
            final int taken = Math.min(left, counts[at] - takenOfSlot);
            if (sentNs[at] - recordFromNs >= 0) {
                latencies.recordValueWithCount(Math.min(nowNs - sentNs[at], LONGEST_NS), taken);
            }
            left -= taken;
            takenOfSlot += taken;
            if (takenOfSlot == counts[at]) {
                takenOfSlot = 0;
                slot++;
            }
        }
        answered += acknowledged;
    }

    @Override
    public void close() throws IOException {
        channel.close();
        stream.close();
    }

    /** A node's error reply; its text is the message. */
    static final class RefusedException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        RefusedException(final String reply) {
            super(reply);
        }

        /** Whether the member does not lead: the append may be sent to another. */
        boolean isForWantOfALeader() {
            return getMessage().matches("-(NOTLEADER|NOLEADER|UNCERTAIN)\\b.*");
        }
    }
}
