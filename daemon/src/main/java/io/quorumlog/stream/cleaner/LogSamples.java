package io.quorumlog.stream.cleaner;

import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.MessageEntry;
import io.quorumlog.codec.record.PlainRun;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.codec.record.TableEntry;
import io.quorumlog.log.EntryCursor;
import io.quorumlog.log.LogOffsets;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.log.format.DamagedLogException;
import io.quorumlog.log.format.ReadPending;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.index.MessageCursor;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.stream.index.StreamIndex;
import io.quorumlog.stream.index.StreamReader;
import io.quorumlog.stream.index.StreamRow;
import io.quorumlog.stream.index.StreamTree;
import io.quorumlog.table.Proposer;
import io.quorumlog.table.ReplicatedTable;
import io.quorumlog.table.RowMap;
import io.quorumlog.table.WorkBudget;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Estimates where the log is live. It samples the committed log at even distances in bytes, and keeps checking whether the sampled
 * messages are still in their streams. So it needs no counters in the format, and no mix of message sizes can mislead it. A wrong
 * estimate costs only time or space.
 */
public final class LogSamples {
    private static final int SAMPLES = 512;
    private static final int LEAST_SPACING_BYTES = 256;

    /** An entry in the page cache costs no disk read, but its checksum still takes time. */
    private static final int MAX_SLICE_BYTES = 8 << 20;

    /** Of a move's entries after its last copy. */
    private static final int MAX_PATH_ENTRIES = 16;

    private static final class Sample {
        final UnsafeBuffer name = new UnsafeBuffer(new byte[MessageEntry.MAX_NAME_LENGTH]);
        final StreamId id = new StreamId();
        int nameLength;
        long index;
        /** How much of the log it stands for. */
        long bytes;

        byte kind;
        boolean isRun;
        boolean isLive;

        // The pointer of the table under which the last search has found it, and its position there. 0 if there was
        // none.
        long rootIndex;
        long rankInRoot;

        void copyEntry(final Sample other) {
            index = other.index;
            kind = other.kind;
            isRun = other.isRun;
            isLive = RecordKind.holdsMessages(kind);
            rootIndex = 0;
            id.set(other.id);
            nameLength = other.nameLength;
            name.putBytes(0, other.name, 0, nameLength);
        }
    }

    private final ReplicaLog log;
    private final Streams streams;
    private final RowMap rows;
    private final WorkBudget work;
    private final StreamTree tree;
    private final MessageCursor message = new MessageCursor();
    private final EntryCursor cursor = new EntryCursor(1);
    /** In the order of the log. */
    private final List<Sample> samples = new ArrayList<>();

    private final ArrayDeque<Sample> unused = new ArrayDeque<>();
    private long sampledTo;
    private long taken;
    private long term;
    private int checked;

    /** The number of the stream whose root this slice has decoded last; 0 if there is none. */
    private long decodedStream;

    private long checkedVersion;

    public LogSamples(
            final ReplicaLog log, final ReplicatedTable table, final Proposer proposer, final Streams streams) {
        this.log = log;
        this.streams = streams;
        rows = table.rows();
        work = new WorkBudget(table.rows(), table.limits().streamSeeks());
        tree = new StreamTree(new StreamReader(log, proposer, work, 0));
    }

    /** Starts to check the live samples again, if anything has changed. */
    public void recheck() {
        if (checked >= samples.size() && checkedVersion != streams.version()) {
            checked = 0;
            checkedVersion = streams.version();
        }
    }

    /** Does a slice of the work that is due. The table must be ready. Returns false if there is more. */
    public boolean update(final long commitIndex) {
        work.onIteration();
        while (!samples.isEmpty() && samples.get(0).index <= log.baseIndex()) {
            remove(0);
        }
        if (commitIndex > log.baseIndex() && log.termAt(commitIndex) != term) {
            // The new leader may have replaced deletions.
            term = log.termAt(commitIndex);
            for (final Sample sample : samples) {
                sample.isLive = RecordKind.holdsMessages(sample.kind);
                sample.rootIndex = 0;
            }
            checked = 0;
        }
        final LogOffsets offsets = log.offsets();
        sampledTo = samples.isEmpty() ? offsets.start() : sampledTo;
        final long spacing = Math.max(LEAST_SPACING_BYTES, (offsets.end() - offsets.start()) / SAMPLES);
        final long committed = commitIndex > log.baseIndex() ? offsets.near(commitIndex + 1) : 0;
        final long sliceEnd = log.reader().verifiedBytes() + MAX_SLICE_BYTES;
        while (work.mayRead() && log.reader().verifiedBytes() < sliceEnd && sampledTo + spacing <= committed) {
            add(spacing);
        }
        decodedStream = 0;
        for (; work.mayRead() && checked < samples.size(); checked++) {
            final Sample sample = samples.get(checked);
            sample.isLive = sample.isLive && isLive(sample);
        }
        return work.mayRead() && sampledTo + spacing > committed;
    }

    private void add(final long spacing) {
        if (samples.size() == 2 * SAMPLES) {
            mergeSmallest();
        }
        final Sample sample = unused.isEmpty() ? new Sample() : unused.removeLast();
        final long reads = log.reader().diskReads();
        try {
            // A fixed position could always hit the same kind of entry.
            final long index = log.offsets().indexAt(sampledTo + nextRandom(spacing));
            final Sample last = samples.isEmpty() ? null : samples.get(samples.size() - 1);
            // Hundreds of samples can fall into one large entry. Only in a pack can they find different messages.
            if (last != null && last.index == index && last.kind != RecordKind.PACK) {
                sample.copyEntry(last);
            } else {
                read(sample, index);
            }
            sample.bytes = spacing;
            samples.add(sample);
        } catch (ReadPending e) {
            unused.add(sample);
            taken--; // The same entry is tried again.
            throw e;
        } catch (DamagedLogException e) {
            unused.add(sample); // Those who need the entry report the damage.
        }
        sampledTo += spacing;
        work.addReads(log.reader().diskReads() - reads);
    }

    /** Nodes, and a move's rows, count as the message before them, because moving that would write them again. */
    private void read(final Sample sample, final long index) {
        sample.index = index;
        sample.rootIndex = 0;
        sample.kind = RecordKind.TABLE;
        sample.isLive = false;
        sample.isRun = false;
        boolean isNode = true;
        for (long at = index; at > Math.max(log.baseIndex(), index - MAX_PATH_ENTRIES); at--) {
            cursor.seek(at);
            final LogRecord entry = log.reader().next(cursor);
            final byte kind = entry.kind();
            if (at < index
                    && (!entry.hasMore()
                            || !(RecordKind.isCopy(kind)
                                    || kind == RecordKind.NODE
                                    || (isNode && kind == RecordKind.MESSAGE)))) {
                return;
            }
            isNode &= kind == RecordKind.NODE;
            if (kind != RecordKind.NODE && kind != RecordKind.TABLE) {
                sample.index = at;
                sample.kind = kind;
                sample.isLive = RecordKind.holdsMessages(kind);
                sample.isRun = sample.isLive && PlainRun.isRun(entry);
                if (sample.isLive) {
                    sample.id.set(anyMessage(entry));
                    sample.nameLength = MessageEntry.nameLength(entry);
                    sample.name.putBytes(
                            0, entry.buffer(), LogRecord.HEADER_LENGTH + MessageEntry.NAME_OFFSET, sample.nameLength);
                }
                return;
            }
        }
    }

    /** Each message of a pack has the chance that its size gives it. */
    private StreamId anyMessage(final LogRecord entry) {
        message.first(entry);
        final long offset =
                entry.kind() == RecordKind.PACK ? message.from() + nextRandom(entry.length() - message.from()) : 0;
        while (message.to() <= offset) {
            message.next(entry);
        }
        return message.id();
    }

    private boolean isLive(final Sample sample) {
        if (sample.isRun) {
            streams.selectRuns();
        } else {
            streams.find(sample.name, 0, sample.nameLength);
        }
        final StreamRow stream = streams.row();
        if (stream.number == 0 || stream.oldestIndex > sample.index) {
            return false;
        }
        if (stream.number != decodedStream) {
            streams.index().readRoot(stream, tree.root);
            decodedStream = stream.number;
        }
        final int slot = tree.root.slotFrom(sample.id);
        if (slot == tree.root.size()) {
            return false;
        }
        final long before = tree.root.totalBefore(slot);
        // Nodes never change, so only a trim can have removed it.
        if (tree.root.count(slot) > 1 && tree.root.index(slot) == sample.rootIndex) {
            return before + sample.rankInRoot >= stream.trimmed;
        }
        try {
            final long rank = tree.withTrimmed(stream.trimmed).rankFrom(sample.id);
            final boolean isFound = rank < tree.end()
                    && tree.find(rank) == sample.index
                    && tree.id().compare(sample.id) == 0;
            sample.rootIndex = tree.root.index(slot);
            sample.rankInRoot = rank - before;
            return isFound;
        } catch (DamagedLogException e) {
            return true;
        }
    }

    private void mergeSmallest() {
        int first = 0;
        for (int i = 1; i + 1 < samples.size(); i++) {
            first = pairBytes(i) < pairBytes(first) ? i : first;
        }
        final long bytes = pairBytes(first);
        remove(nextRandom(bytes) < samples.get(first).bytes ? first + 1 : first);
        samples.get(first).bytes = bytes;
    }

    private long pairBytes(final int first) {
        return samples.get(first).bytes + samples.get(first + 1).bytes;
    }

    private void remove(final int position) {
        unused.add(samples.remove(position));
        checked -= position < checked ? 1 : 0;
    }

    /** The same sequence in every run. */
    private long nextRandom(final long bound) {
        return Math.multiplyHigh((++taken * 0x9E37_79B9_7F4A_7C15L) >>> 1, 2 * bound);
    }

    /** All but live messages, the table, and plain entries that are not trimmed. */
    public long garbageBytes() {
        long bytes = 0;
        for (final Sample sample : samples) {
            final boolean isNeeded = sample.isLive || isPlain(sample);
            bytes += isNeeded || sample.index <= log.baseIndex() ? 0 : sample.bytes;
        }
        return Math.max(0, bytes - streams.checkpointBytes());
    }

    /** An upper estimate of what the cleaner has written to the untrimmed log. The part without samples counts too. */
    public long copiedBytes() {
        return upperBytes(sample -> RecordKind.isCopy(sample.kind), log.nextFirstIndex());
    }

    /** An upper estimate of the messages and their copies in the files, live or not. Runs hold plain entries, so they do not count. */
    public long messageBytes() {
        return upperBytes(sample -> RecordKind.holdsMessages(sample.kind) && !sample.isRun, log.baseIndex() + 1);
    }

    /** Whether any sample is a message or a copy, live or not. */
    public boolean hasMessages() {
        for (int i = 0; i < samples.size(); i++) {
            if (RecordKind.holdsMessages(samples.get(i).kind)) {
                return true;
            }
        }
        return false;
    }

    /** An estimate of the carried plain entries that are not deleted. */
    public long carriedBytes() {
        long bytes = 0;
        for (final Sample sample : samples) {
            bytes += sample.isLive && sample.isRun ? sample.bytes : 0;
        }
        return bytes;
    }

    private long upperBytes(final Predicate<Sample> isCounted, final long fromIndex) {
        long bytes = 0;
        int count = 0;
        for (int i = 0; i < samples.size(); i++) {
            final Sample sample = samples.get(i);
            if (isCounted.test(sample) && sample.index >= fromIndex) {
                bytes += sample.bytes;
                count++;
            }
        }
        final boolean mayHaveCopies = streams.count() > 0 || log.mayHaveMessagesOrCopies();
        // A snapshot changes the offsets, and this member may lead before the next update.
        final boolean hasSamples = !samples.isEmpty() && samples.get(samples.size() - 1).index > log.baseIndex();
        final long unsampledFrom = hasSamples ? sampledTo : log.offsets().start();
        // Three standard deviations, because too low a figure would delete plain entries.
        return bytes
                + (long) (3 * bytes / Math.sqrt(Math.max(1, count)))
                + (mayHaveCopies ? Math.max(0, log.offsets().end() - unsampledFrom) : 0);
    }

    /**
     * Where cleaning gains most, if a byte of garbage is worth copying {@code price} bytes.
     *
     * @param stepBytes the live bytes of one step, which may write the row of each stream again
     * @param plainPrice the same for copying plain entries that are not trimmed, at most {@code price}; 0 if they count as garbage
     * @param carriesForRuns whether deleted runs are worth carrying the plain entries before them
     * @return an index up to {@code limit}; 0 if no part with at least {@code leastGarbage} is worth it
     */
    public long bestEnd(
            final long limit,
            final int price,
            final long leastGarbage,
            final long stepBytes,
            final int plainPrice,
            final boolean carriesForRuns) {
        final double overhead = Math.min(1, 2.0 * rewrittenBytes() / Math.max(1, stepBytes));
        long garbage = -streams.checkpointBytes();
        long live = streams.checkpointBytes();
        long bestGain = 0;
        long best = 0;
        boolean hasCarried = false;
        for (int i = firstUnreleased(); i < samples.size() && samples.get(i).index < limit; i++) {
            final Sample sample = samples.get(i);
            final boolean isCarried = plainPrice > 0 && isPlain(sample);
            long cost = sample.isLive || isCarried ? sample.bytes : 0;
            cost += sample.kind == RecordKind.MESSAGE ? (long) (cost * overhead) : 0;
            live += isCarried ? cost * price / plainPrice : cost;
            hasCarried |= isCarried;
            garbage += sample.isRun && hasCarried && !carriesForRuns ? 0 : sample.bytes - cost;
            if (garbage >= leastGarbage && price * garbage - live > bestGain) {
                bestGain = price * garbage - live;
                best = sample.index + 1;
            }
        }
        return best;
    }

    /** An upper bound on the rows that moves change. Those of groups and schedules are written only once, by a checkpoint. */
    private long rewrittenBytes() {
        return Math.min(
                rows.bytes(),
                (long) (rows.count(StreamRow.TYPE) + rows.count(StreamIndex.TYPE)) * TableEntry.MAX_ROW_BYTES);
    }

    /** The index after about this many live bytes, and at least one live sample; {@link Long#MAX_VALUE} if there are fewer. */
    public long endAfterLive(final long bytes) {
        long live = 0;
        for (int i = firstUnreleased(); i < samples.size(); i++) {
            live += samples.get(i).isLive || isPlain(samples.get(i)) ? samples.get(i).bytes : 0;
            if (live > bytes) {
                return samples.get(i).index + 1;
            }
        }
        return Long.MAX_VALUE;
    }

    private int firstUnreleased() {
        int first = 0;
        while (first < samples.size() && samples.get(first).index < log.releasedBefore()) {
            first++;
        }
        return first;
    }

    private boolean isPlain(final Sample sample) {
        return sample.kind == RecordKind.CLIENT && sample.index >= log.firstIndex();
    }
}
