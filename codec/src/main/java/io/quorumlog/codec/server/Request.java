package io.quorumlog.codec.server;

import static io.quorumlog.codec.server.RespLimits.MAX_ARGUMENTS;
import static io.quorumlog.codec.server.RespLimits.MAX_ECHO_BYTES;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.command.CommandFlag;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * One request as its arguments' places in the buffer it was parsed from; argument 0 is the command word. Owned by its
 * {@link RequestParser} and borrowed: valid until the next call of {@link RequestParser#parse}, and only while the
 * buffer's bytes stay where they are. An argument that is needed longer must be copied.
 *
 * <p>After {@link RequestParser.Result#OVERSIZE} only argument 0, the count and the first
 * {@link RespLimits#MAX_ARGUMENTS} lengths are meaningful: the other bytes may have been thrown away. Allocates only in
 * {@link #echo} and {@link #argumentBytes}.
 */
public final class Request {
    /** What {@link #argumentAsLong} returns for anything but plain decimal digits in range. */
    public static final long NOT_A_NUMBER = -1;

    private static final int FEW_ARGUMENTS = 8;
    /** The places of more arguments are not kept for reuse. */
    private static final int KEPT_ARGUMENTS = 16 * 1024;

    private static final int MAX_LONG_DIGITS = 19;
    private static final long ZEROS = 0x3030_3030_3030_3030L; // eight times the character 0

    private DirectBuffer buffer;
    private int start;
    private int argumentCount;
    private boolean inline;
    private Command knownCommand; // null until the first word is recognized
    private int[] offsets = new int[FEW_ARGUMENTS]; // relative to start: the bytes may move between two calls of parse
    private int[] lengths = new int[FEW_ARGUMENTS];
    private LaterArguments later; // null until a request has that many

    Request() {}

    /**
     * Cuts a line of text as a node cuts an inline command, but of any length. For clients that read commands and send
     * them as arrays.
     *
     * @param line without its ending; a blank one has no arguments.
     */
    public static Request ofLine(byte[] line) {
        Request request = new Request();
        request.begin(true);
        request.wrap(new UnsafeBuffer(line), 0);
        LineSplitter.split(request, line.length);
        return request;
    }

    /** How many arguments, the command word counted: at least 1. */
    public int argumentCount() {
        return argumentCount;
    }

    /** A copy of argument {@code i}. */
    public byte[] argumentBytes(int i) {
        byte[] copy = new byte[argumentLength(i)];
        buffer.getBytes(argumentOffset(i), copy);
        return copy;
    }

    /** Where argument {@code i} begins in {@link #buffer()}. */
    public int argumentOffset(int i) {
        return start
                + (checked(i) < MAX_ARGUMENTS
                        ? offsets[i]
                        : later.select(i, buffer, start).offset());
    }

    /** Length of argument {@code i} in bytes. */
    public int argumentLength(int i) {
        return checked(i) < MAX_ARGUMENTS
                ? lengths[i]
                : later.select(i, buffer, start).length();
    }

    /** The buffer that holds the arguments. */
    public DirectBuffer buffer() {
        return buffer;
    }

    /** Its length as a RESP array. */
    public int encodedLength() {
        if (!inline) {
            return argumentOffset(argumentCount - 1) + argumentLength(argumentCount - 1) + 2 - start;
        }
        int length = ReplyWriter.headerLength(argumentCount);
        for (int i = 0; i < argumentCount; i++) {
            length += ReplyWriter.bulkLength(argumentLength(i));
        }
        return length;
    }

    /** Writes it as a RESP array. */
    public void encode(MutableDirectBuffer target, int offset) {
        if (!inline) {
            target.putBytes(offset, buffer, start, encodedLength());
            return;
        }
        int at = offset + ReplyWriter.arrayHeader(target, offset, argumentCount);
        for (int i = 0; i < argumentCount; i++) {
            at += ReplyWriter.bulk(target, at, buffer, argumentOffset(i), argumentLength(i));
        }
    }

    /** Whether it came as a line of text rather than as an array. */
    public boolean isInline() {
        return inline;
    }

    /**
     * Whether argument {@code i} is this word in any case.
     *
     * @param upperCaseAscii the word in upper-case ASCII.
     */
    public boolean argumentEqualsIgnoreCase(int i, byte[] upperCaseAscii) {
        int length = argumentLength(i);
        return length == upperCaseAscii.length && startsWithIgnoreCase(argumentOffset(i), length, upperCaseAscii);
    }

    /** The command that the first word names; null if it is unknown. */
    public Command command() {
        if (knownCommand == null) {
            knownCommand = Command.find(buffer, argumentOffset(0), argumentLength(0));
        }
        return knownCommand;
    }

    /** Whether it has more arguments than any command but a stream command may have. */
    boolean hasTooManyArguments() {
        return argumentCount > MAX_ARGUMENTS && !isAsInRedis();
    }

    /** Whether it is a stream or key command. */
    public boolean isAsInRedis() {
        Command command = command();
        return command != null && command.is(CommandFlag.AS_IN_REDIS);
    }

    /** Whether it is a line with a stream command of so many words that the last argument holds several. */
    public boolean hasMergedWords() {
        if (!inline || argumentCount < MAX_ARGUMENTS || !isAsInRedis()) {
            return false;
        }
        int last = argumentCount - 1;
        return last >= MAX_ARGUMENTS
                || LineSplitter.hasBlank(buffer, argumentOffset(last), argumentOffset(last) + argumentLength(last));
    }

    boolean echoesText() {
        Command command = command();
        return command != null && command.is(CommandFlag.ECHOES_TEXT);
    }

    /** Where the command has an entry's payload; 0 if it has none. */
    int payloadArgument() {
        Command command = command();
        return command == null ? 0 : command.payloadArgument();
    }

    /**
     * Argument {@code i} as a number: plain decimal digits, 0 to 2^63-1. {@link #NOT_A_NUMBER} for anything else:
     * empty, sign, blank, overflow, and a leading zero. Redis and the lengths of RESP headers refuse a leading zero
     * too. So each number has only one spelling, and none is taken for octal.
     */
    public long argumentAsLong(int i) {
        return argumentAsLong(i, 0);
    }

    /** Like {@link #argumentAsLong(int)}, for what follows a prefix of the argument. */
    public long argumentAsLong(int i, int prefixLength) {
        int length = argumentLength(i) - prefixLength;
        int offset = argumentOffset(i) + prefixLength;
        if (length <= 0 || length > MAX_LONG_DIGITS) {
            return NOT_A_NUMBER;
        }
        int leading = (length - 1) % Long.BYTES + 1; // Whole groups of eight digits follow these.
        long first = characters(offset, leading);
        if (length > 1 && (byte) first == '0') {
            return NOT_A_NUMBER;
        }
        long high = eightDigits((first ^ ZEROS) << (Long.SIZE - leading * Byte.SIZE));
        if (length <= Long.BYTES) {
            return high;
        }
        long low = eightDigits(buffer.getLong(offset + length - Long.BYTES, LITTLE_ENDIAN) ^ ZEROS);
        if (length > 2 * Long.BYTES) {
            high = join(high, eightDigits(buffer.getLong(offset + leading, LITTLE_ENDIAN) ^ ZEROS));
        }
        return join(high, low);
    }

    /** Returns a word that starts with up to eight characters, the first in the lowest byte. Its rest is undefined. */
    private long characters(int offset, int count) {
        if (offset + Long.BYTES <= buffer.capacity()) {
            return buffer.getLong(offset, LITTLE_ENDIAN);
        }
        long word = 0;
        for (int k = 0; k < count; k++) {
            word |= (buffer.getByte(offset + k) & 0xFFL) << (k * Byte.SIZE);
        }
        return word;
    }

    /** Appends eight digits to a number. 19 digits reach 10^19 - 1 < 2^64, so an overflow shows in the sign. */
    private static long join(long high, long low) {
        long value = high * 100_000_000 + low;
        return (high | low | value) < 0 ? NOT_A_NUMBER : value;
    }

    /** Converts eight digit values at once, the first in the lowest byte. Every APPENDONCE has an ID of about 16 digits. */
    private static long eightDigits(long digits) {
        if (((digits | (digits + 0x0606_0606_0606_0606L)) & 0xF0F0_F0F0_F0F0_F0F0L) != 0) {
            return NOT_A_NUMBER; // a byte is above 9
        }
        long pairs = (digits * 10 + (digits >>> 8)) & 0x00FF_00FF_00FF_00FFL;
        long fours = (pairs * 100 + (pairs >>> 16)) & 0x0000_FFFF_0000_FFFFL;
        return (fours * 10_000 + (fours >>> 32)) & 0xFFFF_FFFFL;
    }

    /** Whether argument {@code i} consists of digits with a leading zero, and is no number for that reason. */
    public boolean hasLeadingZero(int i) {
        int length = argumentLength(i);
        int offset = argumentOffset(i);
        if (length < 2 || buffer.getByte(offset) != '0') {
            return false;
        }
        for (int k = 1; k < length; k++) {
            byte b = buffer.getByte(offset + k);
            if (b < '0' || b > '9') {
                return false;
            }
        }
        return true;
    }

    /**
     * Argument {@code i} for an error message: at most {@link RespLimits#MAX_ECHO_BYTES} bytes of UTF-8 on one line,
     * cut between characters; control characters and what is no UTF-8 become {@code ?}.
     */
    public String echo(int i) {
        int length = argumentLength(i);
        int offset = argumentOffset(i);
        int cut = Math.min(length, MAX_ECHO_BYTES);
        while (cut < length && cut > MAX_ECHO_BYTES - 4 && (buffer.getByte(offset + cut) & 0xC0) == 0x80) {
            cut--; // the byte behind the cut continues a character: leave that character out
        }
        byte[] bytes = new byte[cut];
        buffer.getBytes(offset, bytes);
        return printable(new String(bytes, StandardCharsets.UTF_8));
    }

    /** The text with each character that is not for a line of text replaced by {@code ?}. */
    static String printable(String text) {
        StringBuilder line = new StringBuilder(text.length());
        text.codePoints().forEach(c -> line.appendCodePoint(isPrintable(c) ? c : '?'));
        return line.toString();
    }

    private static boolean isPrintable(int c) {
        return switch (Character.getType(c)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR,
                    Character.SURROGATE,
                    Character.UNASSIGNED -> false;
            default -> c != 0xFFFD; // where bytes were no UTF-8
        };
    }

    boolean startsWithIgnoreCase(int offset, int length, byte[] upperCaseAscii) {
        if (length < upperCaseAscii.length) {
            return false;
        }
        for (int k = 0; k < upperCaseAscii.length; k++) {
            int b = buffer.getByte(offset + k);
            if (b >= 'a' && b <= 'z') {
                b -= 'a' - 'A';
            }
            if (b != upperCaseAscii[k]) {
                return false;
            }
        }
        return true;
    }

    void begin(boolean inline) {
        this.inline = inline;
        if (argumentCount > KEPT_ARGUMENTS) {
            later = null;
        }
        argumentCount = 0;
        knownCommand = null;
    }

    /** Begins an array whose command word needs no lookup. */
    void begin(Command command, int wordOffset, int wordLength) {
        begin(false);
        add(wordOffset, wordLength);
        knownCommand = command;
    }

    /** The request's bytes are in {@code buffer} now, and all offsets count from {@code start}. */
    void wrap(DirectBuffer buffer, int start) {
        this.buffer = buffer;
        this.start = start;
    }

    int start() {
        return start;
    }

    void add(int relativeOffset, int length) {
        if (argumentCount >= offsets.length) {
            if (argumentCount >= MAX_ARGUMENTS) {
                later = later == null ? new LaterArguments() : later;
                later.add(argumentCount++, relativeOffset, length);
                return;
            }
            int capacity = Math.min(2 * argumentCount, MAX_ARGUMENTS);
            offsets = Arrays.copyOf(offsets, capacity);
            lengths = Arrays.copyOf(lengths, capacity);
        }
        offsets[argumentCount] = relativeOffset;
        lengths[argumentCount] = length;
        argumentCount++;
    }

    /**
     * The request's bytes were thrown away, except for {@code length} bytes of the command word, which are in
     * {@code kept}.
     */
    void keepOnlyCommand(DirectBuffer kept, int length) {
        wrap(kept, 0);
        offsets[0] = 0;
        lengths[0] = length;
    }

    private int checked(int i) {
        if (i < 0 || i >= argumentCount) {
            throw new IndexOutOfBoundsException("argument " + i + " of " + argumentCount);
        }
        return i;
    }
}
