package io.quorumlog.bench.load;

import io.quorumlog.client.internal.Requests;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Random;

/**
 * The request that a load sends for one entry.
 *
 * @param replyLines lines that the server answers with
 * @param isOnce whether each connection registers a writer and sends APPENDONCE; then the request is only a payload
 */
public record Append(byte[] request, int replyLines, boolean isOnce) {
    /** An APPEND. */
    public static Append of(final int payloadBytes) {
        return of(payloadBytes, 1, "APPEND");
    }

    /** An APPENDONCE. */
    public static Append once(final int payloadBytes) {
        return new Append(new byte[payloadBytes], 1, true);
    }

    /** A command whose last argument is the payload. */
    public static Append of(final int payloadBytes, final int replyLines, final String... words) {
        final byte[][] arguments = new byte[words.length + 1][];
        for (int i = 0; i < words.length; i++) {
            arguments[i] = words[i].getBytes(StandardCharsets.US_ASCII);
        }
        arguments[words.length] = new byte[payloadBytes];
        new Random(payloadBytes).nextBytes(arguments[words.length]);
        return new Append(Requests.of(arguments), replyLines, false);
    }

    /** This command and another one, which count as one append. */
    public Append and(final Append next) {
        return new Append(Requests.joined(request, next.request), replyLines + next.replyLines, false);
    }

    /** So many requests, one after another. */
    ByteBuffer repeated(final int copies) {
        final ByteBuffer buffer = ByteBuffer.allocateDirect(copies * request.length);
        for (int i = 0; i < copies; i++) {
            buffer.put(request);
        }
        return buffer.clear();
    }
}
