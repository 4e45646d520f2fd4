package io.quorumlog.client;

/**
 * Thrown when a requested entry has been trimmed. Nothing was read. To continue after the gap, read from
 * {@link #first}.
 */
public final class TrimmedException extends ServerErrorException {
    private static final long serialVersionUID = 1L;

    private final long first;

    TrimmedException(long first) {
        super("entries below " + first + " are trimmed");
        this.first = first;
    }

    /** Returns the log's first index. Entries from the requested index up to, but excluding, this one are gone. */
    public long first() {
        return first;
    }
}
