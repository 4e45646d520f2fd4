package io.quorumlog.log.recovery;

import io.quorumlog.codec.record.Crc32c;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.log.EntryIndex;
import io.quorumlog.log.LogState;
import io.quorumlog.log.RecoveredLog;
import io.quorumlog.log.RecoveryReport;
import io.quorumlog.log.format.DamagedLogException;
import io.quorumlog.log.format.FileHeaderRecord;
import io.quorumlog.log.format.IndexList;
import io.quorumlog.log.format.NodeIdentity;
import io.quorumlog.log.format.RecordStream;
import io.quorumlog.log.format.StorageException;
import io.quorumlog.state.ClusterIdentity;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * A summary of a stopped log, for a person. {@link Recovery} reads every byte of the log, as a start would, and this
 * class counts what it finds. It changes nothing, and takes the log of any node. Memory does not grow with the entries.
 */
public final class LogSurvey {
    private final StoredFiles files;
    private final List<FileSurvey> surveys = new ArrayList<>();
    private final SupersededEntries supersedings = new SupersededEntries();
    private final FileHeaderRecord header = new FileHeaderRecord();

    private NodeIdentity identity;
    private int format;
    private long lastPosition = RecordStream.NONE;
    private long lastIndex;
    private long indexBefore;
    private long records;
    private long entryRecords;
    private LogState state;
    private RecoveryReport report;
    private StorageException damage;

    /** What one file holds, superseded entries included. */
    private static final class FileSurvey {
        final int file;
        long records;
        long lowestIndex = Long.MAX_VALUE;
        long highestIndex;

        FileSurvey(final int file) {
            this.file = file;
        }
    }

    /**
     * A file that a start would keep.
     *
     * @param firstIndex index of the first entry in it that is not superseded
     * @param lastIndex index of the last such entry; below {@code firstIndex} if there is none
     * @param records number of records of every kind, superseded ones included
     */
    public record FileContents(int file, String name, long firstIndex, long lastIndex, long records) {}

    /** Receives the entries of {@link #visitEntries}. */
    @FunctionalInterface
    public interface EntryVisitor {
        /** @param entry valid until this returns */
        void onEntry(LogRecord entry, boolean superseded);
    }

    private LogSurvey(final StoredFiles files) {
        this.files = files;
    }

    /** Reads the whole log. If something is wrong with it, {@link #damage()} of the result says what. */
    public static LogSurvey of(final StoredFiles files) {
        final LogSurvey survey = new LogSurvey(files);
        try {
            final RecoveredLog recovered = Recovery.recover(files, null, survey::onRecord);
            survey.report = recovered.report();
            survey.state = recovered.takeState();
        } catch (final StorageException e) {
            survey.damage = e;
        }
        return survey;
    }

    private void onRecord(final long position, final LogRecord record) {
        final byte kind = record.kind();
        if (kind == RecordKind.FILE_HEADER) {
            header.wrap(record.buffer());
            format = header.format();
            identity = new NodeIdentity(header.nodeId(), header.membership());
            if (surveys.isEmpty()) {
                indexBefore = header.prevIndex();
            }
            surveys.add(new FileSurvey(RecordStream.file(position)));
        }
        final FileSurvey survey = surveys.get(surveys.size() - 1);
        survey.records++;
        records++;
        lastPosition = position;
        if (RecordKind.isEntry(kind)) {
            onEntry(survey, position, record.index());
        }
    }

    private void onEntry(final FileSurvey survey, final long position, final long index) {
        if (index <= lastIndex) {
            supersedings.add(position, index);
        }
        lastIndex = index;
        entryRecords++;
        survey.lowestIndex = Math.min(survey.lowestIndex, index);
        survey.highestIndex = Math.max(survey.highestIndex, index);
    }

    /**
     * What is wrong with the log, in the words of a start; null if nothing is. The other figures are valid only if this
     * is null.
     */
    public StorageException damage() {
        return damage;
    }

    /** Whether a start would keep no record. A node that starts on such a log is blank. */
    public boolean isEmpty() {
        return surveys.isEmpty();
    }

    /** Whose log it is; null if it is empty. */
    public NodeIdentity identity() {
        return identity;
    }

    /** The committed level of the log. */
    public int level() {
        return (int) state.level().value();
    }

    /** Version of the newest file's format. */
    public int format() {
        return format;
    }

    /** The cluster's id as 32 hexadecimal digits; null while the entry that founds it is not known to be committed. */
    public String clusterId() {
        final ClusterIdentity cluster = state.committedCluster();
        return cluster == null ? null : ClusterIdentity.idText(cluster.high(), cluster.low());
    }

    public boolean isBlank() {
        return state.isBlank();
    }

    /** Whether the member is blank because it lost entries to damage, and not because it is new. */
    public boolean hasLostEntries() {
        return state.hasLostEntries();
    }

    /** Whether the member is blank because its directory was found to be a copy. */
    public boolean isCopy() {
        return state.isCopy();
    }

    public long term() {
        return state.term();
    }

    /** The vote in {@link #term()}; 0 for none. */
    public int votedFor() {
        return state.votedFor();
    }

    /** A watermark: entries up to this index were committed, perhaps more. */
    public long commitIndex() {
        return state.commitIndex();
    }

    /** Index of the first entry that readers may have: 1 unless older ones are trimmed. Above the last one if all are. */
    public long firstIndex() {
        return Math.max(state.baseIndex() + 1, state.trimmedBefore().value());
    }

    /** Index of the last entry; 0 if there is none. */
    public long lastIndex() {
        return state.lastIndex();
    }

    public long lastTerm() {
        return state.lastTerm();
    }

    /** Number of client entries from the {@linkplain #firstIndex() first} one on, without superseded ones. */
    public long clientEntries() {
        final IndexList others = state.nonClients();
        return state.lastIndex() - firstIndex() + 1 - (others.size() - others.countBelow(firstIndex()));
    }

    /** Number of entries that were superseded by later ones. */
    public long supersededEntries() {
        return entryRecords - (state.lastIndex() - indexBefore);
    }

    /** Number of records of every kind that were read. */
    public long records() {
        return records;
    }

    /** What a start would cut off, in its own words; null if nothing. */
    public String repair() {
        return report.repair();
    }

    /** Names of the files that a start would delete, because their entries are trimmed, or the log has begun anew. */
    public List<String> filesToDelete() {
        return IntStream.of(files.numbers())
                .filter(file -> !isEmpty() && file < state.entries().oldestFile())
                .mapToObj(files::name)
                .toList();
    }

    /** The files that would be kept, oldest first. */
    public List<FileContents> files() {
        final EntryIndex entries = state.entries();
        final List<FileContents> contents = new ArrayList<>();
        for (int i = 0; i < surveys.size(); i++) {
            final int file = surveys.get(i).file;
            if (file < entries.oldestFile()) {
                continue;
            }
            final boolean isNewest = i == surveys.size() - 1;
            final long last = isNewest ? state.lastIndex() : entries.firstIndex(file + 1) - 1;
            contents.add(
                    new FileContents(file, files.name(file), entries.firstIndex(file), last, surveys.get(i).records));
        }
        return contents;
    }

    /**
     * Shows entries in the order in which they were written, superseded ones included, and trimmed ones that are still
     * there. Ends where a start would cut the log, or where the damage begins.
     *
     * @param from lowest index
     * @param to highest index
     * @throws StorageException if a file can't be read, or has changed since the survey
     */
    public void visitEntries(final long from, final long to, final EntryVisitor visitor) {
        for (final FileSurvey survey : surveys) {
            if (survey.lowestIndex <= to && survey.highestIndex >= from) {
                visitEntries(survey.file, from, to, visitor);
            }
        }
    }

    private void visitEntries(final int file, final long from, final long to, final EntryVisitor visitor) {
        final Crc32c crc = new Crc32c();
        final LogRecord record = new LogRecord();
        try (StoredFiles.Scan scan = files.scan(file)) {
            long position = RecordStream.NONE;
            while (position < lastPosition && scan.next() == StoredFiles.Found.RECORD) {
                position = RecordStream.position(file, scan.offset());
                record.wrap(scan.record(), 0, scan.record().capacity());
                final long index = record.index();
                if (RecordKind.isEntry(record.kind()) && index >= from && index <= to) {
                    if (!record.isIntact(crc)) {
                        throw new DamagedLogException(files.name(file) + " at offset " + scan.offset() + ": entry "
                                + index + " is not any more what it was a moment ago");
                    }
                    visitor.onEntry(record, supersedings.isSuperseded(position, index));
                }
            }
        }
    }
}
