package io.quorumlog.replica;

import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.connection.LogView;
import io.quorumlog.log.EntryCursor;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.log.format.DiskReads;
import io.quorumlog.raft.Raft;
import io.quorumlog.raft.RoleKind;
import io.quorumlog.stream.plain.CarriedEntries;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The log as the clients' sessions see it. */
@NullMarked
record ReplicaLogView(ReplicaLog log, Raft raft, CarriedEntries carried) implements LogView {
    @Override
    public long firstIndexAt(final long timestampMs) {
        final long base = log.baseIndex();
        final long index = log.firstIndexAt(timestampMs, base + 1, raft.commitIndex());
        return base > 0 && index == base + 1 && log.reader().snapshot().timestampMs() >= timestampMs ? base : index;
    }

    @Override
    public long firstPlainIndexAt(final long timestampMs) {
        final long base = log.baseIndex();
        final long index = firstIndexAt(timestampMs);
        if (index > base || !isCarriedFrom(log.plainTrimPoint())) {
            return Math.max(Math.max(index, base + 1), log.plainTrimPoint());
        }
        return hasAllRuns() ? Math.min(carried.firstIndexAt(timestampMs), base + 1) : UNKNOWN;
    }

    @Override
    public long nextFirstIndex() {
        return log.nextFirstIndex();
    }

    @Override
    public long plainTrimPoint() {
        return log.plainTrimPoint();
    }

    /** A missing run never means that there is no entry: only the index of the preceding plain entry proves that. */
    @Override
    public long endOfGapAt(final long index) {
        final long from = Math.max(index, log.plainTrimPoint());
        if (!isCarriedFrom(from)) {
            final boolean lacksEntry = index < from && log.lastClientIndexAtMost(from - 1) >= index;
            return lacksEntry ? from : 0;
        }
        if (!hasAllRuns()) {
            return UNKNOWN;
        }
        final long lastBeforeBase = log.lastClientIndexAtMost(log.baseIndex());
        final long previous = carried.seek(from) ? Math.min(carried.previousIndex(), lastBeforeBase) : lastBeforeBase;
        return previous < index ? 0 : Math.max(from, previous + 1);
    }

    /** Whether a plain entry from this index on is in a file that this member does not have. */
    private boolean isCarriedFrom(final long index) {
        return index <= log.baseIndex() && index <= log.lastClientIndexAtMost(log.baseIndex());
    }

    /** A log that starts at a snapshot can have a ready table before the runs arrive. They precede the trim that released its files. */
    private boolean hasAllRuns() {
        return carried.isReady() && (log.releasedBefore() > log.baseIndex() || raft.role() == RoleKind.LEADER);
    }

    @Override
    public DirectBuffer carriedBytes(final long index, final int offset) {
        return carried.bytesOf(index, offset);
    }

    /** Returns false at a gap. The cursor must be {@linkplain #isInRuns in the runs}. */
    private boolean readCarried(final EntryCursor cursor, final LogRecord view) {
        if (!hasAllRuns() || !carried.seek(cursor.index()) || carried.previousIndex() >= cursor.index()) {
            return false;
        }
        view.wrap(carried.record().buffer(), 0, carried.record().length());
        cursor.seek(view.index() + 1);
        return true;
    }

    /** Whether the cursor's next plain entry is a carried one. If not, this moves the cursor past the files that are gone. */
    private boolean isInRuns(final EntryCursor cursor) {
        if (isCarriedFrom(cursor.index())) {
            return true;
        }
        cursor.seek(Math.max(cursor.index(), log.baseIndex() + 1));
        return false;
    }

    @Override
    public long firstIndex() {
        return Math.max(1, log.firstIndex());
    }

    @Override
    public long baseIndex() {
        return log.baseIndex();
    }

    @Override
    public long lastClientIndex() {
        return log.lastClientIndex();
    }

    @Override
    public long lastClientIndexAtMost(final long index) {
        return log.lastClientIndexAtMost(index);
    }

    @Override
    public long committedClientIndex() {
        return log.lastClientIndexAtMost(raft.commitIndex());
    }

    @Override
    public long commitIndex() {
        return raft.commitIndex();
    }

    @Override
    public DiskReads reads() {
        return log.reader().reads();
    }

    @Override
    public long termAt(final long index) {
        return log.termAt(index);
    }

    @Override
    public long lastIndex() {
        return log.lastIndex();
    }

    @Override
    public boolean readEntry(final EntryCursor cursor, final LogRecord view) {
        return isInRuns(cursor) ? readCarried(cursor, view) : log.reader().read(cursor, raft.commitIndex(), view);
    }

    /**
     * The log's {@code skip} gives the whole entry and checks nothing. The entry is checked with its first piece and
     * its last.
     */
    @Override
    public boolean rereadEntry(final EntryCursor cursor, final LogRecord view) {
        return skipEntry(cursor, view);
    }

    @Override
    public boolean skipEntry(final EntryCursor cursor, final LogRecord view) {
        return isInRuns(cursor) ? readCarried(cursor, view) : log.reader().skip(cursor, raft.commitIndex(), view);
    }

    @Override
    public boolean passInternal(final EntryCursor cursor) {
        return log.reader().passInternal(cursor, raft.commitIndex());
    }

    @Override
    public LogRecord nextEntry(final EntryCursor cursor, final boolean isVerified) {
        return log.reader().nextWhole(cursor, isVerified);
    }

    @Override
    public @Nullable DirectBuffer snapshot() {
        return log.releasedBefore() > log.baseIndex() ? log.reader().snapshot().buffer() : null;
    }
}
