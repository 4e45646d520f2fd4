package io.quorumlog.stream.index;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** Reads the result of {@link StreamReader#fields}. */
public final class MessageFields {
    /** The limit on the name of a field that a setting refers to. */
    public static final int MAX_NAME_LENGTH = 256;

    private static final int CR_LF_LENGTH = 2;

    private MessageFields() {}

    /** A name or a value, with one byte for each character. */
    public static UnsafeBuffer word(final String text) {
        return new UnsafeBuffer(text.getBytes(ISO_8859_1));
    }

    /** The number of names and values. */
    public static int words(final DirectBuffer fields) {
        return numberAt(fields, 0);
    }

    /** Where the first name starts. */
    public static int start(final DirectBuffer fields) {
        return afterLine(fields, 0);
    }

    /** A view of the value of the first field with this name; null if there is none. */
    public static @Nullable DirectBuffer value(final DirectBuffer fields, final DirectBuffer name) {
        final UnsafeBuffer word = new UnsafeBuffer(0, 0);
        for (int at = start(fields); at < fields.capacity(); ) {
            at = readWord(fields, at, word);
            final boolean isWanted = word.compareTo(name) == 0;
            at = readWord(fields, at, word);
            if (isWanted) {
                return word;
            }
        }
        return null;
    }

    /** Where the encoded value of the first field with this name starts. The field must exist. */
    public static int valueOffset(final DirectBuffer fields, final DirectBuffer name) {
        final UnsafeBuffer word = new UnsafeBuffer(0, 0);
        int at = readWord(fields, start(fields), word);
        while (word.compareTo(name) != 0) {
            at = readWord(fields, afterWord(fields, at), word);
        }
        return at;
    }

    /** Where the encoded word at this offset ends. */
    public static int afterWord(final DirectBuffer fields, final int offset) {
        return afterLine(fields, offset) + numberAt(fields, offset) + CR_LF_LENGTH;
    }

    /** How many fields have this name. */
    public static int count(final DirectBuffer fields, final DirectBuffer name) {
        final UnsafeBuffer word = new UnsafeBuffer(0, 0);
        int count = 0;
        for (int at = start(fields); at < fields.capacity(); at = readWord(fields, at, word)) {
            at = readWord(fields, at, word);
            count += word.compareTo(name) == 0 ? 1 : 0;
        }
        return count;
    }

    static int readWord(final DirectBuffer fields, final int header, final UnsafeBuffer word) {
        final int from = afterLine(fields, header);
        word.wrap(fields, from, numberAt(fields, header));
        return from + word.capacity() + CR_LF_LENGTH;
    }

    private static int numberAt(final DirectBuffer fields, final int header) {
        int number = 0;
        for (int at = header + 1; fields.getByte(at) != '\r'; at++) {
            number = 10 * number + fields.getByte(at) - '0';
        }
        return number;
    }

    private static int afterLine(final DirectBuffer fields, final int from) {
        int at = from;
        while (fields.getByte(at) != '\r') {
            at++;
        }
        return at + CR_LF_LENGTH;
    }

    /** Copies a name or a value, so that it outlasts the message's buffer. */
    public static byte[] bytes(final DirectBuffer word) {
        final byte[] bytes = new byte[word.capacity()];
        word.getBytes(0, bytes);
        return bytes;
    }
}
