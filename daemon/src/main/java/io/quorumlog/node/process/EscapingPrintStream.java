package io.quorumlog.node.process;

import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;

/**
 * The stream to which the logger prints each message with one {@code println}. Messages can include text from the
 * network, such as names in certificates. Escaping it here rather than at each call site ensures that no message can
 * forge a log line or control a terminal.
 */
final class EscapingPrintStream extends PrintStream {
    EscapingPrintStream(final OutputStream target) {
        super(target, false, StandardCharsets.UTF_8);
    }

    @Override
    public void println(final String line) {
        // One write, so that a full queue drops whole lines.
        final byte[] bytes = (escape(String.valueOf(line)) + '\n').getBytes(StandardCharsets.UTF_8);
        write(bytes, 0, bytes.length);
    }

    /** Stack traces are printed through this overload. */
    @Override
    public void println(final Object line) {
        println(String.valueOf(line));
    }

    private static String escape(final String line) {
        final StringBuilder escaped = new StringBuilder(line.length());
        for (int i = 0; i < line.length(); i++) {
            final char c = line.charAt(i);
            switch (Character.getType(c)) {
                case Character.CONTROL, Character.FORMAT, Character.LINE_SEPARATOR, Character.PARAGRAPH_SEPARATOR ->
                    escaped.append(escape(c));
                default -> escaped.append(c);
            }
        }
        return escaped.toString();
    }

    private static String escape(final char c) {
        return switch (c) {
            case '\t' -> "\t";
            case '\n' -> "\\n";
            case '\r' -> "\\r";
            default -> "\\u" + Integer.toHexString(0x10000 | c).substring(1);
        };
    }
}
