package io.quorumlog.request;

import io.quorumlog.codec.server.ReplyWriter;
import io.quorumlog.status.ErrorCounts;
import io.quorumlog.stream.index.StreamId;
import java.nio.charset.StandardCharsets;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Writes replies, or elements of one, to a client's output, in the client's version of RESP. Methods that take a
 * {@code String} allocate; those for integers and bytes do not.
 */
public final class Replies {
    private static final byte[] OK = ascii("OK");
    private static final byte[] QUEUED = ascii("QUEUED");
    private static final byte[] PONG = ascii("PONG");
    private static final int MAX_INTEGER_LENGTH = ReplyWriter.integerLength(Long.MIN_VALUE);
    private static final int MAX_HEADER_LENGTH = ReplyWriter.headerLength(Integer.MAX_VALUE);
    private static final int CR_LF_LENGTH = 2;

    private final ReplyOutput output;
    private final ErrorCounts errors;
    private boolean resp3;

    /** Errors of all clients are counted in {@code errors}. */
    public Replies(final ReplyOutput output, final ErrorCounts errors) {
        this.output = output;
        this.errors = errors;
    }

    /** Switches between RESP3 and the default, RESP2. */
    public void speakResp3(final boolean yes) {
        resp3 = yes;
    }

    public boolean isResp3() {
        return resp3;
    }

    public void ok() {
        simpleString(OK);
    }

    public void queued() {
        simpleString(QUEUED);
    }

    public void pong() {
        simpleString(PONG);
    }

    public void simpleString(final byte[] text) {
        final var buffer = output.claim(ReplyWriter.simpleStringLength(text));
        output.commit(ReplyWriter.simpleString(buffer, output.claimedOffset(), text));
    }

    /** Writes an error, whose message begins with its code. */
    public void error(final String message) {
        errors.count(message);
        final var buffer = output.claim(ReplyWriter.MAX_ERROR_LENGTH);
        output.commit(ReplyWriter.error(buffer, output.claimedOffset(), message));
    }

    /** Whether so much is queued that nothing may be answered now. */
    public boolean isOverfull() {
        return output.isOverfull();
    }

    /** Writes the error for a read of entries that are trimmed. */
    public void trimmed(final long firstIndex) {
        error("TRIMMED " + firstIndex + " entries below " + firstIndex + " are trimmed");
    }

    public void integer(final long value) {
        final var buffer = output.claim(MAX_INTEGER_LENGTH);
        output.commit(ReplyWriter.integer(buffer, output.claimedOffset(), value));
    }

    /** Begins an array. Its {@code count} elements must follow as replies. */
    public void arrayHeader(final int count) {
        final var buffer = output.claim(MAX_HEADER_LENGTH);
        output.commit(ReplyWriter.arrayHeader(buffer, output.claimedOffset(), count));
    }

    /** Begins a map. Its {@code count} pairs must follow as replies. RESP2 has no maps, so there it is an array. */
    public void mapHeader(final int count) {
        if (resp3) {
            final var buffer = output.claim(MAX_HEADER_LENGTH);
            output.commit(ReplyWriter.mapHeader(buffer, output.claimedOffset(), count));
        } else {
            arrayHeader(2 * count);
        }
    }

    /**
     * Begins a pub/sub message, or the reply to a subscription. Its {@code count} elements must follow as replies. In
     * RESP2 it is an array.
     */
    public void pushHeader(final int count) {
        if (resp3) {
            final var buffer = output.claim(MAX_HEADER_LENGTH);
            output.commit(ReplyWriter.pushHeader(buffer, output.claimedOffset(), count));
        } else {
            arrayHeader(count);
        }
    }

    public void nullBulk() {
        final var buffer = output.claim(ReplyWriter.NULL_LENGTH);
        final int offset = output.claimedOffset();
        output.commit(resp3 ? ReplyWriter.nothing(buffer, offset) : ReplyWriter.nullBulk(buffer, offset));
    }

    public void nullArray() {
        final var buffer = output.claim(ReplyWriter.NULL_LENGTH);
        final int offset = output.claimedOffset();
        output.commit(resp3 ? ReplyWriter.nothing(buffer, offset) : ReplyWriter.nullArray(buffer, offset));
    }

    public void bulk(final String text) {
        bulk(text.getBytes(StandardCharsets.UTF_8));
    }

    public void bulk(final byte[] bytes) {
        bulk(new UnsafeBuffer(bytes), 0, bytes.length);
    }

    /** Begins a bulk string whose bytes follow in pieces. */
    public void bulkHeader(final int length) {
        final var header = output.claim(MAX_HEADER_LENGTH);
        output.commit(ReplyWriter.bulkHeader(header, output.claimedOffset(), length));
    }

    /** Writes a bulk string, in as many pieces as it takes. */
    public void bulk(final DirectBuffer from, final int offset, final int length) {
        bulkHeader(length);
        for (int done = 0; done < length; ) {
            final int piece = Math.min(length - done, ReplyOutput.MAX_CLAIM_BYTES);
            bytes(from, offset + done, piece);
            done += piece;
        }
        crLf();
    }

    /** Writes a piece of a bulk string, of at most {@link ReplyOutput#MAX_CLAIM_BYTES}. */
    public void bytes(final DirectBuffer from, final int offset, final int length) {
        final var buffer = output.claim(length);
        buffer.putBytes(output.claimedOffset(), from, offset, length);
        output.commit(length);
    }

    /** Ends a bulk string that was written in pieces. */
    public void crLf() {
        final var buffer = output.claim(CR_LF_LENGTH);
        output.commit(ReplyWriter.crLf(buffer, output.claimedOffset()));
    }

    private static byte[] ascii(final String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    public void id(final long ms, final long sequence) {
        final var buffer = output.claim(IdText.MAX_BULK_LENGTH);
        output.commit(IdText.write(buffer, output.claimedOffset(), ms, sequence));
    }

    /** Begins a message, which is an array of {@code count} elements that starts with the ID. */
    public void messageHead(final int count, final StreamId id) {
        final var buffer = output.claim(MAX_HEADER_LENGTH + IdText.MAX_BULK_LENGTH);
        final int start = output.claimedOffset();
        final int header = ReplyWriter.arrayHeader(buffer, start, count);
        output.commit(header + IdText.write(buffer, start + header, id.ms(), id.sequence()));
    }

    public void id(final StreamId id) {
        id(id.ms(), id.sequence());
    }

    /** Writes a key and its value in a map. */
    public void field(final String name, final long value) {
        bulk(name);
        integer(value);
    }
}
