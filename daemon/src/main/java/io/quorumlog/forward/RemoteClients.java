package io.quorumlog.forward;

import io.quorumlog.codec.ProtocolException;
import io.quorumlog.codec.peer.ForwardMessage;
import io.quorumlog.codec.record.Segment;
import io.quorumlog.connection.Consensus;
import io.quorumlog.connection.Ports;
import io.quorumlog.connection.RemoteClient;
import io.quorumlog.request.Outcome;
import io.quorumlog.session.ReplyWatchdog;
import io.quorumlog.session.Sessions;
import io.quorumlog.table.Proposer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.IntToLongFunction;
import org.jspecify.annotations.Nullable;

/** Serves the requests that members forward to this leader. A new leader also forwards its own kept requests to itself. */
final class RemoteClients {
    /** Limits the bytes of requests that run per iteration, so that heartbeats are not delayed. */
    private static final int BYTES_PER_ITERATION = 256 * 1024;

    private static final int BYTES_PER_RUN = 128;

    private final Sessions sessions;
    private final Ports ports;
    private final ReplyWatchdog watchdog;
    private final Consensus consensus;
    private final PeerChannels transport;
    private final IntToLongFunction storedIndex;
    private final IntPredicate hasHeapFor;
    private final QueueMemory memory;
    private final List<Channel> channels = new ArrayList<>();
    private final ArrayDeque<RemoteSession> ready = new ArrayDeque<>();
    private final Segment segment = new Segment();
    private long term;

    /**
     * Starts without channels.
     *
     * @param storedIndex returns the index up to which a member is known to have this leader's log
     * @param hasHeapFor whether this many sessions fit in the heap beside the node's own clients
     */
    RemoteClients(
            final Sessions sessions,
            final PeerChannels transport,
            final IntToLongFunction storedIndex,
            final IntPredicate hasHeapFor) {
        this.sessions = sessions;
        this.transport = transport;
        this.storedIndex = storedIndex;
        this.hasHeapFor = hasHeapFor;
        ports = sessions.node().ports();
        watchdog = sessions.watchdog();
        consensus = ports.consensus();
        memory = new QueueMemory(sessions.node().limits());
    }

    void onMessage(final int from, final ForwardMessage message) {
        closeIfDeposed();
        if (!consensus.isLeader() || message.term() != term) {
            return;
        }
        final Channel channel = channelOf(from);
        if (message.type() == ForwardMessage.OPEN) {
            if (channel == null || channel.barrier != message.channel()) {
                closeChannel(from);
                channels.add(new Channel(from, message.channel(), consensus.nowNs(), this, ports.log(), transport));
                watchdog.start();
            }
        } else if (channel == null || channel.index != message.channel()) {
            transport.send(from, ForwardMessage.RESET, message.channel(), 0);
        } else if (message.type() == ForwardMessage.CLOSE
                || !channel.receive(message, message.segments(segment))
                || lacksMemory(channel)) {
            reset(channel);
        }
    }

    /**
     * Whether a channel must be reset to free memory. Each origin bounds only its own requests, so several together can
     * exceed this leader's budget.
     */
    private boolean lacksMemory(final Channel channel) {
        final long own = memory.takenBytes() > 3L * memory.budgetBytes() ? channel.inputBytes() : 0;
        return own > memory.budgetBytes() && memory.takenBytes() - own > 2L * memory.budgetBytes();
    }

    /**
     * Closes a channel, and tells its origin. Until the barrier is logged, the origin knows the channel only by the
     * barrier's ID.
     */
    private void reset(final Channel channel) {
        closeChannel(channel.member);
        transport.send(channel.member, ForwardMessage.RESET, channel.index == 0 ? channel.barrier : channel.index, 0);
    }

    private @Nullable Channel channelOf(final int member) {
        for (int i = 0; i < channels.size(); i++) {
            if (channels.get(i).member == member) {
                return channels.get(i);
            }
        }
        return null;
    }

    void closeChannel(final int member) {
        final Channel channel = channelOf(member);
        if (channel != null) {
            channels.remove(channel);
            channel.close();
        }
    }

    private void closeIfDeposed() {
        if (!consensus.isLeader() || consensus.term() != term) {
            term = consensus.term();
            channels.forEach(Channel::close);
            channels.clear();
        }
    }

    @Nullable
    RemoteSession open(final long id, final Segment login, final Channel channel) {
        if (!hasHeapFor.test(sessions.remoteCount() + 1)) {
            return null;
        }
        return new RemoteSession(id, login, channel, sessions, memory);
    }

    void onReady(final RemoteSession session) {
        if (!session.isQueued) {
            session.isQueued = true;
            ready.add(session);
        }
    }

    /** Logs barriers and runs requests. It must be called before anything else that resumes their commands. */
    void run() {
        closeIfDeposed();
        for (int i = 0; i < channels.size(); i++) {
            final Channel channel = channels.get(i);
            if (watchdog.areCommitsStalled() || (channel.index == 0 && watchdog.areWritesStalled(channel.openedNs))) {
                watchdog.onChannelReset();
                reset(channels.get(i--)); // The origin would wait without end, because its probes still succeed.
            } else if (channel.index == 0) {
                logBarrier(channel);
            }
        }
        for (int bytes = 0; !ready.isEmpty() && bytes < BYTES_PER_ITERATION; bytes += BYTES_PER_RUN) {
            final RemoteSession session = ready.remove();
            session.isQueued = false;
            bytes += run(session);
        }
    }

    /** Runs a session's requests, and returns the bytes that it has consumed. */
    int run(final RemoteSession session) {
        try {
            return session.run();
        } catch (ProtocolException e) {
            reset(session.channel());
            return 0;
        }
    }

    /** Appends a channel's barrier. It may use a full disk's reserve, because forwarded deletions must get through. */
    private void logBarrier(final Channel channel) {
        final Proposer proposer = ports.proposer();
        if (ports.streams().isReady() && proposer.reserveDeletion(RemoteClient.SHORT_REPLY_BYTES)) {
            proposer.replies().begin(Segment.OPEN).number(channel.barrier);
            channel.index = ports.log().lastIndex() + 1;
            proposer.endBatch();
        }
    }

    /** To be called once per iteration, when the commit index is final. */
    void sendReplies() {
        closeIfDeposed();
        for (int i = 0; i < channels.size(); i++) {
            channels.get(i).send(storedIndex.applyAsLong(channels.get(i).member));
        }
    }

    boolean hasChannelOfOtherThan(final int member) {
        return channels.size() > (channelOf(member) == null ? 0 : 1);
    }

    long deadlineNs() {
        if (!ready.isEmpty()) {
            return consensus.nowNs();
        }
        for (int i = 0; i < channels.size(); i++) {
            final Channel channel = channels.get(i);
            if (channel.index == 0 || channel.hasOutput(storedIndex.applyAsLong(channel.member))) {
                return consensus.nowNs() + Outcome.POLL_NS;
            }
        }
        return Long.MAX_VALUE;
    }
}
