package io.quorumlog.status;

import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What has happened to a node's role, vote and connections since its start: the newest events, for EVENTS. One thread.
 * Allocates per event; there are some ten in an election.
 *
 * <p>A node that finds no majority does the same few things several times a second, for as long as it takes. Of a text
 * that comes again and again, with nothing new in between, only the first and the newest event are kept. So the events
 * before it are still there hours later.
 */
public final class RecentEvents {
    public static final int MOST = 512;
    /** The longest cycle of events that a node without a majority repeats. */
    private static final int LONGEST_CYCLE = 32;

    /**
     * One event.
     *
     * @param number from 1, in the order in which they happened
     * @param micros since 1970, by this machine's clock
     * @param isRepeat whether the text was among those shortly before
     */
    public record Event(long number, long micros, String text, boolean isRepeat) {}

    private final ArrayDeque<Event> events = new ArrayDeque<>();
    private long last;
    private @Nullable List<Event> all = List.of();

    public void add(final long micros, final String text) {
        final boolean isRepeat = repeats(text);
        if (events.size() == MOST) {
            events.removeFirst();
        }
        last++;
        events.addLast(new Event(last, micros, text, isRepeat));
        all = null;
    }

    /**
     * Whether the text was among the last ones. If everything since then was a repetition, and the text itself was one
     * already, that event makes room for the new one.
     */
    private boolean repeats(final String text) {
        boolean isNothingNew = true;
        int looked = 0;
        for (final Iterator<Event> newestFirst = events.descendingIterator(); newestFirst.hasNext(); ) {
            final Event event = newestFirst.next();
            isNothingNew &= event.isRepeat;
            if (event.text.equals(text)) {
                if (isNothingNew) {
                    newestFirst.remove();
                }
                return true;
            }
            if (++looked == LONGEST_CYCLE) {
                return false;
            }
        }
        return false;
    }

    /** Number of the newest event; 0 before the first. */
    public long last() {
        return last;
    }

    /** All that are kept, the oldest first. The list never changes, and all callers share it until the next event. */
    public List<Event> all() {
        if (all == null) {
            all = List.copyOf(events);
        }
        return all;
    }
}
