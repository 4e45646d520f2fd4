package io.quorumlog.node.config;

/** Parses non-negative integers that consist only of the ASCII digits 0 to 9, regardless of locale. */
public final class WholeNumber {
    /** The result for text that is not a valid number, or is too large. */
    public static final long NONE = -1;

    /** The length of {@link Long#MAX_VALUE}. */
    private static final int MAX_DIGITS = 19;

    private WholeNumber() {}

    /** Returns a number from 0 to {@link Long#MAX_VALUE}, or {@link #NONE}. */
    public static long parse(final String text) {
        if (text.isEmpty() || text.length() > MAX_DIGITS) {
            return NONE;
        }
        for (int i = 0; i < text.length(); i++) {
            if (!isDigit(text.charAt(i))) {
                return NONE;
            }
        }
        final long number = Long.parseUnsignedLong(text);
        return number < 0 ? NONE : number; // 19 digits reach 10^19 - 1 < 2^64: an overflow shows in the sign
    }

    private static boolean isDigit(final char c) {
        return c >= '0' && c <= '9';
    }
}
