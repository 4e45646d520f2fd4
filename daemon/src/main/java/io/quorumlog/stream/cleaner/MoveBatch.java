package io.quorumlog.stream.cleaner;

import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.log.format.DamagedLogException;
import io.quorumlog.log.format.ReadPending;
import io.quorumlog.raft.Invariant;
import io.quorumlog.stream.StreamWriter;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.index.OldestMessage;
import io.quorumlog.stream.index.Pointers;
import io.quorumlog.stream.index.StreamRow;
import io.quorumlog.table.Proposer;
import java.util.ArrayList;
import java.util.List;

/** The atomic batch in which messages of the selected stream get new log indexes: their copies, new nodes, and the rows. */
final class MoveBatch {
    /** The entries of one batch, unless a single message is larger. */
    private static final int MAX_BYTES = StreamWriter.SMALL_MESSAGE_BYTES;

    private final ReplicaLog log;
    private final Proposer proposer;
    private final Streams streams;
    private final OldestMessage oldestMessage;

    /** Copies of the nodes on the path. */
    private final List<Pointers> path = new ArrayList<>();

    private boolean isOpen;

    /** What is left for further copies and their nodes. */
    private int room;

    MoveBatch(final ReplicaLog log, final Proposer proposer, final Streams streams, final OldestMessage oldestMessage) {
        this.log = log;
        this.proposer = proposer;
        this.streams = streams;
        this.oldestMessage = oldestMessage;
    }

    boolean isOpen() {
        return isOpen;
    }

    boolean isFull() {
        return isOpen && room <= 0;
    }

    /**
     * Reserves the whole batch: the first payload with its path and rows, and as much further room as the file has. Raft must
     * accept control entries.
     */
    void open(final int length, final int nodes) {
        final int listBytes = streams.index().maxListBytes();
        final int payloadBytes = length + nodes * listBytes;
        final int effectBytes = listBytes + streams.row().maxEffectBytes();
        room = Math.max(0, MAX_BYTES - length);
        while (room > 0 && !log.fitsBatch((nodes + 3) * LogRecord.HEADER_LENGTH + payloadBytes + effectBytes + room)) {
            room /= 2;
        }
        Invariant.check(proposer.reserveControl(1 + nodes, payloadBytes + room, effectBytes), "Raft refuses a move");
        isOpen = true;
    }

    /** Takes room for further bytes if the batch is open. Returns false, and is full from then on, if it lacks that room. */
    boolean take(final int bytes) {
        final boolean fits = !isOpen || bytes <= room;
        room = fits && isOpen ? room - bytes : 0;
        return fits;
    }

    /** Takes room for a node or a level. */
    boolean takeList() {
        return take(LogRecord.HEADER_LENGTH + streams.index().maxListBytes());
    }

    /** Ends it with what it has. */
    void fill() {
        room = 0;
    }

    /** A copy of a node that the caller may change, until it asks for another one at this depth. */
    Pointers copyOf(final Pointers node, final int depth) {
        if (depth == path.size()) {
            path.add(new Pointers());
        }
        return path.get(depth).clear().addAll(node);
    }

    /** Appends the stream's row, which ends the batch. */
    void close() {
        isOpen = false;
        final StreamRow stream = streams.row();
        try {
            stream.oldestIndex = oldestMessage.search(stream);
        } catch (ReadPending | DamagedLogException e) {
            stream.oldestIndex = StreamRow.UNKNOWN;
        }
        streams.writer().store();
        streams.writer().endBatch();
    }
}
