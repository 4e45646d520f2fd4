package io.quorumlog.stream.index;

import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.log.format.DiskReads;
import io.quorumlog.log.format.ReadPending;
import io.quorumlog.table.WorkBudget;
import java.util.Arrays;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The verified entries that one request has read since it first needed the disk. Each attempt therefore gets further, even if the
 * request needs more than the shared caches hold, or other readers empty them.
 */
public final class RequestCache {
    private static final int ENTRY_OVERHEAD_BYTES = 48;

    /** Bounds the heap of all requests' caches. */
    public static final class Memory {
        private final int maxBytes;
        private long bytes;

        public Memory(final int maxBytes) {
            this.maxBytes = maxBytes;
        }
    }

    private final Memory memory;
    private final Long2ObjectHashMap<byte[]> entries = new Long2ObjectHashMap<>();
    private final UnsafeBuffer buffer = new UnsafeBuffer(0, 0);
    private final LogRecord view = new LogRecord();

    /** The log indexes that {@link #load} reads; 0 for those that are done. */
    private long[] missing = {};

    private int loaded;
    private long bytes;
    private boolean hasOverflowed;

    public RequestCache(final Memory memory) {
        this.memory = memory;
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

    /** The last eighth of the memory is for the lists of missing entries. */
    void put(final LogRecord entry) {
        final int size = ENTRY_OVERHEAD_BYTES + entry.length();
        if (memory.bytes + size > memory.maxBytes - memory.maxBytes / 8) {
            hasOverflowed = true;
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

    public boolean hasOverflowed() {
        return hasOverflowed;
    }

    /** Sets the entries to load, of which it takes as many as the memory allows. */
    public void setMissing(final long[] indexes) {
        take((long) -Long.BYTES * missing.length);
        final long most = Math.max(DiskReads.LOOK_AHEAD, (memory.maxBytes - memory.bytes) / Long.BYTES);
        missing = Arrays.copyOf(indexes, (int) Math.min(most, indexes.length));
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

    /** It must not be used afterwards. */
    public void release() {
        take(-bytes);
    }

    private void take(final long more) {
        bytes += more;
        memory.bytes += more;
    }
}
