package io.quorumlog.replica;

import io.quorumlog.codec.peer.AppendEntries;
import io.quorumlog.codec.peer.BatchPart;
import io.quorumlog.codec.peer.MessageKind;
import io.quorumlog.codec.peer.PeerLimits;
import io.quorumlog.codec.peer.PeerMessage;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.log.DiskWait;
import io.quorumlog.log.LogReader;
import io.quorumlog.log.format.ReadPending;
import io.quorumlog.membership.PeerTransport;
import io.quorumlog.membership.PerMember;
import io.quorumlog.raft.Membership;
import org.agrona.MutableDirectBuffer;
import org.jspecify.annotations.NullMarked;

/** Copies entries from the log straight into frames. An atomic batch that exceeds a frame leaves as {@link BatchPart}s. */
@NullMarked
final class EntrySender {
    /** The batch that a member has been sent in part. */
    private final class Transfer {
        final DiskWait disk = new DiskWait(reader.reads());
        long term;
        long firstIndex;
        long nextIndex;

        // The batch in parts that has got furthest in this term: its first index, and the one after its last part that
        // was sent.
        long partsFrom;
        long endOfParts;
    }

    private final LogReader reader;
    private final PeerTransport transport;
    private final ReplicaEnvironment environment;
    private final int maxFrameBytes;
    private final int partBytes;
    /** The largest first entry of a frame. */
    private final int maxFirstBytes;

    private final AppendEntries frame = new AppendEntries();
    private final BatchPart progress = new BatchPart();
    private final PerMember<Transfer> transfers = new PerMember<>(id -> new Transfer());

    EntrySender(
            final LogReader reader,
            final PeerTransport transport,
            final ReplicaEnvironment environment,
            final PeerLimits limits) {
        this.reader = reader;
        this.transport = transport;
        this.environment = environment;
        maxFrameBytes = limits.maxFrameBytes();
        partBytes = Math.min(environment.settings().batchPartBytes(), maxFrameBytes - AppendEntries.LENGTH);
        maxFirstBytes = Math.max(PeerLimits.MAX_BATCH_BYTES, limits.maxRecordBytes());
    }

    void onConnection(final int member) {
        final Transfer transfer = transfers.of(member);
        transfer.firstIndex = 0;
        transfer.disk.cancel();
    }

    void onMembership(final Membership members) {
        transfers.removeIf((id, transfer) -> !members.contains(id));
    }

    /** Changes whenever a member is sent a further part of the batch after an index, but not when parts are repeated. */
    long partsSentAfter(final long index) {
        long sum = 0;
        for (int i = 0; i < transfers.size(); i++) {
            final Transfer transfer = transfers.at(i);
            sum += transfer.partsFrom == index + 1 ? transfer.endOfParts : 0;
        }
        return sum;
    }

    /** Returns the last index sent. A batch counts only with its last part, so Raft never sees one that is split. */
    long send(
            final int to,
            final AppendEntries message,
            final long firstIndex,
            final long lastIndex,
            final int maxBytes) {
        final Transfer transfer = transfers.of(to);
        transfer.endOfParts = transfer.term == message.term() ? transfer.endOfParts : 0;
        if (transfer.term != message.term() || transfer.firstIndex != firstIndex) {
            transfer.term = message.term();
            transfer.firstIndex = firstIndex;
            transfer.nextIndex = firstIndex;
        }
        final boolean wasDeferring = reader.reads().beginStep();
        try {
            do {
                if (transfer.disk.isWaiting() || !sendFrame(to, message, transfer, lastIndex, maxBytes)) {
                    return firstIndex - 1;
                }
            } while (reader.isCopyPartial());
        } catch (ReadPending e) {
            transfer.disk.onPending();
            return firstIndex - 1;
        } finally {
            reader.reads().defer(wasDeferring);
        }
        transfer.firstIndex = 0;
        return transfer.nextIndex - 1;
    }

    private boolean sendFrame(
            final int to,
            final AppendEntries message,
            final Transfer transfer,
            final long lastIndex,
            final int maxBytes) {
        final long next = transfer.nextIndex;
        final int firstBytes = reader.recordLength(next);
        if (firstBytes > maxFirstBytes) {
            environment.listener().onEntryTooLarge(to, next, firstBytes - LogRecord.HEADER_LENGTH);
            return false;
        }
        final MutableDirectBuffer target = transport.claim(to, maxFrameBytes);
        if (target == null) {
            return false;
        }
        final int offset = transport.claimedOffset();
        final boolean continues = next > transfer.firstIndex;
        target.putBytes(offset, message.buffer(), message.offset(), AppendEntries.LENGTH);
        transfer.nextIndex = 1
                + reader.copyEntries(
                        next, lastIndex, continues ? 1 : maxBytes, partBytes, target, offset + AppendEntries.LENGTH);
        frame.wrapForEntries(target, offset).entryBytes(reader.copiedBytes());
        if (continues || reader.isCopyPartial()) {
            target.putByte(offset + PeerMessage.KIND_OFFSET, MessageKind.BATCH_PART);
            if (transfer.nextIndex > transfer.endOfParts) {
                transfer.partsFrom = transfer.firstIndex;
                transfer.endOfParts = transfer.nextIndex;
            }
        }
        transport.commit(AppendEntries.LENGTH + reader.copiedBytes());
        return true;
    }

    /** Tells a member that this one is alive, in the middle of a long iteration. */
    void sendProgress(final int to, final int from, final long term) {
        final MutableDirectBuffer target = transport.claim(to, AppendEntries.LENGTH);
        if (target != null) {
            progress.wrapAndEncode(target, transport.claimedOffset(), from, term);
            transport.commit(AppendEntries.LENGTH);
            transport.writeClaimed();
        }
    }
}
