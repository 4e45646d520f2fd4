package io.quorumlog.net;

import io.quorumlog.codec.peer.PeerMessage;
import io.quorumlog.codec.record.Crc32c;
import io.quorumlog.codec.record.Level;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.command.Admin;
import io.quorumlog.command.Consensus;
import io.quorumlog.command.LogView;
import io.quorumlog.command.Ports;
import io.quorumlog.log.EntryCursor;
import io.quorumlog.membership.ChangeRequest;
import io.quorumlog.membership.ChangeResult;
import io.quorumlog.membership.PeerDirectory;
import io.quorumlog.metrics.ReplicaFigures;
import io.quorumlog.raft.ProbeResult;
import io.quorumlog.raft.RoleKind;
import io.quorumlog.replica.MemberSettings;
import io.quorumlog.replica.ReplicaConfig.Retained;
import io.quorumlog.replica.ReplicaPort;
import io.quorumlog.session.SessionSettings;
import io.quorumlog.session.Sessions;
import io.quorumlog.status.NodeStatus;
import io.quorumlog.status.PendingText;
import io.quorumlog.status.RecentEvents;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A replica that always leads and commits what is durable, with real sessions over a log in memory. What peers do is
 * noted. The loop's thread, but for {@link #events}.
 */
final class FakeReplica implements ReplicaPort, Consensus, LogView, Admin, Flusher {
    final Map<Integer, ProbeResult> probes = new ConcurrentHashMap<>();
    static final long TERM = 7;

    /** {@code blank 2} (only if it is), {@code up 2}, {@code down 2}, and each message. */
    final ConcurrentLinkedQueue<String> events = new ConcurrentLinkedQueue<>();

    private final RecentEvents recentEvents = new RecentEvents();
    private final Sessions sessions;
    private final Crc32c crc = new Crc32c();
    private final List<UnsafeBuffer> entries = new ArrayList<>();
    private long lastIndex;
    private long commitIndex;
    private long requestedReads;
    private long confirmedReads;
    private long nowNs;

    /** Entries are only counted, not kept. */
    boolean countsOnly;
    /** Nothing is committed meanwhile. */
    volatile boolean holdsCommits;

    volatile long clusterIdHigh;
    volatile long clusterIdLow;
    volatile long lastTimestampMs;
    /** The latest time by which an entry could have been stamped. */
    volatile long latestWallMs;

    volatile long durableSeq;
    volatile boolean blank;
    volatile boolean isQuiescent;
    volatile Error errorOnDurable;
    volatile String entriesUnderWay;
    volatile int level = Level.FIRST;
    volatile Map<Integer, Retained> retention = Map.of(1, Retained.ALL, 2, Retained.ALL, 3, Retained.ALL);
    volatile MemberSettings greeting;
    long turns;
    PeerDirectory directory;

    FakeReplica(final int maxEntryBytes) {
        sessions = new Sessions(ports(), new SessionSettings(maxEntryBytes, 1_000_000_000L));
    }

    // The loop's port.

    @Override
    public void time(final long now, final long wallClockMs) {
        nowNs = now;
        latestWallMs = Math.max(latestWallMs, wallClockMs);
        turns++;
    }

    @Override
    public void onDurable(final long durable, final long flushed) {
        if (errorOnDurable != null) {
            throw errorOnDurable;
        }
    }

    @Override
    public void onPeerMessage(final int from, final PeerMessage message) {
        if (!countsOnly) {
            events.add(from + ": " + message);
        }
    }

    @Override
    public void onPeerAlive(final int member) {
        // No news: keep-alives come all the time.
    }

    @Override
    public void onEntriesInFlight(final int from, final long ofTerm) {
        entriesUnderWay = "term " + ofTerm + " from " + from;
    }

    @Override
    public void onPeerGreeting(final int member, final MemberSettings settings) {
        greeting = settings;
        if (settings.blank()) {
            events.add("blank " + member);
        }
    }

    @Override
    public int speaks() {
        return Level.NEWEST;
    }

    @Override
    public int level() {
        return level;
    }

    @Override
    public MemberSettings settings() {
        return new MemberSettings(blank, 0, Level.NEWEST, Level.NEWEST, false, retention, false);
    }

    @Override
    public String levelRefusal(final int speaks, final int supports) {
        return speaks < level ? "it speaks level " + speaks : null;
    }

    @Override
    public boolean isBlank() {
        return blank;
    }

    @Override
    public void onPeerConnection(final int member, final boolean up) {
        events.add((up ? "up " : "down ") + member);
    }

    @Override
    public Sessions sessions() {
        return sessions;
    }

    @Override
    public void fireTimers() {
        // Nothing is ever due but what the sessions wait for.
    }

    @Override
    public void sendPending() {
        commitIndex = holdsCommits ? commitIndex : lastIndex;
        confirmedReads = requestedReads;
    }

    @Override
    public void answerClients() {
        sessions.onProgress();
    }

    @Override
    public long deadlineNs() {
        return sessions.deadlineNs();
    }

    @Override
    public boolean isBatching() {
        return false;
    }

    @Override
    public boolean isQuiescent() {
        return isQuiescent;
    }

    @Override
    public long lastRecordSeq() {
        return lastIndex;
    }

    @Override
    public boolean needsDiskFlush() {
        return false;
    }

    @Override
    public boolean isLeader() {
        return true;
    }

    @Override
    public boolean handOver(final IntPredicate isFit) {
        events.add("hands over to one of "
                + IntStream.of(2, 3).filter(isFit).boxed().toList());
        return true;
    }

    @Override
    public long lastTimestampMs() {
        return lastTimestampMs;
    }

    @Override
    public long clusterIdHigh() {
        return clusterIdHigh;
    }

    @Override
    public long clusterIdLow() {
        return clusterIdLow;
    }

    // The flusher.

    @Override
    public long durableSeq() {
        return durableSeq;
    }

    @Override
    public long flushedSeq() {
        return durableSeq;
    }

    @Override
    public void request(final long recordSeq, final boolean hardState) {
        // Durable or not: the fake commits by itself.
    }

    // The log.

    @Override
    public long append(final DirectBuffer payload, final int offset, final int length) {
        lastIndex++;
        if (!countsOnly) {
            final UnsafeBuffer record = new UnsafeBuffer(new byte[LogRecord.HEADER_LENGTH + length]);
            LogRecord.encodeHeader(record, 0, RecordKind.CLIENT, lastIndex, TERM, 1, payload, offset, length, crc);
            record.putBytes(LogRecord.HEADER_LENGTH, payload, offset, length);
            entries.add(record);
        }
        return lastIndex;
    }

    @Override
    public boolean knowsWhatIsCommitted() {
        return true;
    }

    @Override
    public long trim(final long firstIndex) {
        throw new UnsupportedOperationException("not asked for here");
    }

    @Override
    public long raiseLevel(final int newLevel) {
        throw new UnsupportedOperationException("not asked for here");
    }

    @Override
    public long firstIndex() {
        return 1;
    }

    @Override
    public long firstTimestampMs() {
        throw new UnsupportedOperationException("not asked for here");
    }

    @Override
    public long baseIndex() {
        return 0;
    }

    byte[] payload(final int index) {
        final UnsafeBuffer record = entries.get(index - 1);
        final byte[] payload = new byte[record.capacity() - LogRecord.HEADER_LENGTH];
        record.getBytes(LogRecord.HEADER_LENGTH, payload);
        return payload;
    }

    @Override
    public boolean acceptsAppends() {
        return true;
    }

    @Override
    public long lastClientIndexAtMost(final long index) {
        return index;
    }

    @Override
    public long lastClientIndex() {
        return lastIndex;
    }

    @Override
    public long committedClientIndex() {
        return commitIndex;
    }

    @Override
    public long commitIndex() {
        return commitIndex;
    }

    @Override
    public long termAt(final long index) {
        return TERM;
    }

    @Override
    public long lastIndex() {
        return lastIndex;
    }

    @Override
    public long term() {
        return TERM;
    }

    @Override
    public RoleKind role() {
        return RoleKind.LEADER;
    }

    @Override
    public int leaderId() {
        return 1;
    }

    @Override
    public int reachableLeaderId() {
        return leaderId();
    }

    @Override
    public int followersWith(final long index, final boolean mustBeFlushed) {
        return 0;
    }

    @Override
    public long flushedIndex() {
        return -1;
    }

    @Override
    public int membersVersion() {
        return 0;
    }

    @Override
    public long connectedMembers() {
        return 1;
    }

    @Override
    public String clientAddress(final int member) {
        return "127.0.0.1:1";
    }

    @Override
    public long requestRead() {
        return ++requestedReads;
    }

    @Override
    public long confirmedRead() {
        return confirmedReads;
    }

    @Override
    public String transferTo(final int member) {
        return "not here";
    }

    @Override
    public boolean isTransferring() {
        return false;
    }

    @Override
    public boolean readEntry(final EntryCursor cursor, final LogRecord view) {
        final long index = Math.max(1, cursor.index());
        if (index > commitIndex) {
            return false;
        }
        final UnsafeBuffer record = entries.get((int) index - 1);
        view.wrap(record, 0, record.capacity());
        cursor.seek(index + 1);
        return true;
    }

    @Override
    public boolean skipEntry(final EntryCursor cursor, final LogRecord view) {
        return readEntry(cursor, view);
    }

    @Override
    public long nowNs() {
        return nowNs;
    }

    @Override
    public long uncertainAfterNs() {
        return 1_000_000_000L;
    }

    @Override
    public RecentEvents events() {
        return recentEvents;
    }

    @Override
    public NodeStatus status() {
        throw new UnsupportedOperationException("not asked for here");
    }

    @Override
    public PendingText metrics() {
        throw new UnsupportedOperationException("not asked for here");
    }

    @Override
    public ReplicaFigures figures() {
        return new ReplicaFigures(null, blank, true, new long[0], 0, new long[0], 0, 0, null, null, null);
    }

    @Override
    public long diskFullForNs() {
        return -1;
    }

    @Override
    public boolean passInternal(final EntryCursor cursor) {
        throw new UnsupportedOperationException();
    }

    @Override
    public LogRecord nextEntry(final EntryCursor cursor, final boolean isVerified) {
        throw new UnsupportedOperationException();
    }

    @Override
    public int nextLevel() {
        return level();
    }

    @Override
    public long firstIndexAt(final long timestampMs) {
        throw new UnsupportedOperationException("timed reads are tested with a real replica");
    }

    @Override
    public long requestFreshRead() {
        return NOT_LEADER;
    }

    @Override
    public long freshRead() {
        return 0;
    }

    @Override
    public ChangeResult changeMembers(final ChangeRequest request) {
        throw new UnsupportedOperationException("membership changes are tested with a real replica");
    }

    @Override
    public PeerDirectory directory() {
        return directory;
    }

    @Override
    public void onProbe(final int member, final ProbeResult result) {
        probes.put(member, result);
    }

    @Override
    public void onRemoved(final int reporter) {
        events.add("removed by " + reporter);
    }

    /** There is no table, so commands for writers and streams cannot run. */
    Ports ports() {
        return new Ports(this, this, this, null, null, null);
    }
}
