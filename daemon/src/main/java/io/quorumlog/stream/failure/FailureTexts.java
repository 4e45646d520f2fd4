package io.quorumlog.stream.failure;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.quorumlog.codec.record.TableEntry;
import io.quorumlog.raft.Invariant;
import io.quorumlog.stream.group.JobKey;
import io.quorumlog.table.Row;
import io.quorumlog.table.RowMap;
import org.jspecify.annotations.Nullable;

/**
 * Stores each reason and each stack once per group. Part 0 is {@code records that use it (4) | length (4)}, so a further use logs only
 * that. The other parts hold the text.
 */
final class FailureTexts {
    private static final int PART_LENGTH = TableEntry.MAX_ROW_BYTES - FailureKey.OF_PART;
    private static final int HEAD_LENGTH = 2 * Integer.BYTES;

    /** Beside its value, a part takes at most this much, both in the table and as an effect. */
    private static final int PART_OVERHEAD =
            Math.max(RowMap.ROW_OVERHEAD, TableEntry.EFFECT_HEADER_LENGTH) + FailureKey.OF_PART;

    /** The effect of a changed count. */
    static final int COUNT_BYTES = PART_OVERHEAD + HEAD_LENGTH;

    /** The effects of {@link #release} for a reason and a stack. */
    static final int RELEASE_BYTES = 2 * COUNT_BYTES
            + (parts(FailureReport.MAX_REASON_BYTES) + parts(FailureReport.MAX_STACK_BYTES)) * PART_OVERHEAD;

    private final FailureStore store;
    private final FailureKey key = new FailureKey();

    FailureTexts(final FailureStore store) {
        this.store = store;
    }

    static int parts(final int length) {
        return (length + PART_LENGTH - 1) / PART_LENGTH;
    }

    static int uses(final Row head) {
        return head.buffer().getInt(head.valueOffset(), LITTLE_ENDIAN);
    }

    static int length(final Row head) {
        return head.buffer().getInt(head.valueOffset() + Integer.BYTES, LITTLE_ENDIAN);
    }

    /** An upper bound on a new text's rows, and on their effects. */
    static int bytes(final @Nullable FailureText text) {
        return text == null ? 0 : COUNT_BYTES + parts(text.bytes.length) * PART_OVERHEAD + text.bytes.length;
    }

    /** The same, or 0 if the job's group has the text already. */
    int bytesToAdd(final JobKey job, final @Nullable FailureText text) {
        return text == null || findHead(job, text.hash) ? 0 : bytes(text);
    }

    /** Counts one more record for a text, and stores the text if it is new. */
    void use(final JobKey job, final @Nullable FailureText text) {
        if (text == null) {
            return;
        }
        if (findHead(job, text.hash)) {
            putHead(uses(key.row) + 1, length(key.row));
            return;
        }
        putHead(1, text.bytes.length);
        for (int part = 1; part <= parts(text.bytes.length); part++) {
            final int from = (part - 1) * PART_LENGTH;
            final int length = Math.min(PART_LENGTH, text.bytes.length - from);
            key.part(job, text.hash, part).buffer.putBytes(key.length, text.bytes, from, length);
            store.put(key, length);
        }
    }

    /** Counts one record less, and deletes the text with its last record. */
    void release(final JobKey job, final long hash) {
        if (hash == Failure.NO_TEXT) {
            return;
        }
        final Row head = head(job, hash);
        if (uses(head) > 1) {
            putHead(uses(head) - 1, length(head));
            return;
        }
        for (int part = parts(length(head)); part >= 0; part--) {
            store.delete(key.part(job, hash, part));
        }
    }

    int uses(final JobKey job, final long hash) {
        return uses(head(job, hash));
    }

    byte[] read(final JobKey job, final long hash) {
        final byte[] text = new byte[length(head(job, hash))];
        for (int from = 0; from < text.length && store.rows().next(key.row); from += PART_LENGTH) {
            key.row.buffer().getBytes(key.row.valueOffset(), text, from, key.row.valueLength());
        }
        return text;
    }

    private boolean findHead(final JobKey job, final long hash) {
        return key.part(job, hash, 0).find(store.rows());
    }

    private Row head(final JobKey job, final long hash) {
        Invariant.check(findHead(job, hash), "a failure record lacks its text (group, ms)", job.group(), job.ms());
        return key.row;
    }

    private void putHead(final int uses, final int length) {
        key.buffer.putInt(key.length, uses, LITTLE_ENDIAN);
        key.buffer.putInt(key.length + Integer.BYTES, length, LITTLE_ENDIAN);
        store.put(key, HEAD_LENGTH);
    }
}
