package io.quorumlog.jobs.internal.testing;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** One queue of a {@link Recorder}, whose lock guards it. Its changes can be undone in any order, because transactions overlap. */
final class RecordedQueue {
    static final Comparator<Entry> BY_NUMBER = Comparator.comparingLong(job -> job.number);

    private static final Comparator<Entry> BY_TIME =
            Comparator.<Entry, Instant>comparing(job -> job.readyAt).thenComparing(BY_NUMBER);

    /** A send or a cancellation. */
    static final class Change {
        private final @Nullable String key;
        private final @Nullable Entry added;
        private @Nullable Entry removed;

        private Change(final @Nullable String key, final @Nullable Entry added) {
            this.key = key;
            this.added = added;
        }
    }

    final NavigableSet<Entry> jobs = new TreeSet<>(BY_TIME);
    final Map<String, String> idsByDeduplicationId = new HashMap<>();
    final RecordedStates states = new RecordedStates(this);
    /** The plain jobs that have failed, by their IDs, because a history outlasts its job. */
    final Map<String, RecordedHistory> plainHistories = new HashMap<>();

    /** The run that each rule has added last, by the rule's key. */
    final Map<String, Entry> lastRuns = new HashMap<>();

    boolean isPaused;

    private final Map<String, Entry> byKey = new HashMap<>();
    private final Map<String, List<Change>> changesByKey = new HashMap<>();

    /** Returns the job with this key if it still waits for its time. */
    @Nullable
    Entry scheduled(final String key, final Instant now) {
        final Entry job = byKey.get(key);
        return job != null && job.isScheduledAfter(now) ? job : null;
    }

    /** A recurring and a one-time job can't replace each other, nor a tracked job. */
    boolean refuses(final Entry job, final Instant now) {
        return job.key()
                .map(key -> scheduled(key, now))
                .filter(old ->
                        old.isTracked() || old.rule().isPresent() != job.rule().isPresent())
                .isPresent();
    }

    /** Removes the scheduled job with the key, if any, and then adds the given job, if any. */
    Change replace(final @Nullable String key, final @Nullable Entry job, final Instant now) {
        final Change change = new Change(key, job);
        if (key != null) {
            change.removed = scheduled(key, now);
            changesOf(key).add(change);
        }
        remove(change.removed);
        add(job);
        return change;
    }

    void undo(final Change change) {
        remove(change.added);
        if (change.key == null) {
            return;
        }
        final List<Change> changes = changesOf(change.key);
        final int index = changes.lastIndexOf(change);
        if (index < 0) {
            return;
        }
        changes.remove(index);
        if (index == changes.size()) {
            add(change.removed);
        } else {
            // Without this change, the next one would have removed that job.
            changes.get(index).removed = change.removed;
        }
    }

    private List<Change> changesOf(final String key) {
        return changesByKey.computeIfAbsent(key, _ -> new ArrayList<>());
    }

    void add(final @Nullable Entry job) {
        if (job != null) {
            jobs.add(job);
            job.key().filter(key -> job.hasTime()).ifPresent(key -> byKey.put(key, job));
        }
    }

    void remove(final @Nullable Entry job) {
        if (job != null) {
            jobs.remove(job);
            job.key().ifPresent(key -> byKey.remove(key, job));
        }
    }
}
