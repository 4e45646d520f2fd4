package io.quorumlog.codec.server;

import java.nio.charset.StandardCharsets;
import org.agrona.DirectBuffer;

/**
 * Recognises the PROXY protocol's header, which a load balancer may put in front of a client's bytes. Version 1 is a
 * line of text. Version 2 begins with bytes that look like lines, too. If they were run as commands, the client would
 * take the answers for those to its own first request.
 */
final class ProxyHeader {
    static final String REFUSAL = "the PROXY protocol is not supported; turn it off for this port";

    private static final byte[][] TEXTS = {ascii("PROXY TCP4 "), ascii("PROXY TCP6 "), ascii("PROXY UNKNOWN")};

    /**
     * The three lines with which version 2 begins. {@code QUIT} follows, but waiting for it would leave the third line
     * unanswered.
     */
    private static final byte[] BINARY = ascii("\r\n\r\n\0\r\n");

    private static final int PAST = -1;

    /** How much of {@link #BINARY} the connection began with, or {@link #PAST}. */
    private int seen;

    /**
     * Looks at the connection's next line, its end included.
     *
     * @return whether the connection began with a header, of which this line is part
     */
    boolean endsWith(DirectBuffer buffer, int from, int to) {
        if (seen == PAST) {
            return false;
        }
        if (seen == 0 && isText(buffer, from, to)) {
            return true;
        }
        int length = to - from;
        boolean isNext = length <= BINARY.length - seen && holds(buffer, from, BINARY, seen, length);
        seen = isNext ? seen + length : PAST;
        return seen == BINARY.length;
    }

    /** The connection began with something else: what comes from now on is no header. */
    void pass() {
        seen = PAST;
    }

    /** For another connection. */
    void reset() {
        seen = 0;
    }

    private static boolean isText(DirectBuffer buffer, int from, int to) {
        for (byte[] text : TEXTS) {
            if (text.length <= to - from && holds(buffer, from, text, 0, text.length)) {
                return true;
            }
        }
        return false;
    }

    private static boolean holds(DirectBuffer buffer, int offset, byte[] bytes, int from, int length) {
        for (int i = 0; i < length; i++) {
            if (buffer.getByte(offset + i) != bytes[from + i]) {
                return false;
            }
        }
        return true;
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
