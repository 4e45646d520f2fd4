package io.quorumlog.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.peer.AppendEntries;
import io.quorumlog.codec.peer.BatchPart;
import io.quorumlog.codec.peer.FrameReader;
import io.quorumlog.codec.peer.PeerLimits;
import io.quorumlog.codec.peer.PeerMessage;
import io.quorumlog.codec.record.Level;
import io.quorumlog.connection.ForwardMode;
import io.quorumlog.log.MemoryRecordStream;
import io.quorumlog.log.RecoveredLog;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.log.Retained;
import io.quorumlog.log.format.NodeIdentity;
import io.quorumlog.log.format.RecordStream;
import io.quorumlog.log.recovery.Recovery;
import io.quorumlog.membership.PeerTransport;
import io.quorumlog.raft.Membership;
import io.quorumlog.raft.RoleKind;
import io.quorumlog.state.Compaction;
import io.quorumlog.table.TableLimits;
import io.quorumlog.warmup.FakeAddresses;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Real replicas in memory. A test decides which of them reach each other, and whose clock runs. */
public final class ScriptedCluster {
    public static final int FILE_BYTES = 16 * 1024;
    public static final int ELECTION_TIMEOUT_MS = 300;

    private static final long MS = 1_000_000;
    private static final long HEARTBEAT_NS = 50 * MS;
    private static final int MAX_ENTRY_BYTES = 4096;
    private static final int MAX_ITERATIONS = 20_000;
    /** A checkpoint appends one row per iteration, and streams' indexes grow high. */
    private static final TableLimits LIMITS = new TableLimits(1, 4096, 16, 100, 100).withStreams(1 << 20, 3, 4);

    private record Frame(Member from, byte[] bytes, long dueMs) {}

    public final List<Member> members = new ArrayList<>();

    private final Membership membership;
    private final int fileBytes;
    private final IntFunction<TableLimits> limits;
    private final FrameReader reader = new FrameReader(new PeerLimits(1 << 20));
    private final UnsafeBuffer claimed = new UnsafeBuffer(new byte[2 << 20]);
    private long wallMs = 1_700_000_000_000L;
    private int delayMs;
    private int bytesPerMs;

    public ScriptedCluster(final int size) {
        this(size, UnaryOperator.identity());
    }

    /** Bootstraps a cluster. {@code handshake} changes what the members first say about themselves. */
    public ScriptedCluster(final int size, final UnaryOperator<MemberSettings> handshake) {
        this(size, handshake, FILE_BYTES, id -> LIMITS);
    }

    /** Bootstraps a cluster at a lower level, as an older release would. Its leader stays at that level until the next election. */
    public static ScriptedCluster atLevel(final int size, final int level) {
        return new ScriptedCluster(size, own -> allowing(level, own));
    }

    /** What a member says whose version supports only this level. */
    public static MemberSettings allowing(final int level, final MemberSettings own) {
        return new MemberSettings(own.blank(), own.electionTimeoutNs(), level, level, own.retention(), false, null);
    }

    /** With the limits of each member by its ID. */
    public ScriptedCluster(final int size, final int fileBytes, final IntFunction<TableLimits> limits) {
        this(size, UnaryOperator.identity(), fileBytes, limits);
    }

    private ScriptedCluster(
            final int size,
            final UnaryOperator<MemberSettings> handshake,
            final int fileBytes,
            final IntFunction<TableLimits> limits) {
        this.fileBytes = fileBytes;
        this.limits = limits;
        membership = Membership.of(IntStream.rangeClosed(1, size).toArray());
        membership.ids().forEach(id -> members.add(new Member(id, membership)));
        connect(members, handshake);
        await("the bootstrap", () -> members.stream().allMatch(each -> each.replica.commitIndex() > 0));
        run(100);
    }

    /** Turns forwarding on until a member's next start. */
    public ScriptedCluster forwarding() {
        members.forEach(each -> each.replica.sessions().node().setForwardMode(ForwardMode.ON));
        return this;
    }

    /** Starts the node with the next ID with {@code join=true}. It is not connected. */
    public Member newNode() {
        final int id = members.size() + 1;
        members.add(new Member(id, Membership.joining(id, 1, id)));
        return members.get(id - 1);
    }

    /** Gives a member an empty disk. It must be cut off. */
    public Member wipe(final Member member) {
        members.set(member.id - 1, new Member(member.id, member.configured));
        return members.get(member.id - 1);
    }

    /** Waits until one of these members leads. */
    public Member leader(final List<Member> among) {
        await("an election", () -> among.stream().anyMatch(each -> each.replica.isLeader()));
        return among.stream()
                .filter(each -> each.replica.isLeader())
                .findFirst()
                .orElseThrow();
    }

    public List<Member> except(final Member... excluded) {
        return members.stream()
                .filter(each -> !List.of(excluded).contains(each))
                .toList();
    }

    /** Silently drops all frames between these members and the others, including those in flight. */
    public void cutOff(final Member... group) {
        for (final Member inside : group) {
            for (final Member outside : except(group)) {
                inside.reachable.remove(outside);
                outside.reachable.remove(inside);
            }
        }
    }

    /** Sets how long each frame takes from now on. */
    public void delayFrames(final int ms) {
        delayMs = ms;
    }

    /** Limits the speed at which each member receives entries. Other frames queue behind them, as on a connection. */
    public void throttle(final int newBytesPerMs) {
        bytesPerMs = newBytesPerMs;
    }

    /** Silently drops the frames in one direction. */
    public void drop(final Member from, final Member to) {
        to.reachable.remove(from);
    }

    /** Closes each connection that drops frames, as a node does after a long silence. */
    public void closeBrokenConnections() {
        for (final List<Member> pair : brokenConnections()) {
            close(pair.get(0), pair.get(1));
            close(pair.get(1), pair.get(0));
        }
    }

    private void close(final Member member, final Member peer) {
        drop(peer, member);
        member.replica.onPeerConnection(peer.id, false);
    }

    /** Replaces each connection that drops frames, and leaves the others alone. */
    public void heal() {
        brokenConnections().forEach(this::connect);
    }

    private List<List<Member>> brokenConnections() {
        final List<List<Member>> pairs = new ArrayList<>();
        for (final Member one : members) {
            for (final Member other : members.subList(one.id, members.size())) {
                if (!one.reachable.contains(other) || !other.reachable.contains(one)) {
                    pairs.add(List.of(one, other));
                }
            }
        }
        return pairs;
    }

    /** Stops a member until its {@link Member#restart}. The others see its connections close. */
    public void kill(final Member member) {
        member.isStalled = true;
        cutOff(member);
        except(member).forEach(peer -> close(peer, member));
    }

    public long wallMs() {
        return wallMs;
    }

    /** The highest term of any member. */
    public long term() {
        return members.stream().mapToLong(each -> each.replica.term()).max().orElseThrow();
    }

    /** Waits until all members follow one leader and have committed its whole log. Returns that leader. */
    public Member awaitAllFollow() {
        await("all members to follow one leader", () -> members.stream().anyMatch(this::isFollowedByAll));
        return leader(members);
    }

    private boolean isFollowedByAll(final Member leader) {
        return leader.replica.isLeader()
                && except(leader).stream()
                        .allMatch(each -> each.replica.role() == RoleKind.FOLLOWER
                                && each.replica.term() == leader.replica.term()
                                && each.replica.commitIndex() == leader.log.lastIndex());
    }

    /** Waits until all members follow one leader, asserts that their logs are equal, and returns the entries. */
    public List<ReadEntry> awaitEqualLogs() {
        final Member leader = awaitAllFollow();
        final List<ReadEntry> entries = ReadEntry.readAll(leader.client);
        for (final Member follower : except(leader)) {
            assertEquals(entries, ReadEntry.readAll(follower.client), "the log of member " + follower.id);
        }
        return entries;
    }

    /** Restarts all members with this retention and these disk sizes, and waits until the first member leads. */
    public void restartWithDisks(final Retained retention, final int... diskKib) {
        for (final Member each : members) {
            cutOff(each);
            each.retention = retention;
            each.disk.size = 1024L * diskKib[each.id - 1];
            each.restart();
        }
        connect(members);
        assertEquals(members.getFirst(), awaitAllFollow());
    }

    /** Opens new connections between all of these members. */
    public void connect(final List<Member> group) {
        connect(group, UnaryOperator.identity());
    }

    private void connect(final List<Member> group, final UnaryOperator<MemberSettings> handshake) {
        for (final Member member : group) {
            for (final Member peer : group) {
                if (peer != member) {
                    member.inbox.removeIf(frame -> frame.from() == peer);
                    member.reachable.add(peer);
                    member.replica.onPeerConnection(peer.id, false);
                    member.replica.onPeerGreeting(peer.id, handshake.apply(peer.replica.settings()));
                    member.replica.onPeerConnection(peer.id, true);
                }
            }
        }
    }

    public void await(final String what, final BooleanSupplier condition) {
        for (int i = 0; !condition.getAsBoolean(); i++) {
            assertTrue(i < MAX_ITERATIONS, () -> "waited in vain for " + what);
            run(1);
        }
    }

    /** Runs one member at a time, so that the condition holds before any other member has reacted to its cause. */
    public void stepUntil(final BooleanSupplier condition) {
        for (int i = 0; !condition.getAsBoolean(); i++) {
            assertTrue(i < MAX_ITERATIONS, "the condition never holds");
            members.get(i % members.size()).iterate();
        }
    }

    /** Runs one iteration per millisecond on each member that is not paused. */
    public void run(final int ms) {
        for (int i = 0; i < ms; i++) {
            wallMs++;
            members.stream().filter(each -> !each.isPaused).forEach(Member::iterate);
        }
    }

    public final class Member implements PeerTransport {
        public final int id;
        public ReplicaLog log;
        public Replica replica;
        public ReplicaConfig config;
        public NoEnvironment environment;
        /** A connection that is opened at each start. */
        public ReplicaClient client;
        /** Also stops the member's monotonic clock, as when its machine is suspended. */
        public boolean isPaused;
        /** As after SIGSTOP: the member does nothing, but its clock runs and frames queue up for it. */
        public boolean isStalled;

        public boolean isDiskHung;
        public long clockOffsetMs;

        /** Loses the frames with entries, so that the member falls behind although it hears from the leader. */
        public boolean losesEntries;

        /** Applies from the next start. */
        public int maxEntryBytes = MAX_ENTRY_BYTES;

        /** Applies from the next start. */
        public Retained retention = Retained.ALL;
        /** Applies from the next start. */
        public MemberAddresses addresses = new FakeAddresses();
        /** Applies from the next start. */
        public TableLimits limits;
        /** Applies from the next start. */
        public Compaction initialCompaction = Compaction.OFF;
        /** Runs after each frame that the member has received. */
        public Runnable afterFrame = () -> {};
        /** The parts of large batches that have arrived, without empty ones. */
        public int batchParts;
        /** The number of the part that is lost; 0 for none. */
        public int lostPart;
        /** The keep-alive frames that have arrived, which are parts without entries. */
        public int keepAlives;

        public final FakeDisk disk = new FakeDisk();
        public final MemoryRecordStream stream = new MemoryRecordStream(fileBytes);

        /** What the log reads and writes through. Applies from the next start. */
        public RecordStream files = stream;

        private final Set<Member> reachable = new HashSet<>();
        private final Queue<Frame> inbox = new ArrayDeque<>();
        private final Membership configured;
        private final List<ReplicaClient> clients = new ArrayList<>();
        private int claimedFor;

        /** When the last frame for this member will have arrived. */
        private long busyUntilMs;

        private long nowNs;

        private Member(final int id, final Membership configured) {
            this.id = id;
            this.configured = configured;
            limits = ScriptedCluster.this.limits.apply(id);
            restart();
        }

        /** Starts from the member's files. It must be cut off. */
        public void restart() {
            isStalled = false;
            final NodeIdentity identity = new NodeIdentity(id, configured);
            final RecoveredLog recovered = Recovery.recover(stream.storedFiles(), identity);
            stream.reopen(recovered);
            log = new ReplicaLog(disk.mount(files), recovered, identity);
            config = new ReplicaConfig(
                    id,
                    configured,
                    addresses,
                    HEARTBEAT_NS,
                    ELECTION_TIMEOUT_MS * MS,
                    12 * HEARTBEAT_NS,
                    maxEntryBytes,
                    Level.NEWEST,
                    retention,
                    id,
                    id,
                    "test",
                    "fsync");

            environment =
                    new NoEnvironment(true, disk, new ArrayList<>(), limits, new ArrayList<>(), initialCompaction);

            replica = new Replica(config, log, this, bound -> bound * id / 10, environment.parts(), null, nowNs);
            clients.clear();
            client = connect();
        }

        public ReplicaClient connect() {
            final ReplicaClient connected = new ReplicaClient(replica, () -> run(1));
            clients.add(connected);
            return connected;
        }

        public String ask(final String... requests) {
            return client.ask(requests);
        }

        /** Sends WRITER, and returns the start of an append by that writer, up to the sequence number. */
        public String register() {
            final String reply = ask("WRITER");
            assertTrue(reply.matches("\\*2 :\\d+ :0"), reply);
            return "APPENDONCE " + reply.split(" :", -1)[1] + " ";
        }

        private void iterate() {
            nowNs += MS;
            if (isStalled) {
                return;
            }
            replica.time(nowNs, wallMs + clockOffsetMs);
            while (!inbox.isEmpty() && inbox.element().dueMs() <= wallMs) {
                final Frame frame = inbox.remove();
                if (reachable.contains(frame.from())) {
                    final UnsafeBuffer buffer = new UnsafeBuffer(frame.bytes());
                    final int length = reader.frameLength(buffer, 0, buffer.capacity());
                    final PeerMessage message = reader.message(buffer, 0, length);
                    if (message instanceof BatchPart part && !part.isEmpty() && ++batchParts == lostPart) {
                        continue;
                    }
                    if (message instanceof BatchPart part && part.isEmpty()) {
                        keepAlives++;
                    }
                    if (losesEntries && message instanceof AppendEntries entries && entries.entryBytes() > 0) {
                        continue;
                    }
                    replica.onPeerMessage(frame.from().id, message);
                    afterFrame.run();
                }
            }
            reportFrameInFlight();
            clients.forEach(ReplicaClient::offer);
            replica.fireTimers();
            replica.sendPending();
            final long seq = replica.lastRecordSeq();
            if (!isDiskHung) {
                stream.flushed(seq);
                replica.onDurable(seq, seq);
            }
            replica.answerClients();
        }

        /** A real node sees the first bytes of a frame, and sends keep-alives until the rest has arrived. */
        private void reportFrameInFlight() {
            final Frame frame = inbox.peek();
            if (bytesPerMs > 0 && frame != null && reachable.contains(frame.from())) {
                replica.onEntriesInFlight(frame.from().id, frame.from().replica.term());
                frame.from().replica.onPeerAlive(id);
            }
        }

        @Override
        public MutableDirectBuffer claim(final int member, final int maxLength) {
            claimedFor = member;
            final boolean isBufferFull = bytesPerMs > 0
                    && maxLength > PeerLimits.MAX_BATCH_BYTES
                    && members.get(member - 1).busyUntilMs > wallMs;
            return isBufferFull ? null : claimed;
        }

        @Override
        public int claimedOffset() {
            return 0;
        }

        @Override
        public void commit(final int length) {
            if (length > 0 && claimedFor <= members.size()) {
                final Member to = members.get(claimedFor - 1);
                to.busyUntilMs =
                        bytesPerMs == 0 ? wallMs : Math.max(to.busyUntilMs, wallMs) + length / (10 * bytesPerMs) * 10;
                to.inbox.add(new Frame(this, Arrays.copyOf(claimed.byteArray(), length), to.busyUntilMs + delayMs));
            }
        }
    }
}
