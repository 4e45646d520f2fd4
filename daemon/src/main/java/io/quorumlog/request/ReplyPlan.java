package io.quorumlog.request;

import io.quorumlog.codec.record.Segment;
import io.quorumlog.codec.record.SegmentWriter;
import io.quorumlog.log.format.DiskReads;
import io.quorumlog.log.format.ReadPending;
import io.quorumlog.status.ErrorCounts;
import io.quorumlog.stream.Streams;
import io.quorumlog.table.WorkBudget;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A reply that no later change affects: encoded bytes, and between them the parts that are read from the log while it is sent.
 * It holds no messages, so it is small.
 */
public final class ReplyPlan implements ReplyOutput {
    /** An estimate of a part's heap, without its arrays. */
    public static final int PART_BYTES = 160;

    /** Of the consumers, groups or pending messages in one reply, which is made in one step. */
    public static final int MAX_LISTED = 150_000;
    /** Longer text is kept in pieces, so that it is never copied as a whole. */
    private static final int PIECE_BYTES = 64 * 1024;

    private static final int BYTES_PER_STEP = 4;

    /** The connection to which a plan is written. */
    public interface Target {
        Streams streams();

        ReplyOutput output();

        /** They write to that output. */
        Replies replies();
    }

    /** A part of a reply that is read from the log. */
    public interface Part {
        /** Writes at least a piece. The output has room. Returns whether the part is complete. */
        boolean write(Target connection);

        /** Writes one segment for another member, which is no longer than the part's estimated heap. */
        void encode(SegmentWriter out);

        /** Starts the reads for what it writes next, and returns how many lookups that took. */
        default int lookAhead(final Target connection, final int most) {
            return 0;
        }
    }

    private static final class Text implements Part {
        private final byte[] bytes;
        private int written;

        Text(final byte[] bytes) {
            this.bytes = bytes;
        }

        @Override
        public boolean write(final Target connection) {
            final ReplyOutput output = connection.output();
            final int piece = Math.min(bytes.length - written, output.room());
            output.claim(piece).putBytes(output.claimedOffset(), bytes, written, piece);
            output.commit(piece);
            written += piece;
            return written == bytes.length;
        }

        @Override
        public void encode(final SegmentWriter out) {
            out.begin(Segment.TEXT).bytes(bytes);
        }
    }

    /** Appends to this plan. */
    public final Replies replies;

    private final WorkBudget work;
    private final int maxBytes;
    private long neededFrom;
    private final UnsafeBuffer text = new UnsafeBuffer(new byte[64]);
    private final List<Part> parts = new ArrayList<>();

    private int length;
    private int partBytes;
    private int listed;
    private boolean readsLog;
    private int writtenParts;

    /** @param maxBytes of the heap that all replies in progress may take */
    public ReplyPlan(final Streams streams, final int maxBytes, final ErrorCounts errors, final boolean isResp3) {
        work = streams.work();
        neededFrom = Math.max(1, streams.neededFrom());
        this.maxBytes = maxBytes;
        replies = new Replies(this, errors);
        replies.speakResp3(isResp3);
    }

    public int maxBytes() {
        return maxBytes;
    }

    public ReplyPlan add(final Part part, final int heapBytes) {
        endText();
        parts.add(part);
        readsLog = true;
        partBytes += heapBytes;
        return this;
    }

    private void endText() {
        if (length > 0) {
            parts.add(new Text(Arrays.copyOf(text.byteArray(), length)));
            partBytes += length;
            length = 0;
        }
    }

    /** Counts further bytes toward the limits on replies. */
    public ReplyPlan charge(final int bytes) {
        partBytes += bytes;
        return this;
    }

    public ReplyPlan addAll(final ReplyPlan other) {
        if (!other.parts.isEmpty()) {
            endText();
            parts.addAll(other.parts);
        }
        partBytes += other.partBytes;
        listed = Math.max(listed, other.listed);
        readsLog |= other.readsLog;
        neededFrom = Math.min(neededFrom, other.neededFrom);
        claim(other.length).putBytes(length, other.text, 0, other.length);
        commit(other.length);
        return this;
    }

    /** A loop that lists rows must stop when this is false, and then return {@link #asListing}. */
    public boolean mayContinue() {
        return expect(1);
    }

    /** The same for several rows at once. */
    public boolean expect(final long rows) {
        listed = (int) Math.min(MAX_LISTED + 1, listed + rows);
        return isWithinLimits();
    }

    public boolean isWithinLimits() {
        return listed <= MAX_LISTED && !isOverfull();
    }

    /** Makes this the result, or else an error if it has reached a limit. */
    public Result asListing(final Result result) {
        work.addSteps(bytes() / BYTES_PER_STEP);
        return !isWithinLimits()
                ? result.error(CommandError.limit("ERR the reply would exceed "
                        + (isOverfull() ? maxBytes / RequestLimits.MIB + " MiB" : MAX_LISTED + " entries")
                        + "; ask for fewer entries, or delete unused groups and consumers"))
                : result.plan(this);
    }

    /** An estimate of its heap after {@link #compact}. */
    public int bytes() {
        return length + partBytes;
    }

    public boolean readsLog() {
        return readsLog;
    }

    /** None of its messages is below this log index. */
    public long neededFrom() {
        return neededFrom;
    }

    /** For a plan that another member has made. */
    public ReplyPlan neededFrom(final long index) {
        neededFrom = index;
        return this;
    }

    /** All its text and other parts, in order. */
    public List<Part> pieces() {
        endText();
        return parts;
    }

    /** Writes a reply without messages at once, whatever is queued already. */
    public void writeText(final Replies target) {
        for (final Part part : pieces()) {
            final byte[] bytes = ((Text) part).bytes;
            for (int done = 0; done < bytes.length; done += MAX_CLAIM_BYTES) {
                target.bytes(new UnsafeBuffer(bytes), done, Math.min(MAX_CLAIM_BYTES, bytes.length - done));
            }
        }
    }

    /** Frees the spare room, and returns the encoded bytes of a short reply without messages. */
    public byte[] compact() {
        text.wrap(Arrays.copyOf(text.byteArray(), length));
        return text.byteArray();
    }

    /**
     * Writes until the output is full or the iteration's disk reads are used up. If there is room, it always makes progress,
     * so that other readers can't starve it. Returns whether the reply is complete.
     */
    public boolean write(final Target connection, final DiskReads reads) {
        endText();
        while (writtenParts < parts.size() && connection.output().room() > 0) {
            final Part part = parts.get(writtenParts);
            try {
                writtenParts += part.write(connection) ? 1 : 0;
            } catch (ReadPending e) {
                lookAhead(connection, reads);
                throw e;
            }
            if (!work.mayRead() && !(part instanceof Text)) {
                break;
            }
        }
        return writtenParts == parts.size();
    }

    private void lookAhead(final Target connection, final DiskReads reads) {
        int left = DiskReads.LOOK_AHEAD;
        for (int i = writtenParts; i < parts.size() && left > 0 && reads.mayLookAhead(); i++) {
            try {
                left -= Math.max(1, parts.get(i).lookAhead(connection, left));
            } catch (ReadPending e) {
                left--;
            }
        }
    }

    @Override
    public MutableDirectBuffer claim(final int claimed) {
        if (length >= PIECE_BYTES) {
            endText();
        }
        if (length + claimed > text.capacity()) {
            text.wrap(Arrays.copyOf(text.byteArray(), length + Math.max(claimed, length / 2)));
        }
        return text;
    }

    @Override
    public int claimedOffset() {
        return length;
    }

    @Override
    public void commit(final int written) {
        length += written;
    }

    @Override
    public int room() {
        return MAX_CLAIM_BYTES;
    }

    @Override
    public boolean isOverfull() {
        return bytes() > maxBytes - 16 * 1024;
    }

    @Override
    public void onSessionReady() {
        // No session writes here.
    }
}
