package io.quorumlog.stream.group;

import io.quorumlog.table.RowMap;
import java.util.Arrays;
import org.agrona.collections.LongArrayList;

/** Visits the selected group's consumers in the order of names. Two sequential passes spare it a search per consumer. */
public final class ConsumerList {
    private final GroupRow group;
    private final GroupKey key;
    private final LongArrayList seen = new LongArrayList();
    private final LongArrayList pending = new LongArrayList();
    private final long[] numbers;
    private boolean isStarted;
    private int at;

    ConsumerList(final RowMap rows, final GroupRow group, final long leastPending) {
        this.group = group;
        key = new GroupKey(rows);
        final LongArrayList found = new LongArrayList();
        for (boolean has = key.begin(group, GroupKey.CONSUMER).findAfter(); has; has = key.next()) {
            if (key.field(1) >= leastPending) {
                found.addLong(key.numberInRow(GroupKey.OF_KIND));
                seen.addLong(key.field(0));
                pending.addLong(key.field(1));
            }
        }
        numbers = found.toLongArray();
    }

    public int size() {
        return numbers.length;
    }

    /** Moves to the first or next consumer. The table must not change meanwhile. */
    public boolean next() {
        while (isStarted ? key.next() : key.begin(group, GroupKey.CONSUMER_NAME).findFrom()) {
            isStarted = true;
            at = Arrays.binarySearch(numbers, key.field(0));
            if (at >= 0) {
                return true;
            }
        }
        return false;
    }

    public byte[] name() {
        final byte[] name = new byte[key.row.keyLength() - GroupKey.OF_KIND];
        key.row.buffer().getBytes(key.row.keyOffset() + GroupKey.OF_KIND, name);
        return name;
    }

    public long number() {
        return numbers[at];
    }

    public long seenMs() {
        return seen.getLong(at);
    }

    public long pending() {
        return pending.getLong(at);
    }
}
