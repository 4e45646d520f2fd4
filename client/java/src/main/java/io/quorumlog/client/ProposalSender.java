package io.quorumlog.client;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Adds a replica's proposals to the log. It sends one batch at a time, so the commands that arrive meanwhile share the next one. */
@NullMarked
final class ProposalSender {
    private static final long PAUSE_MS = 20;

    private final StreamLink link;
    private final MachineLog log;
    private final ReplicaState<?> state;
    private final Proposals proposals;
    private final String replicaId;
    private final int version;

    /** It shrinks only if the nodes have a low max-entry-bytes. */
    private int maxBatchBytes = MachineLog.MESSAGE_BYTES;

    ProposalSender(
            final StreamLink link,
            final MachineLog log,
            final ReplicaState<?> state,
            final Proposals proposals,
            final String replicaId,
            final int version) {
        this.link = link;
        this.log = log;
        this.state = state;
        this.proposals = proposals;
        this.replicaId = replicaId;
        this.version = version;
    }

    void run() throws InterruptedException {
        while (proposals.awaitUnsent()) {
            // Proposals stay unsent during the search, so that those that time out in an outage are safe to repeat.
            // The same holds while the replica waits for a verdict, because it could not apply them.
            if (state.mayPropose() && link.awaitLeader()) {
                proposals.takeBatch(maxBatchBytes).ifPresent(this::send);
            } else {
                StreamLink.pause(PAUSE_MS);
            }
            // An interrupt by one of the application's callbacks must not stop the replica.
            Thread.interrupted();
        }
    }

    private void send(final Proposals.Batch batch) {
        final Lease lease = batch.lease();
        if (lease != null && lease.isLost()) {
            proposals.refuse(batch.number(), lease.lostException());
            return;
        }
        final MachinePosition base = state.position();
        final MachineMessage.Commands message =
                new MachineMessage.Commands(replicaId, batch.number(), version, base, batch.commands());
        final ReplyError error = attempt(message, lease);
        if (error.isUncertain()) {
            repeat(message, lease);
        } else if (error.isTransient() || error.lacksMessage(log.stream, base.id())) {
            // If the base is missing, the replica is about to load a snapshot, or to stop.
            proposals.putBack(batch.number());
            StreamLink.pause(PAUSE_MS);
        } else if (error.isTooBig() && batch.commands().size() > 1) {
            maxBatchBytes = message.size() / 2;
            proposals.putBack(batch.number());
        } else if (lease != null && lease.isFencedBy(error)) {
            proposals.refuse(batch.number(), lease.lostException());
        } else if (error.exists()) {
            proposals.refuse(batch.number(), error.toException());
        }
    }

    /** A repeat's error says nothing about the first attempt, so only apply or the timeout may end these proposals. */
    private void repeat(final MachineMessage.Commands message, final @Nullable Lease lease) {
        while (proposals.isPending(message.number()) && attempt(message, lease).isTransient()) {
            StreamLink.pause(PAUSE_MS);
        }
    }

    private ReplyError attempt(final MachineMessage.Commands message, final @Nullable Lease lease) {
        final ReplyError error = log.add(message.fields(), message.digest().id(), lease);
        if (lease != null) {
            lease.onReply(error);
        }
        return error;
    }
}
