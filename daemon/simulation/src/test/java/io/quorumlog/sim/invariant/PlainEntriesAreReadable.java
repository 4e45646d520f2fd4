package io.quorumlog.sim.invariant;

import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.resp.Reply;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;

/**
 * Each member returns every untrimmed plain entry at its index and with its bytes, wherever it is stored, and no trimmed one. A reader
 * never silently skips an entry, and gets TRIMMED only for one that is deleted. With ALL, the same holds for messages, which any trim
 * removes from the log's order.
 */
@NullMarked
public final class PlainEntriesAreReadable extends SimulationInvariant {
    /** A reply may end after 4 MiB of the log. No simulated entry is as large as the difference. */
    private static final long LEAST_PAGE_BYTES = 3L * 1024 * 1024;

    private final CommittedLog committed;

    PlainEntriesAreReadable(final CommittedLog committed) {
        this.committed = committed;
    }

    /** A READ or TAIL has returned this entry. */
    public void onEntry(final PlainRead read, final Reply.Array entry) {
        final long index = ((Reply.Number) entry.values().get(0)).value();
        if (read.startsAtOldest) {
            read.nextIndex = Math.min(index, trimPoint(read));
            read.startsAtOldest = false;
        }
        final long expected = nextShown(read, read.nextIndex);
        if (index != expected || index > committed.lastIndex()) {
            throw broken(read + " returns " + index + " instead of " + expected);
        }
        if (!AllIsInLogOrder.shows(entry.values(), committed.entry(index))) {
            throw broken(read + " returns other content than that of " + committed.entry(index));
        }
        if (index < committed.plainTrimmedBefore(read.knownIndex)) {
            throw broken(read + " returns " + index + ", although the member knows that it is trimmed");
        }
        read.nextIndex = index + 1;
    }

    /**
     * A READ has returned these entries.
     *
     * @param count the most that it asked for
     * @param endIndex it must not lack an entry up to here, unless it has reached a limit
     */
    public void onPage(final PlainRead read, final List<Reply> entries, final long count, final long endIndex) {
        entries.forEach(entry -> onEntry(read, (Reply.Array) entry));
        final long missing = nextShown(read, read.startsAtOldest ? trimPoint(read) : read.nextIndex);
        if (missing <= endIndex && entries.size() < count && !mayBeFull(read, entries, missing)) {
            throw broken(read + " ends after " + entries.size() + " entries, without the committed entry " + missing);
        }
    }

    /** With ALL, a few dozen internal entries end a page. */
    private boolean mayBeFull(final PlainRead read, final List<Reply> entries, final long missing) {
        if (entries.isEmpty() || read.start.isAll()) {
            return !entries.isEmpty();
        }
        final long first =
                ((Reply.Number) ((Reply.Array) entries.get(0)).values().get(0)).value();
        final long bytes = LongStream.range(first, missing)
                .map(index -> LogRecord.HEADER_LENGTH + committed.entry(index).payload().length)
                .sum();
        return bytes > LEAST_PAGE_BYTES;
    }

    /** A READ or TAIL has ended with TRIMMED, which names the index from which the reader can continue. */
    public void onTrimmed(final PlainRead read, final Reply.Failure failure) {
        final long first = Long.parseLong(failure.message().split(" ", -1)[0]);
        final long trimPoint = trimPoint(read);
        // Nothing records whether the trimmed part of the log had messages.
        final long wanted = read.start.isAll() ? read.nextIndex : nextShown(read, read.nextIndex);
        if (read.startsAtOldest || wanted >= Math.min(first, trimPoint)) {
            throw broken(read + " is told " + failure.text() + ", but the trim point is " + trimPoint);
        }
        if (read.start.isAll()
                && read.start.isTime()
                && committed.entry(trimPoint - 1).timestampMs() < read.start.from()) {
            throw broken(read + " is told " + failure.text() + ", but all trimmed entries are older");
        }
        if (nextShown(read, trimPoint) < first) {
            throw broken(read + " is told to continue at " + first + ", after entry " + nextShown(read, trimPoint));
        }
    }

    private long trimPoint(final PlainRead read) {
        final long last = committed.lastIndex();
        return read.start.isAll() ? committed.trimmedBefore(last) : committed.plainTrimmedBefore(last);
    }

    /** The first committed entry from an index on that the read shows; {@link Long#MAX_VALUE} if there is none. */
    private long nextShown(final PlainRead read, final long from) {
        return LongStream.rangeClosed(from, committed.lastIndex())
                .filter(index -> read.start.shows(committed.entry(index)))
                .findFirst()
                .orElse(Long.MAX_VALUE);
    }
}
