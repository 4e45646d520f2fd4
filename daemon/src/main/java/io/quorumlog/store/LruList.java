package io.quorumlog.store;

/**
 * A small fixed-size list ordered by last use, so that frequently used items are found first. The least recently used
 * item is replaced by a new one. Does not allocate after construction. Not thread-safe.
 */
final class LruList<T> {
    private final T[] things; // most recently used first

    /** @param items the backing array, with {@code null} in empty slots */
    LruList(final T[] items) {
        this.things = items;
    }

    int size() {
        return things.length;
    }

    /** @param index 0 for the most recently used item */
    T get(final int index) {
        return things[index];
    }

    /** Moves the item at an index to the front and returns it. */
    T use(final int index) {
        final T used = things[index];
        System.arraycopy(things, 0, things, 1, index);
        things[0] = used;
        return used;
    }

    /** Moves the least recently used item to the front and returns it. */
    T useOldest() {
        return use(things.length - 1);
    }

    /** Replaces the most recently used item. */
    void replaceNewest(final T item) {
        things[0] = item;
    }
}
