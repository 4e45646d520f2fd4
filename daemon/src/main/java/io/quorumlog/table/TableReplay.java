package io.quorumlog.table;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.quorumlog.codec.record.CheckpointEntry;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.MessageEntry;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.codec.record.TableEntry;

/** Builds the rows of a {@link ReplicatedTable} from one pass over a stopped node's log, without opening it for writing. */
public final class TableReplay {
    private final long firstIndex;
    private final ImpliedChanges implied;
    private final RowMap rows = new RowMap(new NativeMemory(bytes -> {}));
    private final TableEntry effects = new TableEntry();
    private long neededFrom;
    private boolean isComplete;

    /** @param firstIndex of the first entry that the log stores, trimmed or not */
    public TableReplay(final long firstIndex, final ImpliedChanges implied) {
        this.implied = implied;
        this.firstIndex = firstIndex;
    }

    public void apply(final LogRecord entry) {
        if (entry.kind() == RecordKind.TABLE) {
            for (effects.wrap(entry); effects.next(); ) {
                rows.apply(
                        effects.operation(),
                        effects.buffer(),
                        effects.keyOffset(),
                        effects.keyLength(),
                        effects.valueLength());
            }
        } else if (MessageEntry.impliesRow(entry)) {
            implied.derive(entry, rows, rows::put);
        } else if (entry.kind() == RecordKind.CHECKPOINT) {
            final long start = entry.buffer().getLong(LogRecord.HEADER_LENGTH, LITTLE_ENDIAN);
            neededFrom = CheckpointEntry.neededFrom(entry.buffer(), LogRecord.HEADER_LENGTH, entry.payloadLength());
            isComplete |= start >= firstIndex;
            if (start == entry.index()) {
                rows.clear();
            }
        }
    }

    /** Whether the log has a whole checkpoint, and all that it refers to. See {@link ReplicatedTable#isReady}. */
    public boolean isReady() {
        return neededFrom >= firstIndex;
    }

    /** Whether the log has a whole checkpoint. */
    public boolean isComplete() {
        return isComplete;
    }

    public RowMap rows() {
        return rows;
    }
}
