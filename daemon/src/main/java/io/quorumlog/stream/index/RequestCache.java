package io.quorumlog.stream.index;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.codec.record.TableEntry;
import io.quorumlog.log.format.DiskReads;
import io.quorumlog.log.format.ReadPending;
import io.quorumlog.table.WorkBudget;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.Set;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The verified entries that one request has read since it first needed the disk. Each attempt therefore gets further, even if the
 * request needs more than the shared caches hold, or other readers empty them.
 */
public final class RequestCache {
    private static final int ENTRY_OVERHEAD_BYTES = 48;

    /** Bounds the heap of all caches. The oldest may take {@code maxBytes}, so that it ends, and the others a third as much. */
    public static final class Memory {
        private final int maxBytes;
        private final UnsafeBuffer scratch =
                new UnsafeBuffer(new byte[LogRecord.HEADER_LENGTH + TableEntry.MAX_ROW_BYTES]);
        private final Set<RequestCache> holders = new LinkedHashSet<>();
        private long bytes;

        public Memory(final int maxBytes) {
            this.maxBytes = maxBytes;
        }
    }

    private final Memory memory;
    private Long2ObjectHashMap<byte[]> entries = new Long2ObjectHashMap<>();
    private final UnsafeBuffer buffer = new UnsafeBuffer(0, 0);
    private final LogRecord view = new LogRecord();

    /** The log indexes that {@link #load} reads; 0 for those that are done. */
    private long[] missing = {};

    private int loaded;
    private long bytes;
    private boolean hasOverflowed;

    public RequestCache(final Memory memory) {
        this.memory = memory;
        memory.holders.add(this);
    }

    private RequestCache oldest() {
        return memory.holders.iterator().next();
    }

    private long freeBytes() {
        return oldest() == this ? memory.maxBytes - bytes : memory.maxBytes / 3 - (memory.bytes - oldest().bytes);
    }

    @Nullable
    LogRecord get(final long index, final long term) {
        final byte[] entry = entries.get(index);
        if (entry == null) {
            return null;
        }
        buffer.wrap(entry);
        return view.wrap(buffer, 0, entry.length).term() == term ? view : null;
    }

    /** Keeps a node that the request has found in the shared cache, where the next attempt may not. */
    void putNode(final long index, final long term, final Pointers node) {
        if (!entries.containsKey(index)) {
            final UnsafeBuffer entry = memory.scratch;
            final int length = node.encode(entry, LogRecord.HEADER_LENGTH + Long.BYTES);
            entry.putInt(LogRecord.LENGTH_OFFSET, length, LITTLE_ENDIAN);
            entry.putByte(LogRecord.KIND_OFFSET, RecordKind.NODE);
            entry.putLong(LogRecord.INDEX_OFFSET, index, LITTLE_ENDIAN);
            entry.putLong(LogRecord.TERM_OFFSET, term, LITTLE_ENDIAN);
            put(view.wrap(entry, 0, length));
        }
    }

    /** Leaves room for the lists of missing entries. */
    boolean hasRoom(final int size) {
        return size <= freeBytes() - memory.maxBytes / 32;
    }

    void put(final LogRecord entry) {
        final int size = ENTRY_OVERHEAD_BYTES + entry.length();
        if (!hasRoom(size)) {
            hasOverflowed |= oldest() == this;
            return;
        }
        final byte[] copy = new byte[entry.length()];
        entry.buffer().getBytes(0, copy);
        entries.put(entry.index(), copy);
        take(size);
    }

    int size() {
        return entries.size();
    }

    /** Whether it needs more memory than any request gets. */
    public boolean hasOverflowed() {
        return hasOverflowed;
    }

    /** Sets the entries to load, of which it takes as many as the memory allows. */
    public void setMissing(final long[] indexes) {
        take((long) -Long.BYTES * missing.length);
        final long most = Math.max(DiskReads.LOOK_AHEAD, freeBytes() / Long.BYTES);
        missing = Arrays.copyOf(indexes, (int) Math.min(most, indexes.length));
        // Neighbors share pages. The first ones keep their place, because the next attempt needs them first.
        Arrays.sort(missing, Math.min(DiskReads.LOOK_AHEAD, missing.length), missing.length);
        loaded = 0;
        take((long) Long.BYTES * missing.length);
    }

    public boolean isLoaded() {
        return loaded == missing.length;
    }

    /** Reads missing entries, and starts many reads before it throws {@link ReadPending}. */
    public void load(final StreamReader reader, final WorkBudget work) {
        int pending = 0;
        for (int i = loaded; i < missing.length && work.mayRead(); i++) {
            try {
                reader.load(missing[i], this);
                missing[i] = 0;
                loaded += i == loaded ? 1 : 0;
            } catch (ReadPending e) {
                if (++pending == DiskReads.LOOK_AHEAD || !reader.reads().mayLookAhead()) {
                    break;
                }
            }
        }
        if (pending > 0) {
            throw ReadPending.INSTANCE;
        }
    }

    public void clear() {
        entries = new Long2ObjectHashMap<>();
        setMissing(new long[0]);
        take(-bytes);
    }

    /** It must not be used afterwards. */
    public void release() {
        take(-bytes);
        memory.holders.remove(this);
    }

    private void take(final long more) {
        bytes += more;
        memory.bytes += more;
    }
}
