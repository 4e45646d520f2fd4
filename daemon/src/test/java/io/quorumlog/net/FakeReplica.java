package io.quorumlog.net;

import io.quorumlog.codec.command.DiskUse;
import io.quorumlog.codec.peer.PeerMessage;
import io.quorumlog.codec.record.Level;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.log.Retained;
import io.quorumlog.membership.PeerDirectory;
import io.quorumlog.metrics.ReplicaFigures;
import io.quorumlog.replica.MemberSettings;
import io.quorumlog.replica.ReplicaPort;
import io.quorumlog.session.FakeLog;
import io.quorumlog.session.SessionSettings;
import io.quorumlog.session.Sessions;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;

/**
 * A replica that always leads and commits what is durable, with real sessions over a log in memory. What peers do is
 * noted. The loop's thread, but for {@link #events}.
 */
final class FakeReplica extends FakeLog implements ReplicaPort, Flusher {
    static final long TERM = 7;

    /** {@code blank 2} (only if it is), {@code up 2}, {@code down 2}, and each message. */
    final ConcurrentLinkedQueue<String> events = new ConcurrentLinkedQueue<>();

    private final Sessions sessions;
    private long lastIndex;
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
    volatile int neededLevel = Level.OLDEST;
    volatile Map<Integer, Retained> retention = Map.of(1, Retained.ALL, 2, Retained.ALL, 3, Retained.ALL);
    volatile MemberSettings greeting;
    long turns;
    PeerDirectory directory;

    FakeReplica(final int maxEntryBytes) {
        leads(TERM);
        sessions = new Sessions(ports(), new SessionSettings(maxEntryBytes, 1_000_000_000L));
    }

    // The loop's port.

    @Override
    public void onClockConfirmed(final long wallClockMs) {}

    @Override
    public void onClockMajority(final boolean agrees) {}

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

    /** This log can store no message of a stream. */
    @Override
    public String diskError(final DiskUse use, final int bytes) {
        return use == DiskUse.MESSAGES ? "OOM no streams" : null;
    }

    @Override
    public int neededLevel() {
        return neededLevel;
    }

    @Override
    public MemberSettings settings() {
        return new MemberSettings(blank, 0, Level.NEWEST, Level.NEWEST, retention, false, null);
    }

    @Override
    public String levelRefusal(final int speaks, final int supports) {
        return speaks < neededLevel ? "it speaks level " + speaks : null;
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
        commit(holdsCommits ? commitIndex() : lastIndex).confirmReads();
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

    @Override
    public ReplicaFigures figures() {
        return new ReplicaFigures(null, true, new long[0], 0, new long[0], 0, 0, 0, null, null, null, null, null, null);
    }

    @Override
    public PeerDirectory directory() {
        return directory;
    }

    @Override
    public void onRemoved(final int reporter) {
        events.add("removed by " + reporter);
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
        if (!countsOnly) {
            super.append(payload, offset, length);
        }
        return ++lastIndex;
    }

    @Override
    public long lastIndex() {
        return lastIndex;
    }

    @Override
    public long lastClientIndexAtMost(final long index) {
        return index;
    }

    @Override
    public long termAt(final long index) {
        return TERM;
    }

    @Override
    protected long timestampMs(final long index) {
        return 1;
    }

    @Override
    public long nowNs() {
        return nowNs;
    }

    byte[] payload(final int index) {
        final LogRecord record = view(index, new LogRecord());
        final byte[] payload = new byte[record.payloadLength()];
        record.buffer().getBytes(LogRecord.HEADER_LENGTH, payload);
        return payload;
    }
}
