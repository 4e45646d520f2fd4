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
import io.quorumlog.raft.Membership;
import io.quorumlog.state.ClusterIdentity;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Summarizes an offline log for an operator. {@link Recovery} reads every byte of the log, as at startup, and this
 * class counts what it finds. Read-only, and accepts the log of any node. Memory use does not grow with the number of
 * entries, except for the runs that carry plain entries.
 */
public final class LogSurvey {
    private final StoredFiles files;
    private final List<FileSurvey> surveys = new ArrayList<>();
    private SupersededEntries truncations = new SupersededEntries();
    private final FileHeaderRecord header = new FileHeaderRecord();

    private StoredRuns runs;
    private NodeIdentity identity;
    private int format;
    private long lastPosition = RecordStream.NONE;
    private long lastIndex;
    private long indexBefore;
    private long records;
    private long entryRecords;
    // The records of an atomic batch count only when its last one has been read.
    private long batchPosition;
    private int batchRecords;
    private LogState state;
    private RecoveryReport report;
    private StorageException damage;

    /** Statistics of one file, including superseded entries. */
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
     * A file that startup would retain.
     *
     * @param firstIndex index of the file's first live entry
     * @param lastIndex index of the file's last live entry; below {@code firstIndex} if there is none
     * @param records number of records of all kinds, including superseded ones
     */
    public record FileContents(int file, String name, long firstIndex, long lastIndex, long records) {}

    /** Receives the entries of {@link #visitEntries}. */
    @FunctionalInterface
    public interface EntryVisitor {
        /** @param entry valid only during this call */
        void onEntry(LogRecord entry, boolean superseded);
    }

    private LogSurvey(final StoredFiles files) {
        this.files = files;
        runs = new StoredRuns(files, truncations);
    }

    /** Reads the whole log. Failures are reported by {@link #damage()} instead of being thrown. */
    public static LogSurvey of(final StoredFiles files) {
        final LogSurvey survey = new LogSurvey(files);
        try {
            final RecoveredLog recovered = Recovery.recover(files, null, new RecordObserver() {
                @Override
                public void onRecord(final long position, final LogRecord record) {
                    survey.onRecord(position, record);
                }

                @Override
                public void onDamage(final LogState before) {
                    survey.state = before;
                }

                @Override
                public void onRestart() {
                    survey.clear();
                }
            });
            survey.report = recovered.report();
            survey.state = recovered.takeState();
        } catch (final StorageException e) {
            survey.damage = e;
        }
        return survey;
    }

    private void clear() {
        surveys.clear();
        truncations = new SupersededEntries();
        runs = new StoredRuns(files, truncations);
        lastPosition = RecordStream.NONE;
        lastIndex = 0;
        records = 0;
        entryRecords = 0;
        batchRecords = 0;
    }

    private void onRecord(final long position, final LogRecord record) {
        final byte kind = record.kind();
        runs.add(position, record);
        if (kind == RecordKind.FILE_HEADER) {
            header.wrap(record.buffer());
            format = header.format();
            identity = new NodeIdentity(header.nodeId(), header.membership());
            if (surveys.isEmpty()) {
                indexBefore = header.prevIndex();
            }
            surveys.add(new FileSurvey(RecordStream.file(position)));
        }
        if (batchRecords++ == 0) {
            batchPosition = position;
        }
        if (RecordKind.isEntry(kind) && record.hasMore()) {
            return;
        }
        final FileSurvey survey = surveys.get(surveys.size() - 1);
        survey.records += batchRecords;
        records += batchRecords;
        lastPosition = position;
        if (RecordKind.isEntry(kind)) {
            onEntries(survey, record.index() - batchRecords + 1, record.index());
        }
        batchRecords = 0;
    }

    private void onEntries(final FileSurvey survey, final long firstIndex, final long index) {
        if (firstIndex <= lastIndex) {
            truncations.add(batchPosition, firstIndex);
        }
        lastIndex = index;
        entryRecords += batchRecords;
        survey.lowestIndex = Math.min(survey.lowestIndex, firstIndex);
        survey.highestIndex = Math.max(survey.highestIndex, index);
    }

    /**
     * The error that startup would report, or null if there is none. If it
     * {@linkplain DamagedLogException#hasIntactStart has an intact start}, the identity and the Raft state are those
     * before the damage. All other results are valid only if this is null.
     */
    public StorageException damage() {
        return damage;
    }

    /** Whether startup would retain no records. A node that starts with such a log is blank. */
    public boolean isEmpty() {
        return surveys.isEmpty();
    }

    /** The log's owner, or null if the log is empty. */
    public NodeIdentity identity() {
        return identity;
    }

    /** The committed feature level. */
    public int level() {
        return (int) state.level().value();
    }

    /** Format version of the newest file. */
    public int format() {
        return format;
    }

    /** The newest membership, committed or not; that of the newest header if the log has no entries. */
    public Membership membership() {
        return state.membership() == null ? identity.membership() : state.membership();
    }

    /** The cluster ID as 32 hexadecimal digits, or null if the bootstrap entry is not known to be committed. */
    public String clusterId() {
        return state.committedCluster() == null ? null : newestClusterId();
    }

    /** Like {@link #clusterId()}, but null only if there is no bootstrap entry at all. */
    public String newestClusterId() {
        final ClusterIdentity cluster = state == null ? null : state.cluster();
        if (cluster == null) {
            return null;
        }
        final long recreated = membership().isChanged() ? membership().entry().clusterIdHigh() : 0;
        return ClusterIdentity.idText(recreated != 0 ? recreated : cluster.high(), cluster.low());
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

    /** The vote in {@link #term()}, or 0 for none. */
    public int votedFor() {
        return state.votedFor();
    }

    /** The commit watermark, a lower bound on the commit index. */
    public long commitIndex() {
        return state.commitIndex();
    }

    /** Index of the first readable entry: 1 if nothing is trimmed, and above the last index if everything is. */
    public long firstIndex() {
        return Math.max(state.baseIndex() + 1, state.trimmedBefore().value());
    }

    /** Whether plain entries below {@link #firstIndex()} have outlasted the trim. */
    public boolean keepsPlainEntries() {
        return state.plainTrimmedBefore().value() < state.trimmedBefore().value();
    }

    /** Whether the table needs entries from before the first file, as on a member that is catching up from a snapshot. */
    public boolean lacksNeededEntries() {
        final long needed = state.neededFrom().newest();
        return needed > 0 && needed <= state.baseIndex();
    }

    /** Whether the log starts at its {@linkplain StoredFiles#assumedStart assumed start}, and shows no trim up to there. */
    public boolean isStartAssumed() {
        return files.assumedStart() != StoredFiles.NO_FILE && lacksTrim();
    }

    /** Whether the log lacks the entry that trimmed the files before it, and so may lack the runs that preceded that entry. */
    public boolean lacksTrim() {
        return state.trimmedBefore().newest() <= state.baseIndex();
    }

    /** Index of the last entry, or 0 if there is none. */
    public long lastIndex() {
        return state.lastIndex();
    }

    public long lastTerm() {
        return state.lastTerm();
    }

    public long termAt(final long index) {
        return state.terms().termAt(index);
    }

    public long lastTimestampMs() {
        return state.lastTimestampMs();
    }

    /** Number of live client entries from {@link #firstIndex()} on. */
    public long clientEntries() {
        if (state.hasTable()) {
            final long[] count = {0};
            visitEntries(firstIndex(), lastIndex(), (entry, superseded) -> {
                count[0] += entry.kind() == RecordKind.CLIENT && !superseded ? 1 : 0;
            });
            return count[0];
        }
        final IndexList others = state.nonClients();
        return state.lastIndex() - firstIndex() + 1 - (others.size() - others.countBelow(firstIndex()));
    }

    /** Number of entries that were superseded by later ones. */
    public long supersededEntries() {
        return entryRecords - (state.lastIndex() - indexBefore);
    }

    /** Number of records read, of all kinds. */
    public long records() {
        return records;
    }

    /** Describes what startup would discard, as startup would log it, or returns null if nothing. */
    public String repair() {
        return report.repair();
    }

    /** Names of the files that startup would delete, because they are trimmed or the log was reset to a snapshot. */
    public List<String> filesToDelete() {
        return IntStream.of(files.numbers())
                .filter(file -> !isEmpty() && file < state.entries().oldestFile())
                .mapToObj(files::name)
                .toList();
    }

    /** The files that startup would retain, oldest first. */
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

    /** Visits the untrimmed plain entries from before the first file, in order, and reports those that no run carries. */
    public void visitCarried(final long from, final long to, final Salvage.Visitor visitor) {
        if (!isEmpty()) {
            runs.visit(Math.max(from, state.plainTrimmedBefore().value()), Math.min(to, indexBefore), visitor);
        }
    }

    /**
     * Visits entries in write order, including superseded entries and trimmed entries that are still on disk. Stops
     * where startup would truncate the log, or where the damage starts.
     *
     * @param from lowest index
     * @param to highest index
     * @throws StorageException if a file cannot be read, or has changed since the survey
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
                                + index + " changed while the log was being read");
                    }
                    visitor.onEntry(record, truncations.isSuperseded(position, index));
                }
            }
        }
    }
}
