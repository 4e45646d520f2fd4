package io.quorumlog.client.cli.text;

/** How entries and other results are printed. */
public enum Format {
    /** One line each, fields separated by tabs, with what would break a line escaped. */
    PLAIN,
    /** An entry's payload alone, byte by byte, and a line feed. */
    RAW,
    /** One object a line. */
    JSON;

    /** The format that a word behind a command asks for, or null. */
    static Format ofOption(String word) {
        return switch (word) {
            case "--raw" -> RAW;
            case "--json" -> JSON;
            default -> null;
        };
    }
}
