package io.quorumlog.log;

import io.quorumlog.codec.record.Level;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.log.format.NodeIdentity;
import io.quorumlog.log.format.RecordStream;
import io.quorumlog.raft.Invariant;
import io.quorumlog.raft.Membership;
import io.quorumlog.raft.RaftLog;
import io.quorumlog.state.Compaction;
import io.quorumlog.state.FileStateRecord;
import org.agrona.DirectBuffer;

/**
 * A member's Raft log and hard state, stored in a single record stream. Owned by the replica and confined to the event
 * loop thread. Appending, copying and reading do not allocate, and sequential access needs no search.
 *
 * <p>In addition to the records that the Raft core requests, the log writes metadata records: a {@code FILE_INDEX} and
 * a {@code FILE_HEADER} around each roll, and <em>marks</em>. These always go <em>before</em> the requested record, so
 * that {@link #lastRecordSeq()} after a call identifies the requested record. A mark is a hard state whose purpose is
 * to record how far the stream is known to be flushed. {@code Recovery} uses marks to distinguish a torn tail from
 * damage, so one is written every {@link RecordWriter#MARK_SPACING_BYTES} under load, one when the load ends
 * ({@link #isMarkDue()}), and one at a clean shutdown ({@link #lastMark()}).
 *
 * <p>No call fails because a file is full: if a record does not fit, the log rolls to the next file, whether or not
 * that file has been prepared. {@link #acceptsEntries()} tells in advance whether that would block. Disk failures throw
 * {@code StorageException}, which stops the node.
 */
public final class ReplicaLog implements RaftLog {

    private final RecordStream stream;
    private final LogState state;
    private final RecordWriter writer;
    private final LogReader reader;
    private final RollPolicy rolls;
    private final LogOffsets offsets;
    private long maxFileBytes = Long.MAX_VALUE;
    private int refusedBatchBytes;
    private final EntryCursor readable = new EntryCursor(1);
    private LogListener listener = new LogListener() {};
    private final LogTrimming trimming;

    /**
     * Continues a recovered log, or starts the first file of a new log.
     *
     * @param stream open for appending. The caller must have removed what {@code recovered} discards, and then
     *     <em>flushed everything that recovery read</em>, in every durability mode: whatever is in the log at startup
     *     counts as durable.
     * @param recovered cannot be reused. If it {@linkplain RecoveredLog#hasLostEntries() has lost entries} or is
     *     {@linkplain RecoveredLog#asCopy() a copy}, the first record written says so, and must be flushed before the
     *     member sends any message.
     */
    public ReplicaLog(final RecordStream stream, final RecoveredLog recovered, final NodeIdentity identity) {
        this.stream = stream;
        state = recovered.takeState();
        writer = new RecordWriter(stream, recovered, state, identity);
        reader = new LogReader(stream, state);
        rolls = new RollPolicy(state);
        offsets = new LogOffsets(stream, state, writer);
        trimming = new LogTrimming(this, stream, state, writer, rolls);
        if (state.hasLostEntries() || state.isCopy()) {
            writer.mark();
        }
    }

    // Writing entries and hard state.

    public void listen(final LogListener newListener) {
        listener = newListener;
    }

    /** Sets what runs at intervals while a large atomic batch is appended. It must not use the log. */
    public void duringLargeBatch(final Runnable action) {
        writer.onProgress = action;
    }

    /** Appends an entry that is not part of an atomic batch. */
    public void appendEntry(
            final byte kind,
            final long term,
            final long timestampMs,
            final DirectBuffer payload,
            final int offset,
            final int length) {
        appendEntry(kind, false, term, timestampMs, payload, offset, length);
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
        final long index = state.lastIndex() + 1;
        checkEntry(kind, term, index);
        final long timestamp = Math.max(timestampMs, state.lastTimestampMs());
        if (!writer.isInBatch() && (rolls.rollsBefore(kind, timestamp, payload, offset) || endsFile(kind, hasMore))) {
            writer.rollEarly();
        }
        final long position = writer.entry(kind, hasMore, index, term, timestamp, payload, offset, length);
        state.entry(kind, index, term, timestamp, position, payload, offset, length);
    }

    @Override
    public void appendReplicated(final LogRecord entry) {
        final long index = entry.index();
        checkEntry(entry.kind(), entry.term(), index);
        Invariant.check(
                index > state.commitIndex(),
                "a committed entry would be overwritten (index, commit)",
                index,
                state.commitIndex());
        if (index <= state.lastIndex()) {
            listener.onTruncated(index);
        } else if (!writer.isInBatch()
                && (rolls.rollsBefore(entry.kind(), entry.timestampMs(), entry.buffer(), LogRecord.HEADER_LENGTH)
                        || endsFile(entry.kind(), entry.hasMore()))) {
            writer.rollEarly();
        }
        final long position = writer.entry(entry);
        state.entry(
                entry.kind(),
                index,
                entry.term(),
                entry.timestampMs(),
                position,
                entry.buffer(),
                LogRecord.HEADER_LENGTH,
                entry.payloadLength());
        if (entry.kind() != RecordKind.CLIENT) {
            listener.onReplicated(entry);
        }
    }

    @Override
    public void reserveBatch(final int recordBytes) {
        if (isFileAtLimit()) {
            writer.rollEarly();
        }
        writer.reserveBatch(recordBytes);
    }

    /** A plain entry outside a batch obeys the limit on a file's size, as a batch does. */
    private boolean endsFile(final byte kind, final boolean hasMore) {
        return isFileAtLimit() && kind == RecordKind.CLIENT && !hasMore;
    }

    private boolean isFileAtLimit() {
        // A file can become the log's first one only if all entries before it are committed while it is open.
        return writer.fileBytes() >= maxFileBytes
                && state.commitIndex() >= state.entries().newestFirstIndex();
    }

    /** Lets the next atomic batch or plain entry start a new file once the current one has this size. */
    public void limitFileBytes(final long bytes) {
        maxFileBytes = bytes;
    }

    public LogOffsets offsets() {
        return offsets;
    }

    /** The committed compaction mode, or {@code OFF} while a change is not committed. */
    public Compaction compaction() {
        return state.compaction().value() == state.compaction().newest()
                ? state.compaction().mode()
                : Compaction.OFF;
    }

    /** Whether an atomic batch with records of this total size fits in the current file. */
    public boolean fitsBatch(final int recordBytes) {
        return writer.fitsBatch(recordBytes);
    }

    private void checkEntry(final byte kind, final long term, final long index) {
        Invariant.check(RecordKind.isEntry(kind), "not an entry kind (kind, index)", kind, index);
        Invariant.check(
                index >= 1 && index <= state.lastIndex() + 1,
                "an entry leaves a gap (index, last)",
                index,
                state.lastIndex());
        Invariant.check(
                term <= state.term(), "an entry is ahead of the persisted term (entry, term)", term, state.term());
    }

    @Override
    public void persistHardState(final long term, final int votedFor, final boolean blank) {
        Invariant.check(term >= state.term(), "the term decreases (new, old)", term, state.term());
        Invariant.check(
                term > state.term() || state.votedFor() == 0 || state.votedFor() == votedFor,
                "a second vote in a term (new, old)",
                votedFor,
                state.votedFor());
        Invariant.check(state.isBlank() || !blank, "a member that is not blank would become blank");
        writer.prepareHardState();
        state.hardState(term, votedFor, blank);
        writer.hardState();
    }

    /** Whether all records are flushed and a record other than a mark was appended since the last mark. */
    public boolean isMarkDue() {
        return writer.isMarkDue();
    }

    /** Whether entries are committed that the files do not show as committed. */
    public boolean isCommitUnmarked() {
        return writer.isCommitUnmarked();
    }

    /** Writes a mark. Called when the log has been idle for a while and {@link #isMarkDue()} is true. */
    public void mark() {
        writer.mark();
    }

    /**
     * Writes the final mark of a clean shutdown, once everything is flushed, unless no mark is due or it would require
     * a new file. Losing this mark is harmless; it only saves work at the next startup.
     */
    public void lastMark() {
        writer.lastMark();
    }

    /** Writes a mark after all existing records, unless that would require a new file. */
    public void markIfRoom() {
        writer.markIfRoom();
    }

    /** Records that entries up to this index are committed. Later hard states persist it as their watermark. */
    public void onCommit(final long commitIndex) {
        Invariant.check(
                commitIndex <= state.lastIndex(),
                "committed beyond the log (commit, last)",
                commitIndex,
                state.lastIndex());
        state.commit(commitIndex);
    }

    /**
     * Records that every record up to this sequence number <em>is on disk</em>. Never pass a number that only counts as
     * durable in page-cache mode: a mark would then claim a flush that never happened, and a power loss would be
     * mistaken for damage.
     */
    public void onFlushed(final long recordSeq) {
        writer.onFlushed(recordSeq);
    }

    /**
     * Whether entries can be appended without blocking. False while no disk space is reserved for the largest entry, or
     * while that entry might not fit in the current file and the next file is not ready. A leader then accepts no
     * proposals, and a follower no entries.
     */
    @Override
    public boolean acceptsEntries() {
        return writer.acceptsEntries();
    }

    @Override
    public boolean hasSpaceForClientEntry() {
        return !stream.isUsingReserve();
    }

    @Override
    public boolean hasSpaceFor(final LogRecord entry, final int batchBytes) {
        final boolean hasSpace = stream.reserveAllows(entry.kind(), batchBytes);
        refusedBatchBytes = hasSpace ? 0 : batchBytes;
        return hasSpace;
    }

    /** Whether a leader's copies and small changes may use the disk's reserve. They stop where a follower's client data does. */
    public boolean mayUseReserve() {
        return stream.reserveAllows(RecordKind.CLIENT, 0);
    }

    /** Whether this follower's disk is too full for client data, in a batch like the last one that it has refused. */
    public boolean refusesClientData() {
        return !stream.reserveAllows(RecordKind.CLIENT, refusedBatchBytes);
    }

    public LogTrimming trimming() {
        return trimming;
    }

    public LogReader reader() {
        return reader;
    }

    // Snapshots and trimming.

    /**
     * Resets the log to a leader's snapshot, whose last entry this log lacks or has with a different term. All existing
     * entries are discarded. The change is atomic: recovery finds either the old log or the new one.
     *
     * @param record a complete, well-formed {@link FileStateRecord}
     */
    @Override
    public void installSnapshot(final LogRecord record) {
        Invariant.check(
                record.index() > state.commitIndex(),
                "a snapshot does not exceed the commit index (base, commit)",
                record.index(),
                state.commitIndex());
        listener.onTruncated(0);
        writer.installSnapshot(new FileStateRecord().wrap(record.buffer()));
    }

    /** The index below which entries are trimmed, and not needed by the table or its streams. */
    public long releasedBefore() {
        return state.releasedBefore();
    }

    /** Where the table's newest checkpoint starts, committed or not; 0 if the table has never been used. */
    public long checkpointStart() {
        return state.checkpoint().newest();
    }

    /** The index from which the table needs the log, committed or not; 0 if the table has never been used. */
    public long neededFrom() {
        return state.neededFrom().newest();
    }

    /** Number of the file being appended to. */
    public int newestFile() {
        return state.files().newest();
    }

    /** First index of the oldest file that may hold an entry at or after this time. All earlier entries are older. */
    public long firstIndexOfFileAt(final long timestampMs) {
        return state.entries().firstIndex(fileAt(timestampMs));
    }

    /** The index after the last entry of the file that {@link #firstIndexOfFileAt} selects. */
    public long endIndexOfFileAt(final long timestampMs) {
        final int file = fileAt(timestampMs);
        return file == newestFile() ? lastIndex() + 1 : state.entries().firstIndex(file + 1);
    }

    /** The first stored index from {@code from} to {@code limit} with a timestamp of at least this one; otherwise {@code limit + 1}. */
    public long firstIndexAt(final long timestampMs, final long from, final long limit) {
        if (timestampMs > lastTimestampMs()) {
            return limit + 1;
        }
        final long end = Math.min(limit + 1, endIndexOfFileAt(timestampMs));
        final long start = Math.min(limit + 1, Math.max(from, firstIndexOfFileAt(timestampMs)));
        final long found = searchTime(timestampMs, start, end);
        // A file's last timestamp can be that of a superseded entry, and then later files may have older entries.
        return found < end ? found : searchTime(timestampMs, found, limit + 1);
    }

    private long searchTime(final long timestampMs, final long start, final long end) {
        long low = start;
        for (long high = end; low < high; ) {
            // The roundest index, so that a search that is repeated after a disk read probes the same ones although the
            // log grows.
            final long middle = (high - 1) & -Long.highestOneBit((low - 1) ^ (high - 1));
            if (reader.timestampMs(middle) < timestampMs) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private int fileAt(final long timestampMs) {
        final LogFiles files = state.files();
        int file = files.oldest();
        while (file < files.newest() && files.lastTimestampMs(file) < timestampMs) {
            file++;
        }
        return file;
    }

    // In-memory state.

    @Override
    public long lastIndex() {
        return state.lastIndex();
    }

    @Override
    public long lastTerm() {
        return state.lastTerm();
    }

    @Override
    public long termAt(final long index) {
        return state.terms().termAt(index);
    }

    @Override
    public long lastIndexWithTermAtMost(final long term, final long index) {
        return state.terms().lastIndexWithTermAtMost(term, index);
    }

    @Override
    public long lastRecordSeq() {
        return stream.lastSeq();
    }

    /** Timestamp of the last entry, or 0 if there is none. Later entries must not have a lower timestamp. */
    public long lastTimestampMs() {
        return state.lastTimestampMs();
    }

    @Override
    public long baseIndex() {
        return state.baseIndex();
    }

    /**
     * Index of the first readable entry; all earlier entries are trimmed. Returns the last index plus one if all
     * entries are trimmed, and 0 for an empty log.
     */
    public long firstIndex() {
        return state.lastIndex() == 0 ? 0 : Math.max(state.trimmedBefore().value(), state.baseIndex() + 1);
    }

    /** The first index once all trim entries are committed, or 1 if there are none. */
    public long nextFirstIndex() {
        return state.trimmedBefore().newest();
    }

    /** The committed index below which plain entries are deleted, at least 1. Those from there to {@link #firstIndex()} are carried. */
    public long plainTrimPoint() {
        return state.plainTrimmedBefore().value();
    }

    /** The plain trim point once all trim entries are committed. */
    public long nextPlainTrimPoint() {
        return state.plainTrimmedBefore().newest();
    }

    /** Whether a plain entry below this index is not deleted once all trim entries are committed. It may read the log. */
    public boolean keepsPlainBelow(final long index) {
        return nextPlainTrimPoint() < index && lastClientIndexAtMost(index - 1) >= nextPlainTrimPoint();
    }

    /** The cluster's {@linkplain io.quorumlog.codec.record.Level feature level}, as far as known to be committed. */
    public int level() {
        return (int) state.level().value();
    }

    /** Index of the entry that raised the feature level, or 0 if unknown. */
    public long levelIndex() {
        return state.level().index();
    }

    /** The feature level once all entries are committed. */
    public int nextLevel() {
        return (int) state.level().newest();
    }

    @Override
    public boolean needsRaise() {
        return nextLevel() < Level.OLDEST;
    }

    /** Index of the first uncommitted entry that raises the level, or {@link Long#MAX_VALUE} if there is none. */
    public long pendingLevelIndex() {
        return state.level().firstUncommittedIndex();
    }

    /** Index of the last client entry, or 0 if there is none. */
    public long lastClientIndex() {
        return lastClientIndexAtMost(state.lastIndex());
    }

    /**
     * Index of the last client entry at or below {@code index}, which must not exceed {@link #lastIndex()}, or 0 if
     * there is none.
     */
    public long lastClientIndexAtMost(final long index) {
        return reader.clients().lastAtMost(index);
    }

    /** Index of the first client entry at or after {@code index}; above {@link #lastIndex()} if there is none. */
    public long nextClientIndex(final long index) {
        return reader.clients().nextAtLeast(index);
    }

    /** Like {@link #nextClientIndex}, but never passes a message of a stream or its copy. It may stop earlier. */
    public long nextReadableIndex(final long index) {
        final long client = nextClientIndex(index);
        if (nextLevel() < Level.STREAMS || !state.hasTable()) {
            return client;
        }
        readable.seek(index);
        reader.passInternal(readable, client - 1, true);
        return readable.index();
    }

    /** Whether a client may have added a message to a stream at or after this index. Copies do not count. */
    public boolean mayHaveMessageFrom(final long index) {
        return level() >= Level.STREAMS && state.hasTable() && state.messageIndexBound() >= index;
    }

    /** Whether the log may hold messages, or copies whose originals are deleted. */
    public boolean mayHaveMessagesOrCopies() {
        return state.hasSeenCopy() || mayHaveMessageFrom(1);
    }

    /** Whether this index is in a closed file that may hold entries of streams, such as copies or changes to groups. */
    public boolean mayHaveClosedStreamEntries(final long index) {
        return level() >= Level.STREAMS
                && state.hasTable()
                && index < state.entries().newestFirstIndex();
    }

    /** Total size of the log's files, excluding space preallocated after the end of the log. */
    public long bytes() {
        return stream.bytes();
    }

    /** The last persisted term, or 0 if there is none. */
    public long term() {
        return state.term();
    }

    /** The last persisted vote, or 0 if no vote was cast in {@link #term()}. */
    public int votedFor() {
        return state.votedFor();
    }

    /**
     * Whether this member is blank, as last persisted: the directory held no log or a damaged log, and no leader has
     * brought the member up to date since. True before the first hard state.
     */
    public boolean isBlank() {
        return state.isBlank();
    }

    @Override
    public boolean hasLostEntries() {
        return state.hasLostEntries();
    }

    /**
     * Whether the data directory is a stale copy, and no leader has brought this member up to date since. Such a member
     * is blank.
     */
    public boolean isCopy() {
        return state.isCopy();
    }

    /** A lower bound on the commit index; after a restart, the last persisted value. At most {@link #lastIndex()}. */
    public long commitWatermark() {
        return state.commitIndex();
    }

    /** Upper half of the cluster ID in the {@code CLUSTER} entry, committed or not, or 0 if there is none. */
    public long clusterIdHigh() {
        return state.cluster() == null ? 0 : state.cluster().high();
    }

    /** Lower half of the cluster ID. */
    public long clusterIdLow() {
        return state.cluster() == null ? 0 : state.cluster().low();
    }

    @Override
    public Membership membership() {
        return state.membership();
    }

    /** The newest membership change that is known to be committed, or null if there is none. */
    public Membership settledMembership() {
        return state.settledMembership();
    }

    /** Returns the members named by the {@code CLUSTER} entry, or null if there is none. */
    public Membership clusterMembers() {
        return state.cluster() == null ? null : state.cluster().membership();
    }
}
