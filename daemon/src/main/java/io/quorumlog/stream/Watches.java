package io.quorumlog.stream;

import io.quorumlog.codec.record.Segment;
import io.quorumlog.codec.record.SegmentWriter;
import io.quorumlog.codec.record.TableEntry;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.stream.index.StreamRow;
import io.quorumlog.table.Proposer;
import io.quorumlog.table.ReplicatedTable;
import io.quorumlog.table.Row;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.collections.LongArrayQueue;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Tells whether streams have changed since a WATCH, on any member. Adding or removing messages shows in a stream's counters,
 * so it costs nothing here. Other changes can be reversed without a trace, so the leader marks them in the log.
 */
public final class Watches implements ReplicatedTable.Observer {
    public static final int MARK_BYTES = TableEntry.EFFECT_HEADER_LENGTH + StreamRow.NAME_OFFSET;

    /** Marks that are remembered for other members' watches, which lag by a round trip or an election. */
    private static final int RECENT_MARKS = 8192;

    /** The watches of all streams with one hash. */
    private static final class Key {
        final Set<Watch> watches = new LinkedHashSet<>();
        long markIndex;
    }

    /** One connection's watch of one stream. */
    public final class Watch {
        private final UnsafeBuffer rowKey =
                new UnsafeBuffer(Arrays.copyOf(stream.buffer.byteArray(), stream.keyLength));
        private final Key key = keys.computeIfAbsent(hash(), _ -> new Key());
        private final long number = stream.number;
        private final long entriesAdded = stream.entriesAdded;
        private final long length = stream.length;
        private final long index = log.lastIndex();
        private final long term = log.termAt(index);

        private long hash() {
            return StreamRow.hash(rowKey, 0);
        }

        /** Selects the stream, so one that has expired counts as changed. */
        public boolean hasChanged(final Streams streams) {
            streams.select(rowKey, StreamRow.NAME_OFFSET, rowKey.capacity() - StreamRow.NAME_OFFSET);
            return isMarked() || !hasCounters(number, entriesAdded, length);
        }

        public boolean isMarked() {
            return key.markIndex > index;
        }

        /** Whether the log still has the state that was watched, and this member has seen all marks since. */
        public boolean isComplete() {
            return index >= loadStart - 1 && isInLog(index, term);
        }

        /** Describes a complete watch without marks, for {@link #haveChanged} on the leader. */
        public void encode(final long commitIndex, final SegmentWriter out) {
            final long checked = Math.max(index, commitIndex);
            out.begin(Segment.WATCH)
                    .number(checked)
                    .number(log.termAt(checked))
                    .number(number)
                    .number(entriesAdded)
                    .number(length)
                    .bytes(rowKey, StreamRow.NAME_OFFSET, rowKey.capacity() - StreamRow.NAME_OFFSET);
        }

        public void end() {
            key.watches.remove(this);
            if (key.watches.isEmpty()) {
                keys.remove(hash());
            }
        }
    }

    private final ReplicaLog log;
    private final ReplicatedTable table;
    private final Proposer proposer;
    private final StreamRow stream;
    private final Long2ObjectHashMap<Key> keys = new Long2ObjectHashMap<>();
    private final Row row = new Row();
    /** The index and the hash of each mark after {@link #forgottenIndex}. */
    private final LongArrayQueue recent = new LongArrayQueue();

    private long forgottenIndex;
    private long loadStart;

    Watches(final ReplicaLog log, final ReplicatedTable table, final Proposer proposer, final StreamRow stream) {
        this.log = log;
        this.table = table;
        this.proposer = proposer;
        this.stream = stream;
    }

    /** Starts to watch the selected stream, which need not exist. */
    public Watch begin() {
        final Watch watch = new Watch();
        watch.key.watches.add(watch);
        return watch;
    }

    /** Whether a stream has or may have changed since another member has encoded these watches. */
    public boolean haveChanged(final Segment watch, final Streams streams) {
        final Long2LongHashMap checked = new Long2LongHashMap(Long.MAX_VALUE);
        while (watch.next()) {
            final long index = watch.number();
            final long term = watch.number();
            final long number = watch.number();
            final long entriesAdded = watch.number();
            final long length = watch.number();
            streams.select(watch.buffer(), watch.position(), watch.remaining());
            if (index < forgottenIndex || !isInLog(index, term) || !hasCounters(number, entriesAdded, length)) {
                return true;
            }
            checked.merge(StreamRow.hash(stream.buffer, 0), index, Math::min);
        }
        for (LongArrayQueue.LongIterator marks = recent.iterator(); marks.hasNext(); ) {
            final long index = marks.nextValue();
            if (index > checked.get(marks.nextValue())) {
                return true;
            }
        }
        return false;
    }

    private boolean hasCounters(final long number, final long entriesAdded, final long length) {
        return stream.number == number && stream.entriesAdded == entriesAdded && stream.length == length;
    }

    private boolean isInLog(final long index, final long term) {
        return index <= log.lastIndex() && log.termAt(Math.max(index, log.baseIndex())) == term;
    }

    /** The leader deletes the selected stream, or changes it in a way that its counters do not show. */
    public void onChange() {
        final long hash = StreamRow.hash(stream.buffer, 0);
        proposer.mark(stream.buffer, StreamRow.NAME_OFFSET);
        if (proposer.staged().isOpen()) {
            proposer.staged().unlessDiscarded(() -> onMark(hash, log.lastIndex()));
        } else {
            onMark(hash, log.lastIndex() + 1);
        }
    }

    void beforeDeleteAll() {
        if (table.rows().count(StreamRow.TYPE) > 0) {
            final List<Key> existing = existingKeys();
            final int ahead = proposer.staged().isOpen() ? 0 : 1;
            proposer.staged().unlessDiscarded(() -> onDeleteAll(existing, log.lastIndex() + ahead));
        }
    }

    @Override
    public void onEffect(final TableEntry effect, final long index) {
        if (effect.buffer().getByte(effect.keyOffset()) != StreamRow.TYPE) {
            return;
        }
        if (effect.operation() == TableEntry.CLEAR) {
            onDeleteAll(existingKeys(), index);
        } else if (effect.operation() == TableEntry.PATCH && effect.valueLength() == 0) {
            onMark(StreamRow.hash(effect.buffer(), effect.keyOffset()), index);
        }
    }

    @Override
    public void onLoad(final long start) {
        recent.clear();
        loadStart = start;
        forgottenIndex = start - 1;
    }

    private void onMark(final long hash, final long index) {
        final Key key = keys.get(hash);
        if (key != null) {
            key.markIndex = Math.max(key.markIndex, index);
        }
        if (recent.size() >= 2 * (RECENT_MARKS - 1)) {
            forgottenIndex = Math.max(forgottenIndex, recent.pollLong());
            recent.pollLong();
        }
        recent.addLong(index);
        recent.addLong(hash);
    }

    private List<Key> existingKeys() {
        return keys.values().stream()
                .filter(key -> table.isLoading()
                        || key.watches.stream()
                                .anyMatch(watch -> table.rows().find(watch.rowKey, 0, watch.rowKey.capacity(), row)))
                .toList();
    }

    private void onDeleteAll(final List<Key> existing, final long index) {
        existing.forEach(key -> key.markIndex = Math.max(key.markIndex, index));
        forgottenIndex = index;
    }
}
