package io.quorumlog.client;

import org.jspecify.annotations.NullMarked;

/** The ID of a stream's message. Both parts are unsigned. */
@NullMarked
record StreamId(long ms, long sequence) {
    /** Precedes the ID of every message. */
    static final StreamId NONE = new StreamId(0, 0);

    static StreamId parse(final String text) {
        final int dash = text.indexOf('-');
        if (dash < 0) {
            throw new NumberFormatException("'" + text + "' is not a message ID");
        }
        return new StreamId(
                Long.parseUnsignedLong(text.substring(0, dash)), Long.parseUnsignedLong(text.substring(dash + 1)));
    }

    boolean isAfter(final StreamId other) {
        final int byTime = Long.compareUnsigned(ms, other.ms);
        return byTime == 0 ? Long.compareUnsigned(sequence, other.sequence) > 0 : byTime > 0;
    }

    @Override
    public String toString() {
        return Long.toUnsignedString(ms) + "-" + Long.toUnsignedString(sequence);
    }
}
