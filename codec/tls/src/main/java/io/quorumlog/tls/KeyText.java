package io.quorumlog.tls;

import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Recognizes a key that was given instead of its file's path, so that no message shows it. It is a guess, so never refuse a value for it. */
@NullMarked
@SuppressWarnings("exports") // Applications need not have the annotations.
public final class KeyText {
    /** What a message shows instead of the value. */
    public static final String HIDDEN = "(hidden, because it looks like a key or certificate instead of a path)";

    private static final Pattern PEM_OR_HEX = Pattern.compile("-----(BEGIN|END)|PRIVATE KEY|\\p{XDigit}{96}");
    private static final Pattern BASE64 = Pattern.compile("[\\w+/\\\\-]{48,}");

    /** A long path can be valid base64 too, but has few capitals. The shortest key, of Ed25519, has this many in its header alone. */
    private static final int MIN_CAPITALS = 16;

    private KeyText() {}

    /** Whether the text seems to contain PEM, base64 or hexadecimal data. */
    public static boolean occursIn(final String text) {
        return PEM_OR_HEX.matcher(text).find()
                || BASE64.matcher(text).results().anyMatch(run -> capitals(run.group()) >= MIN_CAPITALS);
    }

    private static long capitals(final String text) {
        return text.chars().filter(Character::isUpperCase).count();
    }
}
