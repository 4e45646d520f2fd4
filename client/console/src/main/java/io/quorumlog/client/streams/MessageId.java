package io.quorumlog.client.streams;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A message's ID. Both numbers are unsigned. */
public record MessageId(long ms, long sequence) implements Comparable<MessageId> {
    /** Below the ID of every message. */
    public static final MessageId ZERO = new MessageId(0, 0);
    /** The highest ID, which stands for the end of a stream. */
    public static final MessageId END = new MessageId(-1, -1);

    private static final Pattern TEXT = Pattern.compile("([0-9]{1,20})(?:-([0-9]{1,20}))?");

    /** Parses {@code ms-sequence} or {@code ms}; null if the text is neither. */
    public static @Nullable MessageId parse(String text) {
        Matcher parts = TEXT.matcher(text);
        if (!parts.matches()) {
            return null;
        }
        try {
            long sequence = parts.group(2) == null ? 0 : Long.parseUnsignedLong(parts.group(2));
            return new MessageId(Long.parseUnsignedLong(parts.group(1)), sequence);
        } catch (NumberFormatException e) {
            return null;
        }
    }

    /** Lower IDs are counters. */
    public boolean isTime() {
        return ms >= 1_000_000_000_000L;
    }

    public boolean isAfter(MessageId other) {
        return compareTo(other) > 0;
    }

    @Override
    public int compareTo(MessageId other) {
        return ms != other.ms ? Long.compareUnsigned(ms, other.ms) : Long.compareUnsigned(sequence, other.sequence);
    }

    /** The highest ID below this one; {@link #ZERO} if there is none. */
    public MessageId previous() {
        return equals(ZERO) ? ZERO : new MessageId(sequence == 0 ? ms - 1 : ms, sequence - 1);
    }

    @Override
    public String toString() {
        return Long.toUnsignedString(ms) + "-" + Long.toUnsignedString(sequence);
    }
}
