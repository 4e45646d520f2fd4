package io.quorumlog.session;

import io.quorumlog.auth.AuditKind;
import io.quorumlog.codec.command.DiskUse;
import io.quorumlog.codec.record.Crc32c;
import io.quorumlog.codec.record.Level;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.connection.Admin;
import io.quorumlog.connection.Consensus;
import io.quorumlog.connection.LogView;
import io.quorumlog.connection.Ports;
import io.quorumlog.job.TrackedJobs;
import io.quorumlog.log.EntryCursor;
import io.quorumlog.log.LogFixture;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.log.format.DiskReads;
import io.quorumlog.membership.ChangeRequest;
import io.quorumlog.membership.ChangeResult;
import io.quorumlog.raft.RoleKind;
import io.quorumlog.state.Compaction;
import io.quorumlog.status.NodeStatus;
import io.quorumlog.status.PendingText;
import io.quorumlog.status.RecentEvents;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.index.ImpliedRows;
import io.quorumlog.table.Proposer;
import io.quorumlog.table.ReplicatedTable;
import io.quorumlog.table.TableLimits;
import io.quorumlog.writer.Writers;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A node in memory that does nothing by itself: role, commit index, reads and time are moved by the test. Member 1 of 3. */
public class FakeLog implements Consensus, LogView, Admin {
    private final DiskReads diskReads = new DiskReads();

    static final long MS = 1_000_000;
    static final long UNCERTAIN_AFTER_NS = 900 * MS;
    static final long TIMESTAMP_MS = 1_700_000_000_000L;

    private final Crc32c crc = new Crc32c();
    private UnsafeBuffer bytes = new UnsafeBuffer(new byte[1 << 16]);
    private int[] offsets = new int[1 << 8]; // entry i is at [offsets[i - 1], offsets[i])
    private long[] terms = new long[1 << 8];
    private byte[] kinds = new byte[1 << 8];
    private int last;

    RoleKind role = RoleKind.LEADER;
    long term = 1;
    int leaderId = 1;
    long commitIndex;
    long requestedReads;
    long confirmedReads;
    boolean acceptsAppends = true;
    boolean transferring;
    String transferRefusal;
    int transferTarget;
    long nowNs = -5_000 * MS; // the monotonic clock may well be negative
    long connectedMembers = 0b101; // by ID
    List<Integer> members = List.of(1, 2, 3);
    int learner;
    int withoutAddress;
    String clusterId = "00112233445566778899aabbccddeeff";
    boolean knowsWhatIsCommitted = true;
    int level = Level.NEWEST;
    int nextLevel = Level.NEWEST;
    final int[] speaks = {Level.NEWEST, Level.NEWEST, Level.NEWEST, Level.NEWEST};
    long firstIndex = 1;
    long baseIndex;
    private long trimIndex = Long.MAX_VALUE; // of the newest entry that trims
    private long trimmedBefore;
    final RecentEvents events = new RecentEvents();
    byte[] metrics; // null: not written yet
    int metricsAsked;
    final List<String> deeds = new ArrayList<>();
    long skipped;
    long read;

    /** Room for so many entries and bytes, so that none is made later. */
    void reserve(final int entries, final int length) {
        offsets = Arrays.copyOf(offsets, entries + 1);
        terms = Arrays.copyOf(terms, entries + 1);
        kinds = Arrays.copyOf(kinds, entries + 1);
        bytes = new UnsafeBuffer(Arrays.copyOf(bytes.byteArray(), length));
    }

    /** Forgets all entries. */
    void clear() {
        trimIndex = Long.MAX_VALUE;
        last = 0;
        commitIndex = 0;
    }

    // What the test moves.

    public FakeLog leads(final long newTerm) {
        role = RoleKind.LEADER;
        term = newTerm;
        leaderId = 1;
        requestedReads = 0;
        confirmedReads = 0;
        return this;
    }

    FakeLog follows(final long newTerm, final int leader) {
        role = RoleKind.FOLLOWER;
        term = newTerm;
        leaderId = leader;
        confirmedReads = 0;
        return this;
    }

    public FakeLog commit(final long index) {
        commitIndex = index;
        return this;
    }

    public FakeLog confirmReads() {
        confirmedReads = requestedReads;
        return this;
    }

    FakeLog afterMs(final long ms) {
        nowNs += ms * MS;
        return this;
    }

    /** An entry as a leader's append-entries brings it. */
    FakeLog entry(final long entryTerm, final String payload) {
        return entry(RecordKind.CLIENT, entryTerm, payload.getBytes(StandardCharsets.ISO_8859_1));
    }

    FakeLog noOp(final long entryTerm) {
        return entry(RecordKind.NO_OP, entryTerm, new byte[0]);
    }

    FakeLog entry(final byte kind, final long entryTerm, final byte[] payload) {
        add(kind, entryTerm, new UnsafeBuffer(payload), 0, payload.length);
        return this;
    }

    /** Drops the entries behind an index, as the next entry of a newer leader does. */
    FakeLog truncateAfter(final long index) {
        last = (int) index;
        return this;
    }

    /** The entries up to an index are deleted, perhaps while others that are trimmed are still there. */
    FakeLog deleteUpTo(final long index) {
        baseIndex = index;
        firstIndex = Math.max(firstIndex, index + 1);
        return this;
    }

    String payload(final long index) {
        final LogRecord view = view(index, new LogRecord());
        return view.buffer().getStringWithoutLengthAscii(LogRecord.HEADER_LENGTH, view.payloadLength());
    }

    // The port.

    @Override
    public long append(final DirectBuffer payload, final int offset, final int length) {
        if (role != RoleKind.LEADER) {
            return NOT_LEADER;
        }
        if (!acceptsAppends) {
            return NOT_NOW;
        }
        add(RecordKind.CLIENT, term, payload, offset, length);
        return last;
    }

    protected long timestampMs(final long index) {
        return TIMESTAMP_MS + index;
    }

    private void add(
            final byte kind, final long entryTerm, final DirectBuffer payload, final int offset, final int length) {
        final int start = offsets[last];
        final int end = start + LogRecord.HEADER_LENGTH + length;
        if (last + 1 == offsets.length || end > bytes.capacity()) {
            reserve(2 * offsets.length, 2 * Math.max(end, bytes.capacity()));
        }
        last++;
        LogRecord.encodeHeader(bytes, start, kind, last, entryTerm, timestampMs(last), payload, offset, length, crc);
        bytes.putBytes(start + LogRecord.HEADER_LENGTH, payload, offset, length);
        offsets[last] = end;
        terms[last] = entryTerm;
        kinds[last] = kind;
    }

    @Override
    public boolean knowsWhatIsCommitted() {
        return role == RoleKind.LEADER && knowsWhatIsCommitted;
    }

    @Override
    public long trim(final long first) {
        trimmedBefore = first;
        trimIndex = appendOwn(RecordKind.TRIM);
        return trimIndex;
    }

    @Override
    public long raiseLevel(final int newLevel) {
        nextLevel = newLevel;
        return appendOwn(RecordKind.LEVEL);
    }

    private long appendOwn(final byte kind) {
        if (!acceptsAppends) {
            return NOT_NOW;
        }
        entry(kind, term, new byte[1]);
        return last;
    }

    @Override
    public boolean hasReplicationAdvanced() {
        return true;
    }

    @Override
    public String electionObstacle() {
        return "";
    }

    @Override
    public String commitObstacle() {
        return "";
    }

    @Override
    public void pauseAppendsUntilCommit() {}

    @Override
    public int level() {
        return level;
    }

    @Override
    public long firstIndex() {
        return commitIndex >= trimIndex ? Math.max(firstIndex, trimmedBefore) : firstIndex;
    }

    @Override
    public long nextFirstIndex() {
        return Math.max(firstIndex, trimmedBefore);
    }

    @Override
    public long plainTrimPoint() {
        return firstIndex();
    }

    @Override
    public long endOfGapAt(final long index) {
        return lastClientIndexAtMost(firstIndex() - 1) >= index ? firstIndex() : 0;
    }

    @Override
    public DirectBuffer carriedBytes(final long index, final int offset) {
        throw new UnsupportedOperationException("carried entries are tested with real replicas");
    }

    @Override
    public String copyObstacle(final long index) {
        return null;
    }

    @Override
    public long firstPlainIndexAt(final long timestampMs) {
        return firstIndexAt(timestampMs);
    }

    @Override
    public boolean recordBackup(final long index, final boolean isDone) {
        return false; // BACKUP is tested with real replicas.
    }

    @Override
    public long firstTimestampMs() {
        return firstIndex() > last ? NodeStatus.UNKNOWN : TIMESTAMP_MS + firstIndex();
    }

    @Override
    public long baseIndex() {
        return baseIndex;
    }

    @Override
    public boolean acceptsAppends() {
        return acceptsAppends;
    }

    @Override
    public long lastClientIndex() {
        return lastClientIndexAtMost(last);
    }

    @Override
    public long committedClientIndex() {
        return lastClientIndexAtMost(commitIndex);
    }

    @Override
    public long lastClientIndexAtMost(final long index) {
        long i = index;
        while (i > 0 && kinds[(int) i] != RecordKind.CLIENT) {
            i--;
        }
        return i;
    }

    @Override
    public long commitIndex() {
        return commitIndex;
    }

    @Override
    public long termAt(final long index) {
        if (index < Math.max(1, baseIndex) || index > last) {
            throw new AssertionError("termAt(" + index + ") of " + baseIndex + " to " + last);
        }
        return terms[(int) index];
    }

    @Override
    public long lastIndex() {
        return last;
    }

    @Override
    public long term() {
        return term;
    }

    @Override
    public RoleKind role() {
        return role;
    }

    @Override
    public int leaderId() {
        return leaderId;
    }

    @Override
    public int reachableLeaderId() {
        return leaderId != 0 && isConnected(leaderId) ? leaderId : 0;
    }

    @Override
    public long connectedMembers() {
        long byPosition = 0;
        for (int i = 0; i < members.size(); i++) {
            byPosition |= isConnected(members.get(i)) ? 1L << i : 0;
        }
        return byPosition;
    }

    @Override
    public int followersWith(final long index, final boolean mustBeFlushed) {
        return 0;
    }

    /** As with {@code durability=page-cache}. */
    @Override
    public long flushedIndex() {
        return -1;
    }

    @Override
    public int membersVersion() {
        return 31 * members.hashCode() + learner;
    }

    private boolean isConnected(final int member) {
        return (connectedMembers & 1L << (member - 1)) != 0;
    }

    @Override
    public String clientAddress(final int member) {
        return members.contains(member) && member != withoutAddress ? "[::1]:" + (6500 + member) : null;
    }

    @Override
    public long requestRead() {
        return role == RoleKind.LEADER ? ++requestedReads : NOT_LEADER;
    }

    @Override
    public long confirmedRead() {
        return confirmedReads;
    }

    @Override
    public String transferTo(final int member) {
        if (transferRefusal == null) {
            transferTarget = member;
            transferring = true;
        }
        return transferRefusal;
    }

    @Override
    public boolean isTransferring() {
        return transferring;
    }

    @Override
    public boolean readEntry(final EntryCursor cursor, final LogRecord view) {
        read++;
        return next(cursor, view) && view.isIntact(crc);
    }

    @Override
    public boolean skipEntry(final EntryCursor cursor, final LogRecord view) {
        skipped++;
        if (!next(cursor, view)) {
            return false;
        }
        view.wrap(view.buffer(), 0, LogRecord.HEADER_LENGTH);
        return true;
    }

    private boolean next(final EntryCursor cursor, final LogRecord view) {
        if (cursor.index() <= baseIndex) {
            throw new AssertionError("reads " + cursor.index() + ", deleted up to " + baseIndex);
        }
        long index = Math.max(1, cursor.index());
        while (index <= commitIndex && kinds[(int) index] != RecordKind.CLIENT) {
            index++;
        }
        final boolean found = index <= commitIndex;
        if (found) {
            view(index, view);
        }
        cursor.seek(found ? index + 1 : Math.max(index, cursor.index()));
        return found;
    }

    protected LogRecord view(final long index, final LogRecord view) {
        final int start = offsets[(int) index - 1];
        return view.wrap(bytes, start, offsets[(int) index] - start);
    }

    @Override
    public long nowNs() {
        return nowNs;
    }

    @Override
    public long electionTimeoutNs() {
        return uncertainAfterNs() / 3;
    }

    @Override
    public long uncertainAfterNs() {
        return UNCERTAIN_AFTER_NS;
    }

    @Override
    public RecentEvents events() {
        return events;
    }

    @Override
    public PendingText metrics() {
        metricsAsked++;
        return () -> metrics;
    }

    @Override
    public void onAudit(final AuditKind kind, final String deed, final String user, final String address) {
        deeds.add(deed + " by " + user + " from " + address);
    }

    @Override
    public NodeStatus status() {
        return new NodeStatus(
                "0.1",
                1,
                role.toString(),
                term,
                2,
                leaderId,
                leaderId == 0 ? "" : clientAddress(leaderId),
                role == RoleKind.LEADER ? 0 : NodeStatus.NEVER,
                5_000,
                "fsync",
                300,
                clusterId,
                new NodeStatus.ClusterLevel(level, 3, nextLevel, speaks[0]),
                firstIndex(),
                firstIndex(),
                last,
                last,
                commitIndex,
                committedClientIndex(),
                1_234,
                new NodeStatus.Retained(
                        5_000_000, 0, 9, new NodeStatus.Limits(6_000_000, 0, 8), true, 1, 77_000_000, "member 3"),
                new NodeStatus.Table(12, 1300, 14_000),
                new NodeStatus.Space(
                        "auto", 1000, 234, "", NodeStatus.UNKNOWN, new NodeStatus.Gathering("idle", "", 32, 6000)),
                7,
                8,
                9,
                10,
                11,
                0,
                members.stream().map(this::member).toList(),
                NodeStatus.UsersFile.NONE,
                false,
                "");
    }

    private NodeStatus.Member member(final int id) {
        final String known = id == leaderId ? "leader" : "follower";
        return new NodeStatus.Member(
                id,
                "[::1]:" + (5500 + id),
                id == withoutAddress ? "" : clientAddress(id),
                id == learner ? "learner" : id == 1 ? role.toString() : leaderId == 0 ? "unknown" : known,
                isConnected(id),
                role == RoleKind.LEADER ? 4 : NodeStatus.UNKNOWN,
                id == 1 ? 0 : 17,
                speaks[id - 1],
                speaks[id - 1],
                id == 3,
                0,
                "");
    }

    /** Streams are tested with real replicas. Here there are none. */
    @Override
    public boolean awaitsDisk(final DiskUse use, final long arrivedNs) {
        return false;
    }

    @Override
    public String diskError(final DiskUse use, final int bytes) {
        return null;
    }

    @Override
    public long setCompaction(final Compaction mode) {
        return raiseLevel(level());
    }

    @Override
    public boolean passInternal(final EntryCursor cursor) {
        throw new UnsupportedOperationException("ALL is tested with real replicas");
    }

    @Override
    public LogRecord nextEntry(final EntryCursor cursor, final boolean isVerified) {
        return new LogRecord(); // The contents of ALL and RECORDS are tested with real replicas.
    }

    @Override
    public int nextLevel() {
        return level();
    }

    @Override
    public long firstIndexAt(final long timestampMs) {
        final long index = Math.max(firstIndex(), timestampMs - TIMESTAMP_MS);
        return Math.min(index, commitIndex + 1);
    }

    /** Every fresh read is confirmed at once. The others are tested with a real replica. */
    @Override
    public long requestFreshRead() {
        return freshRead();
    }

    @Override
    public long answeredFreshRead() {
        return freshRead();
    }

    @Override
    public long answeredReadIndex() {
        return commitIndex();
    }

    @Override
    public long durableIndex() {
        return commitIndex();
    }

    @Override
    public int memberId() {
        return 1;
    }

    @Override
    public long freshRead() {
        return 1;
    }

    @Override
    public ChangeResult changeMembers(final ChangeRequest request) {
        throw new UnsupportedOperationException("membership changes are tested with a real replica");
    }

    @Override
    public DiskReads reads() {
        return diskReads;
    }

    /** The table is empty, and can only be read. */
    public Ports ports() {
        final ReplicaLog empty = new LogFixture(1024).log;
        final ReplicatedTable table = new ReplicatedTable(empty, TableLimits.DEFAULT, new ImpliedRows());
        final Proposer proposer = new Proposer(null, empty, table);
        final Streams streams = new Streams(empty, table, proposer, 1024);
        return new Ports(
                this,
                this,
                this,
                proposer,
                new Writers(empty, table, proposer, 1),
                streams,
                new TrackedJobs(null, table.rows(), proposer, streams, (use, bytes) -> false));
    }

    @Override
    public String largeBatchObstacle() {
        return "larger ones need 512 MiB of memory";
    }

    @Override
    public DirectBuffer snapshot() {
        throw new UnsupportedOperationException();
    }

    @Override
    public long closeFileOf(final long index) {
        throw new UnsupportedOperationException();
    }

    @Override
    public String erasureObstacle(final long index) {
        throw new UnsupportedOperationException();
    }

    @Override
    public boolean erase(final long index) {
        throw new UnsupportedOperationException();
    }
}
