package io.quorumlog.stream.group;

import io.quorumlog.stream.index.StreamId;
import io.quorumlog.table.RowMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * What the leader remembers about pending messages. XACK does not remove a note, because that would cost every successful job a lookup.
 * Instead, whoever adds a note checks a few others against the table.
 */
public final class JobNotes<T> {
    /** So few notes are not worth a search of the table. */
    private static final int UNCHECKED_NOTES = 64;

    private static final int CHECKS_PER_SWEEP = 3;

    /** The next one to check comes first. */
    private final Map<JobKey, T> notes = new LinkedHashMap<>();

    private final GroupRow group;
    private final PendingCursor pending;
    private final StreamId id = new StreamId();
    private final BiPredicate<T, PendingCursor> isCurrent;
    private final BiConsumer<JobKey, T> onRemoved;

    /** @param isCurrent whether a note still applies to its message, which is pending */
    public JobNotes(
            final RowMap rows, final BiPredicate<T, PendingCursor> isCurrent, final BiConsumer<JobKey, T> onRemoved) {
        this.isCurrent = isCurrent;
        this.onRemoved = onRemoved;
        group = new GroupRow(rows);
        pending = new PendingCursor(rows, group);
    }

    public @Nullable T get(final JobKey job) {
        return notes.get(job);
    }

    public void put(final JobKey job, final T note) {
        notes.put(job, note);
    }

    public void remove(final JobKey job) {
        final T note = notes.remove(job);
        if (note != null) {
            onRemoved.accept(job, note);
        }
    }

    /** Checks the next few notes, and removes the outdated ones. No group may have a change that is not stored. */
    public void sweep() {
        for (int i = 0; i < CHECKS_PER_SWEEP && notes.size() > UNCHECKED_NOTES; i++) {
            final Map.Entry<JobKey, T> first = notes.entrySet().iterator().next();
            final JobKey job = first.getKey();
            final T note = first.getValue();
            notes.remove(job);
            if (find(job) && isCurrent.test(note, pending)) {
                notes.put(job, note);
            } else {
                onRemoved.accept(job, note);
            }
        }
    }

    private boolean find(final JobKey job) {
        group.streamNumber = job.stream();
        group.number = job.group();
        id.set(job.ms(), job.sequence());
        return pending.seek(id, PendingCursor.ANY_CONSUMER, PendingCursor.ANY_TIME)
                && pending.id().compare(id) == 0;
    }

    public int size() {
        return notes.size();
    }

    public void clear() {
        if (!notes.isEmpty()) {
            notes.clear();
        }
    }
}
