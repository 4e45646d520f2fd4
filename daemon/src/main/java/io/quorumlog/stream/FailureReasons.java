package io.quorumlog.stream;

import io.quorumlog.stream.RecentFailures.Failure;
import io.quorumlog.stream.group.JobKey;
import io.quorumlog.stream.group.JobNotes;
import io.quorumlog.table.RowMap;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.agrona.collections.LongHashSet;
import org.jspecify.annotations.Nullable;

/**
 * Each pending job's last reason of XNACK, and how often each reason has occurred in its group. Only the leader has them, and only in
 * memory. Equal reasons are stored once. Beyond the budget, the jobs with the commonest reason lose theirs first.
 */
public final class FailureReasons {
    static final int MAX_BYTES = 4 << 20;

    /** The part of the budget for reasons that no job has any longer. */
    private static final int MAX_UNUSED_BYTES = MAX_BYTES / 8;

    // The objects around one job, and around one reason and its pattern.
    private static final int JOB_BYTES = 192;
    private static final int REASON_BYTES = 512;

    private static final Comparator<Reason> NEWEST_FIRST = (a, b) -> Long.compare(b.order, a.order);

    /** One text in one group. */
    public static final class Reason {
        /** The group's number, and the text. */
        private final ByteBuffer key;

        private final long pattern;
        private JobKey lastJob;
        private long lastTimeMs;
        private long lastAttempt;
        private long lastConsumer;
        private long failures;
        private long order;
        private int jobs;

        private Reason(final ByteBuffer key, final Failure first) {
            this.key = key;
            pattern = ReasonPatterns.of(first.job().group(), first.reason());
            lastJob = first.job();
        }

        public byte[] text() {
            final byte[] text = new byte[key.capacity() - Long.BYTES];
            key.get(Long.BYTES, text);
            return text;
        }

        public Failure latest() {
            return new Failure(lastTimeMs, lastJob, lastAttempt, lastConsumer, text());
        }

        public long failures() {
            return failures;
        }

        private int bytes() {
            return REASON_BYTES + key.capacity();
        }
    }

    /** A job's last failure. Its consumer may have been deleted since. */
    public record Note(long timeMs, long attempt, long consumer, Reason reason) {}

    private final JobNotes<Note> notes;
    private final ReasonPatterns patterns = new ReasonPatterns();
    private final Map<ByteBuffer, Reason> reasons = new HashMap<>();

    /** Oldest first. */
    private final Set<Reason> unused = new LinkedHashSet<>();

    private int bytes;
    private int unusedBytes;
    private long lastOrder;

    FailureReasons(final RowMap rows) {
        notes = new JobNotes<>(rows, (note, message) -> true, this::onRemoved);
    }

    void add(final Failure failure) {
        final JobKey job = failure.job();
        notes.remove(job);
        notes.sweep();

        final Reason reason = use(failure);
        reason.lastJob = job;
        reason.lastTimeMs = failure.timeMs();
        reason.lastAttempt = failure.attempt();
        reason.lastConsumer = failure.consumer();
        reason.order = ++lastOrder;
        reason.failures++;
        notes.put(job, new Note(failure.timeMs(), failure.attempt(), failure.consumer(), reason));
        patterns.add(reason.pattern, job);
        bytes += JOB_BYTES;
        keepBudget();
    }

    /** Finds or creates the reason, and counts one more job for it. */
    private Reason use(final Failure failure) {
        final ByteBuffer key = ByteBuffer.allocate(Long.BYTES + failure.reason().length);
        key.putLong(failure.job().group()).put(failure.reason()).flip();
        Reason reason = reasons.get(key);
        if (reason == null) {
            reason = new Reason(key, failure);
            reasons.put(key, reason);
            bytes += reason.bytes();
        } else if (unused.remove(reason)) {
            unusedBytes -= reason.bytes();
        }
        reason.jobs++;
        return reason;
    }

    private void onRemoved(final JobKey job, final Note note) {
        final Reason reason = note.reason();
        patterns.remove(reason.pattern, job);
        bytes -= JOB_BYTES;
        reason.jobs--;
        if (reason.jobs == 0) {
            unused.add(reason);
            unusedBytes += reason.bytes();
        }
    }

    private void keepBudget() {
        while (bytes - unusedBytes > MAX_BYTES - MAX_UNUSED_BYTES) {
            notes.remove(patterns.oldestOfCommonest());
        }
        while (unusedBytes > MAX_UNUSED_BYTES) {
            final Reason oldest = unused.iterator().next();
            unused.remove(oldest);
            reasons.remove(oldest.key);
            unusedBytes -= oldest.bytes();
            bytes -= oldest.bytes();
        }
    }

    public @Nullable Note lastOf(final JobKey job) {
        return notes.get(job);
    }

    /** A group's reasons, newest first. If there are too many, each pattern gets one place before any gets a second. */
    public List<Reason> of(final long group, final long most) {
        final List<Reason> all = reasons.values().stream()
                .filter(reason -> reason.lastJob.group() == group)
                .sorted(NEWEST_FIRST)
                .toList();
        final LongHashSet seen = new LongHashSet();
        final List<Reason> ranked = new ArrayList<>();
        final List<Reason> similar = new ArrayList<>();
        for (final Reason reason : all) {
            if (seen.add(reason.pattern)) {
                ranked.add(reason);
            } else {
                similar.add(reason);
            }
        }
        ranked.addAll(similar);
        return ranked.stream().limit(most).sorted(NEWEST_FIRST).toList();
    }

    /** The number of reasons of all groups. */
    public int size() {
        return reasons.size();
    }

    void clear() {
        notes.clear();
        patterns.clear();
        reasons.clear();
        unused.clear();
        bytes = 0;
        unusedBytes = 0;
    }
}
