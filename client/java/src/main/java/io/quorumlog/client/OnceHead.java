package io.quorumlog.client;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * The bytes that turn an APPEND or APPENDIF request into APPENDONCE or APPENDIFONCE. They replace its command name, so
 * the payload is not copied again. Encoding allocates nothing.
 */
final class OnceHead {
    /** The command name and two numbers of 19 digits fit. */
    static final int MAX_BYTES = 80;

    private static final int APPEND_BYTES = "*2\r\n$6\r\nAPPEND\r\n".length();
    private static final int APPEND_IF_BYTES = "*3\r\n$8\r\nAPPENDIF\r\n".length();

    private final long writerId;
    private final int replacedBytes;
    private final byte[] bytes;
    private final int fixedBytes;

    OnceHead(boolean isConditional, long writerId) {
        this.writerId = writerId;
        this.replacedBytes = isConditional ? APPEND_IF_BYTES : APPEND_BYTES;
        String command = isConditional ? "*5\r\n$12\r\nAPPENDIFONCE\r\n" : "*4\r\n$10\r\nAPPENDONCE\r\n";
        String id = Long.toString(writerId);
        byte[] fixed = (command + "$" + id.length() + "\r\n" + id + "\r\n$").getBytes(StandardCharsets.US_ASCII);
        this.bytes = Arrays.copyOf(fixed, MAX_BYTES);
        this.fixedBytes = fixed.length;
    }

    long writerId() {
        return writerId;
    }

    /** How many bytes at the start of the plain request the head replaces. */
    int replacedBytes() {
        return replacedBytes;
    }

    byte[] bytes() {
        return bytes;
    }

    /** Writes the head for a positive sequence number into {@link #bytes}, and returns its length. */
    int encode(long number) {
        int digits = 1;
        for (long limit = 10; digits < 19 && number >= limit; limit *= 10) {
            digits++;
        }
        return putLine(putLine(fixedBytes, digits, digits < 10 ? 1 : 2), number, digits);
    }

    private int putLine(int at, long value, int digits) {
        long rest = value;
        for (int i = at + digits - 1; i >= at; i--) {
            bytes[i] = (byte) ('0' + rest % 10);
            rest /= 10;
        }
        bytes[at + digits] = '\r';
        bytes[at + digits + 1] = '\n';
        return at + digits + 2;
    }
}
