package io.quorumlog.replica;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.Level;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.MembersEntry;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.codec.record.TableEntry;
import io.quorumlog.connection.ForwardMode;
import io.quorumlog.log.EntryCursor;
import io.quorumlog.log.MemoryRecordStream;
import io.quorumlog.log.RecoveredLog;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.log.Retained;
import io.quorumlog.log.format.NodeIdentity;
import io.quorumlog.log.format.RecordStream;
import io.quorumlog.log.recovery.Recovery;
import io.quorumlog.node.offline.SurvivorBatch;
import io.quorumlog.raft.Membership;
import io.quorumlog.state.Compaction;
import io.quorumlog.stream.index.MessageCursor;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.table.Proposer;
import io.quorumlog.table.RowKind;
import io.quorumlog.table.TableLimits;
import io.quorumlog.warmup.FakeAddresses;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;

/** A real replica that is alone in its cluster, with files in memory and a simulated clock. */
public final class SingleMember {
    public static final int MAX_ENTRY_BYTES = 1024 * 1024;
    /** Makes checkpoints, loads and searches take several iterations. */
    public static final TableLimits SMALL_LIMITS = new TableLimits(100, 200, 2, 3, 2);

    private static final NodeIdentity IDENTITY = new NodeIdentity(1, Membership.of(1));
    private static final long MS = 1_000_000;
    private static final long HEARTBEAT_NS = 50 * MS;

    public final MemoryRecordStream stream;
    public final FakeDisk disk = new FakeDisk();
    public final List<String> notices = new ArrayList<>();
    public final List<String> audits = new ArrayList<>();
    public ReplicaLog log;
    public Replica replica;
    /** A connection that is opened at each start. */
    public ReplicaClient client;

    public int maxLevel;
    public int maxEntryBytes = MAX_ENTRY_BYTES;
    public int unreadFiles;

    public long clockJumpMs;
    /** Takes effect at the next restart. */
    public Retained retained = Retained.ALL;

    /** Takes effect at the next restart. */
    public boolean isReadOnly;

    /** Takes effect at the next restart. */
    public TableLimits limits;

    private final List<ReplicaClient> clients = new ArrayList<>();
    private long nowNs;

    public SingleMember(final int fileBytes, final TableLimits limits) {
        this(fileBytes, limits, Level.NEWEST);
    }

    public SingleMember(final int fileBytes, final TableLimits limits, final int maxLevel) {
        this.limits = limits;
        this.maxLevel = maxLevel;
        stream = new MemoryRecordStream(fileBytes);
        restart();
    }

    /** Starts from the file indexes of all but the newest files. */
    public void restart() {
        restartOn(stream);
    }

    /** The same, with something between the log and its files. */
    public void restartOn(final RecordStream files) {
        start(Recovery.recover(stream.storedFiles(), IDENTITY, 2), files);
    }

    /** Restarts without the records from a position on, as after {@code --survivor} on a damaged log. */
    public void restartCutOff(final long position) {
        stream.cutOff(position);
        final RecoveredLog recovered = Recovery.recoverCut(stream.storedFiles(), IDENTITY);
        stream.reopen(recovered);
        final ReplicaLog cut = new ReplicaLog(stream, recovered, IDENTITY);
        final MembersEntry.Member self = new MembersEntry.Member(1, false, 0, "peer:1", "client:1");
        SurvivorBatch.append(cut, new MembersEntry(1, List.of(self), List.of()), wallMs());
        cut.onFlushed(cut.lastRecordSeq());
        cut.onCommit(cut.lastIndex());
        cut.persistHardState(cut.term(), 1, false);
        stream.flushed(cut.lastRecordSeq());
        restart();
    }

    private void start(final RecoveredLog recovered, final RecordStream files) {
        unreadFiles = recovered.report().unread();
        stream.reopen(recovered);
        log = new ReplicaLog(files, recovered, IDENTITY);
        final ReplicaConfig config = new ReplicaConfig(
                1,
                Membership.of(1),
                new FakeAddresses(),
                HEARTBEAT_NS,
                6 * HEARTBEAT_NS,
                12 * HEARTBEAT_NS,
                maxEntryBytes,
                maxLevel,
                retained,
                7,
                7,
                "test",
                "fsync");
        final NoEnvironment environment =
                new NoEnvironment(true, disk, notices, limits, audits, Compaction.OFF).withReadOnly(isReadOnly);
        replica = new Replica(config, log, new NoPeers(), bound -> 0, environment.parts(), null, nowNs);
        replica.sessions().node().setForwardMode(ForwardMode.ON);
        clients.clear();
        idle(1);
        assertTrue(replica.isLeader());
        client = connect();
    }

    public ReplicaClient connect() {
        final ReplicaClient connected = new ReplicaClient(replica, this::iterate);
        clients.add(connected);
        return connected;
    }

    public String ask(final String... requests) {
        return client.ask(requests);
    }

    /** Sends WRITER, and returns the ID. */
    public long register(final String request) {
        final String reply = ask(request);
        assertTrue(reply.matches("\\*2 :[1-9]\\d* :\\d+"), reply);
        return Long.parseLong(reply.split(" :", -1)[1]);
    }

    /** Sends a request whose reply must be an integer. */
    public long number(final String request) {
        final String reply = ask(request);
        assertTrue(reply.matches(":\\d+"), reply);
        return Long.parseLong(reply.substring(1));
    }

    public void assertError(final String prefix, final String request) {
        final String reply = ask(request);
        assertTrue(reply.startsWith("-" + prefix), request + ": " + reply);
    }

    /** Changes the table without a command, to leave rows as an earlier release has stored them. No iteration follows. */
    public void changeRows(final Consumer<Proposer> change) {
        final Proposer proposer = replica.sessions().node().ports().proposer();
        assertTrue(proposer.reserve(0, 0, TableEntry.MAX_ROW_BYTES));
        change.accept(proposer);
        proposer.endBatch();
    }

    /** Does the same to remove all rows of a kind that the earlier release did not have. */
    public void clearRows(final RowKind kind) {
        changeRows(proposer -> proposer.clear(new UnsafeBuffer(new byte[] {kind.type}), 1));
    }

    /** Counts the stored entries of a kind. */
    public int count(final byte kind) {
        int count = 0;
        for (final EntryCursor cursor = new EntryCursor(log.baseIndex() + 1); cursor.index() <= log.lastIndex(); ) {
            count += log.reader().next(cursor).kind() == kind ? 1 : 0;
        }
        return count;
    }

    /** Counts the stored messages that the leader has written again, in packs or alone. */
    public int copies() {
        return (int) messageIds(RecordKind::isCopy).count();
    }

    /** The ID of each stored message in an entry of these kinds. */
    public Stream<StreamId> messageIds(final Predicate<Byte> kinds) {
        final Stream.Builder<StreamId> ids = Stream.builder();
        final MessageCursor message = new MessageCursor();
        for (final EntryCursor cursor = new EntryCursor(log.baseIndex() + 1); cursor.index() <= log.lastIndex(); ) {
            final LogRecord entry = log.reader().next(cursor);
            if (kinds.test(entry.kind())) {
                message.first(entry);
                do {
                    ids.add(message.id().copy());
                } while (message.next(entry));
            }
        }
        return ids.build();
    }

    public long wallMs() {
        return 1_700_000_000_000L + clockJumpMs + nowNs / MS;
    }

    public void idle(final int seconds) {
        for (int i = 0; i < 20 * seconds; i++) {
            iterate(HEARTBEAT_NS);
        }
    }

    /** Lets time pass in which the member does not run. */
    public void stall(final long ms) {
        nowNs += ms * MS;
    }

    /** Runs one event-loop iteration, which takes a millisecond and flushes everything. */
    public void iterate() {
        iterate(MS);
    }

    private void iterate(final long elapsedNs) {
        nowNs += elapsedNs;
        replica.time(nowNs, wallMs());
        for (int i = 0; i < clients.size(); i++) {
            clients.get(i).offer();
        }
        replica.fireTimers();
        replica.sendPending();
        final long seq = replica.lastRecordSeq();
        stream.flushed(seq);
        replica.onDurable(seq, seq);
        replica.answerClients();
    }
}
