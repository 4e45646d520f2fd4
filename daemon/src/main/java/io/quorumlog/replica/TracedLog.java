package io.quorumlog.replica;

import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.raft.Membership;
import io.quorumlog.raft.RaftLog;
import org.agrona.DirectBuffer;

/** The log as the core sees it. Shows the trace what the core writes. */
final class TracedLog implements RaftLog {
    private final RaftLog log;
    private final ActionTrace trace;
    private boolean blank;

    TracedLog(final RaftLog log, final boolean blank, final ActionTrace trace) {
        this.log = log;
        this.blank = blank;
        this.trace = trace;
    }

    @Override
    public long baseIndex() {
        return log.baseIndex();
    }

    @Override
    public boolean needsRaise() {
        return log.needsRaise();
    }

    @Override
    public long lastIndex() {
        return log.lastIndex();
    }

    @Override
    public long lastTerm() {
        return log.lastTerm();
    }

    @Override
    public long termAt(final long index) {
        return log.termAt(index);
    }

    @Override
    public long lastIndexWithTermAtMost(final long term, final long index) {
        return log.lastIndexWithTermAtMost(term, index);
    }

    @Override
    public boolean acceptsEntries() {
        return log.acceptsEntries();
    }

    @Override
    public boolean hasSpaceForClientEntry() {
        return log.hasSpaceForClientEntry();
    }

    @Override
    public boolean hasSpaceFor(final LogRecord entry, final int batchBytes) {
        return log.hasSpaceFor(entry, batchBytes);
    }

    @Override
    public Membership membership() {
        return log.membership();
    }

    @Override
    public boolean hasLostEntries() {
        return log.hasLostEntries();
    }

    @Override
    public long lastRecordSeq() {
        return log.lastRecordSeq();
    }

    @Override
    public void appendEntry(
            final byte kind,
            final boolean hasMore,
            final long term,
            final long timestampMs,
            final DirectBuffer payload,
            final int offset,
            final int length) {
        log.appendEntry(kind, hasMore, term, timestampMs, payload, offset, length);
        trace.onAppended("ClientRequest", log.lastIndex(), term, log.lastRecordSeq());
        trace.followMembership();
    }

    @Override
    public void reserveBatch(final int recordBytes) {
        log.reserveBatch(recordBytes);
    }

    @Override
    public void appendReplicated(final LogRecord entry) {
        final boolean supersedes = entry.index() <= log.lastIndex();
        log.appendReplicated(entry);
        trace.onAppended(
                supersedes ? "ConflictAppendEntriesRequest" : "NoConflictAppendEntriesRequest",
                entry.index(),
                entry.term(),
                log.lastRecordSeq());
        trace.followMembership();
    }

    @Override
    public void installSnapshot(final LogRecord state) {
        log.installSnapshot(state);
        trace.onBegun(state.index(), state.term(), log.lastRecordSeq());
        trace.followMembership();
    }

    @Override
    public void persistHardState(final long term, final int votedFor, final boolean isBlank) {
        log.persistHardState(term, votedFor, isBlank);
        trace.onHardState(term, votedFor, isBlank, blank && !isBlank, log.lastRecordSeq());
        blank = isBlank;
    }
}
