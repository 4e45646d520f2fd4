package io.quorumlog.stream.index;

import java.util.ArrayList;
import java.util.List;

/** Messages of a stream, as disjoint ranges of their {@linkplain StreamTree ranks}. Each range includes its start, but not its end. */
public final class RankRanges {
    private record Range(long from, long to) {}

    private final List<Range> ranges = new ArrayList<>();

    public RankRanges add(final long from, final long to) {
        ranges.add(new Range(from, to));
        return this;
    }

    /** The number of ranges. */
    public int size() {
        return ranges.size();
    }

    public long messages() {
        return messagesIn(0, Long.MAX_VALUE);
    }

    /** How many of the messages lie in another range. */
    public long messagesIn(final long from, final long to) {
        long count = 0;
        for (final Range range : ranges) {
            count += Math.max(0, Math.min(to, range.to()) - Math.max(from, range.from()));
        }
        return count;
    }
}
