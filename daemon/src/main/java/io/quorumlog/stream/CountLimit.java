package io.quorumlog.stream;

/**
 * A stream's TRIMACKED or KEEPLAST, of which it can have one. Both trim what all groups have acknowledged.
 *
 * @param kept how many of the newest messages always stay
 */
public record CountLimit(Kind kind, long kept) {
    public static final CountLimit NONE = new CountLimit(Kind.NONE, 0);

    /** The option that has set it. */
    public enum Kind {
        NONE,
        /** The stream is a queue. Without groups, its messages wait for the first one. */
        TRIMACKED,
        /** The stream is a history, such as dead letters. Its messages need no reader, so it is also trimmed without groups. */
        KEEPLAST
    }

    public boolean isOn() {
        return kind != Kind.NONE;
    }
}
