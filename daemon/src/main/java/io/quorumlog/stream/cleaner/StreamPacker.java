package io.quorumlog.stream.cleaner;

import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.log.format.DamagedLogException;
import io.quorumlog.log.format.ReadPending;
import io.quorumlog.stream.StreamWriter;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.index.OldestMessage;
import io.quorumlog.stream.index.Pointers;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.stream.index.StreamIndex;
import io.quorumlog.stream.index.StreamReader;
import io.quorumlog.stream.index.StreamRow;
import io.quorumlog.table.Proposer;
import io.quorumlog.table.WorkBudget;

/**
 * Copies the selected stream's scattered messages into packs, one {@link MoveBatch} at a time. It visits the index in the order
 * of IDs, and the stream's row records how far it has come, so no message is gathered twice.
 */
final class StreamPacker {
    /** Why a step has ended. */
    enum Progress {
        /** Nothing is left to gather until the stream gets further messages. */
        DONE,
        /** The next messages are too young. */
        WAITING,
        /** The batch or the iteration is full. */
        UNFINISHED,
        /** It has started to read from the disk. */
        READING
    }

    private final ReplicaLog log;
    private final StreamReader reader;
    private final WorkBudget work;
    private final StreamRow stream;
    private final StreamIndex index;
    private final StreamWriter writer;
    private final MoveBatch batch;
    private final PackWriter pack;
    private final DamageGuard damage;
    private final Pointers edge = new Pointers();

    /** Two messages that are at most this many entries apart take one read. */
    private final int nearEntries;

    /** A pack must save this many reads. */
    private final int leastGaps;

    /** The last ID that needs no gathering. It may be ahead of the row's, while the stream with this number is unfinished. */
    private final StreamId position = new StreamId();

    private long unfinishedNumber;
    private boolean hasRead;
    private boolean mayBeInNode;
    private long youngFrom;
    private Progress progress = Progress.DONE;
    private long messages;

    StreamPacker(
            final ReplicaLog log,
            final Proposer proposer,
            final Streams streams,
            final WorkBudget work,
            final int fanOut,
            final DamageGuard damage) {
        this.damage = damage;
        this.log = log;
        this.work = work;
        reader = new StreamReader(log, proposer, work, 1);
        stream = streams.row();
        index = streams.index();
        writer = streams.writer();
        batch = new MoveBatch(log, proposer, streams, new OldestMessage(index, reader));
        pack = new PackWriter(proposer, stream);
        nearEntries = fanOut;
        leastGaps = Math.max(1, fanOut / 5);
    }

    /** How many it has gathered so far. */
    long messages() {
        return messages;
    }

    /** To be called before a pass, because another leader may have replaced what the last one has seen. */
    void forgetPosition() {
        unfinishedNumber = 0;
    }

    /**
     * Appends at most one batch. Raft must accept proposals.
     *
     * @param firstYoung messages from this log index on are left alone
     * @param isIdle whether no stream has a young message
     */
    Progress step(final long firstYoung, final boolean isIdle) {
        if (stream.length < 2 || stream.oldestIndex >= firstYoung || stream.gatheredId.compare(stream.lastId) >= 0) {
            return Progress.DONE;
        }
        if (stream.number != unfinishedNumber || position.compare(stream.lastId) > 0) {
            position.set(stream.gatheredId);
            hasRead = false;
        }
        youngFrom = firstYoung;
        mayBeInNode = !position.isZero();
        progress = Progress.DONE;
        long trimmed = stream.trimmed;
        for (int level = stream.height; level > 0 && progress == Progress.DONE; level--) {
            index.addLevel(stream, level, edge.clear());
            if (edge.size() > 0 && fits(batch.takeList()) && visit(edge, trimmed, 0)) {
                index.store(stream, level, edge);
            }
            trimmed -= edge.total();
        }
        if (progress == Progress.DONE) {
            visitNewest(stream.newest.list(), trimmed, isIdle);
        }
        finishStep();
        return progress;
    }

    private boolean fits(final boolean hasRoom) {
        progress = hasRoom ? progress : Progress.UNFINISHED;
        return hasRoom;
    }

    private void finishStep() {
        final boolean isOver = progress == Progress.DONE || progress == Progress.WAITING;
        unfinishedNumber = isOver ? 0 : stream.number;
        if (batch.isOpen()) {
            stream.gatheredId.set(position);
            batch.close();
        } else if (isOver && hasRead && position.compare(stream.gatheredId) > 0 && writer.reserveChange()) {
            // Later passes need not read the same entries.
            stream.gatheredId.set(position);
            writer.store();
            writer.endBatch();
        }
    }

    /** Returns whether the list has changed. */
    private boolean visit(final Pointers list, final long trimmed, final int depth) {
        boolean hasChanged = false;
        int slot = firstOpenSlot(list, trimmed);
        while (slot < list.size() && progress == Progress.DONE) {
            int end = slot + 1;
            while (list.count(slot) == 1 && end < list.size() && list.count(end) == 1) {
                end++;
            }
            hasChanged |= list.count(slot) == 1
                    ? visitMessages(list, slot, end, depth)
                    : visitNode(list, slot, trimmed - list.totalBefore(slot), depth);
            if (progress == Progress.DONE) {
                position.set(list.ms(end - 1), list.sequence(end - 1));
                mayBeInNode = false;
                fits(work.mayRead());
            }
            slot = end;
        }
        return hasChanged;
    }

    /** The first pointer with a live message after the position. */
    private int firstOpenSlot(final Pointers list, final long trimmed) {
        int slot = 0;
        for (long rest = trimmed; slot < list.size(); slot++) {
            rest -= list.count(slot);
            if (rest < 0 && position.compare(list.ms(slot), list.sequence(slot)) < 0) {
                break;
            }
        }
        return slot;
    }

    private boolean visitNode(final Pointers list, final int slot, final long trimmed, final int depth) {
        // A node whose first messages are gathered already can look dense although the others are not.
        if (!mayBeInNode && list.index(slot) - list.oldest(slot) <= nearEntries * list.count(slot)) {
            return false;
        }
        if (list.oldest(slot) >= youngFrom) {
            progress = Progress.WAITING;
            return false;
        }
        if (!fits(batch.takeList())) {
            return false;
        }
        final Pointers child;
        try {
            child = batch.copyOf(reader.node(list.index(slot)), depth);
        } catch (ReadPending e) {
            lookAhead(list, slot + 1, list.size());
            return false;
        } catch (DamagedLogException e) {
            damage.skip(e);
            return false;
        }
        hasRead = true;
        if (!visit(child, trimmed, depth + 1)) {
            return false;
        }
        list.repoint(slot, index.appendNode(child), child.oldest());
        return true;
    }

    /** The newest messages wait until their stream has paused for longer than they took, because fuller packs read faster. */
    private void visitNewest(final Pointers list, final long trimmed, final boolean isIdle) {
        final int from = firstOpenSlot(list, trimmed);
        final int last = list.size() - 1;
        if (!isScattered(list, from, list.size())) {
            return;
        }
        if (!isIdle && log.lastIndex() - list.index(last) < list.index(last) - list.index(from)) {
            progress = Progress.WAITING;
            return;
        }
        hasRead = true;
        visitMessages(list, from, list.size(), 0);
        if (progress == Progress.DONE) {
            position.set(list.ms(last), list.sequence(last));
        }
    }

    private boolean isScattered(final Pointers list, final int from, final int to) {
        int gaps = 0;
        for (int slot = from + 1; slot < to; slot++) {
            gaps += Math.abs(list.index(slot) - list.index(slot - 1)) > nearEntries ? 1 : 0;
        }
        return gaps >= leastGaps;
    }

    /** Packs adjacent pointers to messages, if those are scattered. Returns whether it has. */
    private boolean visitMessages(final Pointers list, final int from, final int to, final int depth) {
        if (!isScattered(list, from, to)) {
            return false;
        }
        if (list.index(to - 1) >= youngFrom) {
            progress = Progress.WAITING;
            return false;
        }
        if (!collect(list, from, to)
                || pack.messages() < 2
                || !fits(batch.take(LogRecord.HEADER_LENGTH + pack.payloadLength()))) {
            return false;
        }
        if (!batch.isOpen()) {
            batch.open(pack.payloadLength(), depth);
        }
        messages += pack.messages();
        pack.append(list);
        return true;
    }

    /** Leaves out large or damaged messages, and those that compaction has packed. Returns false if it needs the disk. */
    private boolean collect(final Pointers list, final int from, final int to) {
        pack.clear();
        for (int slot = from; slot < to; slot++) {
            final LogRecord entry;
            try {
                entry = reader.messageUpTo(list.index(slot), pack.maxMessageLength());
            } catch (ReadPending e) {
                lookAhead(list, slot + 1, to);
                return false;
            } catch (DamagedLogException e) {
                damage.skip(e);
                continue;
            }
            if (entry != null && entry.kind() != RecordKind.PACK) {
                reader.cursor().find(entry, list.ms(slot), list.sequence(slot));
                pack.add(entry, reader.cursor(), slot);
            }
        }
        return true;
    }

    private void lookAhead(final Pointers list, final int from, final int to) {
        progress = Progress.READING;
        for (int slot = from; slot < to; slot++) {
            reader.lookAhead(list.index(slot));
        }
    }
}
