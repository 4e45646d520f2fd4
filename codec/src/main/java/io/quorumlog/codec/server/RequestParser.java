package io.quorumlog.codec.server;

import static io.quorumlog.codec.server.RespLimits.LONG_TEXT_BYTES;
import static io.quorumlog.codec.server.RespLimits.MAX_BULK_BYTES;
import static io.quorumlog.codec.server.RespLimits.MAX_BULK_FRAME_BYTES;
import static io.quorumlog.codec.server.RespLimits.MAX_ECHO_BYTES;
import static io.quorumlog.codec.server.RespLimits.MAX_INLINE_BYTES;
import static io.quorumlog.codec.server.RespLimits.MAX_OVERHEAD_BYTES;
import static io.quorumlog.codec.server.RespLimits.MAX_SKIPPED_ARGUMENTS;
import static io.quorumlog.codec.server.RespLimits.MAX_SKIPPED_BYTES;
import static io.quorumlog.codec.server.RespLimits.MAX_STREAM_ARGUMENTS;
import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.nio.charset.StandardCharsets.US_ASCII;

import io.quorumlog.codec.command.Command;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Cuts a client's bytes into requests, RESP arrays and inline commands mixed, and can stop at any byte. One a
 * connection, used by the thread that reads it; allocates nothing once its arrays have grown to the requests' usual
 * size.
 *
 * <p>How a connection drives it, with one buffer whose first unconsumed byte is at {@code start}:
 * <pre>
 *   read from the socket to buffer[end…]
 *   for (;;) {
 *       switch (parser.parse(buffer, start, end)) {
 *           case REQUEST, OVERSIZE        -> answer parser.request();   start += parser.consumed();
 *           case EMPTY_LINE, SKIPPING     ->                            start += parser.consumed();
 *           case TEXT                     -> start += parser.consumed(); answer the request's argumentLength(1) bytes
 *                                            from start on as they come, call parser.takeText(), and go on behind them
 *           case PROTOCOL_ERROR           -> answer "-ERR Protocol error: " + parser.error(), close
 *           case HTTP                     -> close
 *           case NEED_MORE                -> move [start, end) to the buffer's front if it is full there, grow the
 *                                            buffer to parser.bytesNeeded() if that is more than it holds, and read on
 *       }
 *   }
 * </pre>
 * Between calls the unconsumed bytes may move, but must stay the same. The parser remembers how far it has looked,
 * counted from the request's start, so that a byte at a time costs no more than all at once. {@link #bytesNeeded()}
 * never exceeds {@link #maxRequestBytes()}: a buffer that may grow to that size never gets stuck, whatever the client
 * sends. A request that would not fit is skipped. Its bytes are consumed piece by piece as they come, in any buffer of
 * at least one byte, and it is reported as OVERSIZE at its end. A long text of PING or ECHO is not collected either: it
 * goes back to its client, so its bytes are passed through as they come.
 *
 * <p>The results are the same however the bytes are cut into calls, except for how often NEED_MORE and SKIPPING occur.
 * Where {@code docs/reference/connections.md} leaves room, the parser does this: an array of no elements ({@code *0})
 * is ignored like an empty line. Headers are exact, as in Redis: ended by CR LF, without sign or leading zero. Words of
 * an inline command beyond the 1,024th belong to the last.
 */
public final class RequestParser {
    /** What {@link #parse} found. */
    public enum Result {
        /** No whole request yet; nothing is consumed. */
        NEED_MORE,
        /** A request: {@link #request()}. */
        REQUEST,
        /** An empty or blank line, or an array of no elements: to be ignored. */
        EMPTY_LINE,
        /** A piece of a request that is too large to hold: throw {@link #consumed()} bytes away and go on. */
        SKIPPING,
        /**
         * The beginning of a PING or ECHO whose text is longer than {@link RespLimits#LONG_TEXT_BYTES}.
         * {@link #consumed()} ends where the text begins; none of the text need be there yet. A caller that takes the
         * text calls {@link #takeText()}. One that does not must offer the same bytes again.
         */
        TEXT,
        /**
         * A whole request whose payload exceeds the limit, or that was skipped: of {@link #request()} only the command
         * word, the number of arguments and their lengths are there. The connection stays usable.
         */
        OVERSIZE,
        /** The bytes are no request: {@link #error()} says why. Final: nothing behind them may be run. */
        PROTOCOL_ERROR,
        /**
         * A line of an HTTP request. Final: nothing behind it may be run, because it may come from a stranger's web
         * page.
         */
        HTTP
    }

    private enum State {
        START,
        INLINE,
        ARRAY_LENGTH,
        ARRAY_LF,
        BULK_TYPE,
        BULK_LENGTH,
        BULK_LF,
        BULK_BODY,
        BULK_END_CR,
        BULK_END_LF,
        TEXT,
        DONE,
        FAILED
    }

    /**
     * The beginning of what clients send most, an APPEND as an array, up to its payload. If all of it is
     * there, it is taken at once. That costs less than a byte at a time, with the same result.
     */
    private static final UnsafeBuffer APPEND_HEAD = new UnsafeBuffer("*2\r\n$6\r\nAPPEND\r\n".getBytes(US_ASCII));

    private static final long APPEND_HEAD_FIRST = APPEND_HEAD.getLong(0, LITTLE_ENDIAN);
    private static final long APPEND_HEAD_SECOND = APPEND_HEAD.getLong(Long.BYTES, LITTLE_ENDIAN);
    private static final int APPEND_WORD_OFFSET = 8;
    private static final int APPEND_WORD_LENGTH = 6;

    /** The same for APPENDONCE, up to its first argument. The last of the three words overlaps the second. */
    private static final UnsafeBuffer ONCE_HEAD = new UnsafeBuffer("*4\r\n$10\r\nAPPENDONCE\r\n".getBytes(US_ASCII));

    private static final int ONCE_HEAD_LENGTH = ONCE_HEAD.capacity();
    private static final long ONCE_HEAD_FIRST = ONCE_HEAD.getLong(0, LITTLE_ENDIAN);
    private static final long ONCE_HEAD_SECOND = ONCE_HEAD.getLong(Long.BYTES, LITTLE_ENDIAN);
    private static final long ONCE_HEAD_LAST = ONCE_HEAD.getLong(ONCE_HEAD_LENGTH - Long.BYTES, LITTLE_ENDIAN);
    private static final int ONCE_WORD_OFFSET = 9;
    private static final int ONCE_WORD_LENGTH = 10;

    private static final int MIN_BULK_BYTES = "$0\r\n\r\n".length();
    /** The longest ID, with its framing. */
    private static final int ID_BULK_BYTES = 48;

    private static final short CR_LF = '\r' | '\n' << Byte.SIZE;

    private static final String INVALID_COUNT = "invalid multibulk length";
    private static final String TLS_REFUSAL = "TLS is not enabled on this connection";
    private static final byte TLS_HANDSHAKE = 0x16;
    private static final byte TLS_MAJOR_VERSION = 3;

    private final int maxPayloadBytes;
    private int maxRequestBytes;
    private int longListBytes;
    private int arrayLength;
    private boolean isRetained;
    private final Request request = new Request();
    private final UnsafeBuffer keptCommand = new UnsafeBuffer(new byte[MAX_ECHO_BYTES]);
    private final ProxyHeader proxyHeader = new ProxyHeader();

    private State state = State.START;
    private int scanned; // bytes from the first unconsumed one that need not be looked at again
    private long discarded; // bytes of this request that were consumed as SKIPPING
    private boolean skipping;
    private boolean textTaken; // all but the end of this request is the caller's
    private int keptCommandLength;
    private int argumentsLeft;
    private int number; // of the header being read
    private int digits; // of number
    private int bodyLeft; // bytes of the bulk string not yet seen; in a request that is kept, all or none
    private int consumed;
    private String error;
    private Result failure;

    /**
     * @param maxPayloadBytes largest payload that is not skipped, 0 to {@link RespLimits#MAX_BULK_BYTES}.
     */
    public RequestParser(int maxPayloadBytes) {
        if (maxPayloadBytes < 0 || maxPayloadBytes > MAX_BULK_BYTES) {
            throw new IllegalArgumentException("maxPayloadBytes=" + maxPayloadBytes + ": 0 to " + MAX_BULK_BYTES);
        }
        this.maxPayloadBytes = maxPayloadBytes;
        holdLarge(true);
    }

    /**
     * Says whether requests are held that are larger than a longest line, as at the beginning. If not, they are skipped:
     * for clients that may not send any. Counts from the next bulk string on.
     */
    public void holdLarge(boolean yes) {
        int line = MAX_INLINE_BYTES + 2;
        maxRequestBytes = yes ? Math.max(maxPayloadBytes + MAX_OVERHEAD_BYTES, line) : line;
    }

    /** Holds up to this many bytes of an array with more than {@link RespLimits#MAX_ARGUMENTS} elements, if that is more. */
    public void holdLongLists(int bytes) {
        longListBytes = bytes;
    }

    /** Says that the request was not consumed. A long one is then not parsed again. */
    public void retain() {
        isRetained = isLongList();
    }

    private boolean isLongList() {
        return arrayLength > RespLimits.MAX_ARGUMENTS;
    }

    /**
     * Parses one request from {@code buffer[offset, limit)}. The byte at {@code offset} must be the one behind the last
     * consumed; see the class comment.
     */
    public Result parse(DirectBuffer buffer, int offset, int limit) {
        if (isRetained) {
            isRetained = false;
            request.wrap(buffer, offset);
            return Result.REQUEST;
        }
        consumed = 0;
        if (state == State.FAILED) {
            return failure;
        }
        if (state == State.DONE || state == State.TEXT) {
            begin();
        }
        int index = offset + scanned;
        while (index < limit) {
            switch (state) {
                case START -> {
                    if (isAppend(buffer, index, limit)) {
                        index = appendBegins(index);
                        continue;
                    }
                    if (isAppendOnce(buffer, index, limit)) {
                        index = appendOnceBegins(index);
                        continue;
                    }
                    boolean array = buffer.getByte(index) == '*';
                    state = array ? State.ARRAY_LENGTH : State.INLINE;
                    if (array) {
                        proxyHeader.pass();
                    }
                    request.begin(!array);
                    index += array ? 1 : 0;
                }
                case INLINE -> {
                    return parseLine(buffer, offset, index, limit);
                }
                case ARRAY_LENGTH -> index = digit(buffer.getByte(index), MAX_SKIPPED_ARGUMENTS, State.ARRAY_LF, index);
                case ARRAY_LF -> index = arrayBegins(buffer.getByte(index), index);
                case BULK_TYPE -> index = bulks(buffer, offset, index, limit);
                case BULK_LENGTH -> index = digit(buffer.getByte(index), MAX_BULK_BYTES, State.BULK_LF, index);
                case BULK_LF -> index = bulkBegins(buffer, offset, index);
                case BULK_BODY -> {
                    if (!skipping && limit - index < bodyLeft) {
                        return needMore(index - offset);
                    }
                    index = body(buffer, index, limit);
                }
                case BULK_END_CR -> index = bulkEnds(buffer.getByte(index), '\r', State.BULK_END_LF, index);
                case BULK_END_LF -> index = bulkEnds(buffer.getByte(index), '\n', nextArgument(), index);
                default -> throw new AssertionError(state);
            }
            if (state == State.TEXT) {
                consumed = index - offset;
                return Result.TEXT;
            }
            if (state == State.DONE) {
                return arrayEnds(buffer, offset, index - offset);
            }
            if (state == State.FAILED) {
                return failure;
            }
        }
        return skipping ? skip(index - offset) : needMore(index - offset);
    }

    /** Bytes that the last call used up, the request's terminator included: what the caller advances by. */
    public int consumed() {
        return consumed;
    }

    /**
     * After TEXT: the caller takes the text, which begins behind {@link #consumed()} bytes. The next call of
     * {@link #parse} must be given the bytes behind the text.
     */
    public void takeText() {
        if (state != State.TEXT) {
            throw new IllegalStateException("no text was found");
        }
        if (request.isInline()) {
            state = State.DONE; // its line's end is an empty line
            return;
        }
        state = State.BULK_END_CR;
        scanned = 0;
        textTaken = true;
    }

    /**
     * After NEED_MORE: how many bytes from the request's start must be there at least before another call is useful.
     * More than the last call had, and at most {@link #maxRequestBytes()}.
     */
    public int bytesNeeded() {
        int next = state == State.BULK_BODY && !skipping ? scanned + bodyLeft + 2 : scanned + 1;
        return isLongList() && !skipping
                ? Math.max(next, Math.min(maxRequestBytes(), next + (argumentsLeft - 1) * MIN_BULK_BYTES))
                : next;
    }

    /** After NEED_MORE: a size for the buffer. Clients that each grew theirs in steps could all wait for each other. */
    public int bytesExpected() {
        long likely = isLongList() ? Math.max(2L * bytesNeeded(), (long) arrayLength * ID_BULK_BYTES) : 0;
        return (int) Math.max(bytesNeeded(), Math.min(maxRequestBytes(), likely));
    }

    /** The most bytes that a connection must be able to hold: the payload's limit and what stands beside it. */
    public int maxRequestBytes() {
        return isLongList() ? Math.max(longListBytes, maxRequestBytes) : maxRequestBytes;
    }

    /** The request just parsed; borrowed until the next call of {@link #parse}. */
    public Request request() {
        return request;
    }

    /** After PROTOCOL_ERROR: the words behind {@code Protocol error: }; one line. */
    public String error() {
        return error;
    }

    /** Whether the error is a PROXY protocol header at the connection's beginning. */
    public boolean isProxyHeader() {
        return ProxyHeader.REFUSAL.equals(error);
    }

    /** Whether the error is a TLS handshake in place of a request. */
    public boolean isTlsHello() {
        return TLS_REFUSAL.equals(error);
    }

    /** Forgets everything: for the first byte of another connection. */
    public void reset() {
        begin();
        proxyHeader.reset();
        consumed = 0;
        error = null;
        failure = null;
    }

    private void begin() {
        state = State.START;
        scanned = 0;
        discarded = 0;
        arrayLength = 0;
        isRetained = false;
        skipping = false;
        textTaken = false;
        keptCommandLength = 0;
        number = 0;
        digits = 0;
    }

    private Result needMore(int seen) {
        scanned = seen;
        return Result.NEED_MORE;
    }

    private Result skip(int seen) {
        if (seen == 0) {
            return Result.NEED_MORE;
        }
        discarded += seen;
        scanned = 0;
        consumed = seen;
        return Result.SKIPPING;
    }

    private int fail(String reason, int index) {
        error = reason;
        failure = Result.PROTOCOL_ERROR;
        state = State.FAILED;
        return index;
    }

    private Result done(Result result, int length) {
        state = State.DONE;
        consumed = length;
        return result;
    }

    // Arrays: one method a state; each returns where to go on.

    private static boolean isAppend(DirectBuffer buffer, int index, int limit) {
        return limit - index >= APPEND_HEAD.capacity()
                && buffer.getLong(index, LITTLE_ENDIAN) == APPEND_HEAD_FIRST
                && buffer.getLong(index + Long.BYTES, LITTLE_ENDIAN) == APPEND_HEAD_SECOND;
    }

    private int appendBegins(int index) {
        proxyHeader.pass();
        request.begin(Command.APPEND, APPEND_WORD_OFFSET, APPEND_WORD_LENGTH);
        argumentsLeft = 1;
        state = State.BULK_TYPE;
        return index + APPEND_HEAD.capacity();
    }

    private static boolean isAppendOnce(DirectBuffer buffer, int index, int limit) {
        return limit - index >= ONCE_HEAD_LENGTH
                && buffer.getLong(index, LITTLE_ENDIAN) == ONCE_HEAD_FIRST
                && buffer.getLong(index + Long.BYTES, LITTLE_ENDIAN) == ONCE_HEAD_SECOND
                && buffer.getLong(index + ONCE_HEAD_LENGTH - Long.BYTES, LITTLE_ENDIAN) == ONCE_HEAD_LAST;
    }

    private int appendOnceBegins(int index) {
        proxyHeader.pass();
        request.begin(Command.APPENDONCE, ONCE_WORD_OFFSET, ONCE_WORD_LENGTH);
        argumentsLeft = 3;
        state = State.BULK_TYPE;
        return index + ONCE_HEAD_LENGTH;
    }

    private int digit(byte b, int max, State whenEnded, int index) {
        if (b == '\r' && digits > 0) {
            state = whenEnded;
            return index + 1;
        }
        boolean leadingZero = digits > 0 && number == 0;
        if (b < '0' || b > '9' || leadingZero || 10 * number + (b - '0') > max) {
            return fail(invalidLength(), index);
        }
        number = 10 * number + (b - '0');
        digits++;
        return index + 1;
    }

    private String invalidLength() {
        return state == State.ARRAY_LENGTH || state == State.ARRAY_LF ? INVALID_COUNT : "invalid bulk length";
    }

    private int arrayBegins(byte b, int index) {
        if (b != '\n') {
            return fail(invalidLength(), index);
        }
        argumentsLeft = number;
        arrayLength = number;
        skipping = number > MAX_STREAM_ARGUMENTS;
        state = argumentsLeft == 0 ? State.DONE : State.BULK_TYPE;
        return index + 1;
    }

    /** Takes the short arguments that have arrived whole, and then the first byte of any other. */
    private int bulks(DirectBuffer buffer, int offset, int from, int limit) {
        int index = from;
        while (argumentsLeft > 0 && index < limit) {
            int end = shortBulk(buffer, offset, index, limit);
            if (end == index) {
                return bulkType(buffer.getByte(index), index);
            }
            index = end;
        }
        state = argumentsLeft == 0 ? State.DONE : State.BULK_TYPE;
        return index;
    }

    /** Takes an argument at once, with the same result as a byte at a time. Returns {@code index} if it can't. */
    private int shortBulk(DirectBuffer buffer, int offset, int index, int limit) {
        if (skipping || limit - index < Long.BYTES) {
            return index;
        }
        long header = buffer.getLong(index, LITTLE_ENDIAN);
        long rest = header >>> Byte.SIZE;
        if ((byte) header != '$' || (byte) rest < '1' || (byte) rest > '9') {
            return index;
        }
        int length = 0;
        int body = index + "$\r\n".length();
        for (; (byte) rest >= '0' && (byte) rest <= '9'; rest >>>= Byte.SIZE) {
            length = 10 * length + (byte) rest - '0';
            body++;
        }
        int end = body + length + 2;
        if ((short) rest != CR_LF
                || length > LONG_TEXT_BYTES
                || end > limit
                || buffer.getShort(end - 2, LITTLE_ENDIAN) != CR_LF
                || end - offset + (argumentsLeft - 1) * MAX_BULK_FRAME_BYTES > maxRequestBytes()) {
            return index;
        }
        request.add(body - offset, length);
        argumentsLeft--;
        return end;
    }

    private int bulkType(byte b, int index) {
        if (b != '$') {
            String seen = b > ' ' && b < 0x7F ? String.valueOf((char) b) : "\\x" + hex(b >> 4) + hex(b);
            return fail("expected '$', got '" + seen + "'", index);
        }
        number = 0;
        digits = 0;
        state = State.BULK_LENGTH;
        return index + 1;
    }

    private static char hex(int b) {
        return "0123456789abcdef".charAt(b & 0xF);
    }

    /**
     * The header of a bulk string is complete. Its bytes are kept if there is room for them and for the headers of all
     * arguments behind it; so a request that is kept fits into {@link #maxRequestBytes()} whatever comes.
     */
    private int bulkBegins(DirectBuffer buffer, int offset, int index) {
        if (buffer.getByte(index) != '\n') {
            return fail(invalidLength(), index);
        }
        int bodyStart = index + 1 - offset;
        if (number > LONG_TEXT_BYTES && argumentsLeft == 1 && request.argumentCount() == 1 && !skipping) {
            request.wrap(buffer, offset);
            if (request.echoesText()) {
                request.add(bodyStart, number);
                state = State.TEXT;
                return index + 1;
            }
        }
        long needed = discarded + bodyStart + number + 2 + (long) (argumentsLeft - 1) * MAX_BULK_FRAME_BYTES;
        if (needed > MAX_SKIPPED_BYTES) {
            return fail("too big request", index);
        }
        if (!skipping && needed > maxRequestBytes()) {
            skipping = true;
            if (request.argumentCount() > 0) {
                request.wrap(buffer, offset);
                keepCommand(buffer, request.argumentOffset(0), request.argumentLength(0));
            }
        }
        request.add(bodyStart, number);
        bodyLeft = number;
        state = number == 0 ? State.BULK_END_CR : State.BULK_BODY;
        return index + 1;
    }

    private int body(DirectBuffer buffer, int index, int limit) {
        int present = Math.min(bodyLeft, limit - index);
        if (skipping && request.argumentCount() == 1) {
            keepCommand(buffer, index, present);
        }
        bodyLeft -= present;
        if (bodyLeft == 0) {
            state = State.BULK_END_CR;
        }
        return index + present;
    }

    /** Keeps the command word of a request that is skipped, as far as an error would repeat it. */
    private void keepCommand(DirectBuffer buffer, int index, int length) {
        int room = Math.min(length, MAX_ECHO_BYTES - keptCommandLength);
        keptCommand.putBytes(keptCommandLength, buffer, index, room);
        keptCommandLength += room;
    }

    private int bulkEnds(byte b, char expected, State next, int index) {
        if (b != expected) {
            return fail("expected CR LF after a bulk string", index);
        }
        state = next;
        if (expected == '\n') {
            argumentsLeft--;
        }
        return index + 1;
    }

    private State nextArgument() {
        return argumentsLeft == 1 ? State.DONE : State.BULK_TYPE;
    }

    private Result arrayEnds(DirectBuffer buffer, int offset, int length) {
        if (request.argumentCount() == 0 || textTaken) {
            return done(Result.EMPTY_LINE, length);
        }
        if (skipping) {
            request.keepOnlyCommand(keptCommand, keptCommandLength);
        } else {
            request.wrap(buffer, offset);
        }
        if (request.hasTooManyArguments()) {
            fail(INVALID_COUNT, offset);
            return failure;
        }
        return done(skipping || payloadExceedsLimit() ? Result.OVERSIZE : Result.REQUEST, length);
    }

    private boolean payloadExceedsLimit() {
        // A payload is the last argument. Its length is checked first, which spares most requests a lookup.
        int last = request.argumentCount() - 1;
        return last > 0 && request.argumentLength(last) > maxPayloadBytes && request.payloadArgument() == last;
    }

    // Inline commands: looked at when the line's end is there.

    /** Where a line's ending begins: LF, CR LF, or CR NUL LF, which telnet makes of a CR LF in its input. */
    private static int lineEnd(DirectBuffer buffer, int offset, int lf) {
        int end = lf - offset >= 2 && buffer.getByte(lf - 1) == 0 ? lf - 1 : lf;
        if (end > offset && buffer.getByte(end - 1) == '\r') {
            return end - 1;
        }
        return lf;
    }

    private Result parseLine(DirectBuffer buffer, int offset, int from, int limit) {
        if (limit - offset >= 2
                && buffer.getByte(offset) == TLS_HANDSHAKE
                && buffer.getByte(offset + 1) == TLS_MAJOR_VERSION) {
            // A hello may contain lines that an attacker chose, such as a server name.
            fail(TLS_REFUSAL, offset);
            return failure;
        }
        int longest = offset + MAX_INLINE_BYTES;
        int end = (int) Math.min(limit, longest + 2L); // CR LF behind a longest line
        int lf = from;
        while (lf < end && buffer.getByte(lf) != '\n') {
            lf++;
        }
        boolean ended = lf < end;
        int lineEnd = lineEnd(buffer, offset, lf);
        // A CR behind a longest line may belong to its end; any other byte, or a second one, is too many.
        if (lineEnd > longest || !ended && lf > longest + 1) {
            fail("too big inline request", lf);
            return failure;
        }
        if (!ended) {
            return needMore(end - offset);
        }
        if (proxyHeader.endsWith(buffer, offset, lf + 1)) {
            fail(ProxyHeader.REFUSAL, lf);
            return failure;
        }
        request.wrap(buffer, offset);
        LineSplitter.split(request, lineEnd);
        LineSplitter.unquote(request, lineEnd);
        if (request.argumentCount() == 0) {
            return done(Result.EMPTY_LINE, lf + 1 - offset);
        }
        if (request.hasMergedWords()) {
            fail("too many words in an inline request; send it as an array", lf);
            return failure;
        }
        if (HttpLine.isHttp(request)) {
            failure = Result.HTTP;
            state = State.FAILED;
            return failure;
        }
        if (request.argumentCount() == 2 && request.argumentLength(1) > LONG_TEXT_BYTES && request.echoesText()) {
            state = State.TEXT;
            consumed = request.argumentOffset(1) - offset;
            return Result.TEXT;
        }
        return done(payloadExceedsLimit() ? Result.OVERSIZE : Result.REQUEST, lf + 1 - offset);
    }
}
