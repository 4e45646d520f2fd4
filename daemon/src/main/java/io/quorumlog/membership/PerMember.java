package io.quorumlog.membership;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.IntFunction;

/** A small map from member IDs to state, in ascending order of IDs. Allocates only when an ID is new. */
public final class PerMember<T> {
    private record Item<T>(int id, T value) {}

    private final List<Item<T>> items = new ArrayList<>();
    private final IntFunction<T> factory;

    public PerMember(final IntFunction<T> factory) {
        this.factory = factory;
    }

    /** Returns a member's state, which is created on first use. */
    public T of(final int id) {
        int position = 0;
        while (position < size() && id(position) < id) {
            position++;
        }
        if (position == size() || id(position) != id) {
            items.add(position, new Item<>(id, factory.apply(id)));
        }
        return at(position);
    }

    public void remove(final int id) {
        removeIf((each, value) -> each == id);
    }

    public void removeIf(final BiPredicate<Integer, T> isGone) {
        items.removeIf(item -> isGone.test(item.id(), item.value()));
    }

    public void clear() {
        items.clear();
    }

    public int size() {
        return items.size();
    }

    public int id(final int position) {
        return items.get(position).id();
    }

    public T at(final int position) {
        return items.get(position).value();
    }
}
