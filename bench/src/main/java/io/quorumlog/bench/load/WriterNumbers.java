package io.quorumlog.bench.load;

import io.quorumlog.client.internal.NodeConnection;
import io.quorumlog.client.internal.Requests;
import io.quorumlog.codec.resp.Reply;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;

/** Writes rising sequence numbers into a buffer of APPENDONCE requests. All numbers have ten digits. */
@NullMarked
final class WriterNumbers {
    private static final long FIRST = 1_000_000_000;
    private static final int DIGITS = 10;

    private final int requestBytes;
    /** Where the number ends in a request. */
    private final int numberEnd;

    private long started;
    private long cachedHundreds;
    private long cachedDigits;

    WriterNumbers(final Append append, final int payloadBytes) {
        requestBytes = append.request().length;
        numberEnd = requestBytes - payloadBytes - ("\r\n$" + payloadBytes + "\r\n\r\n").length();
    }

    /** Registers a writer, and returns its request. */
    static Append register(final NodeConnection connection, final int payloadBytes, final long deadlineNs)
            throws IOException {
        connection.send(Requests.of("WRITER"), deadlineNs);
        final Reply reply = connection.receive(deadlineNs);
        if (reply instanceof Reply.Array array && array.values().get(0) instanceof Reply.Number id) {
            return Append.of(payloadBytes, 1, "APPENDONCE", Long.toString(id.value()), Long.toString(FIRST));
        }
        throw new IOException("WRITER failed: " + reply);
    }

    /** Numbers the requests up to the buffer's limit. If its position is not 0, the first one is already partly sent. */
    void fill(final ByteBuffer requests) {
        final int limit = requests.limit();
        requests.limit(requests.capacity());
        long number = FIRST + started - requestsBefore(requests.position());
        for (int start = 0; start < limit; start += requestBytes, number++) {
            requests.putLong(start + numberEnd - DIGITS, leadingDigits(number / 100));
            requests.put(start + numberEnd - 2, (byte) ('0' + (number / 10 % 10)));
            requests.put(start + numberEnd - 1, (byte) ('0' + (number % 10)));
        }
        requests.limit(limit);
    }

    /** Eight digits in big-endian order. They are cached, because the load takes its CPU time from the nodes. */
    private long leadingDigits(final long hundreds) {
        if (hundreds != cachedHundreds) {
            cachedHundreds = hundreds;
            cachedDigits = 0;
            long rest = hundreds;
            for (int shift = 0; shift < Long.SIZE; shift += Byte.SIZE, rest /= 10) {
                cachedDigits |= ('0' + (rest % 10)) << shift;
            }
        }
        return cachedDigits;
    }

    /** The bytes between these positions were sent. */
    void onSent(final int from, final int to) {
        started += requestsBefore(to) - requestsBefore(from);
    }

    private int requestsBefore(final int position) {
        return (position + requestBytes - 1) / requestBytes;
    }
}
