package io.quorumlog.stream;

import io.quorumlog.stream.group.JobKey;
import io.quorumlog.table.RowMap;
import io.quorumlog.table.StagedBatch;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The latest reasons of XNACK, by the number of their group. Only the leader has them, and only in memory. */
public final class RecentFailures {
    static final int MAX_PER_GROUP = 10;
    static final int MAX_BYTES = 1 << 20;

    /** The objects around one reason, including its group's if it is the only one. */
    private static final int OVERHEAD_BYTES = 256;

    /** The attempt is the message's delivery count when it failed. */
    @SuppressWarnings("ArrayRecordComponent") // A reason need not be text, and failures are never compared.
    public record Failure(long timeMs, JobKey job, long attempt, long consumer, byte[] reason) {}

    private final StagedBatch staged;
    private final FailureReasons reasons;

    /** The group whose last failure is the oldest comes first, and each group's newest failure does. */
    private final Map<Long, ArrayDeque<Failure>> groups = new LinkedHashMap<>();

    private int bytes;

    RecentFailures(final RowMap rows, final StagedBatch staged) {
        this.staged = staged;
        reasons = new FailureReasons(rows);
    }

    /** The same failures by their job and by their text. */
    public FailureReasons reasons() {
        return reasons;
    }

    public void add(final Failure failure) {
        staged.unlessDiscarded(() -> store(failure));
    }

    private void store(final Failure failure) {
        reasons.add(failure);
        final long group = failure.job().group();
        final ArrayDeque<Failure> known = groups.remove(group);
        final ArrayDeque<Failure> failures = known == null ? new ArrayDeque<>(MAX_PER_GROUP + 1) : known;
        groups.put(group, failures);
        failures.addFirst(failure);
        bytes += bytesOf(failure);
        if (failures.size() > MAX_PER_GROUP) {
            bytes -= bytesOf(failures.removeLast());
        }
        for (final Iterator<ArrayDeque<Failure>> oldest = groups.values().iterator(); bytes > MAX_BYTES; ) {
            oldest.next().forEach(dropped -> bytes -= bytesOf(dropped));
            oldest.remove();
        }
    }

    private static int bytesOf(final Failure failure) {
        return OVERHEAD_BYTES + failure.reason().length;
    }

    /** Newest first. */
    public List<Failure> of(final long group) {
        final ArrayDeque<Failure> failures = groups.get(group);
        return failures == null ? List.of() : List.copyOf(failures);
    }

    public void clear() {
        if (bytes > 0) {
            reasons.clear();
            groups.clear();
            bytes = 0;
        }
    }
}
