package io.quorumlog.stream.index;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.MessageEntry;
import io.quorumlog.codec.record.PlainRun;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.raft.Invariant;
import io.quorumlog.table.Row;
import io.quorumlog.table.RowMap;
import java.util.BitSet;
import org.agrona.DirectBuffer;
import org.agrona.collections.IntArrayList;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Checks offline that each live pointer of each stream leads to the entry that it describes. Pointers lead backward, so the
 * caller offers the log's files from the newest to the oldest, each until none of its entries is {@linkplain #wants wanted}.
 *
 * <p>It keeps one bit per entry instead of the pointers. Their IDs and counts are compared through a checksum, to which each
 * pointer adds, and from which its target subtracts. All failures are {@link Invariant.Violation}s.
 */
public final class StreamAudit {
    private static final int LEVEL_KEY_LENGTH = 1 + Long.BYTES + 1;

    private final long firstIndex;
    private final BitSet wanted = new BitSet();

    /** By the index of a wanted node: how many of its first messages are trimmed, if any. */
    private final Long2LongHashMap trimmed = new Long2LongHashMap(-1);

    private final BitSet packs = new BitSet();

    /** By the index of a wanted pack: a hash of each ID that is expected in it. Its other messages are not live. */
    private final Long2ObjectHashMap<IntArrayList> packed = new Long2ObjectHashMap<>();

    private final MessageCursor message = new MessageCursor();
    private final Pointers list = new Pointers();
    private final Varints input = new Varints();
    private final StreamId id = new StreamId();
    private long checksum;
    private long liveMessages;
    private boolean countsMissing;
    private long listedMessages;

    /** @param firstIndex of the first entry that the log stores; the last one must be less than 2^31 above it */
    public StreamAudit(final long firstIndex) {
        this.firstIndex = firstIndex;
    }

    /** Checks the structure of a message, a pack or a node, live or not. It must see all entries before {@link #start}. */
    public void checkStructure(final LogRecord entry) {
        if (entry.kind() == RecordKind.NODE) {
            decodeNode(entry);
            checkList(entry.index());
            check(list.size() >= 2, "node ", entry.index(), " has fewer than two pointers");
        } else if (RecordKind.holdsMessages(entry.kind()) && !PlainRun.isRun(entry)) {
            message.first(entry);
            do {
                check(
                        hasFields(entry.buffer(), message.from(), message.to()),
                        "message ",
                        entry.index(),
                        " has malformed fields");
            } while (message.next(entry));
            if (entry.kind() == RecordKind.PACK && entry.index() - firstIndex <= Integer.MAX_VALUE) {
                packs.set(bit(entry.index()));
            }
        }
    }

    /** Whether these bytes are a RESP array of pairs of bulk strings. */
    private static boolean hasFields(final DirectBuffer bytes, final int start, final int end) {
        int at = start;
        final long count = header(bytes, at, end, '*');
        at += Long.toString(count).length() + 3;
        for (long i = 0; i < count; i++) {
            final long length = header(bytes, at, end, '$');
            final long next = at + Long.toString(length).length() + 3 + length + 2;
            if (length < 0 || next > end || !isLineEnd(bytes, (int) next - 2)) {
                return false;
            }
            at = (int) next;
        }
        return count > 0 && count % 2 == 0 && at == end;
    }

    /** The number in a header of this type; -1 if there is none. */
    private static long header(final DirectBuffer bytes, final int offset, final int end, final char type) {
        long number = 0;
        int at = offset + 1;
        for (; at < end && number <= end && Character.isDigit((char) bytes.getByte(at)); at++) {
            number = 10 * number + bytes.getByte(at) - '0';
        }
        return at > offset + 1 && at + 2 <= end && bytes.getByte(offset) == type && isLineEnd(bytes, at) ? number : -1;
    }

    private static boolean isLineEnd(final DirectBuffer bytes, final int offset) {
        return bytes.getByte(offset) == '\r' && bytes.getByte(offset + 1) == '\n';
    }

    /** Wants the entries that the table's rows point to. */
    public void start(final RowMap rows, final long lastIndex) {
        final StreamRow stream = new StreamRow();
        final UnsafeBuffer key = new UnsafeBuffer(new byte[LEVEL_KEY_LENGTH]);
        final Row row = new Row();
        final Row levelRow = new Row();
        key.putByte(0, StreamRow.TYPE);
        for (boolean has = rows.findAfter(key, 0, 1, row); has && StreamRow.isStream(row); has = rows.next(row)) {
            stream.decodeValue(row);
            list.clear();
            key.putByte(0, StreamIndex.TYPE);
            key.putLong(1, stream.number, LITTLE_ENDIAN);
            for (int level = stream.height; level > 0; level--) {
                key.putByte(LEVEL_KEY_LENGTH - 1, (byte) level);
                if (rows.find(key, 0, LEVEL_KEY_LENGTH, levelRow)) {
                    list.addEncoded(input.wrap(levelRow.buffer(), levelRow.valueOffset(), levelRow.valueLength()));
                }
            }
            list.addAll(stream.newest.list());
            checkList(lastIndex + 1);
            check(
                    list.total() - stream.trimmed == stream.length,
                    "the stream created at entry ",
                    stream.number,
                    " has a length that differs from its index");
            listedMessages += StreamRow.holdsRuns(row) ? 0 : stream.length;
            wantLive(stream.trimmed);
        }
    }

    /** Whether an entry in this range, which includes both ends, has yet to be {@linkplain #offer offered}. */
    public boolean wants(final long from, final long to) {
        final int next = wanted.nextSetBit(bit(from));
        return next >= 0 && firstIndex + next <= to;
    }

    public void offer(final LogRecord entry) {
        final long index = entry.index();
        if (!wanted.get(bit(index))) {
            return;
        }
        wanted.clear(bit(index));
        if (entry.kind() == RecordKind.NODE) {
            decodeNode(entry);
            checksum -= hash(index, list.ms(list.size() - 1), list.sequence(list.size() - 1), list.total());
            wantLive(Math.max(0, trimmed.remove(index)));
        } else if (entry.kind() == RecordKind.PACK) {
            offerPack(entry);
        } else {
            check(
                    RecordKind.holdsMessages(entry.kind()),
                    "a stream points to entry ",
                    index,
                    ", which is not a message");
            checksum -= hash(index, MessageEntry.ms(entry), MessageEntry.sequence(entry), 1);
            liveMessages += PlainRun.isRun(entry) ? 0 : 1;
        }
    }

    private void offerPack(final LogRecord pack) {
        final IntArrayList expected = packed.remove(pack.index());
        message.first(pack);
        do {
            liveMessages += expected.removeInt(
                            (int) hash(0, message.id().ms(), message.id().sequence(), 1))
                    ? 1
                    : 0;
        } while (message.next(pack));
        check(expected.isEmpty(), "a stream points to a message that pack ", pack.index(), " does not have");
    }

    /** Makes messages before the start of the log count as {@linkplain #missingMessages missing}, and not as failures. */
    public void countMissing() {
        countsMissing = true;
    }

    public long missingMessages() {
        return listedMessages - liveMessages;
    }

    /** Returns the number of live messages, without the runs that carry plain entries. */
    public long finish() {
        Invariant.check(checksum == 0, "a stream points to an entry with another ID or message count than expected");
        return liveMessages;
    }

    private void decodeNode(final LogRecord entry) {
        input.wrap(entry.buffer(), LogRecord.HEADER_LENGTH + Long.BYTES, entry.payloadLength() - Long.BYTES);
        list.clear().addEncoded(input);
    }

    private void checkList(final long belowIndex) {
        id.set(0, 0);
        for (int slot = 0; slot < list.size(); slot++) {
            final long index = list.index(slot);
            final boolean rises = id.compare(list.ms(slot), list.sequence(slot)) < 0;
            check(rises && list.count(slot) > 0, "a pointer to entry ", index, " has an invalid ID or count");
            check(index < belowIndex, "a stream points to entry ", index, ", which had not been written");
            id.set(list.ms(slot), list.sequence(slot));
        }
    }

    private void wantLive(final long trimmedMessages) {
        long rest = trimmedMessages;
        for (int slot = 0; slot < list.size(); slot++) {
            final long index = list.index(slot);
            final boolean isMissing = countsMissing && index < firstIndex;
            if (!isMissing && rest < list.count(slot)) {
                check(index >= firstIndex, "a stream needs entry ", index, ", whose file was deleted");
                wanted.set(bit(index));
                if (packs.get(bit(index))) {
                    packed.computeIfAbsent(index, _ -> new IntArrayList())
                            .addInt((int) hash(0, list.ms(slot), list.sequence(slot), list.count(slot)));
                } else {
                    checksum += hash(index, list.ms(slot), list.sequence(slot), list.count(slot));
                }
                if (rest > 0) {
                    trimmed.put(index, rest);
                }
            }
            rest -= list.count(slot);
        }
    }

    private int bit(final long index) {
        return Math.toIntExact(index - firstIndex);
    }

    private static long hash(final long index, final long ms, final long sequence, final long count) {
        return mix(mix(mix(mix(index) + ms) + sequence) + count);
    }

    private static long mix(final long value) {
        final long product = (value ^ (value >>> 32)) * 0x9E37_79B9_7F4A_7C15L;
        return product ^ (product >>> 29);
    }

    private static void check(final boolean holds, final String before, final long index, final String after) {
        if (!holds) {
            throw Invariant.impossible(before + index + after);
        }
    }
}
