package io.quorumlog.stream.failure;

import io.quorumlog.stream.group.DueOrder;
import io.quorumlog.stream.group.GroupWriter;
import io.quorumlog.stream.group.Groups;
import io.quorumlog.stream.group.JobKey;
import io.quorumlog.stream.group.PendingCursor;
import io.quorumlog.stream.group.RunStarts;
import io.quorumlog.stream.index.StreamId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The attempts that one change of the selected group ends. The change reserves {@link #bytes} in addition, notes each attempt before it
 * changes the message, and calls {@link #write} after it has stored the group.
 */
public final class NewFailures {
    private final Groups groups;
    private final FailureRecords records;

    /** Null if the attempts have timed out. */
    private final @Nullable FailureReport report;

    /** Whether an attempt counts as timed out before its deadline. */
    private final boolean endsEarly;

    private final int pattern;
    private final List<Failure> failures = new ArrayList<>();

    // Neighboring messages mostly have the same consumer.
    private long consumer = PendingCursor.RELEASED;
    private byte[] worker = {};
    private long seenMs;

    NewFailures(final FailureRecords records, final @Nullable FailureReport report, final boolean endsEarly) {
        this.records = records;
        this.report = report;
        this.endsEarly = endsEarly;
        groups = records.groups;
        pattern = ReasonPatterns.of(groups.row().number, report == null ? null : report.reason());
    }

    /** The reason that a worker has given; null for timeouts. */
    public byte @Nullable [] reason() {
        return report == null ? null : report.reason();
    }

    /** What to reserve for this many attempts. They also get what the change leaves of its own reservation. */
    public int bytes(final int attempts) {
        final int textBytes = report == null ? 0 : FailureTexts.bytes(report.reason) + FailureTexts.bytes(report.stack);
        return (int) Math.min(GroupWriter.MAX_EXTRA_BYTES, textBytes + (long) attempts * FailureRecords.ADD_BYTES);
    }

    /** Notes the attempt of a message that exists, if a consumer has it. Without a report, it must also count as timed out. */
    public void note(final StreamId id) {
        final GroupWriter writer = groups.writer();
        if (!writer.isPending(id) || writer.consumerOfPending() == PendingCursor.RELEASED) {
            return;
        }
        final long dueMs =
                report == null ? DueOrder.timeoutMs(groups, writer.deliveredMs(), writer.deliveries()) : groups.nowMs();
        final boolean isEarly = dueMs > groups.nowMs();
        // A claim that has reset the delivery count has started no attempt.
        if (isEarly && !(endsEarly && writer.deliveries() > 0)) {
            return;
        }
        if (consumer != writer.consumerOfPending()) {
            consumer = writer.consumerOfPending();
            worker = records.workers.select(consumer).name();
            // A clock that had jumped ahead can have left a time in the future.
            seenMs = records.workers.seenMs() > groups.nowMs() ? 0 : records.workers.seenMs();
        }
        final long endedMs = isEarly ? Math.max(seenMs, writer.deliveredMs()) : dueMs;
        final JobKey job = JobKey.of(groups.row(), id);
        final RunStarts.Start start =
                records.starts.startOf(new RunStarts.Run(job, consumer, writer.deliveries(), writer.deliveredMs()));
        failures.add(new Failure(
                job,
                0,
                writer.deliveries(),
                report == null ? 0 : report.limit,
                start.isExact() ? start.timeMs() : 0,
                endedMs,
                report == null ? Failure.NO_TEXT : report.reason.hash,
                report == null || report.stack == null ? Failure.NO_TEXT : report.stack.hash,
                pattern,
                worker));
    }

    /** Stores the noted attempts, as far as there is room. */
    public void write(final int reservedBytes) {
        if (failures.isEmpty()) {
            return;
        }
        final int room = reservedBytes + groups.writer().unusedBytes();
        final FailureText reason = report == null ? null : report.reason;
        final FailureText stack = report == null ? null : report.stack;
        final boolean mayWrite = records.mayWrite();
        records.store.useReserved(room);
        int skipped = 0;
        for (final Failure failure : failures) {
            skipped += mayWrite && records.add(failure, reason, stack) ? 0 : 1;
        }
        if (skipped > 0) {
            records.onSkipped(skipped);
        }
    }
}
