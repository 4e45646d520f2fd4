package io.quorumlog.client.cli.text;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.regex.Pattern;

/**
 * Payloads as text on one line, reversibly: well-formed UTF-8 stays as it is; a backslash is {@code \\}; line feed,
 * carriage return and tab are {@code \n}, {@code \r} and {@code \t}; every other control character, and every byte that
 * is not part of well-formed UTF-8, is {@code \xNN}, byte by byte.
 */
public final class PayloadText {
    private static final byte[] HEX = "0123456789abcdef".getBytes(StandardCharsets.US_ASCII);

    /** Line and paragraph separators, and the characters that change the direction of text. */
    private static final Pattern LAYOUT_CONTROL =
            Pattern.compile("[\\u061c\\u200e\\u200f\\u2028-\\u202e\\u2066-\\u2069]");

    private PayloadText() {}

    /** Escapes the characters with which a name could pose as another one, or as a further line. */
    public static String withoutLayoutControls(String text) {
        return LAYOUT_CONTROL
                .matcher(text)
                .replaceAll(found -> HexFormat.of()
                        .withPrefix("\\\\x")
                        .formatHex(found.group().getBytes(StandardCharsets.UTF_8)));
    }

    public static byte[] escaped(byte[] payload) {
        if (isPlain(payload)) {
            return payload;
        }
        ByteArrayOutputStream text = new ByteArrayOutputStream(payload.length + 16);
        int i = 0;
        while (i < payload.length) {
            int length = characterLength(payload, i);
            if (length > 1 && !isHighControl(payload, i)) {
                text.write(payload, i, length);
                i += length;
            } else {
                escape(text, payload[i]);
                i++;
            }
        }
        return text.toByteArray();
    }

    /**
     * The payload for which {@link #escaped} gives this text.
     *
     * @throws CommandFailure if something else follows a backslash; the message names its place.
     */
    public static byte[] unescaped(byte[] text) {
        ByteArrayOutputStream payload = new ByteArrayOutputStream(text.length);
        for (int i = 0; i < text.length; i++) {
            if (text[i] != '\\') {
                payload.write(text[i]);
                continue;
            }
            i++;
            switch (i < text.length ? text[i] : 0) {
                case '\\' -> payload.write('\\');
                case 'n' -> payload.write('\n');
                case 'r' -> payload.write('\r');
                case 't' -> payload.write('\t');
                case 'x' -> {
                    payload.write(hexByte(text, i + 1));
                    i += 2;
                }
                default -> throw noEscape(i);
            }
        }
        return payload.toByteArray();
    }

    private static int hexByte(byte[] text, int at) {
        int high = at + 1 < text.length ? Character.digit(text[at], 16) : -1;
        int low = at + 1 < text.length ? Character.digit(text[at + 1], 16) : -1;
        if (high < 0 || low < 0) {
            throw noEscape(at - 1);
        }
        return 16 * high + low;
    }

    private static CommandFailure noEscape(int at) {
        return new CommandFailure("the backslash at byte " + at
                + " of the payload must be followed by \\, n, r, t or xNN with --escaped; nothing was appended");
    }

    /** Whether all of it is well-formed UTF-8. */
    static boolean isUtf8(byte[] payload) {
        int i = 0;
        while (i < payload.length) {
            int length = characterLength(payload, i);
            if (length == 0) {
                return false;
            }
            i += length;
        }
        return true;
    }

    private static boolean isPlain(byte[] payload) {
        for (byte b : payload) {
            if (b < ' ' || b == '\\' || b == 0x7F) { // bytes from 0x80 on are negative
                return false;
            }
        }
        return true;
    }

    private static void escape(ByteArrayOutputStream text, byte b) {
        switch (b) {
            case '\\' -> text.writeBytes(new byte[] {'\\', '\\'});
            case '\n' -> text.writeBytes(new byte[] {'\\', 'n'});
            case '\r' -> text.writeBytes(new byte[] {'\\', 'r'});
            case '\t' -> text.writeBytes(new byte[] {'\\', 't'});
            default -> {
                if (b >= ' ' && b < 0x7F) {
                    text.write(b);
                } else {
                    text.writeBytes(new byte[] {'\\', 'x', HEX[(b >> 4) & 0xF], HEX[b & 0xF]});
                }
            }
        }
    }

    /** U+0080 to U+009F: some terminals obey them. */
    private static boolean isHighControl(byte[] bytes, int i) {
        return bytes[i] == (byte) 0xC2 && (bytes[i + 1] & 0xFF) < 0xA0;
    }

    /** Length of the well-formed UTF-8 character at {@code i} (Unicode, table 3-7); 0 if there is none. */
    private static int characterLength(byte[] bytes, int i) {
        int first = bytes[i] & 0xFF;
        if (first < 0x80) {
            return 1;
        }
        if (first >= 0xC2 && first <= 0xDF) {
            return isBetween(bytes, i + 1, 0x80, 0xBF) ? 2 : 0;
        }
        if (first >= 0xE0 && first <= 0xEF) {
            int low = first == 0xE0 ? 0xA0 : 0x80;
            int high = first == 0xED ? 0x9F : 0xBF;
            return isBetween(bytes, i + 1, low, high) && isBetween(bytes, i + 2, 0x80, 0xBF) ? 3 : 0;
        }
        if (first >= 0xF0 && first <= 0xF4) {
            int low = first == 0xF0 ? 0x90 : 0x80;
            int high = first == 0xF4 ? 0x8F : 0xBF;
            boolean whole = isBetween(bytes, i + 1, low, high)
                    && isBetween(bytes, i + 2, 0x80, 0xBF)
                    && isBetween(bytes, i + 3, 0x80, 0xBF);
            return whole ? 4 : 0;
        }
        return 0;
    }

    private static boolean isBetween(byte[] bytes, int i, int low, int high) {
        return i < bytes.length && (bytes[i] & 0xFF) >= low && (bytes[i] & 0xFF) <= high;
    }
}
