package io.quorumlog.stream.index;

import org.agrona.collections.Long2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/** The most recently used index nodes. A change cannot wait for the disk, and relies on finding the nodes that it has just read. */
final class NodeCache {
    /** More than the paths to 1,024 consecutive messages can have. About 1 MiB when all are used. */
    private static final int CAPACITY = 1280;

    private static final class Slot {
        final Pointers pointers = new Pointers();
        long index;
        long term;
        Slot older = this;
        Slot newer = this;
    }

    private final Long2ObjectHashMap<Slot> slots = new Long2ObjectHashMap<>();

    /** Joins the newest slot to the oldest. */
    private final Slot ring = new Slot();

    /** Index and term identify an entry, so a node that another leader has replaced is never found. */
    @Nullable
    Pointers get(final long index, final long term) {
        final Slot cached = slots.get(index);
        return cached == null || cached.term != term ? null : use(cached);
    }

    /** Returns an empty list for the caller to fill. */
    Pointers put(final long index, final long term) {
        Slot slot = slots.get(index);
        if (slot == null) {
            slot = slots.size() < CAPACITY ? new Slot() : slots.remove(ring.newer.index);
            slot.index = index;
            slots.put(index, slot);
        }
        slot.term = term;
        return use(slot).clear();
    }

    private Pointers use(final Slot slot) {
        slot.older.newer = slot.newer;
        slot.newer.older = slot.older;
        slot.older = ring.older;
        slot.newer = ring;
        ring.older.newer = slot;
        ring.older = slot;
        return slot.pointers;
    }
}
