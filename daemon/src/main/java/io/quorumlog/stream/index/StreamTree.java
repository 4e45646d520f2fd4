package io.quorumlog.stream.index;

import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.log.format.ReadPending;
import io.quorumlog.raft.Invariant;
import java.util.Arrays;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Searches one stream's index. A message's <em>rank</em> is the number of messages before it in the index, including
 * trimmed ones. A search never enters a node without a live message, because its file may be gone.
 */
public final class StreamTree {
    private static final int MAX_LEAVES_AHEAD = 2048;

    public final Pointers root = new Pointers();

    private final StreamReader reader;
    private final Varints input = new Varints();
    private final UnsafeBuffer encoded = new UnsafeBuffer(0, 0);
    private final ExpandableArrayBuffer scratch = new ExpandableArrayBuffer();
    private final StreamId id = new StreamId();
    private long first;
    private long end;
    // The consecutive messages around the last one that was iterated, which need no search.
    private final Pointers leaf = new Pointers();
    private long leafStart;
    private long leafEnd;
    private Pointers foundList = root;
    private int foundSlot;
    // The last snapshot in both forms. Consecutive reads, and the messages of one reply, mostly share it.
    private final Pointers lastRoot = new Pointers();
    private byte[] lastSnapshot = {};
    private long lastFirst;

    public StreamTree(final StreamReader reader) {
        this.reader = reader;
    }

    /** To be called when {@link #root} is complete. */
    public StreamTree withTrimmed(final long trimmed) {
        first = trimmed;
        leafEnd = 0;
        end = root.total();
        return this;
    }

    /** Returns all that {@link #restore} needs. Nodes never change, so this is a snapshot of the whole stream. Do not modify it. */
    public byte[] snapshot() {
        if (lastSnapshot.length == 0 || first != lastFirst || !root.hasSameContent(lastRoot)) {
            final int length = root.encode(scratch, Varints.put(scratch, 0, first));
            remember(Arrays.copyOf(scratch.byteArray(), length), first);
        }
        return lastSnapshot;
    }

    private void remember(final byte[] snapshot, final long trimmed) {
        lastSnapshot = snapshot;
        lastFirst = trimmed;
        lastRoot.copy(root, 0, root.size());
    }

    public int maxSnapshotBytes() {
        return (2 + 4 * root.size()) * Varints.MAX_LENGTH;
    }

    public StreamTree restore(final byte[] snapshot) {
        if (Arrays.equals(snapshot, lastSnapshot)) {
            root.copy(lastRoot, 0, lastRoot.size());
        } else {
            encoded.wrap(snapshot);
            final long trimmed = input.wrap(encoded, 0, snapshot.length).next();
            root.clear().addEncoded(input);
            remember(snapshot, trimmed);
        }
        return withTrimmed(lastFirst);
    }

    /** The rank of the first live message. */
    public long first() {
        return first;
    }

    /** The rank after the last message. */
    public long end() {
        return end;
    }

    /** Whether a live message has a higher ID. Reads nothing. */
    public boolean hasAfter(final StreamId after) {
        return end > first && after.compare(root.ms(root.size() - 1), root.sequence(root.size() - 1)) < 0;
    }

    public long countAfter(final StreamId after) {
        return hasAfter(after) ? end - (after.isZero() ? first : rankAfter(after)) : 0;
    }

    /** The rank of the first live message with at least this ID, or {@link #end()}. */
    public long rankFrom(final StreamId from) {
        return rank(from, 1);
    }

    /** The rank of the first live message with a higher ID, or {@link #end()}. */
    public long rankAfter(final StreamId after) {
        return rank(after, 0);
    }

    /** Passes the pointers for which comparing the ID with theirs gives at least {@code order}. */
    private long rank(final StreamId wanted, final int order) {
        Pointers list = root;
        long rank = 0;
        while (true) {
            int slot = 0;
            while (slot < list.size()
                    && (rank + list.count(slot) <= first
                            || wanted.compare(list.ms(slot), list.sequence(slot)) >= order)) {
                rank += list.count(slot++);
            }
            if (slot == list.size() || list.count(slot) == 1) {
                foundList = list;
                foundSlot = slot;
                return rank;
            }
            list = node(list.index(slot), Math.max(first, rank), order == 0);
        }
    }

    /** The rank of the first live message that a client has added after a log index, or {@link #end()}. */
    public long firstAddedAfter(final long logIndex) {
        // A node follows its messages in the log.
        if (first == end || logIndex == Long.MAX_VALUE || root.index(root.size() - 1) <= logIndex) {
            return end;
        }
        long high = end;
        long step = 1;
        for (; high - step >= first && isAddedAfter(high - step, logIndex); step *= 2) {
            high -= step;
        }
        for (long low = Math.max(first, high - step + 1); low < high; ) {
            final long middle = (low + high) >>> 1;
            if (isAddedAfter(middle, logIndex)) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return high;
    }

    /** The cleaner gives old messages new indexes. */
    private boolean isAddedAfter(final long rank, final long logIndex) {
        final long index = find(rank);
        return index > logIndex && reader.message(index, false).kind() == RecordKind.MESSAGE;
    }

    /** The log index of the live message with this rank. Its ID is then in {@link #id()}. */
    public long find(final long rank) {
        return find(rank, false);
    }

    private long find(final long rank, final boolean isSequential) {
        Invariant.check(rank >= first && rank < end, "a message is not live (rank, first)", rank, first);
        Pointers list = root;
        long rest = rank;
        while (true) {
            int slot = 0;
            while (rest >= list.count(slot)) {
                rest -= list.count(slot++);
            }
            if (list.count(slot) == 1) {
                id.set(list.ms(slot), list.sequence(slot));
                foundList = list;
                foundSlot = slot;
                return list.index(slot);
            }
            list = node(list.index(slot), rank, isSequential);
        }
    }

    /** A transaction's later commands may continue a sequential read. Doubling what it has loaded keeps its attempts few. */
    private Pointers node(final long index, final long rank, final boolean isSequential) {
        final boolean wasDryRun = reader.isDryRun();
        try {
            return reader.node(index);
        } catch (ReadPending e) {
            if (isSequential && !wasDryRun && reader.isDryRun()) {
                final long leaves = Math.min(MAX_LEAVES_AHEAD, reader.loadedEntries());
                loadNodes(rank, Math.min(end - rank, leaves * Pointers.MAX_FAN_OUT));
            }
            throw e;
        }
    }

    /** Like {@link #find}, for a caller that goes on to the neighbors. */
    public long iterate(final long rank) {
        if (rank < leafStart || rank >= leafEnd) {
            enterLeaf(rank);
        }
        final int slot = (int) (rank - leafStart);
        id.set(leaf.ms(slot), leaf.sequence(slot));
        return leaf.index(slot);
    }

    /** Whether the message with this rank is in the same entry as one that was just iterated. Reads nothing. */
    public boolean isInEntry(final long rank, final long index) {
        return rank >= leafStart && rank < leafEnd && leaf.index((int) (rank - leafStart)) == index;
    }

    private void enterLeaf(final long rank) {
        find(rank, true);
        int from = foundSlot;
        int to = foundSlot + 1;
        while (from > 0 && foundList.count(from - 1) == 1) {
            from--;
        }
        while (to < foundList.size() && foundList.count(to) == 1) {
            to++;
        }
        leaf.copy(foundList, from, to);
        leafStart = rank - (foundSlot - from);
        leafEnd = leafStart + to - from;
    }

    /** Starts to load the messages from a rank on, in a direction of 1 or -1. Returns how many lookups that took. */
    public int lookAhead(final long rank, final int direction, final long count, final int most) {
        int lookups = 0;
        for (long done = 0; done < count && lookups < most && reader.reads().mayLookAhead(); lookups++) {
            try {
                final long index = iterate(rank + direction * done);
                reader.lookAhead(index);
                do {
                    done++;
                } while (isInEntry(rank + direction * done, index));
            } catch (ReadPending e) {
                done += Pointers.MAX_FAN_OUT;
            }
        }
        return lookups;
    }

    /** Reads the nodes of these messages, and starts all reads that it can before it throws {@link ReadPending}. */
    public void loadNodes(final long from, final long count) {
        boolean isPending = false;
        for (long rank = from;
                rank < from + count
                        && (!isPending || reader.isDryRun() || reader.reads().mayLookAhead()); ) {
            try {
                enterLeaf(rank);
                rank = leafEnd;
            } catch (ReadPending e) {
                isPending = true;
                rank += Pointers.MAX_FAN_OUT;
            }
        }
        if (isPending) {
            throw ReadPending.INSTANCE;
        }
    }

    /** Starts to load the path to each of these IDs, and perhaps its message. Returns how many lookups that took. */
    public int lookAhead(final IdList ids, final int from, final int to, final boolean withMessages) {
        int position = from;
        for (; position < to && reader.reads().mayLookAhead(); position++) {
            try {
                final long rank = rankFrom(ids.get(position));
                if (withMessages && rank < end) {
                    reader.lookAhead(find(rank));
                }
            } catch (ReadPending e) {
                // That read has started.
            }
        }
        return position - from;
    }

    /** The ID of the message that was last found. */
    public StreamId id() {
        return id;
    }

    /** Whether it has a live message with this ID. A dry run assumes so if it lacks a node. */
    public boolean contains(final StreamId wanted) {
        try {
            return search(wanted);
        } catch (ReadPending e) {
            return reader.assume(true, e);
        }
    }

    /** The log index of the live message with this ID; 0 if there is none. */
    public long indexOf(final StreamId wanted) {
        return canFind(wanted) ? find(rankFrom(wanted)) : 0;
    }

    /** The same for a caller that then needs the message's nodes, so a dry run assumes that it is absent. */
    public boolean canFind(final StreamId wanted) {
        try {
            return search(wanted);
        } catch (ReadPending e) {
            return reader.assume(false, e);
        }
    }

    private boolean search(final StreamId wanted) {
        final long rank = rankFrom(wanted);
        return rank < end
                && foundSlot < foundList.size()
                && wanted.compare(foundList.ms(foundSlot), foundList.sequence(foundSlot)) == 0;
    }
}
