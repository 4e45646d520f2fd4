package io.quorumlog.stream.cleaner;

import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.MessageEntry;
import io.quorumlog.codec.record.PlainRun;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.log.format.DamagedLogException;
import io.quorumlog.log.format.ReadPending;
import io.quorumlog.raft.Invariant;
import io.quorumlog.stream.StreamWriter;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.index.MessageCursor;
import io.quorumlog.stream.index.OldestMessage;
import io.quorumlog.stream.index.Pointers;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.stream.index.StreamIndex;
import io.quorumlog.stream.index.StreamReader;
import io.quorumlog.stream.index.StreamRow;
import io.quorumlog.table.Proposer;

/**
 * Moves the selected stream's oldest message to the end of the log, with the old messages that follow it.
 * A move is one atomic batch: the copies, new nodes for the path to them, and the rows. It changes only log indexes, and
 * keeps no state from one call to the next, so no command or leader change can come between its parts.
 */
final class MessageMover {

    private static final int MAX_MOVE_READS = 64;

    private final Proposer proposer;
    private final StreamReader reader;
    private final StreamRow stream;
    private final StreamIndex index;
    private final StreamWriter writer;
    private final OldestMessage oldestMessage;
    private final Pointers edge = new Pointers();
    private final ReplicaLog log;

    private final MoveBatch batch;
    private final PackWriter pack;

    private long lastRead;

    /** The message that a move is reading, or zero. After damage, it is the one that an operator must delete. */
    final StreamId reading = new StreamId();

    MessageMover(final ReplicaLog log, final Proposer proposer, final Streams streams, final StreamReader reader) {
        this.log = log;
        this.proposer = proposer;
        this.reader = reader;
        stream = streams.row();
        index = streams.index();
        writer = streams.writer();
        oldestMessage = new OldestMessage(index, reader);
        batch = new MoveBatch(log, proposer, streams, oldestMessage);
        pack = new PackWriter(proposer, stream);
    }

    /**
     * Makes one move. Raft must accept control entries.
     *
     * @return false if no live message is below {@code target}, or the oldest one is too large to be replicated
     */
    boolean move(final long target) {
        reading.set(0, 0);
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
        batch.close();
        return true;
    }

    /** Returns whether anything has moved. Each node is written once, after all its messages that fit the batch. */
    private boolean moveBelow(
            final Pointers list, final long trimmed, final long oldest, final long target, final int depth) {
        boolean hasMoved = false;
        for (int slot = batch.isOpen() ? 0 : OldestMessage.slotOf(oldest, list, trimmed); slot < list.size(); slot++) {
            // The limit on reads splits no pack.
            if (batch.isFull()
                    || (batch.isOpen() && pack.messages() == 0 && log.reader().diskReads() >= lastRead)) {
                break;
            }
            if (!batch.isOpen() && list.count(slot) == 1) {
                Invariant.check(
                        list.index(slot) == oldest,
                        "a stream lacks its oldest message (found, oldest)",
                        list.index(slot),
                        oldest);
            }
            if (!batch.isOpen() || list.oldest(slot) < target) {
                try {
                    hasMoved |= list.count(slot) == 1
                            ? copy(list, slot, depth)
                            : moveChild(list, slot, trimmed, oldest, target, depth);
                } catch (ReadPending | DamagedLogException e) {
                    lookAhead(list, slot + 1, target);
                    if (!batch.isOpen()) {
                        throw e;
                    }
                    batch.fill();
                }
            }
            if (!batch.isOpen()) {
                return false;
            }
        }
        pack.append(list);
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
        pack.append(list);
        if (!batch.takeList()) {
            return false;
        }
        final Pointers child = batch.copyOf(reader.node(list.index(slot)), depth);
        if (!moveBelow(child, trimmed - list.totalBefore(slot), oldest, target, depth + 1)) {
            return false;
        }
        list.repoint(slot, index.appendNode(child), child.oldest());
        return true;
    }

    private boolean copy(final Pointers list, final int slot, final int depth) {
        reading.set(list.ms(slot), list.sequence(slot));
        final LogRecord entry = reader.message(list.index(slot), true);
        final MessageCursor message = reader.cursor();
        message.find(entry, list.ms(slot), list.sequence(slot));
        if (message.length() <= PackWriter.MAX_FIELDS_BYTES && !stream.holdsRuns()) {
            final int bytes = pack.bytesFor(message);
            if (!batch.take(bytes)) {
                return false;
            }
            pack.add(entry, message, slot);
            open(bytes, depth);
            return true;
        }
        // The limit can be below a stored message, if max-entry-bytes was lowered. No follower would accept that copy.
        if ((entry.payloadLength() > writer.maxCopyBytes() && !stream.holdsRuns()) || !batch.take(entry.length())) {
            batch.fill();
            return false;
        }
        writer.chooseBuffer(entry.payloadLength());
        // The deleted records of the first run must not survive an erasure.
        final int length = stream.holdsRuns()
                ? PlainRun.copyFrom(log.plainTrimPoint(), entry, writer.message())
                : copyMessage(entry);
        open(length, depth);
        final long copy = proposer.appendReferenced(RecordKind.COPY, writer.message(), length);
        list.repoint(slot, copy, copy);
        return true;
    }

    private int copyMessage(final LogRecord entry) {
        writer.message().putBytes(0, entry.buffer(), LogRecord.HEADER_LENGTH, entry.payloadLength());
        // A copy implies no change of the row.
        MessageEntry.encodeHeader(writer.message(), reading.ms(), reading.sequence(), stream.nameLength());
        return entry.payloadLength();
    }

    private void open(final int length, final int nodes) {
        if (!batch.isOpen()) {
            batch.open(length, nodes);
            lastRead = log.reader().diskReads() + MAX_MOVE_READS;
        }
    }
}
