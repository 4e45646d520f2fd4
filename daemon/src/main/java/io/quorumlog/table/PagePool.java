package io.quorumlog.table;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import org.agrona.collections.IntArrayList;
import org.agrona.concurrent.UnsafeBuffer;

/** The memory of a {@link RowMap}'s pages. It grows a slab at a time, and keeps released pages for reuse. */
final class PagePool {
    private static final int SLAB_PAGES = 16;

    private final IntFunction<UnsafeBuffer> memory;
    private final List<UnsafeBuffer> slabs = new ArrayList<>();
    private final IntArrayList released = new IntArrayList();
    /** The lowest ID that is neither taken nor released. */
    private int nextId;

    PagePool(final IntFunction<UnsafeBuffer> memory) {
        this.memory = memory;
    }

    /** Returns the ID of an empty page, and moves {@code view} to it. */
    int take(final Page view) {
        if (released.isEmpty() && nextId == slabs.size() * SLAB_PAGES) {
            slabs.add(memory.apply(SLAB_PAGES * Page.BYTES));
        }
        final int id = released.isEmpty() ? nextId++ : released.removeAt(released.size() - 1);
        wrap(id, view).clear();
        return id;
    }

    Page wrap(final int id, final Page view) {
        return view.wrap(slabs.get(id / SLAB_PAGES), (id % SLAB_PAGES) * Page.BYTES);
    }

    void release(final int id) {
        released.addInt(id);
    }

    void releaseAll() {
        released.clear();
        nextId = 0;
    }
}
