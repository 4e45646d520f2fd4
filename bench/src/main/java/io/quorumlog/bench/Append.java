package io.quorumlog.bench;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Random;

/**
 * What a load sends for one entry.
 *
 * @param replyLines lines that the server answers with
 */
record Append(byte[] request, int replyLines) {
    /** An APPEND. */
    static Append of(final int payloadBytes) {
        return of(payloadBytes, 1, "APPEND");
    }

    /** A command whose last argument is the payload. */
    static Append of(final int payloadBytes, final int replyLines, final String... words) {
        final StringBuilder head = new StringBuilder("*" + (words.length + 1) + "\r\n");
        for (final String word : words) {
            head.append('$').append(word.length()).append("\r\n").append(word).append("\r\n");
        }
        head.append('$').append(payloadBytes).append("\r\n");
        final byte[] payload = new byte[payloadBytes];
        new Random(payloadBytes).nextBytes(payload);
        return new Append(
                joined(head.toString().getBytes(StandardCharsets.US_ASCII), payload, new byte[] {'\r', '\n'}),
                replyLines);
    }

    /** This command and another one, which count as one append. */
    Append and(final Append next) {
        return new Append(joined(request, next.request), replyLines + next.replyLines);
    }

    /** So many requests, one after another. */
    ByteBuffer repeated(final int copies) {
        final ByteBuffer buffer = ByteBuffer.allocateDirect(copies * request.length);
        for (int i = 0; i < copies; i++) {
            buffer.put(request);
        }
        return buffer.clear();
    }

    private static byte[] joined(final byte[]... parts) {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (final byte[] part : parts) {
            bytes.writeBytes(part);
        }
        return bytes.toByteArray();
    }
}
