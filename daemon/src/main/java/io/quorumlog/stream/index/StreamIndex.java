package io.quorumlog.stream.index;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.codec.record.TableEntry;
import io.quorumlog.table.Proposer;
import io.quorumlog.table.ReplicatedTable;
import io.quorumlog.table.Row;
import io.quorumlog.table.RowKind;
import io.quorumlog.table.RowMap;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Changes a stream's index: a tree whose nodes are log entries, and whose right edge is in the table. Level 0 of the edge
 * is in the stream's row. Each higher level is a row {@code 'i' | stream number (8) | level (1)} of {@link Pointers}, unless
 * it is empty. A full level becomes a node, and a pointer to it joins the level above. The caller reserves room, and stores
 * the stream's row afterwards.
 */
public final class StreamIndex {
    public static final byte TYPE = RowKind.INDEX_LEVEL.type;

    private static final int KEY_LENGTH = 1 + Long.BYTES + 1;
    private static final int DELETE_BYTES = TableEntry.EFFECT_HEADER_LENGTH + KEY_LENGTH;

    private final RowMap rows;
    private final Proposer proposer;
    private final StreamReader reader;
    private final int fanOut;
    private final UnsafeBuffer levelRow = new UnsafeBuffer(new byte[TableEntry.MAX_ROW_BYTES]);
    private final UnsafeBuffer node = new UnsafeBuffer(new byte[Long.BYTES + TableEntry.MAX_ROW_BYTES]);
    private final Row row = new Row();
    private final Varints input = new Varints();
    private final Pointers edge = new Pointers();

    /** Copies of the nodes on the path to a message that is being removed. */
    private final List<Pointers> path = new ArrayList<>();

    private final StreamRow other = new StreamRow();
    private int nodesLeft;

    // The levels above 0 that were read last. A read needs them several times, and few messages change them.
    private final Pointers levels = new Pointers();
    private long levelsVersion = -1;
    private long levelsStream;
    private int levelsHeight;

    public StreamIndex(final ReplicatedTable table, final Proposer proposer, final StreamReader reader) {
        this.proposer = proposer;
        this.reader = reader;
        rows = table.rows();
        fanOut = table.limits().fanOut();
    }

    /** An upper bound on a node's payload, and on the effect that stores a level. */
    public int maxListBytes() {
        return DELETE_BYTES + fanOut * Pointers.MAX_POINTER_BYTES;
    }

    /** An upper bound on the nodes that {@link #closeFullLevels} appends after one more message, and also on the levels that it stores. */
    public int nodesForAdd(final StreamRow stream) {
        return stream.newest.size() + 1 < fanOut ? 0 : stream.height + 1;
    }

    /** An upper bound on the effects of {@link #drop}, even after one more message. */
    public static int dropBytes(final StreamRow stream) {
        return (stream.height + 1) * DELETE_BYTES;
    }

    /** Lists the pointers of all levels, oldest first. */
    public void readRoot(final StreamRow stream, final Pointers root) {
        if (levelsVersion != rows.version(TYPE) || levelsStream != stream.number || levelsHeight != stream.height) {
            levels.clear();
            for (int level = stream.height; level > 0; level--) {
                addLevel(stream, level, levels);
            }
            levelsVersion = rows.version(TYPE);
            levelsStream = stream.number;
            levelsHeight = stream.height;
        }
        root.copy(levels, 0, levels.size());
        root.addAll(stream.newest.list());
    }

    /**
     * Turns the levels that the last message has filled into nodes.
     *
     * @param cachesNodes whether the same change may read them, for which it could not wait
     */
    public void closeFullLevels(final StreamRow stream, final boolean cachesNodes) {
        if (stream.newest.size() < fanOut) {
            return;
        }
        final StreamId id = stream.lastId;
        Pointers list = stream.newest.list();
        int level = 0;
        while (list.size() >= fanOut) {
            final long count = list.total();
            final long oldest = list.oldest();
            final long nodeIndex = cachesNodes && !proposer.staged().isOpen() ? appendAndCache(list) : appendNode(list);
            store(stream, level, list.clear());
            list = addLevel(stream, ++level, edge.clear());
            list.add(id.ms(), id.sequence(), nodeIndex, count, oldest);
        }
        store(stream, level, list);
        stream.height = Math.max(stream.height, level);
    }

    /**
     * Removes a live message. Appends at most one node per level, and stores one level.
     *
     * @param lostUpTo a node up to this index is not read, but removed with all its messages
     * @return the number of messages removed
     */
    public long remove(final StreamRow stream, final long rank, final long lostUpTo) {
        long rest = rank;
        for (int level = stream.height; level > 0; level--) {
            final long total = addLevel(stream, level, edge.clear()).total();
            if (rest < total) {
                final long removed = removeBelow(edge, rest, lostUpTo, 0);
                if (proposer.staged().isOpen()) {
                    reader.dirty.streams.put(stream.number, stream.height);
                }
                store(stream, level, edge);
                return removed;
            }
            rest -= total;
        }
        return removeBelow(stream.newest.list(), rest, lostUpTo, 0);
    }

    private long removeBelow(final Pointers list, final long rank, final long lostUpTo, final int depth) {
        int slot = 0;
        long rest = rank;
        while (rest >= list.count(slot)) {
            rest -= list.count(slot++);
        }
        final long count = list.count(slot);
        if (count == 1 || list.index(slot) <= lostUpTo) {
            list.remove(slot);
            return count;
        }
        if (depth == path.size()) {
            path.add(new Pointers());
        }
        final Pointers child = path.get(depth).clear().addAll(reader.node(list.index(slot)));
        final long removed = removeBelow(child, rest, lostUpTo, depth + 1);
        // A node with one pointer is replaced by that pointer, so a count of 1 always means a message.
        final int last = child.size() - 1;
        final long index = last == 0
                ? child.index(0)
                : proposer.staged().isOpen() ? reader.dirty.put(list.index(slot), child) : appendAndCache(child);
        list.set(slot, child.ms(last), child.sequence(last), index, count - removed, child.oldest());
        return removed;
    }

    long appendAndCache(final Pointers list) {
        final long index = appendNode(list);
        reader.onAppended(index, list);
        return index;
    }

    /** Removes all messages. */
    public void drop(final StreamRow stream) {
        for (int level = stream.height; level > 0; level--) {
            store(stream, level, edge.clear());
        }
        stream.resetIndex();
    }

    public DirtyNodes dirtyNodes() {
        return reader.dirty;
    }

    /** Appends the {@link DirtyNodes} of all streams, but at most this many. Returns whether none is left. */
    public boolean writeDirtyNodes(final int most) {
        nodesLeft = most;
        while (nodesLeft > 0 && !reader.dirty.streams.isEmpty()) {
            other.number = reader.dirty.streams.firstKey();
            writeLevels(other);
        }
        if (reader.dirty.streams.isEmpty()) {
            reader.dirty.clear();
        }
        return reader.dirty.streams.isEmpty();
    }

    /** Appends all {@link DirtyNodes} of a stream. */
    public void writeDirtyNodes(final StreamRow stream) {
        if (!reader.dirty.streams.isEmpty()) {
            nodesLeft = Integer.MAX_VALUE;
            writeLevels(stream);
        }
    }

    private void writeLevels(final StreamRow stream) {
        for (int level = reader.dirty.streams.getOrDefault(stream.number, 0); level > 0; level--) {
            if (writeChildren(addLevel(stream, level, edge.clear()))) {
                store(stream, level, edge);
            }
        }
        if (nodesLeft-- > 0) {
            reader.dirty.streams.remove(stream.number);
        }
    }

    /** Children come first, so that a node is newer than everything under it. Returns whether the list has changed. */
    private boolean writeChildren(final Pointers list) {
        boolean hasChanged = false;
        for (int slot = 0; slot < list.size() && nodesLeft > 0; slot++) {
            final long index = list.index(slot);
            if (!DirtyNodes.isDirty(index)) {
                continue;
            }
            final Pointers child = reader.dirty.get(index, new Pointers());
            writeChildren(child);
            if (nodesLeft-- > 0) {
                reader.dirty.remove(index);
                list.repoint(slot, appendOrSpill(child), child.oldest());
                hasChanged = true;
            } else {
                reader.dirty.put(index, child);
            }
        }
        return hasChanged;
    }

    public long appendNode(final Pointers list) {
        nodesLeft = Integer.MAX_VALUE;
        writeChildren(list);
        return append(list);
    }

    private long appendOrSpill(final Pointers list) {
        for (int slot = 0; slot < list.size(); slot++) {
            if (!proposer.staged().maySpill(list.index(slot))) {
                return append(list);
            }
        }
        return proposer.staged().spill(RecordKind.NODE, node, list.encode(node, Long.BYTES));
    }

    private long append(final Pointers list) {
        return proposer.appendReferenced(RecordKind.NODE, node, list.encode(node, Long.BYTES));
    }

    public Pointers addLevel(final StreamRow stream, final int level, final Pointers target) {
        return findLevel(stream, level)
                ? target.addEncoded(input.wrap(row.buffer(), row.valueOffset(), row.valueLength()))
                : target;
    }

    public void store(final StreamRow stream, final int level, final Pointers list) {
        if (level == 0) {
            return;
        }
        final boolean exists = findLevel(stream, level);
        if (list.size() > 0) {
            proposer.put(levelRow, KEY_LENGTH, list.encode(levelRow, KEY_LENGTH) - KEY_LENGTH);
        } else if (exists) {
            proposer.delete(levelRow, KEY_LENGTH);
        }
    }

    /** Also leaves the key in {@link #levelRow}. */
    private boolean findLevel(final StreamRow stream, final int level) {
        levelRow.putByte(0, TYPE);
        // The lowest byte comes first, because the table searches fastest if keys differ early.
        levelRow.putLong(1, stream.number, LITTLE_ENDIAN);
        levelRow.putByte(KEY_LENGTH - 1, (byte) level);
        return rows.find(levelRow, 0, KEY_LENGTH, row);
    }
}
