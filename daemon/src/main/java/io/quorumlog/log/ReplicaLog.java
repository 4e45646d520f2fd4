package io.quorumlog.log;

import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.log.format.NodeIdentity;
import io.quorumlog.log.format.RecordStream;
import io.quorumlog.raft.Invariant;
import io.quorumlog.raft.Membership;
import io.quorumlog.raft.RaftLog;
import io.quorumlog.state.FileStateRecord;
import org.agrona.DirectBuffer;

/**
 * A member's log and hard state on one stream of records. Owned by the replica, on the event loop's thread; appending,
 * copying and reading allocate nothing, and go from entry to entry without a search while they are sequential.
 *
 * <p>Besides what the core asks for, it writes three kinds of record of its own, always <em>before</em> the record that
 * is asked for, so that {@link #lastRecordSeq()} after a call is the number of that one: a {@code FILE_INDEX} and a
 * {@code FILE_HEADER} round each roll, and <em>marks</em>, hard states that say nothing new but how far the stream is
 * known to have been flushed. By them {@link Recovery} tells a torn tail from damage; so there is one for each
 * {@link RecordWriter#MARK_SPACING_BYTES} while there is load, one when it ends ({@link #isMarkDue()}), and one at a
 * clean stop ({@link #lastMark()}).
 *
 * <p>No call fails for want of room: when a record does not fit the file any more, the next file is begun, prepared or
 * not. {@link #acceptsEntries()} says beforehand whether that would have to wait. What goes wrong with the disk is a
 * {@link StorageException}, which stops the node.
 */
public final class ReplicaLog implements RaftLog {
    /** So many files from the first one on hold entries that a follower may soon have. */
    private static final int NEAR_FILES = 4;

    private final RecordStream stream;
    private final LogState state;
    private final RecordWriter writer;
    private final LogReader reader;
    private final RollPolicy rolls;
    /** Files before this one are deleted, or will be. */
    private int oldestOnDisk;

    /**
     * Continues a recovered log, or begins the first file of a new one.
     *
     * @param stream open for appending. The caller has cut what {@code recovered} asks for, and then <em>flushed all
     *     that recovery has read</em>, whatever the durability: what is in the log at a start counts as durable.
     * @param recovered can't be used again. If it {@linkplain RecoveredLog#hasLostEntries() has lost entries}, or is
     *     {@linkplain RecoveredLog#asCopy() a copy}, the first record says so, and has to be flushed before the member
     *     says anything.
     */
    public ReplicaLog(final RecordStream stream, final RecoveredLog recovered, final NodeIdentity identity) {
        this.stream = stream;
        state = recovered.takeState();
        writer = new RecordWriter(stream, recovered, state, identity);
        reader = new LogReader(stream, state);
        rolls = new RollPolicy(state);
        oldestOnDisk = state.files().oldest();
        if (state.hasLostEntries() || state.isCopy()) {
            writer.mark();
        }
    }

    // Entries and hard state, written.

    @Override
    public void appendEntry(
            final byte kind,
            final long term,
            final long timestampMs,
            final DirectBuffer payload,
            final int offset,
            final int length) {
        final long index = state.lastIndex() + 1;
        checkEntry(kind, term, index);
        final long timestamp = Math.max(timestampMs, state.lastTimestampMs());
        if (rolls.rollsBefore(kind, timestamp, payload, offset)) {
            writer.rollEarly();
        }
        final long position = writer.entry(kind, index, term, timestamp, payload, offset, length);
        state.entry(kind, index, term, timestamp, position, payload, offset, length);
    }

    @Override
    public void appendReplicated(final LogRecord entry) {
        final long index = entry.index();
        checkEntry(entry.kind(), entry.term(), index);
        Invariant.check(
                index > state.commitIndex(),
                "a committed entry would be superseded (index, commit)",
                index,
                state.commitIndex());
        if (index > state.lastIndex()
                && rolls.rollsBefore(entry.kind(), entry.timestampMs(), entry.buffer(), LogRecord.HEADER_LENGTH)) {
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
    }

    private void checkEntry(final byte kind, final long term, final long index) {
        Invariant.check(RecordKind.isEntry(kind), "no kind of entry (kind, index)", kind, index);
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
        Invariant.check(term >= state.term(), "the term falls (new, old)", term, state.term());
        Invariant.check(
                term > state.term() || state.votedFor() == 0 || state.votedFor() == votedFor,
                "a second vote in a term (new, old)",
                votedFor,
                state.votedFor());
        Invariant.check(state.isBlank() || !blank, "a member that is not blank turns blank");
        writer.prepareHardState();
        state.hardState(term, votedFor, blank);
        writer.hardState();
    }

    /** Whether everything appended is flushed and something other than a mark was appended since the last mark. */
    public boolean isMarkDue() {
        return writer.isMarkDue();
    }

    /** Writes a mark; called when the log has been idle for a while and {@link #isMarkDue()}. */
    public void mark() {
        writer.mark();
    }

    /**
     * Writes the last mark of a clean stop, when everything is flushed, unless none is due or it would need a new file.
     * This mark may be lost without harm. If it is there, it spares the next start work.
     */
    public void lastMark() {
        writer.lastMark();
    }

    /** Writes a mark after all records so far, unless that needs a new file. */
    public void markIfRoom() {
        writer.markIfRoom();
    }

    /** Notes that entries up to this index are committed. Later hard states record it as their watermark. */
    public void onCommit(final long commitIndex) {
        Invariant.check(
                commitIndex <= state.lastIndex(),
                "committed beyond the log (commit, last)",
                commitIndex,
                state.lastIndex());
        state.commit(commitIndex);
    }

    /**
     * Notes that every record up to this number <em>is on the disk</em>. A number that only counts as durable in
     * page-cache mode must not come here: a mark would then claim a flush that never happened, and a power loss would
     * be taken for damage.
     */
    public void onFlushed(final long recordSeq) {
        writer.onFlushed(recordSeq);
    }

    /**
     * Whether entries can be appended without waiting: false while room for the largest is not reserved on the disk, or
     * the file may be too full for it and the next one is not prepared yet. A leader then takes no proposals, a
     * follower no entries.
     */
    @Override
    public boolean acceptsEntries() {
        return writer.acceptsEntries();
    }

    @Override
    public boolean hasSpaceForClientEntry(final boolean isReplicated) {
        return !(isReplicated ? stream.isReserveLow() : stream.isUsingReserve());
    }

    /**
     * Limits the time between the first and the last client entry of a file.
     *
     * @param spanMs {@link Long#MAX_VALUE} for no limit
     * @param expiredBeforeMs older entries begin no new file: they are about to be trimmed
     */
    public void limitFileSpan(final long spanMs, final long expiredBeforeMs) {
        rolls.limitSpan(spanMs, expiredBeforeMs);
    }

    /** Begins a new file if the log can't begin with the current one, so that the files so far can be deleted sooner. */
    public void rollIfUnusable() {
        if (rolls.isCurrentFileUnusable()
                && newestFile() > state.files().oldest()
                && state.commitIndex() >= state.entries().newestFirstIndex()) {
            writer.rollEarly();
        }
    }

    /** Whether a {@code TRIM} to this index would begin a new file, because the current one holds only trimmed data. */
    public boolean needsNewFile(final long firstIndex) {
        return rolls.needsNewFile(firstIndex);
    }

    /** Reads this log's entries. */
    public LogReader reader() {
        return reader;
    }

    // The begin.

    /**
     * Lets the log begin behind an entry that it does not have, or has as another one: with a leader's
     * {@code FILE_STATE}. What it held before is given up. A start finds the old log or the new one, whole.
     *
     * @param record a whole and well-formed {@link FileStateRecord}
     */
    @Override
    public void beginAt(final LogRecord record) {
        Invariant.check(
                record.index() > state.commitIndex(),
                "a log begins anew before what is committed (base, commit)",
                record.index(),
                state.commitIndex());
        writer.beginAnew(new FileStateRecord().wrap(record.buffer()));
    }

    /**
     * Lets go of the oldest files whose entries are all trimmed, once a start would know of that.
     *
     * @param neededIndex entries from here on are still needed
     * @return whether a file went
     */
    public boolean dropTrimmed(final long neededIndex) {
        final LogFiles files = state.files();
        final boolean isTrimSafe = state.trimmedBefore().index() <= writer.flushedWatermark();
        final long first = Math.min(state.trimmedBefore().value(), neededIndex);
        int kept = files.oldest();
        for (int file = kept + 1;
                isTrimSafe && file <= files.newest() && state.entries().firstIndex(file) <= first;
                file++) {
            if (isBeginSafe(file)) {
                kept = file;
            }
        }
        if (kept > files.oldest()) {
            state.dropBefore(kept);
        }
        if (files.oldest() > oldestOnDisk && isBeginSafe(files.oldest())) {
            oldestOnDisk = files.oldest();
            stream.deleteBefore(oldestOnDisk);
            return true;
        }
        return false;
    }

    /** Whether there is a file all of whose entries are trimmed, or one that is to be deleted for another reason. */
    public boolean hasTrimmedFile() {
        final LogFiles files = state.files();
        return files.oldest() > oldestOnDisk
                || files.newest() > files.oldest()
                        && state.entries().firstIndex(files.oldest() + 1)
                                <= state.trimmedBefore().value();
    }

    /** Like {@link #hasTrimmedFile()}, but not for files that can go only together with one that is not trimmed yet. */
    public boolean hasFileToDelete() {
        final LogFiles files = state.files();
        for (int file = files.oldest() + 1;
                file <= files.newest()
                        && state.entries().firstIndex(file)
                                <= state.trimmedBefore().value();
                file++) {
            if (files.stateOffset(file) > 0) {
                return true;
            }
        }
        return files.oldest() > oldestOnDisk;
    }

    /** Whether room is about to be made: an entry that trims the log waits for its commit, or a file for its deletion. */
    public boolean isTrimUnderWay() {
        return nextFirstIndex() > state.trimmedBefore().value() || hasFileToDelete();
    }

    /** Whether a trimmed client entry is in a file whose deletion has not begun. */
    public boolean hasTrimmedEntries() {
        return state.files().oldest() > oldestOnDisk
                || lastClientIndexAtMost(Math.max(0, firstIndex() - 1)) > state.baseIndex();
    }

    /** Index of the newest committed entry that has trimmed the log; 0 where that is not known. */
    public long trimIndex() {
        return state.trimmedBefore().index();
    }

    /** Number of the file that is appended to. */
    public int newestFile() {
        return state.files().newest();
    }

    /** Whether an entry is in the oldest file or one of the next three. */
    public boolean isNearBegin(final long index) {
        final LogFiles files = state.files();
        final int behind = files.oldest() + NEAR_FILES;
        return index > state.baseIndex()
                && (behind > files.newest() || index < state.entries().firstIndex(behind));
    }

    /**
     * Index of the first entry of the oldest file from which on the files take no more than so many bytes. The two
     * newest files always stay.
     */
    public long beginWithin(final long bytes) {
        final LogFiles files = state.files();
        long left = stream.bytes();
        int file = files.oldest();
        while (left > bytes && file + 2 <= files.newest()) {
            left -= files.bytes(file++);
        }
        return state.entries().firstIndex(file);
    }

    /** First index of the oldest file that may hold an entry of this time or later. All entries before it are older. */
    public long firstIndexOfFileAt(final long timestampMs) {
        return state.entries().firstIndex(fileAt(timestampMs));
    }

    /** The index after the last entry of that file. */
    public long endIndexOfFileAt(final long timestampMs) {
        final int file = fileAt(timestampMs);
        return file == newestFile() ? lastIndex() + 1 : state.entries().firstIndex(file + 1);
    }

    private int fileAt(final long timestampMs) {
        final LogFiles files = state.files();
        int file = files.oldest();
        while (file < files.newest() && files.lastTimestampMs(file) < timestampMs) {
            file++;
        }
        return file;
    }

    /**
     * Index below which the log must be trimmed so that this many files more can be deleted. More go if the log can't
     * begin with the next one. Fewer go if it can't begin with any later one. The two newest files stay.
     *
     * @param isUrgent whether only the newest file stays, if the log can begin with no other
     */
    public long beginThatFrees(final int count, final boolean isUrgent) {
        final LogFiles files = state.files();
        final int first = firstUntrimmedFile();
        int begin = first;
        for (int file = first + 1; file < files.newest() && begin - first < count; file++) {
            if (files.stateOffset(file) > 0) {
                begin = file;
            }
        }
        final boolean isStuck = begin == first
                && files.newest() - files.oldest() >= 2
                && (first == files.oldest() || files.stateOffset(first) == 0);
        return state.entries()
                .firstIndex(isUrgent && isStuck && files.stateOffset(files.newest()) > 0 ? files.newest() : begin);
    }

    /** The file that holds the first entry that is not trimmed. */
    private int firstUntrimmedFile() {
        final LogFiles files = state.files();
        int file = files.oldest();
        while (file < files.newest() && state.entries().firstIndex(file + 1) <= nextFirstIndex()) {
            file++;
        }
        return file;
    }

    /** Whether a file says, on the disk, what the log before it adds up to. */
    private boolean isBeginSafe(final int file) {
        final int offset = state.files().stateOffset(file);
        return offset > 0 && writer.isFlushed(RecordStream.position(file, offset));
    }

    // What is known without reading.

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

    /** The last entry's timestamp, below which no later one's may be; 0 if there is none. */
    public long lastTimestampMs() {
        return state.lastTimestampMs();
    }

    @Override
    public long baseIndex() {
        return state.baseIndex();
    }

    /**
     * Index of the first entry that readers may have: all before it are trimmed. One above the last index if all are; 0
     * in an empty log.
     */
    public long firstIndex() {
        return state.lastIndex() == 0 ? 0 : Math.max(state.trimmedBefore().value(), state.baseIndex() + 1);
    }

    /** The first index once all entries are committed, as far as they trim the log; 1 if none does. */
    public long nextFirstIndex() {
        return state.trimmedBefore().newest();
    }

    /** The cluster's {@link io.quorumlog.codec.record.Level}, as far as this member knows it to be committed. */
    public int level() {
        return (int) state.level().value();
    }

    /** Index of the entry that raised the level; 0 where that is not known. */
    public long levelIndex() {
        return state.level().index();
    }

    /** The level once all entries are committed. */
    public int nextLevel() {
        return (int) state.level().newest();
    }

    /** Index of the first entry that raises the level and is not committed; {@link Long#MAX_VALUE} if there is none. */
    public long risingIndex() {
        return state.level().firstUncommittedIndex();
    }

    /** Index of the last client entry; 0 if there is none. */
    public long lastClientIndex() {
        return lastClientIndexAtMost(state.lastIndex());
    }

    /** Index of the last client entry at or below an index up to {@link #lastIndex()}; 0 if there is none. */
    public long lastClientIndexAtMost(final long index) {
        return state.lastClientIndexAtMost(index);
    }

    /** The first index at or after this one that holds a client entry; above {@link #lastIndex()} if there is none. */
    public long nextClientIndex(final long index) {
        return state.nextClientIndex(index);
    }

    /** Bytes that the log's files take, without what is only reserved ahead of the log's end. */
    public long bytes() {
        return stream.bytes();
    }

    /** The term as last persisted; 0 before the first. */
    public long term() {
        return state.term();
    }

    /** The vote as last persisted; 0 if none was given in {@link #term()}. */
    public int votedFor() {
        return state.votedFor();
    }

    /**
     * Whether this member is blank, as last persisted: the directory held no log, or a damaged one, and no leader has
     * brought it up to date since. True before the first hard state.
     */
    public boolean isBlank() {
        return state.isBlank();
    }

    @Override
    public boolean hasLostEntries() {
        return state.hasLostEntries();
    }

    /**
     * Whether the directory was found to be an older copy, and no leader has brought this member up to date since. Such
     * a member is blank.
     */
    public boolean isCopy() {
        return state.isCopy();
    }

    /**
     * A watermark: entries up to this index are committed, perhaps more. After a start it is the one recorded last. At
     * most {@link #lastIndex()}.
     */
    public long commitWatermark() {
        return state.commitIndex();
    }

    /** Upper half of the cluster's id in the {@code CLUSTER} entry, committed or not; 0 while there is none. */
    public long clusterIdHigh() {
        return state.cluster() == null ? 0 : state.cluster().high();
    }

    /** Lower half of the cluster's id. */
    public long clusterIdLow() {
        return state.cluster() == null ? 0 : state.cluster().low();
    }

    /** Returns the members named by the {@code CLUSTER} entry, or null if there is none. */
    public Membership clusterMembers() {
        return state.cluster() == null ? null : state.cluster().membership();
    }
}
