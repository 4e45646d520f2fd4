package io.quorumlog.log;

import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.log.format.FileIndexRecord;
import io.quorumlog.log.format.IndexList;
import io.quorumlog.raft.TermIndex;
import io.quorumlog.state.ClusterIdentity;
import io.quorumlog.state.FeatureLevel;
import io.quorumlog.state.FileStateRecord;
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
    /** Index of the last client entry at or before the {@linkplain #baseIndex() base}; 0 if there is none. */
    private long clientBeforeBase;

    private long term;
    private int votedFor;
    /** True until a hard state says otherwise: a log without one was never up to date. */
    private boolean blank = true;
    /**
     * Whether entries were cut off that this member may have acknowledged. Only a blank member can have lost entries.
     */
    private boolean lostEntries;
    /** Whether the data directory was found to be an older copy. Only a blank member can have one. */
    private boolean copy;

    private long commitIndex;
    private long lastTimestampMs;
    /** Timestamp of the first client entry in the newest file; {@link Long#MAX_VALUE} if it has none. */
    private long firstClientTimestampInFile = Long.MAX_VALUE;

    /** Applies an entry. One at or below the last index supersedes all entries from that index on. */
    public void entry(
            final byte kind,
            final long index,
            final long entryTerm,
            final long timestampMs,
            final long position,
            final DirectBuffer payload,
            final int payloadOffset,
            final int payloadLength) {
        supersedeFrom(index);
        entries.append(index, position);
        terms.append(index, entryTerm);
        lastTimestampMs = timestampMs;
        if (kind != RecordKind.CLIENT) {
            nonClients.add(index);
            machine.append(kind, index, payload, payloadOffset, payloadLength);
        } else if (timestampMs < firstClientTimestampInFile) {
            firstClientTimestampInFile = timestampMs;
        }
    }

    private void supersedeFrom(final long index) {
        if (index <= terms.lastIndex()) {
            terms.truncateAfter(index - 1);
            nonClients.removeFrom(index);
            machine.truncateFrom(index);
            boundary.supersededFrom(index);
        }
    }

    /**
     * Applies all entries of the newest file, which is closed, from its index. The state is then the same as if each
     * entry had been applied, except for two things: the last entry's timestamp comes with the next file's header, and
     * the cluster with {@link #founded}.
     */
    public void closedFile(final FileIndexRecord index, final long indexPosition) {
        supersedeFrom(index.firstIndex());
        entries.appendIndexed(index.firstIndex(), index.lastIndex(), indexPosition);
        for (int i = 0; i < index.runCount(); i++) {
            terms.append(index.runFirstIndex(i), index.runLastIndex(i), index.runTerm(i));
        }
        for (int i = 0; i < index.nonClientCount(); i++) {
            nonClients.add(index.nonClientIndex(i));
        }
    }

    /** Sets the cluster's identity where the entry that founded it is committed, but was not read. */
    public void founded(final ClusterIdentity identity) {
        machine.cluster().restore(identity);
    }

    /** Applies what a file's header tells of the state before it. */
    public void fileHeader(final long fileTerm, final int fileVotedFor, final long prevTimestampMs, final int format) {
        term = fileTerm;
        votedFor = fileVotedFor;
        lastTimestampMs = prevTimestampMs;
        level().raiseTo(format);
    }

    /**
     * Begins a file behind the last entry.
     *
     * @param format the file's
     * @param bytesBefore where the content of the file before ends
     */
    public void beginFile(final int file, final int format, final long bytesBefore) {
        entries.beginFile(file);
        firstClientTimestampInFile = Long.MAX_VALUE;
        files.begin(file, bytesBefore, lastTimestampMs);
        boundary.begin(format, lastIndex(), lastTerm(), lastTimestampMs);
        reachBoundary(commitIndex);
    }

    /**
     * Makes this the state of a log that begins behind an entry. Of what it held before, only the hard state stays, and
     * the cluster if its founding is committed.
     */
    public void beginBehind(final long baseIndex, final long baseTerm, final long baseTimestampMs) {
        machine.truncateFrom(commitIndex + 1);
        entries.beginBehind(baseIndex);
        terms.beginBehind(baseIndex, baseTerm);
        nonClients.removeFrom(0);

        files.clear();
        lastTimestampMs = baseTimestampMs;
        clientBeforeBase = 0;
    }

    /** Applies the {@code FILE_STATE} of the newest file: all entries before that file are committed. */
    public void fileState(final FileStateRecord record, final int offset) {
        commit(record.index());
        boundary.written();
        files.state(files.newest(), offset);
        machine.restore(record);
        if (record.index() == baseIndex()) {
            clientBeforeBase = record.lastClientIndex();
        }
    }

    /** Forgets the files before this one. The log then begins with this file's first entry. */
    void dropBefore(final int file) {
        final long baseIndex = entries.firstIndex(file) - 1;
        clientBeforeBase = lastClientIndexAtMost(baseIndex);
        entries.dropBefore(file);
        files.dropBefore(file);
        terms.dropBefore(baseIndex);
        nonClients.removeBelow(baseIndex + 1);
    }

    /**
     * Forgets the files whose entries are all trimmed, up to one that says what was before it.
     *
     * @return how many
     */
    public int dropTrimmed() {
        if (entries.isEmpty()) {
            return 0;
        }
        final int oldest = files.oldest();
        int kept = files.newest();
        while (kept > oldest
                && (files.stateOffset(kept) == 0
                        || entries.firstIndex(kept) > trimmedBefore().value())) {
            kept--;
        }
        if (kept > oldest) {
            dropBefore(kept);
        }
        return kept - oldest;
    }

    /** A member that stops being blank has its lost entries back. */
    public void hardState(final long newTerm, final int newVotedFor, final boolean isBlank) {
        term = newTerm;
        votedFor = newVotedFor;
        blank = isBlank;
        lostEntries &= isBlank;
        copy &= isBlank;
    }

    /**
     * Notes that entries behind the last one are lost. This member may have acknowledged them, so it is blank, as if
     * its disk had been wiped.
     */
    public void loseEntries() {
        blank = true;
        lostEntries = true;
    }

    /** Notes that the data directory is an older copy: what the member has promised since does not stand in it. */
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

    public IndexList nonClients() {
        return nonClients;
    }

    /** What is known of each file. */
    public LogFiles files() {
        return files;
    }

    /** Where the newest file begins. */
    public FileBoundary boundary() {
        return boundary;
    }

    public FeatureLevel level() {
        return machine.level();
    }

    public TrimPoint trimmedBefore() {
        return machine.trimPoint();
    }

    /** Index of the entry before the first one that is there; 0 if the log has all. */
    public long baseIndex() {
        return terms.baseIndex();
    }

    /** Index of the last client entry at or before an index, gone or not; 0 if there is none. */
    long lastClientIndexAtMost(final long index) {
        final long last = nonClients.lastAbsentAtMost(index);
        return last > baseIndex() ? last : clientBeforeBase;
    }

    /** The first index at or after this one that holds a client entry, or may come to hold one. */
    long nextClientIndex(final long index) {
        long next = index;
        for (int i = nonClients.countBelow(index); i < nonClients.size() && nonClients.get(i) == next; i++) {
            next++;
        }
        return next;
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

    /** Whether the log began empty, or lost entries, and no leader has brought it up to date since. */
    public boolean isBlank() {
        return blank;
    }

    /** Whether the log lost entries, and no leader has brought it up to date since. */
    public boolean hasLostEntries() {
        return lostEntries;
    }

    /** Whether the data directory was found to be an older copy, and no leader has brought the member up to date since. */
    public boolean isCopy() {
        return copy;
    }

    /** A watermark: entries up to this index are committed, perhaps more. At most the last index. */
    public long commitIndex() {
        return commitIndex;
    }

    /** Timestamp of the last entry; 0 if there is none. */
    long lastTimestampMs() {
        return lastTimestampMs;
    }

    /** The identity in the newest {@code CLUSTER} entry, committed or not; null if there is none. */
    public ClusterIdentity cluster() {
        return machine.cluster().latest();
    }

    /** Like {@link #cluster()}, but null until its entry is committed. */
    public ClusterIdentity committedCluster() {
        return machine.cluster().committed();
    }
}
