package io.quorumlog.table;

import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.codec.record.TableEntry;
import io.quorumlog.log.ReplicaLog;
import org.agrona.DirectBuffer;

/** Appends changes of rows to a log that has no leader. They are not atomic, and no loaded table sees them. */
public final class OfflineChanges {
    private final ReplicaLog log;
    private final TableEntryBuilder entry = new TableEntryBuilder();

    public OfflineChanges(final ReplicaLog log) {
        this.log = log;
    }

    public void put(final DirectBuffer row, final int keyLength, final int valueLength) {
        entry.put(row, keyLength, valueLength);
        appendIfFull();
    }

    public void delete(final Row row) {
        entry.add(TableEntry.DELETE, row.buffer(), row.keyOffset(), row.keyLength(), 0);
        appendIfFull();
    }

    /** Deletes all rows whose key starts with these bytes. */
    public void clear(final DirectBuffer prefix, final int length) {
        entry.add(TableEntry.CLEAR, prefix, 0, length, 0);
        appendIfFull();
    }

    private void appendIfFull() {
        if (entry.length() > TableEntry.MAX_LENGTH / 2) {
            append();
        }
    }

    public void append() {
        if (!entry.isEmpty()) {
            log.appendEntry(RecordKind.TABLE, log.term(), 0, entry.finish(log.lastClientIndex()), 0, entry.length());
            entry.clear();
        }
    }
}
