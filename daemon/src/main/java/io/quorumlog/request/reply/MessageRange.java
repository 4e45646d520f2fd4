package io.quorumlog.request.reply;

import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.Segment;
import io.quorumlog.codec.record.SegmentWriter;
import io.quorumlog.request.ReplyPlan;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.index.MessageCursor;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.stream.index.StreamReader;
import io.quorumlog.stream.index.StreamTree;

/** Writes the messages between two IDs of a stream's snapshot, each as {@code [ID, fields]}. */
public final class MessageRange implements ReplyPlan.Part {
    public static final StreamId LOWEST = new StreamId();
    public static final StreamId HIGHEST = new StreamId().set(StreamId.MAX, StreamId.MAX);

    private static final long NONE = 0;
    private static final int REVERSED = 1;
    private static final int ARRAY = 2;

    private final byte[] snapshot;
    private final StreamId from;
    private final StreamId to;
    private final long most;
    private final boolean isReversed;
    private boolean isArray = true;
    private int elements = 2;

    private boolean isStarted;
    private long nextRank;
    private long left;

    /** The log index of the message that is partly written. The two offsets delimit the rest of it in its record. */
    private long openIndex = NONE;

    private int openOffset;
    private int openEnd;

    /** Both IDs are included, and must not change. */
    public MessageRange(
            final byte[] snapshot, final StreamId from, final StreamId to, final long most, final boolean isReversed) {
        this.snapshot = snapshot;
        this.from = from;
        this.to = to;
        this.most = most;
        this.isReversed = isReversed;
    }

    /** The first or last message of a stream that is not empty, without an array around it. */
    public static MessageRange single(final byte[] snapshot, final boolean isLast) {
        final MessageRange range = new MessageRange(snapshot, LOWEST, HIGHEST, 1, isLast);
        range.isArray = false;
        return range;
    }

    /** A live message, without an array around it. The ID must not change until it is written. */
    static MessageRange single(final byte[] snapshot, final StreamId id, final int elements) {
        final MessageRange range = new MessageRange(snapshot, id, id, 1, false);
        range.elements = elements;
        range.isArray = false;
        return range;
    }

    public ReplyPlan addTo(final ReplyPlan plan) {
        return plan.add(this, ReplyPlan.PART_BYTES + snapshot.length);
    }

    @Override
    public boolean write(final ReplyPlan.Target connection) {
        return write(connection.streams().tree(snapshot), connection);
    }

    /** Continues to write, for a caller that has just restored the snapshot's tree. */
    boolean write(final StreamTree tree, final ReplyPlan.Target connection) {
        final Streams streams = connection.streams();
        if (!isStarted) {
            findRanks(tree);
            isStarted = true;
            if (isArray) {
                connection.replies().arrayHeader((int) left);
            }
        }
        while (!isComplete()) {
            if (openIndex == NONE) {
                writeEntry(tree, connection);
            } else {
                writeFields(streams.reader().message(openIndex, false), false, connection);
            }
            if (connection.output().room() == 0 || !streams.work().mayRead()) {
                break;
            }
        }
        return isComplete();
    }

    @Override
    public void encode(final SegmentWriter out) {
        out.begin(Segment.MESSAGE_RANGE)
                .number(from.ms())
                .number(from.sequence())
                .number(to.ms())
                .number(to.sequence())
                .number(most)
                .number((isReversed ? REVERSED : 0) | (isArray ? ARRAY : 0))
                .bytes(snapshot);
    }

    public static MessageRange decode(final Segment in) {
        final StreamId from = new StreamId().set(in.number(), in.number());
        final StreamId to = new StreamId().set(in.number(), in.number());
        final long most = in.number();
        final long flags = in.number();
        final MessageRange range = new MessageRange(in.bytes(), from, to, most, (flags & REVERSED) != 0);
        range.isArray = (flags & ARRAY) != 0;
        return range;
    }

    private boolean isComplete() {
        return left == 0 && openIndex == NONE;
    }

    @Override
    public int lookAhead(final ReplyPlan.Target connection, final int lookups) {
        final StreamTree tree = connection.streams().tree(snapshot);
        if (!isStarted) {
            findRanks(tree);
        }
        return tree.lookAhead(nextRank, isReversed ? -1 : 1, left, lookups);
    }

    private void findRanks(final StreamTree tree) {
        final long low = from.isZero() ? tree.first() : tree.rankFrom(from);
        final long high = tree.rankAfter(to);
        nextRank = isReversed ? high - 1 : low;
        left = Math.max(0, Math.min(Math.min(most, Integer.MAX_VALUE), high - low));
    }

    /** Writes the next message, and those after it that are in the same pack, until the output is full. */
    private void writeEntry(final StreamTree tree, final ReplyPlan.Target connection) {
        final StreamReader reader = connection.streams().reader();
        final long index = tree.iterate(nextRank);
        final LogRecord entry = reader.message(index, true);
        beginMessage(entry, tree.id(), connection);
        while (left > 0
                && openIndex == NONE
                && tree.isInEntry(nextRank, index)
                && connection.output().room() > 0) {
            tree.iterate(nextRank);
            beginMessage(entry, tree.id(), connection);
        }
    }

    private void beginMessage(final LogRecord entry, final StreamId id, final ReplyPlan.Target connection) {
        final MessageCursor message = connection.streams().reader().cursor();
        message.find(entry, id.ms(), id.sequence());
        openIndex = entry.index();
        openOffset = message.from();
        openEnd = message.to();
        nextRank += isReversed ? -1 : 1;
        left--;
        connection.replies().messageHead(elements, id);
        writeFields(entry, true, connection);
    }

    /**
     * Writes fields until the output is full. A message that takes several calls is verified again before its last
     * piece, so that a damaged one is never completed.
     */
    private void writeFields(final LogRecord message, final boolean isVerified, final ReplyPlan.Target connection) {
        final int end = openEnd;
        for (int room = connection.output().room();
                openOffset < end && room > 0;
                room = connection.output().room()) {
            final int piece = Math.min(end - openOffset, room);
            final LogRecord source = isVerified || openOffset + piece < end
                    ? message
                    : connection.streams().reader().message(openIndex, true);
            connection.replies().bytes(source.buffer(), openOffset, piece);
            openOffset += piece;
        }
        openIndex = openOffset == end ? NONE : openIndex;
    }
}
