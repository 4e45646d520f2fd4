package io.quorumlog.log;

import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.log.format.FileIndexRecord;
import io.quorumlog.log.format.IndexList;
import io.quorumlog.raft.Membership;
import io.quorumlog.raft.TermIndex;
import io.quorumlog.state.CheckpointStart;
import io.quorumlog.state.ClusterIdentity;
import io.quorumlog.state.CompactionState;
import io.quorumlog.state.FeatureLevel;
import io.quorumlog.state.FileStateRecord;
import io.quorumlog.state.NeededFrom;
import io.quorumlog.state.PlainTrimPoint;
import io.quorumlog.state.StateMachine;
import io.quorumlog.state.TrimPoint;
import org.agrona.DirectBuffer;

/**
 * The state that results from the log's records: Raft's hard state, the positions and terms of entries, the indexes of
 * control entries, and the {@link StateMachine}. The log applies each record that it writes, and recovery each record
 * that it reads, so truncation is implemented only here. Callers validate a record first. Single-threaded.
 */
public final class LogState {
    private final TermIndex terms = new TermIndex();
    private final EntryIndex entries = new EntryIndex(terms);
    private final IndexList nonClients = new IndexList();
    private final LogFiles files = new LogFiles();
    private final FileBoundary boundary = new FileBoundary();
    private final StateMachine machine = new StateMachine();
    private final RecentClientEntries recentClients = new RecentClientEntries();

    private long term;
    private int votedFor;
    /** True until a hard state clears it: a log without a hard state has never been up to date. */
    private boolean blank = true;
    /** Whether entries that this member may have acknowledged were lost. Implies {@link #blank}. */
    private boolean lostEntries;
    /** Whether the data directory was detected to be a stale copy. Implies {@link #blank}. */
    private boolean copy;

    private long commitIndex;
    private long lastTimestampMs;
    /** Timestamp of the first client entry or message in the newest file, or {@link Long#MAX_VALUE} if it has none. */
    private long firstClientTimestampInFile = Long.MAX_VALUE;

    private long messageIndexBound;
    private boolean hasSeenCopy;

    /** Applies an entry. An index at or below the last index truncates the log from that index on. */
    public void entry(
            final byte kind,
            final long index,
            final long entryTerm,
            final long timestampMs,
            final long position,
            final DirectBuffer payload,
            final int payloadOffset,
            final int payloadLength) {
        truncateFrom(index);
        entries.append(index, position);
        terms.append(index, entryTerm);
        lastTimestampMs = timestampMs;
        hasSeenCopy |= RecordKind.isCopy(kind);
        if (kind == RecordKind.MESSAGE) {
            messageIndexBound = index;
            firstClientTimestampInFile = Math.min(firstClientTimestampInFile, timestampMs);
        }
        if (kind != RecordKind.CLIENT) {
            recentClients.onOtherEntry(index);
            if (!RecordKind.isUnlisted(kind)) {
                nonClients.add(index);
                machine.append(kind, index, payload, payloadOffset, payloadLength);
            }
        } else if (timestampMs < firstClientTimestampInFile) {
            firstClientTimestampInFile = timestampMs;
        }
    }

    private void truncateFrom(final long index) {
        if (index <= terms.lastIndex()) {
            terms.truncateAfter(index - 1);
            nonClients.removeFrom(index);
            recentClients.truncateFrom(index);
            machine.truncateFrom(index);
            boundary.onTruncated(index);
        }
    }

    /**
     * Applies all entries of the newest file, which is closed, from its file index. The result is the same as applying
     * each entry, with three exceptions: the last entry's timestamp comes from the next file's header, the cluster
     * identity from {@link #restoreCluster}, and the last client entry from a later {@link #fileState}.
     */
    public void closedFile(final FileIndexRecord index, final long indexPosition) {
        truncateFrom(index.firstIndex());
        entries.appendIndexed(index.firstIndex(), index.lastIndex(), indexPosition);
        messageIndexBound = index.lastIndex();
        for (int i = 0; i < index.runCount(); i++) {
            terms.append(index.runFirstIndex(i), index.runLastIndex(i), index.runTerm(i));
        }
        for (int i = 0; i < index.nonClientCount(); i++) {
            nonClients.add(index.nonClientIndex(i));
            recentClients.onOtherEntry(index.nonClientIndex(i));
        }
    }

    /** Sets the cluster identity when the bootstrap entry is committed but was not read. */
    public void restoreCluster(final ClusterIdentity identity) {
        machine.cluster().restore(identity);
    }

    /** Applies the state recorded in a file header. */
    public void fileHeader(final long fileTerm, final int fileVotedFor, final long prevTimestampMs, final int format) {
        term = fileTerm;
        votedFor = fileVotedFor;
        lastTimestampMs = prevTimestampMs;
        level().raiseTo(format);
    }

    /**
     * Starts a new file after the last entry.
     *
     * @param format the new file's format
     * @param bytesBefore end offset of the previous file's content
     */
    public void beginFile(final int file, final int format, final long bytesBefore) {
        entries.beginFile(file);
        firstClientTimestampInFile = Long.MAX_VALUE;
        files.begin(file, bytesBefore, lastTimestampMs);
        boundary.begin(format, lastIndex(), lastTerm(), lastTimestampMs);
        reachBoundary(commitIndex);
    }

    /**
     * Resets the state to that of a log that starts after the given entry. Keeps only the hard state, and the cluster
     * identity if it is committed.
     */
    public void resetAfter(final long baseIndex, final long baseTerm, final long baseTimestampMs) {
        machine.truncateFrom(commitIndex + 1);
        entries.resetAfter(baseIndex);
        terms.resetAfter(baseIndex, baseTerm);
        nonClients.removeFrom(0);

        files.clear();
        lastTimestampMs = baseTimestampMs;
        recentClients.resetAfter(baseIndex);
    }

    /** Applies the newest file's {@code FILE_STATE}, which implies that all entries before that file are committed. */
    public void fileState(final FileStateRecord record, final int offset) {
        commit(record.index());
        boundary.written();
        files.state(files.newest(), offset);
        machine.restore(record);
        recentClients.restore(record.index(), record.lastClientIndex());
    }

    /** Drops the files before {@code file}. The log then starts with that file's first entry. */
    void dropBefore(final int file) {
        final long baseIndex = entries.firstIndex(file) - 1;
        entries.dropBefore(file);
        files.dropBefore(file);
        terms.dropBefore(baseIndex);
        nonClients.removeBelow(baseIndex + 1);
    }

    /**
     * Drops the fully trimmed files, up to a file that has a {@code FILE_STATE} and can thus be the first.
     *
     * @return the number of files dropped
     */
    public int dropTrimmed() {
        if (entries.isEmpty()) {
            return 0;
        }
        final int oldest = files.oldest();
        int kept = files.newest();
        while (kept > oldest && (files.stateOffset(kept) == 0 || entries.firstIndex(kept) > releasedBefore())) {
            kept--;
        }
        if (kept > oldest) {
            dropBefore(kept);
        }
        return kept - oldest;
    }

    /** Applies a hard state. A member that is no longer blank has recovered its lost entries. */
    public void hardState(final long newTerm, final int newVotedFor, final boolean isBlank) {
        term = newTerm;
        votedFor = newVotedFor;
        blank = isBlank;
        lostEntries &= isBlank;
        copy &= isBlank;
    }

    /**
     * Records that entries after the last one were lost. This member may have acknowledged them, so it becomes blank,
     * as if its disk had been wiped.
     */
    public void loseEntries() {
        blank = true;
        lostEntries = true;
    }

    /** Records that the data directory is a stale copy, which lacks the member's later votes and acknowledgements. */
    public void becomeCopy() {
        blank = true;
        copy = true;
    }

    /** Raises the commit watermark. */
    public void commit(final long index) {
        if (index > commitIndex) {
            reachBoundary(index);
            commitIndex = index;
            machine.commitUpTo(index);
            recentClients.commitUpTo(index);
        }
    }

    /** Takes the snapshot at the moment when exactly the entries before the newest file are committed. */
    private void reachBoundary(final long newCommitIndex) {
        if (boundary.isReachedBy(newCommitIndex)) {
            machine.commitUpTo(boundary.index());
            boundary.reached(lastClientIndexAtMost(boundary.index()), machine);
        }
    }

    public EntryIndex entries() {
        return entries;
    }

    public TermIndex terms() {
        return terms;
    }

    /** The control entries, without the {@linkplain RecordKind#isUnlisted unlisted} ones. */
    public IndexList nonClients() {
        return nonClients;
    }

    public LogFiles files() {
        return files;
    }

    public FileBoundary boundary() {
        return boundary;
    }

    public FeatureLevel level() {
        return machine.level();
    }

    public TrimPoint trimmedBefore() {
        return machine.trimPoint();
    }

    public PlainTrimPoint plainTrimmedBefore() {
        return machine.plainTrimPoint();
    }

    public CheckpointStart checkpoint() {
        return machine.checkpoint();
    }

    CompactionState compaction() {
        return machine.compaction();
    }

    public NeededFrom neededFrom() {
        return machine.neededFrom();
    }

    /** The index of the newest committed entry that has moved {@link #releasedBefore()}; 0 if it is unknown. */
    long releaseIndex() {
        return Math.max(
                trimmedBefore().index(),
                Math.max(checkpoint().index(), neededFrom().index()));
    }

    /** Whether the log may contain table entries. */
    public boolean hasTable() {
        return checkpoint().newest() > 0;
    }

    /** The index below which files may be deleted: their entries are trimmed, and the table does not need them. */
    public long releasedBefore() {
        final long start = neededFrom().value();
        return start == 0
                ? trimmedBefore().value()
                : Math.min(start, trimmedBefore().value());
    }

    RecentClientEntries recentClients() {
        return recentClients;
    }

    /** Index of the entry before the first stored entry, or 0 if the log is complete. */
    public long baseIndex() {
        return terms.baseIndex();
    }

    /** Index of the last client entry at or before an index that is not below the commit index; 0 if there is none. */
    long lastClientIndexAtMost(final long index) {
        return recentClients.lastAtMost(index);
    }

    /** No {@code MESSAGE} entry has a higher index. */
    long messageIndexBound() {
        return messageIndexBound;
    }

    /** Whether a copy or a pack was appended or replayed. Files that were loaded from their indexes do not count. */
    boolean hasSeenCopy() {
        return hasSeenCopy;
    }

    long firstClientTimestampInFile() {
        return firstClientTimestampInFile;
    }

    public long lastIndex() {
        return terms.lastIndex();
    }

    public long lastTerm() {
        return terms.lastTerm();
    }

    public long term() {
        return term;
    }

    public int votedFor() {
        return votedFor;
    }

    /** Whether the log started empty or lost entries, and no leader has brought it up to date since. */
    public boolean isBlank() {
        return blank;
    }

    /** Whether the log lost entries, and no leader has brought it up to date since. */
    public boolean hasLostEntries() {
        return lostEntries;
    }

    /** Whether the data directory is a stale copy, and no leader has brought the member up to date since. */
    public boolean isCopy() {
        return copy;
    }

    /** The commit watermark, a lower bound on the commit index. Never exceeds the last index. */
    public long commitIndex() {
        return commitIndex;
    }

    /** Timestamp of the last entry, or 0 if there is none. */
    public long lastTimestampMs() {
        return lastTimestampMs;
    }

    /** The identity in the newest {@code CLUSTER} entry, committed or not, or null if there is none. */
    public ClusterIdentity cluster() {
        return machine.cluster().latest();
    }

    /** Like {@link #cluster()}, but null until its entry is committed. */
    public ClusterIdentity committedCluster() {
        return machine.cluster().committed();
    }

    /** The newest membership, committed or not: the founders if there is no {@code MEMBERS} entry; null if the log is empty. */
    public Membership membership() {
        final Membership changed = machine.membership().latest();
        return changed != null || cluster() == null ? changed : cluster().membership();
    }

    /** The newest membership change that is known to be committed, or null if there is none. */
    public Membership settledMembership() {
        return machine.membership().settled();
    }
}
