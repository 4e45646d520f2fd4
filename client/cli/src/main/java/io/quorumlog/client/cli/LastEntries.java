package io.quorumlog.client.cli;

import io.quorumlog.client.Entry;
import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.TrimmedException;
import java.util.ArrayList;
import java.util.List;

/** Finds where the last entries of the log begin. Indexes have gaps, so it counts entries, range by range from the end. */
final class LastEntries {
    private static final int LONGEST_RANGE = 10_000;

    private LastEntries() {}

    /** The index from which a read returns the last {@code count} entries; 0 if the log has fewer. */
    static long firstIndex(QuorumLogClient client, long count) {
        long end = client.last() + 1;
        if (count == 0) {
            return end;
        }
        long first = 1;
        long missing = count;
        long length = Math.min(count, LONGEST_RANGE);
        while (end > first) {
            long begin = Math.max(first, end - length);
            try {
                List<Long> indexes = indexes(client, begin, end);
                if (indexes.size() >= missing) {
                    return indexes.get((int) (indexes.size() - missing));
                }
                missing -= indexes.size();
                end = begin;
                length = Math.min(2 * length, LONGEST_RANGE);
            } catch (TrimmedException e) {
                if (e.first() <= begin) {
                    throw e; // a node that contradicts itself
                }
                first = e.first();
            }
        }
        return 0;
    }

    private static List<Long> indexes(QuorumLogClient client, long begin, long end) {
        List<Long> indexes = new ArrayList<>();
        long next = begin;
        while (next < end) {
            List<Entry> entries = client.read(next, (int) (end - next));
            if (entries.isEmpty()) {
                break;
            }
            entries.stream().map(Entry::index).filter(index -> index < end).forEach(indexes::add);
            next = entries.get(entries.size() - 1).index() + 1;
        }
        return indexes;
    }
}
