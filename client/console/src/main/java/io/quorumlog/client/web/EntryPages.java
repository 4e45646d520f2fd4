package io.quorumlog.client.web;

import io.quorumlog.client.Entry;
import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.TrimmedException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/** Reads windows of the log: never more at once than a node's largest reply, and of each entry it keeps the head. */
final class EntryPages {
    /** Most entries of a window. */
    static final int MOST = 100;

    private static final long FIRST_INDEX = 1;

    private final Supplier<QuorumLogClient> client;

    EntryPages(Supplier<QuorumLogClient> client) {
        this.client = client;
    }

    /** The first entries with an index of at least {@code from}; 0 is the first there is. */
    Window from(long from, int count) {
        return inWhatIsLeft(begin -> {
            long wanted = from == 0 ? begin : from;
            return window(range(Math.max(begin, from), Long.MAX_VALUE, count), wanted, begin);
        });
    }

    /** The last entries with an index below {@code before}. */
    Window before(long before, int count) {
        return inWhatIsLeft(begin -> {
            List<LogEntry> found = new ArrayList<>();
            long end = Math.max(begin, before);
            while (end > begin && found.size() < count) {
                long next = Math.max(begin, end - (count - found.size()));
                List<LogEntry> older = range(next, end, count);
                found.addAll(0, older);
                end = older.isEmpty() ? behindLastBefore(next, begin) : next;
            }
            return window(found, FIRST_INDEX, Math.min(begin, before));
        });
    }

    /** The first entries whose time is not before {@code timestampMs}. Times never fall along the log. */
    Window at(long timestampMs, int count) {
        return inWhatIsLeft(begin -> {
            long low = begin; // no entry before it is late enough
            long high = Math.max(begin, lastIndex() + 1); // the first late one is not behind it
            while (low < high) {
                long middle = low + (high - low) / 2;
                List<Entry> next = client.get().read(middle, 1);
                if (next.isEmpty() || next.get(0).timestampMs() >= timestampMs) {
                    high = middle;
                } else {
                    low = next.get(0).index() + 1;
                }
            }
            return window(range(low, Long.MAX_VALUE, count), low == begin ? FIRST_INDEX : begin, begin);
        });
    }

    /** The index of the last client entry. A node's own count could hide entries from a search. */
    long lastIndex() {
        return client.get().lastFresh();
    }

    /**
     * Looks for a window in the whole log, and once more in what is left of it where that turns out to be trimmed.
     *
     * @param look is given the index at which the log begins; nothing below it may be read.
     */
    private static Window inWhatIsLeft(LongFunction<Window> look) {
        long begin = FIRST_INDEX;
        while (true) {
            try {
                return look.apply(begin);
            } catch (TrimmedException e) {
                if (e.first() <= begin) {
                    throw e; // a node that contradicts itself
                }
                begin = e.first();
            }
        }
    }

    /** What was found, and that the indexes in {@code [wanted, begin)}, if there are any, are trimmed. */
    private static Window window(List<LogEntry> found, long wanted, long begin) {
        return new Window(found, wanted < begin ? List.of(new Window.Stretch(wanted, begin - 1)) : List.of());
    }

    /** The index behind the last entry in {@code [begin, end)}; {@code begin} if there is none. Gaps may be of any length. */
    private long behindLastBefore(long end, long begin) {
        long low = begin;
        for (long stretch = MOST; low == begin && stretch <= end - begin; stretch *= 2) {
            low = behindFirst(end - stretch, end, begin);
        }
        long high = end;
        while (low < high) {
            long middle = low + (high - low) / 2;
            long behind = behindFirst(middle, end, begin);
            if (behind == begin) {
                high = middle;
            } else {
                low = behind;
            }
        }
        return low;
    }

    /** The index behind the first entry in {@code [from, end)}; {@code none} if there is none. */
    private long behindFirst(long from, long end, long none) {
        List<Entry> next = client.get().read(from, 1);
        return next.isEmpty() || next.get(0).index() >= end ? none : next.get(0).index() + 1;
    }

    private List<LogEntry> range(long from, long end, int count) {
        List<LogEntry> found = new ArrayList<>();
        long next = from;
        while (next < end && found.size() < count) {
            int wanted = (int) Math.min(MOST, Math.min(end - next, count - found.size()));
            List<Entry> entries = client.get().read(next, wanted);
            if (entries.isEmpty()) {
                break;
            }
            for (Entry entry : entries) {
                if (entry.index() < end) {
                    found.add(LogEntry.of(entry));
                }
            }
            next = entries.get(entries.size() - 1).index() + 1;
        }
        return found;
    }
}
