package io.quorumlog.stream.cleaner;

import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.MessageEntry;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.raft.Invariant;
import io.quorumlog.stream.StreamWriter;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.index.OldestMessage;
import io.quorumlog.stream.index.Pointers;
import io.quorumlog.stream.index.StreamIndex;
import io.quorumlog.stream.index.StreamReader;
import io.quorumlog.stream.index.StreamRow;
import io.quorumlog.table.Proposer;
import java.util.ArrayList;
import java.util.List;
import org.agrona.collections.IntArrayList;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Moves the selected stream's oldest message to the end of the log, with the old messages that follow it in the same list.
 * A move is one atomic batch: the copies, new nodes for the path to them, and the rows. It changes only log indexes, and
 * keeps no state from one call to the next, so no command or leader change can come between its parts.
 */
final class MessageMover {
    /** The payloads of one move, unless a single message is larger. */
    private static final int MAX_MOVE_BYTES = StreamWriter.SMALL_MESSAGE_BYTES;

    private final Proposer proposer;
    private final StreamReader reader;
    private final StreamRow stream;
    private final StreamIndex index;
    private final StreamWriter writer;
    private final OldestMessage oldestMessage;
    private final Pointers edge = new Pointers();
    private final UnsafeBuffer payload = new UnsafeBuffer(0, 0);

    /** The lengths of the payloads in the writer's message buffer. */
    private final IntArrayList lengths = new IntArrayList();

    /** Copies of the nodes on the path. */
    private final List<Pointers> path = new ArrayList<>();

    MessageMover(final Proposer proposer, final Streams streams, final StreamReader reader) {
        this.proposer = proposer;
        this.reader = reader;
        stream = streams.row();
        index = streams.index();
        writer = streams.writer();
        oldestMessage = new OldestMessage(index, reader);
    }

    /**
     * Makes one move. Raft must accept control entries.
     *
     * @return false if no live message is below {@code target}, or the oldest one is too large to be replicated
     */
    boolean move(final long target) {
        if (stream.length == 0 || stream.oldestIndex >= target) {
            return false;
        }
        final long oldest = oldestMessage.search(stream);
        if (oldest >= target) {
            return false;
        }
        index.readRoot(stream, edge);
        final long rank = edge.totalBefore(OldestMessage.slotOf(oldest, edge, stream.trimmed));
        int level = stream.height;
        long passed = 0;
        while (level > 0 && passed + index.addLevel(stream, level, edge.clear()).total() <= rank) {
            passed += edge.total();
            level--;
        }
        final Pointers list = level == 0 ? stream.newest.list() : edge;
        if (!moveBelow(list, stream.trimmed - passed, oldest, target, 0)) {
            return false;
        }
        index.store(stream, level, list);
        stream.oldestIndex = oldestMessage.search(stream);
        writer.store();
        writer.endBatch();
        return true;
    }

    private boolean moveBelow(
            final Pointers list, final long trimmed, final long oldest, final long target, final int depth) {
        final int slot = OldestMessage.slotOf(oldest, list, trimmed);
        if (list.count(slot) == 1) {
            Invariant.check(
                    list.index(slot) == oldest,
                    "a stream lacks its oldest message (found, oldest)",
                    list.index(slot),
                    oldest);
            return copy(list, slot, target, depth);
        }
        if (depth == path.size()) {
            path.add(new Pointers());
        }
        final Pointers child = path.get(depth).clear().addAll(reader.node(list.index(slot)));
        if (!moveBelow(child, trimmed - list.totalBefore(slot), oldest, target, depth + 1)) {
            return false;
        }
        list.repoint(slot, index.appendNode(child), child.oldest());
        return true;
    }

    /** Reserves the whole batch, and appends the copies. */
    private boolean copy(final Pointers list, final int firstSlot, final long target, final int nodes) {
        final int bytes = read(list, firstSlot, target);
        if (lengths.isEmpty()) {
            return false;
        }
        final int listBytes = index.maxListBytes();
        Invariant.check(
                proposer.reserveControl(
                        lengths.size() + nodes, bytes + nodes * listBytes, listBytes + stream.maxEffectBytes()),
                "Raft refuses a move");
        int offset = 0;
        for (int i = 0; i < lengths.size(); i++) {
            final int length = lengths.getInt(i);
            payload.wrap(writer.message(), offset, length);
            final long copy = proposer.appendReferenced(RecordKind.COPY, payload, length);
            list.repoint(firstSlot + i, copy, copy);
            offset += length;
        }
        return true;
    }

    /** Collects verified payloads, and returns their total length. */
    private int read(final Pointers list, final int firstSlot, final long target) {
        // The limit can be below a stored message, if max-entry-bytes was lowered. No follower would accept that copy.
        int limit = writer.maxMessageBytes();
        int bytes = 0;
        lengths.clear();
        for (int slot = firstSlot;
                slot < list.size() && list.count(slot) == 1 && list.index(slot) < target && bytes < limit;
                slot++) {
            final LogRecord message = reader.message(list.index(slot), true);
            Invariant.check(
                    MessageEntry.ms(message) == list.ms(slot) && MessageEntry.sequence(message) == list.sequence(slot),
                    "a stream points to another message (index, ms)",
                    list.index(slot),
                    list.ms(slot));
            if (message.payloadLength() > limit - bytes) {
                break;
            }
            if (lengths.isEmpty()) {
                writer.chooseBuffer(message.payloadLength());
            }
            writer.message().putBytes(bytes, message.buffer(), LogRecord.HEADER_LENGTH, message.payloadLength());
            lengths.addInt(message.payloadLength());
            bytes += message.payloadLength();
            limit = Math.min(limit, MAX_MOVE_BYTES);
        }
        return bytes;
    }
}
