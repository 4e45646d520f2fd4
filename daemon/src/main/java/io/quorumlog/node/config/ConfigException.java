package io.quorumlog.node.config;

import io.quorumlog.tls.KeyText;

/**
 * An invalid setting that the operator must correct. The process exits with status 2 without changing anything on disk.
 */
public final class ConfigException extends RuntimeException {
    private static final long serialVersionUID = 1L;
    /** The maximum length of a value quoted in a message; longer values are truncated. */
    private static final int MAX_ECHO_CHARS = 128;

    /** @param message one line that names the setting and its value */
    public ConfigException(final String message) {
        super(message);
    }

    /**
     * @param what the setting's name and value, as the operator wrote them
     * @param allowed the problem, or the allowed values
     */
    public ConfigException(final String what, final String allowed) {
        super(what + ": " + allowed);
    }

    /** Prepares a value for a one-line message by truncating it and replacing control characters. A key is hidden. */
    public static String echo(final String value) {
        if (KeyText.occursIn(value)) {
            return KeyText.HIDDEN;
        }
        final int length = Math.min(value.length(), MAX_ECHO_CHARS);
        final StringBuilder echo = new StringBuilder(length + 3);
        for (int i = 0; i < length; i++) {
            final char c = value.charAt(i);
            echo.append(Character.isISOControl(c) || c == '\u2028' || c == '\u2029' ? '?' : c);
        }
        return (value.length() > length ? echo.append("...") : echo).toString();
    }
}
