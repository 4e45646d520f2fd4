package io.quorumlog.store;

/**
 * A small fixed-size list ordered by last use, so that frequently used items are found first. The least recently used
 * item is replaced by a new one. Does not allocate after construction. Not thread-safe.
 */
final class LruList<T> {
    private final T[] items; // most recently used first

    /** @param items the backing array, with {@code null} in empty slots */
    LruList(final T[] items) {
        this.items = items;
    }

    int size() {
        return items.length;
    }

    /** @param index 0 for the most recently used item */
    T get(final int index) {
        return items[index];
    }

    /** Moves the item at an index to the front and returns it. */
    T use(final int index) {
        final T used = items[index];
        System.arraycopy(items, 0, items, 1, index);
        items[0] = used;
        return used;
    }

    /** Moves the least recently used item to the front and returns it. */
    T useOldest() {
        return use(items.length - 1);
    }

    /** Replaces the most recently used item. */
    void replaceNewest(final T item) {
        items[0] = item;
    }
}
