package io.quorumlog.stream.failure;

import io.quorumlog.codec.record.TableEntry;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.status.FailureFigures;
import io.quorumlog.stream.group.ConsumerRow;
import io.quorumlog.stream.group.Groups;
import io.quorumlog.stream.group.JobKey;
import io.quorumlog.stream.group.RunStarts;
import io.quorumlog.table.Proposer;
import io.quorumlog.table.RowMap;
import io.quorumlog.table.StagedBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** The records of failed attempts, by job. No command depends on them, so a record is skipped whenever there is no room for it. */
public final class FailureRecords {
    public static final int MAX_PER_JOB = 20;

    private static final int DELETE_BYTES = TableEntry.EFFECT_HEADER_LENGTH + FailureKey.OF_RECORD;

    /** An upper bound on the effects of {@link #remove}. */
    static final int REMOVE_BYTES = DELETE_BYTES + FailureTexts.RELEASE_BYTES;

    /** The same for {@link #add}, apart from new texts. */
    static final int ADD_BYTES =
            DELETE_BYTES + FailureRow.MAX_VALUE_LENGTH + 2 * FailureTexts.COUNT_BYTES + REMOVE_BYTES;

    /** A record's number starts with the log's last index, so the numbers keep rising under the next leader. */
    private static final int BITS_BELOW_INDEX = 16;

    final FailureStore store;
    final StagedBatch staged;
    final Groups groups;
    final RunStarts starts;

    /** Reads the names of workers, without changing the selected consumer. */
    final ConsumerRow workers;

    private final ReplicaLog log;
    private final Proposer proposer;
    private final FailureTexts texts;
    private final FailureKey key = new FailureKey();
    private BooleanSupplier hasDisk = () -> true;
    private long lastNumber;
    private long skipped;
    private long evicted;

    /** The supplier returns the {@code table-bytes} that is in effect. */
    public FailureRecords(
            final ReplicaLog log,
            final RowMap table,
            final Proposer proposer,
            final Groups groups,
            final RunStarts starts,
            final LongSupplier tableBytes) {
        this.groups = groups;
        this.starts = starts;
        this.log = log;
        this.proposer = proposer;
        staged = proposer.staged();
        store = new FailureStore(table, proposer, tableBytes);
        texts = new FailureTexts(store);
        workers = new ConsumerRow(table, groups.row());
    }

    /** Sets what tells whether the members' disks have room for records. */
    public void checkDiskWith(final BooleanSupplier hasRoom) {
        hasDisk = hasRoom;
    }

    // Reading.

    /** Oldest first. */
    public List<Failure> of(final JobKey job) {
        final List<Failure> failures = new ArrayList<>();
        for (boolean has = hasAny(job); has; has = key.next(store.rows())) {
            failures.add(FailureRow.decode(key.row));
        }
        return failures;
    }

    public boolean hasAny(final JobKey job) {
        return !isEmpty() && key.records(job).first(store.rows());
    }

    /** Whether no job has a record. */
    public boolean isEmpty() {
        return store.bytes() == 0;
    }

    /** The job's last record that is no timeout. */
    public @Nullable Failure lastReported(final JobKey job) {
        final List<Failure> failures = of(job);
        failures.removeIf(Failure::isTimeout);
        return failures.isEmpty() ? null : failures.get(failures.size() - 1);
    }

    /** The record's reason or stack, by its hash. */
    public byte[] text(final Failure failure, final long hash) {
        return texts.read(failure.job(), hash);
    }

    /** The number of the group's records that have the same reason. */
    public int countWithReasonOf(final Failure failure) {
        return texts.uses(failure.job(), failure.reason());
    }

    /** Starts to look for the selected group's latest failures, or for the latest of each reason. */
    public GroupFailures surveyGroup(final int most, final boolean isByReason) {
        return new GroupFailures(groups.row(), store.rows(), most, isByReason);
    }

    public FailureFigures figures() {
        return new FailureFigures(store.bytes(), skipped, evicted);
    }

    // Changing.

    /** Starts to collect the attempts that an XNACK fails in the selected group. */
    public NewFailures reported(final FailureReport report) {
        return new NewFailures(this, report, false);
    }

    /** The same for attempts that have timed out. */
    public NewFailures timedOut() {
        return new NewFailures(this, null, false);
    }

    /** The same for attempts that an operator gives up. One that has yet to time out ends when its consumer was last seen. */
    public NewFailures givenUp() {
        return new NewFailures(this, null, true);
    }

    /** Whether records may be logged now. */
    boolean mayWrite() {
        return hasDisk.getAsBoolean() && staged.admitsOptionalChange();
    }

    /** Numbers and stores a record, and deletes the job's oldest if it has too many. Returns false if there is no room. */
    boolean add(final Failure failure, final @Nullable FailureText reason, final @Nullable FailureText stack) {
        final JobKey job = failure.job();
        final int textBytes = texts.bytesToAdd(job, reason) + texts.bytesToAdd(job, stack);
        final int rowBytes =
                RowMap.ROW_OVERHEAD + FailureKey.OF_RECORD + FailureRow.MAX_NUMBERS_LENGTH + failure.worker().length;
        if (store.bytes() + rowBytes + textBytes > store.maxBytes() || !store.hasRoom(ADD_BYTES + textBytes)) {
            return false;
        }
        int count = 0;
        lastNumber = Math.max(lastNumber, log.lastIndex() << BITS_BELOW_INDEX);
        for (boolean has = hasAny(job); has; has = key.next(store.rows())) {
            lastNumber = Math.max(lastNumber, FailureKey.number(key.row));
            count++;
        }
        texts.use(job, reason);
        texts.use(job, stack);
        put(failure.storedAs(job, ++lastNumber));
        if (count >= MAX_PER_JOB && hasAny(job)) {
            remove(FailureRow.decode(key.row));
        }
        return true;
    }

    private void put(final Failure failure) {
        key.record(failure.job(), failure.number());
        store.put(key, FailureRow.encode(failure, key.buffer, key.length));
    }

    void remove(final Failure failure) {
        store.delete(key.record(failure.job(), failure.number()));
        texts.release(failure.job(), failure.reason());
        texts.release(failure.job(), failure.stack());
    }

    /** What the batch of a {@link #move} must reserve. */
    public int moveBytes(final JobKey from) {
        return of(from).size() * (2 * DELETE_BYTES + FailureRow.MAX_VALUE_LENGTH);
    }

    /** Gives a job's records to its new message in the same group. */
    public void move(final JobKey from, final JobKey to) {
        // After XSETID, the new ID may have the records of an earlier message.
        if (!hasAny(from) || hasAny(to) || !staged.admitsOptionalChange()) {
            return;
        }
        store.useReserved(moveBytes(from));
        for (final Failure failure : of(from)) {
            store.delete(key.record(from, failure.number()));
            put(failure.storedAs(to, failure.number()));
        }
    }

    /** Deletes all records of the table, in a batch of its own. Returns false if Raft accepts nothing now. */
    public boolean deleteAll() {
        if (isEmpty()) {
            return true;
        }
        if (!proposer.reserveDeletion(TableEntry.EFFECT_HEADER_LENGTH + 1)) {
            return false;
        }
        proposer.clear(new UnsafeBuffer(new byte[] {FailureKey.TYPE}), 1);
        proposer.endBatch();
        return true;
    }

    void onSkipped(final int records) {
        staged.unlessDiscarded(() -> skipped += records);
    }

    void onEvicted() {
        evicted++;
    }
}
