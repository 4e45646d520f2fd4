package io.quorumlog.client.cli.session;

import io.quorumlog.client.Entry;
import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.TrimmedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Finds where the last entries of the log begin. Indexes have gaps, so it counts entries, range by range from the end. */
public final class LastEntries {
    private static final int LONGEST_RANGE = 10_000;

    /** @param trimmedBefore the log's first index if the read started before it; otherwise 0. */
    public record Page(List<Long> indexes, long trimmedBefore) {}

    /** Reads the indexes of the entries that count. */
    public interface Source {
        Page read(long from, int count);
    }

    private LastEntries() {}

    /** The index from which a read returns the last {@code count} entries; 0 if the log has fewer. */
    public static long firstIndex(QuorumLogClient client, long count, Freshness freshness) {
        return firstIndex(freshness.last(client) + 1, count, (from, most) -> {
            try {
                List<Entry> entries = freshness.read(client, from, most, Duration.ZERO);
                return new Page(entries.stream().map(Entry::index).toList(), 0);
            } catch (TrimmedException e) {
                if (e.first() <= from) {
                    throw e; // a node that contradicts itself
                }
                return new Page(List.of(), e.first());
            }
        });
    }

    /** The same for the entries of a source below {@code logEnd}. */
    public static long firstIndex(long logEnd, long count, Source source) {
        long end = logEnd;
        if (count == 0) {
            return end;
        }
        long first = 1;
        long missing = count;
        long length = Math.min(count, LONGEST_RANGE);
        while (end > first) {
            long begin = Math.max(first, end - length);
            Page range = range(source, begin, end);
            List<Long> indexes = range.indexes();
            if (range.trimmedBefore() > 0) {
                first = range.trimmedBefore();
            } else if (indexes.size() >= missing) {
                return indexes.get((int) (indexes.size() - missing));
            } else {
                missing -= indexes.size();
                end = begin;
                length = Math.min(2 * length, LONGEST_RANGE);
            }
        }
        return 0;
    }

    private static Page range(Source source, long begin, long end) {
        List<Long> indexes = new ArrayList<>();
        long next = begin;
        while (next < end) {
            Page page = source.read(next, (int) (end - next));
            if (page.indexes().isEmpty()) {
                return new Page(indexes, page.trimmedBefore());
            }
            page.indexes().stream().filter(index -> index < end).forEach(indexes::add);
            next = page.indexes().get(page.indexes().size() - 1) + 1;
        }
        return new Page(indexes, 0);
    }
}
