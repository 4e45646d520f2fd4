package io.quorumlog.stream.group;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.quorumlog.codec.record.TableEntry;
import io.quorumlog.table.Proposer;
import io.quorumlog.table.Row;
import io.quorumlog.table.RowKind;
import io.quorumlog.table.RowMap;
import org.agrona.collections.LongArrayList;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The spans of wall-clock time that do not count toward a delivery's timeout, because no XACK could be accepted or the clock skipped
 * them. One row keeps them for the next leader: {@code 'o' → time of writing (8) | start (8) | end (8) ...}.
 */
public final class Outages {
    private static final byte TYPE = RowKind.OUTAGES.type;
    private static final int MAX_SPANS = 16;
    private static final int MAX_ROW_BYTES = 1 + (1 + 2 * MAX_SPANS) * Long.BYTES;

    /** The start and end of each span, in ascending order. */
    private final LongArrayList times = new LongArrayList();

    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[MAX_ROW_BYTES]);

    /** Changes whenever a span is added. */
    long version;

    public Outages() {
        buffer.putByte(0, TYPE);
    }

    /** When this much time outside the spans has passed since a start. */
    long endOfWait(final long startMs, final long waitMs) {
        long endMs = startMs + waitMs;
        for (int i = 0; i < times.size() && times.getLong(i) < endMs; i += 2) {
            endMs += Math.max(0, times.getLong(i + 1) - Math.max(startMs, times.getLong(i)));
        }
        return endMs;
    }

    /** Adds a span that ends after all others. */
    public void add(final long fromMs, final long toMs) {
        version++;
        long startMs = fromMs;
        while (!times.isEmpty() && times.getLong(times.size() - 1) >= startMs) {
            times.removeAt(times.size() - 1);
            startMs = Math.min(startMs, times.removeAt(times.size() - 1));
        }
        times.addLong(startMs);
        times.addLong(toMs);
        if (times.size() > 2 * MAX_SPANS) {
            joinTwo();
        }
    }

    /** Moves a span up to the next one. Their sum stays, so only the deliveries between them get more time. */
    private void joinTwo() {
        int best = 0;
        for (int i = 2; i < times.size() - 2; i += 2) {
            best = errorOfJoining(i) < errorOfJoining(best) ? i : best;
        }
        final long lengthMs = times.removeAt(best + 1) - times.removeAt(best);
        times.setLong(best, times.getLong(best) - lengthMs);
    }

    private long errorOfJoining(final int span) {
        return Math.min(
                times.getLong(span + 1) - times.getLong(span), times.getLong(span + 2) - times.getLong(span + 1));
    }

    /** Drops what lies in the future, after the clock went back. */
    public void endAt(final long nowMs) {
        while (!times.isEmpty() && times.getLong(times.size() - 2) >= nowMs) {
            times.removeAt(times.size() - 1);
            times.removeAt(times.size() - 1);
        }
        if (!times.isEmpty()) {
            times.setLong(times.size() - 1, Math.min(nowMs, times.getLong(times.size() - 1)));
        }
    }

    /** Replaces the spans with those of the table. Returns the time at which they were written, or 0. */
    public long load(final RowMap rows) {
        times.clear();
        final Row row = new Row();
        if (!rows.find(buffer, 0, 1, row)) {
            return 0;
        }
        for (int at = Long.BYTES; at < row.valueLength(); at += Long.BYTES) {
            times.addLong(row.buffer().getLong(row.valueOffset() + at, LITTLE_ENDIAN));
        }
        return row.buffer().getLong(row.valueOffset(), LITTLE_ENDIAN);
    }

    /** Returns false if Raft accepts nothing now. */
    public boolean store(final Proposer proposer, final long nowMs) {
        if (!proposer.reserve(0, 0, TableEntry.EFFECT_HEADER_LENGTH + MAX_ROW_BYTES)) {
            return false;
        }
        buffer.putLong(1, nowMs, LITTLE_ENDIAN);
        for (int i = 0; i < times.size(); i++) {
            buffer.putLong(1 + (1 + i) * Long.BYTES, times.getLong(i), LITTLE_ENDIAN);
        }
        proposer.put(buffer, 1, (1 + times.size()) * Long.BYTES);
        return true;
    }
}
