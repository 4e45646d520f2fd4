package io.quorumlog.client.internal;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;

/** Requests as bytes: RESP arrays of bulk strings. */
public final class Requests {
    private static final byte[] LINE_END = ascii("\r\n"); // first: the others are made with it

    /** A long BLOCK is asked for in slices of this length, so that a silent node is noticed within an election timeout. */
    public static final long SLICE_MS = 200;

    public static final byte[] PING = of("PING");
    public static final byte[] STATUS = of("STATUS");
    public static final byte[] LEADER = of("LEADER");
    public static final byte[] MEMBERS = of("MEMBERS");
    public static final byte[] LAST = of("LAST");
    public static final byte[] LAST_FRESH = of("LAST", "FRESH");

    private static final Instant LATEST = Instant.ofEpochMilli(Long.MAX_VALUE / 2);
    private static final byte[] APPEND_HEAD = ascii("*2\r\n$6\r\nAPPEND\r\n$");

    private Requests() {}

    public static byte[] append(byte[] payload) {
        byte[] length = ascii(Integer.toString(payload.length));
        byte[] frame =
                new byte[APPEND_HEAD.length + length.length + LINE_END.length + payload.length + LINE_END.length];
        int end = put(frame, 0, APPEND_HEAD);
        end = put(frame, end, length);
        end = put(frame, end, LINE_END);
        end = put(frame, end, payload);
        put(frame, end, LINE_END);
        return frame;
    }

    public static byte[] appendIf(long last, byte[] payload) {
        return of(ascii("APPENDIF"), ascii(Long.toString(last)), payload);
    }

    public static byte[] read(long from, int count, long blockMs) {
        return read(Long.toString(from), count, blockMs, false);
    }

    /** The start of a READ at a time. */
    public static String since(Instant time) {
        return "@" + timestampMs(time);
    }

    /** The time is rounded down to milliseconds, as the entries' timestamps are. */
    public static long timestampMs(Instant time) {
        return time.isBefore(Instant.EPOCH) ? 0 : (time.isAfter(LATEST) ? LATEST : time).toEpochMilli();
    }

    /** @param from an index, or the result of {@link #since}. */
    public static byte[] read(String from, int count, long blockMs, boolean isStale) {
        String options = (blockMs > 0 ? " BLOCK " + blockMs : "") + (isStale ? " STALE" : "");
        return of(("READ " + from + " COUNT " + count + options).split(" "));
    }

    public static byte[] of(String... words) {
        byte[][] arguments = new byte[words.length][];
        for (int i = 0; i < words.length; i++) {
            arguments[i] = words[i].getBytes(StandardCharsets.UTF_8);
        }
        return of(arguments);
    }

    public static byte[] of(byte[]... arguments) {
        byte[][] headers = new byte[arguments.length][];
        byte[] arrayHeader = ascii("*" + arguments.length + "\r\n");
        int length = arrayHeader.length;
        for (int i = 0; i < arguments.length; i++) {
            headers[i] = ascii("$" + arguments[i].length + "\r\n");
            length = Math.addExact(length, headers[i].length + arguments[i].length + LINE_END.length);
        }
        byte[] frame = new byte[length];
        int end = put(frame, 0, arrayHeader);
        for (int i = 0; i < arguments.length; i++) {
            end = put(frame, end, headers[i]);
            end = put(frame, end, arguments[i]);
            end = put(frame, end, LINE_END);
        }
        return frame;
    }

    /** Two requests, to be sent at once. */
    public static byte[] joined(byte[] first, byte[] second) {
        byte[] both = Arrays.copyOf(first, first.length + second.length);
        put(both, first.length, second);
        return both;
    }

    private static int put(byte[] frame, int at, byte[] bytes) {
        System.arraycopy(bytes, 0, frame, at, bytes.length);
        return at + bytes.length;
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
