package io.quorumlog.codec.server;

import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/**
 * Reads the words of a stream command's line, with the quotes and escapes of Redis. Unlike in Redis, a quote that does not
 * enclose a whole argument is an ordinary character.
 */
@NullMarked
public final class QuotedWords {
    private static final String ESCAPES = "nrtba";
    private static final String ESCAPED = "\n\r\t\b\007";

    private final byte[] line;
    private final byte[] text;
    private int length;
    private int position;
    private boolean isQuoted;

    public QuotedWords(final byte[] line) {
        this.line = line;
        text = new byte[line.length];
    }

    public boolean hasNext() {
        while (position < line.length && endsWord(position)) {
            position++;
        }
        return position < line.length;
    }

    public byte[] next() {
        length = 0;
        isQuoted = isQuote(line[position]) && readQuoted();
        final int start = position;
        while (!endsWord(position)) {
            position++;
        }
        return isQuoted ? Arrays.copyOf(text, length) : Arrays.copyOfRange(line, start, position);
    }

    /** Whether the last word was in quotes. */
    public boolean wasQuoted() {
        return isQuoted;
    }

    /** What follows the last word and one space, unchanged. */
    public byte[] rest() {
        return Arrays.copyOfRange(line, Math.min(position + 1, line.length), line.length);
    }

    static boolean isQuote(final byte character) {
        return character == '"' || character == '\'';
    }

    private boolean readQuoted() {
        final byte quote = line[position];
        int at = position + 1;
        while (at < line.length && line[at] != quote) {
            if (line[at] != '\\' || at + 1 == line.length || (quote == '\'' && line[at + 1] != quote)) {
                add(line[at++]);
            } else if (line[at + 1] == 'x' && hex(at + 2) >= 0 && hex(at + 3) >= 0) {
                add(16 * hex(at + 2) + hex(at + 3));
                at += 4;
            } else {
                final int known = ESCAPES.indexOf(line[at + 1]);
                add(known < 0 ? line[at + 1] : ESCAPED.charAt(known));
                at += 2;
            }
        }
        final boolean isComplete = at < line.length && endsWord(at + 1);
        position = isComplete ? at + 1 : position;
        return isComplete;
    }

    private int hex(final int at) {
        return at < line.length ? Character.digit(line[at], 16) : -1;
    }

    private boolean endsWord(final int at) {
        return at == line.length || line[at] == ' ' || line[at] == '\t';
    }

    private void add(final int character) {
        text[length++] = (byte) character;
    }
}
