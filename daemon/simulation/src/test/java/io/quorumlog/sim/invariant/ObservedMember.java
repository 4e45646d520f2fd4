package io.quorumlog.sim.invariant;

import io.quorumlog.raft.RoleKind;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/** A member as it is seen from outside: its log and hard state by the records that it wrote, its role by what it says. */
public final class ObservedMember {
    /** What it held durably, and could be counted on for. */
    private record Lost(long baseIndex, List<ObservedEntry> entries) {
        boolean holds(final ObservedEntry entry) {
            final long at = entry.index() - baseIndex;
            return at <= 0 || at <= entries.size() && entries.get((int) at - 1).term() == entry.term();
        }
    }

    private final int id;
    private final List<ObservedEntry> entries = new ArrayList<>();
    /** The entry before the first one that it holds; its index is 0 in a log that has all. */
    private long baseIndex;

    private long baseTerm;
    private long baseTimestampMs;
    private long baseSeq;
    /** Whether the log began there because a leader said so, not because what was before it was trimmed. */
    private boolean begunAnew;

    /** By file, from the first one that it had when it came up: number of the file's first record. */
    private final List<Long> fileSeqs = new ArrayList<>();

    private int firstFile;
    private RoleKind role = RoleKind.FOLLOWER;
    private long roleTerm;
    private long term;
    private int votedFor;
    private long hardStateSeq;
    private long commitIndex;
    private long latestStampMs = Long.MAX_VALUE;
    private long lastSeq;
    private long durableSeq;
    /** So many of the records that the disk had flushed when the process died are in files that are still there. */
    private long durableBeforeRestart;

    private boolean restarting;
    private boolean joining;
    private final BitSet connected = new BitSet();

    /** The end of its log was cut off, and none of its records says so: what it kept may say that it is not blank. */
    private boolean lossUnrecorded;

    /** Number of the first hard state that is not blank since the last that lost entries; 0 while there is none. */
    private long notBlankSeq;

    /** What it had when its disk was wiped or it lost entries; one a time. */
    private final List<Lost> lost = new ArrayList<>();

    ObservedMember(final int id) {
        this.id = id;
    }

    public int id() {
        return id;
    }

    public RoleKind role() {
        return role;
    }

    /** The term in which the role was taken up; a later one may have been written since. */
    long roleTerm() {
        return roleTerm;
    }

    /** As written last, durable or not. */
    public long term() {
        return term;
    }

    /** As written last, durable or not. */
    public int votedFor() {
        return votedFor;
    }

    /** Whether {@link #term()} and {@link #votedFor()} survive a crash. */
    public boolean isHardStateDurable() {
        return hardStateSeq <= durableSeq;
    }

    public long commitIndex() {
        return commitIndex;
    }

    /** Index of the entry before the first one that it holds: all up to it were trimmed. */
    public long baseIndex() {
        return baseIndex;
    }

    boolean isBegunAnew() {
        return begunAnew;
    }

    public long lastIndex() {
        return baseIndex + entries.size();
    }

    public long lastTerm() {
        return termAt(lastIndex());
    }

    /** Term of the entry at {@link #baseIndex()} to {@link #lastIndex()}; 0 for 0. */
    public long termAt(final long index) {
        return index == baseIndex ? baseTerm : entry(index).term();
    }

    /** Timestamp of the entry at {@link #baseIndex()} to {@link #lastIndex()}; 0 for 0. */
    long timestampMsAt(final long index) {
        return index == baseIndex ? baseTimestampMs : entry(index).timestampMs();
    }

    /** The entry behind {@link #baseIndex()} to {@link #lastIndex()}. */
    public ObservedEntry entry(final long index) {
        return entries.get((int) (index - baseIndex) - 1);
    }

    boolean endsWithinBatch() {
        return !entries.isEmpty() && entry(lastIndex()).hasMore();
    }

    /** Whether it holds a committed entry, or held it before that was trimmed. */
    boolean holds(final ObservedEntry committed) {
        final long index = committed.index();
        return index <= baseIndex || index <= lastIndex() && termAt(index) == committed.term();
    }

    /** Whether the log, as it now stands, survives a crash up to an index; what lies before an entry was written before it. */
    public boolean isDurable(final long index) {
        return index == 0
                || (index <= baseIndex
                        ? baseSeq <= durableSeq
                        : index <= lastIndex() && entry(index).seq() <= durableSeq);
    }

    /** Whether its disk, as a crash would leave it, says that it is blank. */
    public boolean isBlank() {
        return notBlankSeq == 0 || notBlankSeq > durableSeq;
    }

    /** Whether an entry was durable here before the disk was wiped, so that it may have been acknowledged. */
    boolean hasLost(final ObservedEntry entry) {
        return lost.stream().anyMatch(log -> log.holds(entry));
    }

    /** Number of the last record in the stream. */
    public long lastSeq() {
        return lastSeq;
    }

    /** Number of records that it must have come up with: those that had been flushed, in files that are still there. */
    long durableBeforeRestart() {
        return durableBeforeRestart;
    }

    /** The latest time by which it may stamp an entry now, by what it knows of honest clocks. */
    public void latestStampMs(final long ms) {
        latestStampMs = ms;
    }

    long latestStampMs() {
        return latestStampMs;
    }

    /** Sets whether its process has the setting {@code join}. */
    public void joining(final boolean isJoining) {
        joining = isJoining;
    }

    boolean isJoining() {
        return joining;
    }

    /** Sets whether its process believes that it is connected to another node. */
    public void connected(final int other, final boolean up) {
        connected.set(other, up);
    }

    boolean isConnectedTo(final int other) {
        return connected.get(other);
    }

    // What Invariants has seen.

    void onRecord() {
        lastSeq++;
    }

    /** The record begins a file. @return whether it is the first one that the member comes up with */
    boolean beginFile(final int file) {
        final boolean isFirst = restarting && lastSeq == 1;
        if (isFirst) {
            // What was flushed in the files before it is gone with them.
            final int gone = fileSeqs.isEmpty() ? 0 : file - firstFile;
            final long before = gone > 0 && gone < fileSeqs.size() ? fileSeqs.get(gone) - 1 : 0;
            durableBeforeRestart = Math.max(0, durableBeforeRestart - before);
            fileSeqs.clear();
            firstFile = file;
        }
        while (fileSeqs.size() > file - firstFile) {
            fileSeqs.remove(fileSeqs.size() - 1);
        }
        fileSeqs.add(lastSeq);
        return isFirst;
    }

    /** The log begins behind an entry; what it held is given up. */
    void beginBehind(final long index, final long entryTerm, final long timestampMs, final boolean anew) {
        entries.clear();
        begunAnew = anew;
        baseIndex = index;
        baseTerm = entryTerm;
        baseTimestampMs = timestampMs;
        baseSeq = lastSeq;
    }

    void append(final ObservedEntry entry) {
        while (lastIndex() >= entry.index()) {
            entries.remove(entries.size() - 1);
        }
        entries.add(entry);
    }

    /** It has written that it lost entries. */
    void beginBlankness() {
        lossUnrecorded = false;
        notBlankSeq = 0;
    }

    /** It has written that it is not blank. @return whether it had not before */
    boolean endBlankness() {
        if (notBlankSeq != 0 || restarting && lossUnrecorded) {
            return false;
        }
        lossUnrecorded = false;
        notBlankSeq = lastSeq;
        return true;
    }

    void hardState(final long newTerm, final int newVotedFor) {
        term = newTerm;
        votedFor = newVotedFor;
        hardStateSeq = lastSeq;
    }

    /** Whether what it kept is being read. */
    boolean isRestarting() {
        return restarting;
    }

    void restarted() {
        restarting = false;
    }

    void role(final RoleKind newRole, final long newRoleTerm) {
        role = newRole;
        roleTerm = newRoleTerm;
    }

    void commit(final long index) {
        commitIndex = index;
    }

    void durable(final long seq) {
        durableSeq = Math.max(durableSeq, seq);
    }

    /** Forgets everything: what survived a crash is read from the disk anew, and all of that is durable. */
    void restart() {
        restarting = true;
        connected.clear();
        durableBeforeRestart = durableSeq;
        durableSeq = 0;
        hardStateSeq = 0;
        notBlankSeq = 0;
        lastSeq = 0;
        beginBehind(0, 0, 0, false);
        role = RoleKind.FOLLOWER;
        term = 0;
        votedFor = 0;
        commitIndex = 0;
    }

    /** Its disk is empty from now on. */
    void wipe() {
        lose();
        restart();
        fileSeqs.clear();
    }

    /** The end of its log is cut off. */
    void loseEnd() {
        lose();
        lossUnrecorded = true;
    }

    /** It can't be counted on for anything that it held. */
    private void lose() {
        if (!isBlank()) {
            lost.add(new Lost(
                    baseIndex,
                    entries.stream().filter(entry -> isDurable(entry.index())).toList()));
        }
        durableSeq = 0;
        notBlankSeq = 0;
    }

    @Override
    public String toString() {
        return "member " + id + " " + role + " term=" + term + " last=" + lastIndex() + "@" + lastTerm() + " commit="
                + commitIndex;
    }
}
