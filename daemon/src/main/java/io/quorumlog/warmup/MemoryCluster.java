package io.quorumlog.warmup;

import io.quorumlog.codec.peer.FrameReader;
import io.quorumlog.codec.peer.PeerLimits;
import io.quorumlog.codec.record.Level;
import io.quorumlog.connection.ForwardMode;
import io.quorumlog.log.DiskSpace;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.log.Retained;
import io.quorumlog.log.format.NodeIdentity;
import io.quorumlog.log.recovery.Recovery;
import io.quorumlog.membership.PeerTransport;
import io.quorumlog.raft.Membership;
import io.quorumlog.replica.Replica;
import io.quorumlog.replica.ReplicaConfig;
import io.quorumlog.replica.ReplicaEnvironment;
import io.quorumlog.replica.ReplicaSettings;
import io.quorumlog.state.Compaction;
import io.quorumlog.table.NativeMemory;
import io.quorumlog.table.TableLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Three replicas on a virtual clock. Their logs and frames are outside the heap and the limit on direct buffers, which a node's
 * connections may need.
 */
final class MemoryCluster implements AutoCloseable {
    private static final long MS = 1_000_000;
    private static final long START_MS = 1_800_000_000_000L;
    private static final int MAX_ENTRY_BYTES = 4096;
    private static final int FILE_BYTES = 512 * 1024;
    private static final int MAX_STEPS = 5_000;

    private final Membership membership = Membership.of(1, 2, 3);
    private final PeerLimits limits = new PeerLimits(MAX_ENTRY_BYTES);
    private final FrameReader frames = new FrameReader(limits);
    private final NativeMemory memory = new NativeMemory(bytes -> {});
    private final EmptyDisk disk = new EmptyDisk();
    private final List<Member> members = new ArrayList<>();
    private long nowNs;

    /** Starts and connects the members. */
    void start() {
        membership.ids().forEach(id -> members.add(new Member(id)));
        members.forEach(member -> setConnected(member, true));
    }

    /** Disconnects the leader until the others have elected a new one. */
    void failOver() {
        final Member leader = awaitLeader();
        setConnected(leader, false);
        awaitLeader();
        setConnected(leader, true);
        await(() -> !leader.replica.isLeader());
    }

    private void setConnected(final Member member, final boolean isConnected) {
        member.isConnected = isConnected;
        member.inboxEnd = 0;
        for (final Member peer : members) {
            if (peer != member && peer.isConnected) {
                member.onConnection(peer, isConnected);
                peer.onConnection(member, isConnected);
            }
        }
    }

    /** Waits for a leader whose entries every connected member has committed. */
    Member awaitLeader() {
        await(() -> members.stream().anyMatch(this::isFollowed));
        return members.stream().filter(this::isFollowed).findFirst().orElseThrow();
    }

    private boolean isFollowed(final Member leader) {
        return leader.isConnected
                && leader.replica.isLeader()
                && members.stream()
                        .allMatch(each -> !each.isConnected || each.replica.commitIndex() == leader.log.lastIndex());
    }

    String ask(final MemoryClient client, final String request) {
        client.send(request);
        return awaitReplies(client);
    }

    /** @throws IllegalStateException if one of the client's requests has failed */
    String awaitReplies(final MemoryClient client) {
        await(() -> !client.isBusy());
        final String replies = client.takeOutput();
        if (replies.startsWith("-") || replies.contains("\r\n-")) {
            throw new IllegalStateException("the cluster in memory answered " + replies.strip());
        }
        return replies;
    }

    private void await(final BooleanSupplier condition) {
        for (int i = 0; !condition.getAsBoolean(); i++) {
            if (i == MAX_STEPS) {
                throw new IllegalStateException("the cluster in memory makes no progress");
            }
            step();
        }
    }

    /** Runs one iteration of each member. */
    void step() {
        nowNs += MS;
        for (final Member member : members) {
            member.iterate();
        }
    }

    long nowMs() {
        return START_MS + nowNs / MS;
    }

    /** The memory outside the heap. */
    long bytes() {
        return memory.bytes()
                + members.stream()
                        .mapToLong(member -> member.replica.table().memory().bytes())
                        .sum();
    }

    /** Frees that memory now, because a node may run for days without a full garbage collection. The members must not run again. */
    @Override
    public void close() {
        members.forEach(member -> member.replica.table().memory().freeAll());
        memory.freeAll();
    }

    final class Member implements PeerTransport, SilentEnvironment {
        private final int id;
        private final ReplicaLog log;
        private final Replica replica;
        private final List<MemoryClient> clients = new ArrayList<>();

        /** Frames, each after one byte with its sender's ID. */
        private final UnsafeBuffer inbox = memory.allocate(2 * limits.maxFrameBytes());

        private int inboxEnd;
        private int claimedFor;
        private boolean isConnected;

        private Member(final int id) {
            this.id = id;
            final NodeIdentity identity = new NodeIdentity(id, membership);
            log = new ReplicaLog(
                    new MemoryRecords(FILE_BYTES, memory::allocate), Recovery.recover(disk, identity), identity);
            final ReplicaConfig config = new ReplicaConfig(
                    id,
                    membership,
                    new FakeAddresses(),
                    50 * MS,
                    300 * MS,
                    ReplicaConfig.LONGEST_CAMPAIGN_NS,
                    MAX_ENTRY_BYTES,
                    Level.NEWEST,
                    Retained.ALL,
                    id,
                    id,
                    "warm-up",
                    "fsync");
            final ReplicaSettings settings =
                    new ReplicaSettings(TableLimits.DEFAULT, Compaction.OFF, ForwardMode.ON, false, Integer.MAX_VALUE);
            final ReplicaEnvironment environment = new ReplicaEnvironment(settings, this, this);
            replica = new Replica(config, log, this, bound -> bound * id / 10, environment, null, nowNs);
        }

        MemoryClient connect() {
            final MemoryClient client = new MemoryClient(replica);
            clients.add(client);
            return client;
        }

        void disconnectClients() {
            clients.forEach(client -> client.session.close());
            clients.clear();
        }

        private void onConnection(final Member peer, final boolean isUp) {
            if (isUp) {
                replica.onPeerGreeting(peer.id, peer.replica.settings());
            }
            replica.onPeerConnection(peer.id, isUp);
        }

        /** Takes the steps of the real event loop, in its order. */
        private void iterate() {
            replica.time(nowNs, nowMs());
            final long seq = replica.lastRecordSeq();
            replica.onDurable(seq, seq);
            for (int at = 0; at < inboxEnd; ) {
                final Member from = members.get(inbox.getByte(at++) - 1);
                final int length = frames.frameLength(inbox, at, inboxEnd);
                if (from.isConnected) {
                    replica.onPeerMessage(from.id, frames.message(inbox, at, length));
                }
                at += length;
            }
            inboxEnd = 0;
            for (final MemoryClient client : clients) {
                client.offer();
            }
            replica.fireTimers();
            replica.sendPending();
            replica.answerClients();
            replica.deadlineNs();
        }

        @Override
        public DiskSpace diskSpace() {
            return disk;
        }

        @Override
        public @Nullable MutableDirectBuffer claim(final int member, final int maxLength) {
            claimedFor = member;
            final Member to = members.get(member - 1);
            return isConnected && to.isConnected && claimedOffset() + maxLength <= to.inbox.capacity()
                    ? to.inbox
                    : null;
        }

        @Override
        public int claimedOffset() {
            return members.get(claimedFor - 1).inboxEnd + 1;
        }

        @Override
        public void commit(final int length) {
            if (length > 0) {
                final Member to = members.get(claimedFor - 1);
                to.inbox.putByte(to.inboxEnd, (byte) id);
                to.inboxEnd += 1 + length;
            }
        }
    }
}
