package io.quorumlog.log.recovery;

import io.quorumlog.codec.record.Crc32c;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.MessageEntry;
import io.quorumlog.codec.record.PlainRun;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.log.format.DamagedLogException;
import io.quorumlog.log.format.RecordStream;
import io.quorumlog.state.FileStateRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.agrona.ExpandableArrayBuffer;
import org.jspecify.annotations.NullMarked;

/**
 * Reads the plain entries that the {@link PlainRun}s of an offline log carry. It does not use the table, so it also works for a damaged
 * log. The cleaner moves runs, so the files may hold them in any order, and several times.
 */
@NullMarked
final class StoredRuns {
    private record Id(long lastIndex, long piece) {}

    private record Copy(Id id, long position, long index) {}

    private final StoredFiles files;
    private final SupersededEntries truncations;
    private final List<Copy> copies = new ArrayList<>();

    /** Indexes that are known to be those of plain entries. They reveal a gap that no run follows. */
    private final TreeSet<Long> plainIndexes = new TreeSet<>();

    private final LogRecord record = new LogRecord();
    private final Crc32c crc = new Crc32c();

    // The run that was read last, with all its pieces.
    private final ExpandableArrayBuffer records = new ExpandableArrayBuffer();
    private int length;
    private long previousIndex;

    StoredRuns(final StoredFiles files, final SupersededEntries truncations) {
        this.files = files;
        this.truncations = truncations;
    }

    /** Takes each intact record of the log, in write order. */
    void add(final long position, final LogRecord stored) {
        if (PlainRun.isRun(stored)) {
            final Id id = new Id(MessageEntry.ms(stored), MessageEntry.sequence(stored));
            copies.add(new Copy(id, position, stored.index()));
            plainIndexes.add(id.lastIndex);
        } else if (stored.kind() == RecordKind.FILE_STATE) {
            final FileStateRecord state = new FileStateRecord().wrap(stored.buffer());
            plainIndexes.add(state.isWellFormed() ? state.lastClientIndex() : 0);
        }
    }

    /** Visits each carried entry in a range once, in order, and reports where plain entries are missing. Both ends are included. */
    void visit(final long from, final long to, final Salvage.Visitor visitor) {
        if (from > to) {
            return;
        }
        final NavigableMap<Id, Long> positions = newestCopies();
        long next = from;
        for (final Id id : positions.tailMap(new Id(from, 0)).keySet()) {
            if (id.piece == 0 && next <= to && read(id.lastIndex, positions)) {
                if (previousIndex >= next) {
                    visitor.onGap(next, Math.min(previousIndex, to));
                }
                visitRecords(next, to, visitor);
                next = id.lastIndex + 1;
            }
        }
        final Long last = plainIndexes.floor(to);
        if (last != null && last >= next) {
            visitor.onGap(next, last);
        }
    }

    /** Superseded runs are left out, because they may overlap the runs that replaced them. */
    private NavigableMap<Id, Long> newestCopies() {
        final NavigableMap<Id, Long> positions =
                new TreeMap<>(Comparator.comparingLong(Id::lastIndex).thenComparingLong(Id::piece));
        for (final Copy copy : copies) {
            if (!truncations.isSuperseded(copy.position, copy.index)) {
                positions.put(copy.id, copy.position);
            }
        }
        return positions;
    }

    /** Reads a run, and joins its pieces. Returns false if a piece is missing. */
    private boolean read(final long lastIndex, final Map<Id, Long> positions) {
        length = 0;
        for (int piece = 0; piece == 0 || length < PlainRun.recordLength(records, 0); piece++) {
            final Long position = positions.get(new Id(lastIndex, piece));
            if (position == null) {
                return false;
            }
            readPiece(position);
        }
        return true;
    }

    private void readPiece(final long position) {
        final int file = RecordStream.file(position);
        try (StoredFiles.Scan scan = files.scan(file, RecordStream.offset(position))) {
            if (scan.next() != StoredFiles.Found.RECORD
                    || !record.wrap(scan.record(), 0, scan.record().capacity()).isIntact(crc)) {
                throw new DamagedLogException(files.name(file) + " changed while the log was being read");
            }
            previousIndex = length == 0 ? PlainRun.previousIndex(record) : previousIndex;
            final int bytes = PlainRun.recordBytes(record);
            records.putBytes(length, record.buffer(), record.length() - bytes, bytes);
            length += bytes;
        }
    }

    private void visitRecords(final long from, final long to, final Salvage.Visitor visitor) {
        for (int at = 0; at < length; at += record.length()) {
            record.wrap(records, at, PlainRun.recordLength(records, at));
            if (record.index() >= from && record.index() <= to) {
                visitor.onEntry(record, false);
            }
        }
    }
}
