package io.quorumlog.replica;

import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.connection.LogView;
import io.quorumlog.log.EntryCursor;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.log.format.DiskReads;
import io.quorumlog.raft.Raft;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The log as the clients' sessions see it. */
@NullMarked
record ReplicaLogView(ReplicaLog log, Raft raft) implements LogView {
    @Override
    public long firstIndexAt(final long timestampMs) {
        return log.firstIndexAt(timestampMs, raft.commitIndex());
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
        return log.reader().read(cursor, raft.commitIndex(), view);
    }

    /**
     * The log's {@code skip} gives the whole entry and checks nothing. The entry is checked with its first piece and
     * its last.
     */
    @Override
    public boolean rereadEntry(final EntryCursor cursor, final LogRecord view) {
        return log.reader().skip(cursor, raft.commitIndex(), view);
    }

    @Override
    public boolean skipEntry(final EntryCursor cursor, final LogRecord view) {
        return log.reader().skip(cursor, raft.commitIndex(), view);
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
