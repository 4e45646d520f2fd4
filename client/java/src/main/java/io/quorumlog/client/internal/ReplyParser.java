package io.quorumlog.client.internal;

import io.quorumlog.codec.resp.Reply;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;

/**
 * Builds a node's replies from bytes, for a client; can stop at any byte. One a connection, used by the thread that
 * reads it. The parser keeps what it has seen of a reply, so the caller hands over each byte once and may use a small
 * buffer:
 * <pre>
 *   while (parser.parse(bytes, offset, limit)) {  // a whole reply
 *       take(parser.reply());
 *       offset += parser.consumed();
 *   }
 *   // all bytes are used up
 * </pre>
 * A server is not trusted with the client's memory: lengths, depth and number of values are bounded, and room for a
 * bulk string grows with the bytes that came.
 */
public final class ReplyParser {
    /** The bytes are no reply. The connection must be closed. */
    public static final class MalformedException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        MalformedException(String message) {
            super(message, null, false, false);
        }
    }

    /** A reply that may be large would take too much of the heap. The connection must be closed. */
    static final class TooLargeException extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    /** Longest bulk string in bytes: no node sends a larger one. */
    static final int MAX_BULK_BYTES = 64 * 1024 * 1024;

    /** Most bytes of all bulk strings in one reply: a largest one alone, or many that together make a READ's 4 MiB. */
    static final int MAX_REPLY_BYTES = MAX_BULK_BYTES + 64 * 1024;

    /**
     * Most values in one reply, arrays counted. A READ's is bounded by its 4 MiB, in which each entry takes some 30
     * bytes and 5 values.
     */
    static final int MAX_VALUES = 1 << 20;

    /** Deepest nesting of arrays. READ's is 2; the rest is room. */
    static final int MAX_DEPTH = 8;

    /** Longest line in bytes (simple string, error); a node's are far shorter. */
    static final int MAX_LINE_BYTES = 64 * 1024;

    private static final long MAX_LARGE_REPLY_BYTES =
            Math.max(MAX_REPLY_BYTES, Runtime.getRuntime().maxMemory() / 2);

    /** About what the objects of one value take on the heap. */
    private static final int VALUE_BYTES = 48;

    private static final int FIRST_ROOM_BYTES = 64 * 1024;
    private static final int NO_BULK = -1;
    private static final int NONE = -1;
    private static final int MAX_LONG_DIGITS = 19;

    private byte[] line = new byte[128]; // of the value being read, its CR included, as far as it has come
    private int lineLength;
    private byte[] bulk;
    private int bulkLength = NO_BULK; // announced; NO_BULK while a line is being read
    private int bulkSeen; // of the bytes and the CR LF behind them
    private final ArrayList<List<Reply>> open = new ArrayList<>(); // arrays begun and not complete, outermost first
    private final int[] missing = new int[MAX_DEPTH]; // how many values each of them still lacks
    private int values;
    private long bulkBytes;
    private Reply reply;
    private int consumed;
    private boolean allowsLargeReplies;

    /**
     * Takes over bytes of {@code bytes[offset, limit)}, up to the end of one reply.
     *
     * @return true if a reply is complete: {@link #reply()}. False: all the bytes are used up, and more are needed.
     * @throws MalformedException if this is no reply; the parser, and the connection, are of no use afterwards.
     */
    public boolean parse(byte[] bytes, int offset, int limit) {
        if (reply != null) {
            begin();
        }
        int index = offset;
        while (reply == null && index < limit) {
            index = bulkLength == NO_BULK ? readLine(bytes, index, limit) : readBulk(bytes, index, limit);
        }
        consumed = index - offset;
        return reply != null;
    }

    /** Bytes that the last call took over. */
    public int consumed() {
        return consumed;
    }

    /** The reply that the last call completed. */
    public Reply reply() {
        return reply;
    }

    /**
     * Takes the complete elements out of the outermost array of a reply that is not yet complete. The reply itself will
     * lack them.
     */
    public List<Reply> takeElements() {
        if (open.isEmpty()) {
            return List.of();
        }
        List<Reply> elements = List.copyOf(open.get(0));
        open.get(0).clear();
        return elements;
    }

    /** Whether the bytes so far end in the middle of a reply. */
    public boolean isInsideReply() {
        return reply == null && (lineLength > 0 || bulkLength != NO_BULK || !open.isEmpty());
    }

    /** Bounds replies by the heap instead of {@link #MAX_REPLY_BYTES} and {@link #MAX_VALUES}. */
    void allowLargeReplies(boolean allows) {
        allowsLargeReplies = allows;
    }

    /** Frees the memory of an incomplete reply. The parser is of no use afterwards. */
    void discard() {
        open.clear();
        bulk = null;
    }

    private void checkSize() {
        if (allowsLargeReplies) {
            if (bulkBytes > MAX_LARGE_REPLY_BYTES || (long) values * VALUE_BYTES > MAX_LARGE_REPLY_BYTES) {
                throw new TooLargeException();
            }
        } else if (bulkBytes > MAX_REPLY_BYTES) {
            throw new MalformedException("a reply exceeds " + MAX_REPLY_BYTES + " bytes");
        } else if (values > MAX_VALUES) {
            throw new MalformedException("a reply has more than " + MAX_VALUES + " values");
        }
    }

    private void begin() {
        reply = null;
        values = 0;
        bulkBytes = 0;
    }

    private int readLine(byte[] bytes, int from, int limit) {
        int index = from;
        while (index < limit) {
            byte b = bytes[index++];
            if (b == '\n') {
                lineEnds();
                return index;
            }
            if (lineLength > MAX_LINE_BYTES) {
                throw new MalformedException("a line of a reply exceeds " + MAX_LINE_BYTES + " bytes");
            }
            if (lineLength == line.length) {
                line = Arrays.copyOf(line, 2 * lineLength);
            }
            line[lineLength++] = b;
        }
        return index;
    }

    private void lineEnds() {
        if (lineLength < 2 || line[lineLength - 1] != '\r') {
            throw new MalformedException("a line of a reply is empty or not terminated by CR LF");
        }
        byte type = line[0];
        int length = lineLength - 1;
        lineLength = 0;
        switch (type) {
            case '+' -> complete(new Reply.Simple(text(length)));
            case '-' -> complete(new Reply.Failure(text(length)));
            case ':' -> complete(new Reply.Number(number(length, Long.MIN_VALUE, Long.MAX_VALUE)));
            case '$' -> bulkBegins((int) number(length, NONE, MAX_BULK_BYTES));
            case '*' -> arrayBegins((int) number(length, NONE, MAX_VALUES));
            default -> throw new MalformedException("a reply begins with " + printable("" + (char) type));
        }
    }

    private String text(int length) {
        return new String(line, 1, length - 1, StandardCharsets.UTF_8);
    }

    /** The line's number: an optional minus and decimal digits. */
    private long number(int length, long min, long max) {
        boolean negative = line[1] == '-';
        int first = negative ? 2 : 1;
        int digits = length - first;
        boolean understood = digits > 0 && digits <= MAX_LONG_DIGITS;
        long value = 0; // counted downwards: there is one more number below zero than above
        for (int i = first; i < length && understood; i++) {
            int digit = line[i] - '0';
            understood = digit >= 0 && digit <= 9 && value >= (Long.MIN_VALUE + digit) / 10;
            value = 10 * value - digit;
        }
        understood &= negative || value != Long.MIN_VALUE;
        value = negative ? value : -value;
        if (understood && value >= min && value <= max) {
            return value;
        }
        throw new MalformedException(
                "a number in a reply is " + printable(text(length)) + ": " + min + " to " + max + " expected");
    }

    /** The text on one line. */
    private static String printable(String text) {
        return text.replaceAll("[\\p{Cntrl}\\p{Cf}\\uFFFD]", "?");
    }

    private void bulkBegins(int length) {
        if (length == NONE) {
            complete(new Reply.Nothing());
            return;
        }
        bulkBytes += length;
        checkSize();
        bulk = new byte[Math.min(length, FIRST_ROOM_BYTES)];
        bulkLength = length;
        bulkSeen = 0;
    }

    private int readBulk(byte[] bytes, int from, int limit) {
        int present = Math.min(bulkLength - bulkSeen, limit - from);
        if (present > 0) {
            if (bulkSeen + present > bulk.length) {
                bulk = Arrays.copyOf(bulk, Math.min(bulkLength, Math.max(2 * bulk.length, bulkSeen + present)));
            }
            System.arraycopy(bytes, from, bulk, bulkSeen, present);
            bulkSeen += present;
            return from + present;
        }
        byte expected = (byte) (bulkSeen == bulkLength ? '\r' : '\n');
        if (bytes[from] != expected) {
            throw new MalformedException("a bulk string of " + bulkLength + " bytes is not followed by CR LF");
        }
        bulkSeen++;
        if (bulkSeen == bulkLength + 2) {
            Reply.Bulk whole = new Reply.Bulk(bulk);
            bulk = null;
            bulkLength = NO_BULK;
            complete(whole);
        }
        return from + 1;
    }

    private void arrayBegins(int count) {
        if (count == NONE) {
            complete(new Reply.Nothing());
        } else if (count == 0) {
            complete(new Reply.Array(List.of()));
        } else if (open.size() == MAX_DEPTH) {
            throw new MalformedException("arrays in a reply are nested deeper than " + MAX_DEPTH);
        } else {
            countValue();
            missing[open.size()] = count;
            open.add(new ArrayList<>(Math.min(count, 16)));
        }
    }

    /** A value is there: it is the reply, or completes the innermost array, which is then a value of the next. */
    private void complete(Reply value) {
        countValue();
        Reply completed = value;
        for (int innermost = open.size() - 1; innermost >= 0; innermost--) {
            open.get(innermost).add(completed);
            missing[innermost]--;
            if (missing[innermost] > 0) {
                return;
            }
            completed = new Reply.Array(Collections.unmodifiableList(open.remove(innermost)));
        }
        reply = completed;
    }

    private void countValue() {
        values++;
        checkSize();
    }
}
