package io.quorumlog.client.cli.text;

/** How entries and other results are printed. */
public enum Format {
    /** One line each, fields separated by tabs, with what would break a line escaped. */
    PLAIN,
    /** An entry's payload alone, byte by byte, and a line feed. */
    RAW,
    /** One object a line. */
    JSON
}
