package io.quorumlog.store;

import java.util.Arrays;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A fixed number of slots for pages of files. The least recently used one is replaced, unless it is being loaded. */
@NullMarked
final class PageSlots implements AutoCloseable {
    static final int PAGE_BYTES = 4096;
    static final int NONE = -1;

    final int count;
    /** How many of a slot's bytes were final when it was read. The file may end before that. */
    final int[] settledBytes;

    final int[] readBytes;

    /** The number of the read that is loading a slot. */
    final long[] loadedBy;

    final @Nullable RuntimeException[] failures;

    private final NativeBuffer memory;
    private final Long2LongHashMap slots = new Long2LongHashMap(NONE);
    private final long[] keys;
    // A ring through the extra element at the end. A slot that is being loaded is not in it.
    private final int[] older;
    private final int[] newer;

    PageSlots(final int count) {
        this.count = count;
        memory = new NativeBuffer().ensure(count * PAGE_BYTES);
        settledBytes = new int[count];
        readBytes = new int[count];
        loadedBy = new long[count];
        failures = new RuntimeException[count];
        keys = new long[count];
        older = new int[count + 1];
        newer = new int[count + 1];
        Arrays.fill(keys, NONE);
        Arrays.setAll(newer, slot -> (slot + 1) % (count + 1));
        Arrays.setAll(older, slot -> (slot + count) % (count + 1));
    }

    UnsafeBuffer memory() {
        return memory.buffer;
    }

    /** {@link #NONE} if no slot has the page. */
    int find(final long key) {
        final int newest = older[count];
        return keys[newest] == key ? newest : (int) slots.get(key);
    }

    boolean isLoading(final int slot) {
        return older[slot] == NONE;
    }

    /** Assigns a slot to a page that has none. It is being loaded until its first {@link #use}. */
    int take(final long key) {
        final int slot = newer[count];
        forget(slot);
        unlink(slot);
        keys[slot] = key;
        slots.put(key, slot);
        return slot;
    }

    void forget(final int slot) {
        if (keys[slot] != NONE) {
            slots.remove(keys[slot]);
        }
        keys[slot] = NONE;
        settledBytes[slot] = 0;
        failures[slot] = null;
    }

    void use(final int slot) {
        if (older[count] != slot) {
            if (!isLoading(slot)) {
                unlink(slot);
            }
            older[slot] = older[count];
            newer[slot] = count;
            newer[older[count]] = slot;
            older[count] = slot;
        }
    }

    private void unlink(final int slot) {
        newer[older[slot]] = newer[slot];
        older[newer[slot]] = older[slot];
        older[slot] = NONE;
    }

    @Override
    public void close() {
        memory.close();
    }
}
