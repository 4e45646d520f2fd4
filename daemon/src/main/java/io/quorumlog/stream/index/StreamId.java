package io.quorumlog.stream.index;

import org.jspecify.annotations.Nullable;

/** A message's ID: two unsigned 64-bit numbers. Mutable, so that commands need not allocate. */
public final class StreamId {
    /** The largest value of either number. */
    public static final long MAX = -1;

    private long ms;
    private long sequence;

    /** Reads the result of {@link #toString}. Returns null for any other text. */
    public static @Nullable StreamId parse(final String text) {
        final int dash = text.indexOf('-');
        if (dash < 0 || text.contains("+")) {
            return null;
        }
        try {
            return new StreamId()
                    .set(
                            Long.parseUnsignedLong(text.substring(0, dash)),
                            Long.parseUnsignedLong(text.substring(dash + 1)));
        } catch (NumberFormatException e) {
            return null;
        }
    }

    public static StreamId max(final StreamId one, final StreamId other) {
        return one.compare(other) > 0 ? one : other;
    }

    public long ms() {
        return ms;
    }

    public long sequence() {
        return sequence;
    }

    public StreamId set(final long newMs, final long newSequence) {
        ms = newMs;
        sequence = newSequence;
        return this;
    }

    public StreamId set(final StreamId other) {
        return set(other.ms, other.sequence);
    }

    public StreamId copy() {
        return new StreamId().set(this);
    }

    public boolean isZero() {
        return (ms | sequence) == 0;
    }

    public int compare(final long otherMs, final long otherSequence) {
        return ms != otherMs ? Long.compareUnsigned(ms, otherMs) : Long.compareUnsigned(sequence, otherSequence);
    }

    public int compare(final StreamId other) {
        return compare(other.ms, other.sequence);
    }

    /** Moves to the next ID. Returns false if there is none. */
    public boolean increment() {
        if (ms == MAX && sequence == MAX) {
            return false;
        }
        sequence++;
        ms += sequence == 0 ? 1 : 0;
        return true;
    }

    /** Moves to the previous ID. Returns false if there is none. */
    public boolean decrement() {
        if (isZero()) {
            return false;
        }
        ms -= sequence == 0 ? 1 : 0;
        sequence--;
        return true;
    }

    @Override
    public String toString() {
        return Long.toUnsignedString(ms) + "-" + Long.toUnsignedString(sequence);
    }
}
