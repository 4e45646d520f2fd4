package io.quorumlog.replica;

import io.quorumlog.codec.peer.ReadIndexMessage;
import io.quorumlog.membership.PeerTransport;
import io.quorumlog.membership.PerMember;
import io.quorumlog.raft.Raft;
import io.quorumlog.raft.RoleKind;
import org.agrona.MutableDirectBuffer;
import org.jspecify.annotations.NullMarked;

/**
 * Linearizable reads on any member (thesis 6.4). The member asks the leader for its commit index. The leader replies once
 * a majority has confirmed its leadership, and the read may run when the member has committed that index. One request is
 * in flight at a time, and serves all reads that arrived before it was sent. It does not wait until the member has reached an
 * earlier index, because a blocked read starts at its own. A leader asks itself.
 */
@NullMarked
final class FreshReads {
    /** A member's request that waits for this leader's confirmation. */
    private static final class Pending {
        long id;
        long term;
        /** 0 if there is no request. */
        long round;
        /** 0 if the leader had not yet committed in its term when the request arrived. */
        long index;
    }

    private final ReplicaConfig config;
    private final Raft raft;
    private final CoreTrace trace;
    private final PeerTransport transport;
    private final ReadIndexMessage message = new ReadIndexMessage();

    /** Two for each member. If a repeated request replaced the earlier one, a slow round might never confirm any. */
    private final PerMember<Pending[]> pending = new PerMember<>(id -> new Pending[] {new Pending(), new Pending()});

    private boolean hasPending;

    // Request IDs: wanted >= sent >= answered >= awaited >= satisfied, except that a resend may take sent beyond
    // wanted.
    private long wanted;
    private long sent;
    private long answered;
    private long awaited;
    private long satisfied;
    private long answeredIndex;
    /** It stays until it is reached, or a member that always lags would never satisfy a read. */
    private long awaitedIndex;

    private int sentTo;
    private long sentTerm;
    private long sentNs;

    FreshReads(final ReplicaConfig config, final Raft raft, final CoreTrace trace, final PeerTransport transport) {
        this.config = config;
        this.raft = raft;
        this.trace = trace;
        this.transport = transport;
        // A random start, so that a reply to an earlier process is never taken for one to this process.
        sent = config.newClusterIdLow() >>> 2;
        wanted = sent;
        answered = sent;
        awaited = sent;
        satisfied = sent;
    }

    /** Returns the number that {@link #satisfied()} reaches when this member has all entries committed before this call. */
    long request() {
        wanted = sent + 1;
        return wanted;
    }

    long satisfied() {
        while (satisfied < answered && (awaited == satisfied || raft.commitIndex() >= awaitedIndex)) {
            satisfied = awaited;
            awaited = answered;
            awaitedIndex = answeredIndex;
        }
        return satisfied;
    }

    long answered() {
        return answered;
    }

    long answeredIndex() {
        return answeredIndex;
    }

    void onMessage(final int from, final ReadIndexMessage received) {
        if (received.isRequest()) {
            onRequest(from, received.id());
        } else {
            onReply(received.id(), received.index());
        }
    }

    void onConnection(final int member) {
        pending.remove(member);
        sentTo = sentTo == member ? Raft.NONE : sentTo;
    }

    /** Called before Raft sends its messages, so that a round that confirms the leader starts in the same iteration. */
    void sendRequest(final long nowNs) {
        if (isRequestDue(nowNs)) {
            sentTo = raft.leaderId();
            sentTerm = raft.term();
            sentNs = nowNs;
            send(sentTo, ++sent, 0);
        }
    }

    boolean isRequestDue(final long nowNs) {
        final boolean isLost =
                sentTo != raft.leaderId() || sentTerm != raft.term() || nowNs - sentNs >= config.electionTimeoutNs();
        return wanted > answered && (sent == answered || isLost) && raft.leaderId() != Raft.NONE;
    }

    private void onRequest(final int from, final long id) {
        if (raft.role() == RoleKind.LEADER) {
            final Pending request = freeOrNewer(pending.of(from));
            request.id = id;
            request.term = raft.term();
            request.index = raft.hasCommittedInCurrentTerm() ? raft.commitIndex() : 0;
            request.round = raft.requestRead();
            trace.onReadRequested(request.round);
            hasPending = true;
        }
    }

    private static Pending freeOrNewer(final Pending[] two) {
        return two[0].round == 0 || (two[1].round != 0 && two[0].id > two[1].id) ? two[0] : two[1];
    }

    /** Called before {@link #sendRequest}, and again after Raft has sent its messages, for a cluster of one. */
    void sendReplies() {
        if (!hasPending) {
            return;
        }
        final long confirmed = raft.confirmedRead();
        trace.onReadConfirmed(confirmed);
        hasPending = false;
        for (int i = 0; i < pending.size(); i++) {
            for (final Pending request : pending.at(i)) {
                if (request.term != raft.term() || raft.role() != RoleKind.LEADER) {
                    request.round = 0;
                } else if (request.round != 0 && confirmed >= request.round) {
                    request.round = 0;
                    send(pending.id(i), request.id, request.index != 0 ? request.index : raft.commitIndex());
                }
                hasPending |= request.round != 0;
            }
        }
    }

    private void onReply(final long id, final long index) {
        if (id > answered && id <= sent) {
            satisfied();
            answered = id;
            answeredIndex = index;
        }
    }

    private void send(final int to, final long id, final long index) {
        if (to != config.memberId()) {
            final MutableDirectBuffer target = transport.claim(to, ReadIndexMessage.LENGTH);
            if (target != null) {
                message.wrapAndEncode(target, transport.claimedOffset(), config.memberId(), id, index);
                transport.commit(ReadIndexMessage.LENGTH);
            }
        } else if (index == 0) {
            onRequest(to, id);
        } else {
            onReply(id, index);
        }
    }
}
