package io.quorumlog.stream.cleaner;

import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.MessageEntry;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.log.format.ReadPending;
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

/**
 * Moves the selected stream's oldest message to the end of the log, with the old messages that follow it.
 * A move is one atomic batch: the copies, new nodes for the path to them, and the rows. It changes only log indexes, and
 * keeps no state from one call to the next, so no command or leader change can come between its parts.
 */
final class MessageMover {
    /** The entries of one move, unless a single message is larger. */
    private static final int MAX_MOVE_BYTES = StreamWriter.SMALL_MESSAGE_BYTES;

    private static final int MAX_MOVE_READS = 64;

    private final Proposer proposer;
    private final StreamReader reader;
    private final StreamRow stream;
    private final StreamIndex index;
    private final StreamWriter writer;
    private final OldestMessage oldestMessage;
    private final Pointers edge = new Pointers();
    private final ReplicaLog log;

    /** Copies of the nodes on the path. */
    private final List<Pointers> path = new ArrayList<>();

    private boolean isReserved;
    /** What the batch has left for further copies and their nodes. */
    private int room;

    private long lastRead;

    MessageMover(final ReplicaLog log, final Proposer proposer, final Streams streams, final StreamReader reader) {
        this.log = log;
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
        isReserved = false;
        if (!moveBelow(list, stream.trimmed - passed, oldest, target, 0)) {
            return false;
        }
        index.store(stream, level, list);
        try {
            stream.oldestIndex = oldestMessage.search(stream);
        } catch (ReadPending e) {
            stream.oldestIndex = StreamRow.UNKNOWN;
        }
        writer.store();
        writer.endBatch();
        return true;
    }

    /** Returns whether anything has moved. Each node is written once, after all its messages that fit the batch. */
    private boolean moveBelow(
            final Pointers list, final long trimmed, final long oldest, final long target, final int depth) {
        boolean hasMoved = false;
        for (int slot = isReserved ? 0 : OldestMessage.slotOf(oldest, list, trimmed); slot < list.size(); slot++) {
            if (isReserved && (room <= 0 || log.reader().diskReads() >= lastRead)) {
                break;
            }
            if (!isReserved && list.count(slot) == 1) {
                Invariant.check(
                        list.index(slot) == oldest,
                        "a stream lacks its oldest message (found, oldest)",
                        list.index(slot),
                        oldest);
            }
            if (!isReserved || list.oldest(slot) < target) {
                try {
                    hasMoved |= list.count(slot) == 1
                            ? copy(list, slot, depth)
                            : moveChild(list, slot, trimmed, oldest, target, depth);
                } catch (ReadPending e) {
                    lookAhead(list, slot + 1, target);
                    if (!isReserved) {
                        throw e;
                    }
                    room = 0; // The move ends with what it has.
                }
            }
            if (!isReserved) {
                return false;
            }
        }
        return hasMoved;
    }

    private void lookAhead(final Pointers list, final int from, final long target) {
        for (int slot = from; slot < list.size(); slot++) {
            if (list.oldest(slot) < target) {
                reader.lookAhead(list.index(slot));
            }
        }
    }

    private boolean moveChild(
            final Pointers list,
            final int slot,
            final long trimmed,
            final long oldest,
            final long target,
            final int depth) {
        if (depth == path.size()) {
            path.add(new Pointers());
        }
        room -= LogRecord.HEADER_LENGTH + index.maxListBytes();
        final Pointers child = path.get(depth).clear().addAll(reader.node(list.index(slot)));
        if (!moveBelow(child, trimmed - list.totalBefore(slot), oldest, target, depth + 1)) {
            return false;
        }
        list.repoint(slot, index.appendNode(child), child.oldest());
        return true;
    }

    private boolean copy(final Pointers list, final int slot, final int depth) {
        final LogRecord message = reader.message(list.index(slot), true);
        Invariant.check(
                MessageEntry.ms(message) == list.ms(slot) && MessageEntry.sequence(message) == list.sequence(slot),
                "a stream points to another message (index, ms)",
                list.index(slot),
                list.ms(slot));
        final int length = message.payloadLength();
        // The limit can be below a stored message, if max-entry-bytes was lowered. No follower would accept that copy.
        if (length > writer.maxMessageBytes() || (isReserved && message.length() > room)) {
            room = 0;
            return false;
        }
        room -= message.length();
        writer.chooseBuffer(length);
        writer.message().putBytes(0, message.buffer(), LogRecord.HEADER_LENGTH, length);
        if (!isReserved) {
            reserve(length, depth);
        }
        final long copy = proposer.appendReferenced(RecordKind.COPY, writer.message(), length);
        list.repoint(slot, copy, copy);
        return true;
    }

    /** Reserves the whole batch: the first message with its path and rows, and the {@link #room} that the file has. */
    private void reserve(final int length, final int nodes) {
        final int payloadBytes = length + nodes * index.maxListBytes();
        final int effectBytes = index.maxListBytes() + stream.maxEffectBytes();
        room = Math.max(0, MAX_MOVE_BYTES - length);
        while (room > 0 && !log.fitsBatch((nodes + 3) * LogRecord.HEADER_LENGTH + payloadBytes + effectBytes + room)) {
            room /= 2;
        }
        Invariant.check(proposer.reserveControl(1 + nodes, payloadBytes + room, effectBytes), "Raft refuses a move");
        isReserved = true;
        lastRead = log.reader().diskReads() + MAX_MOVE_READS;
    }
}
