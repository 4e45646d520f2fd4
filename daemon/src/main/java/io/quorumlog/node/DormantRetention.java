package io.quorumlog.node;

import io.quorumlog.codec.record.Level;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.log.Retained;
import io.quorumlog.log.format.DamagedLogException;
import io.quorumlog.log.format.FileHeaderRecord;
import io.quorumlog.log.recovery.LogSurvey;
import io.quorumlog.log.recovery.StoredFiles;
import io.quorumlog.node.config.ConfigException;
import io.quorumlog.store.directory.OfflineDirectory;
import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Refuses a start at which the raise of the feature level would delete entries. Retention has no effect at level 1, so such a log
 * can be far beyond its limits without anybody having meant that.
 *
 * <p>Each node checks only its own settings, because the most generous value among the members applies. But any member's disk can
 * trigger {@code retain-free-bytes}, and a node knows only its own, so that limit is accepted only without peers.
 */
@NullMarked
final class DormantRetention {
    private static final Logger LOG = LoggerFactory.getLogger(DormantRetention.class);

    /** A start takes up to this much disk space for its reserve and the next file, and at most a quarter of the disk. */
    private static final long START_BYTES = 256L << 20;

    /** The raise starts a new file, which counts toward {@code retain-bytes} with less than this. */
    private static final long RAISE_BYTES = 2L << 20;

    private static final long NO_ENTRY = Long.MAX_VALUE;

    private long oldestEntryMs = NO_ENTRY;
    /** Whether a leader has run with this log above level 1. */
    private boolean isAwake;
    /** Whether {@code --restore} or {@code --survivor} has raised the level, which only the next leader acts on. */
    private boolean isRaisedOffline;

    private DormantRetention() {}

    /**
     * Changes no file.
     *
     * @throws ConfigException if a limit has had no effect so far, and would now delete entries
     */
    static void check(final Path dataDir, final Retained limits, final boolean hasPeers, final long nowMs) {
        if (!limits.isLimited() || !OfflineDirectory.hasLog(dataDir)) {
            return;
        }
        try (OfflineDirectory directory = OfflineDirectory.open(dataDir)) {
            if (hasLaterFormat(directory.files())) {
                return;
            }
            final List<String> exceeded = exceededSizes(dataDir, directory, limits, hasPeers);
            final DormantRetention log = new DormantRetention();
            if ((exceeded.isEmpty() && limits.ms() == 0) || !log.isDormant(directory)) {
                return;
            }
            if (limits.ms() > 0 && log.oldestEntryMs < nowMs - limits.ms()) {
                exceeded.add("retain-ms=" + limits.ms());
            }
            if (!exceeded.isEmpty()) {
                throw refusal(dataDir, String.join(" and ", exceeded));
            }
        }
    }

    /** A shortcut that spares most starts the reading of the whole log. A file's format is the level at its creation. */
    private static boolean hasLaterFormat(final StoredFiles files) {
        final int[] numbers = files.numbers();
        // The newest file can lack its header after a crash.
        return Arrays.stream(numbers, Math.max(0, numbers.length - 2), numbers.length)
                .anyMatch(file -> hasLaterFormat(files, file));
    }

    private static boolean hasLaterFormat(final StoredFiles files, final int file) {
        try (StoredFiles.Scan scan = files.scan(file)) {
            if (scan.next() != StoredFiles.Found.RECORD) {
                return false;
            }
            final FileHeaderRecord header = new FileHeaderRecord().wrap(scan.record());
            return header.isWellFormed() && header.format() > Level.FIRST;
        }
    }

    private void onEntry(final LogRecord entry, final boolean isSuperseded) {
        if (isSuperseded) {
            return;
        }
        final byte kind = entry.kind();
        if (kind == RecordKind.CLIENT) {
            oldestEntryMs = Math.min(oldestEntryMs, entry.timestampMs());
        } else if (kind == RecordKind.NO_OP) {
            isAwake |= isRaisedOffline;
        } else if ((kind == RecordKind.LEVEL || kind == RecordKind.CLUSTER) && entry.version() > Level.FIRST) {
            // Only the offline tasks raise the level within a batch.
            isRaisedOffline |= entry.hasMore();
            isAwake |= !entry.hasMore();
        }
    }

    /** Reads the log, and returns whether it has entries on which retention has never worked. */
    private boolean isDormant(final OfflineDirectory directory) {
        LOG.info("reading the whole log, to check what the retention settings would delete");
        final LogSurvey survey = directory.survey(false);
        survey.visitEntries(1, Long.MAX_VALUE, this::onEntry);
        // A start reads only the newest files, so it may succeed although damage hides the oldest entries from the
        // survey.
        if (oldestEntryMs == NO_ENTRY
                && survey.damage() instanceof DamagedLogException
                && directory.files().numbers().length > 1) {
            oldestEntryMs = 0;
        }
        return oldestEntryMs != NO_ENTRY && !isAwake;
    }

    private static List<String> exceededSizes(
            final Path dataDir, final OfflineDirectory directory, final Retained limits, final boolean hasPeers) {
        final long logBytes = Arrays.stream(directory.files().numbers())
                .mapToLong(directory::bytes)
                .sum();
        final List<String> settings = new ArrayList<>();
        if (limits.bytes() > 0 && logBytes + RAISE_BYTES > limits.bytes()) {
            settings.add("retain-bytes=" + limits.bytes());
        }

        final File disk = dataDir.toFile();
        final long freeBytes = disk.getUsableSpace() - Math.min(START_BYTES, disk.getTotalSpace() / 4);
        if (limits.freeBytes() > 0 && freeBytes < limits.freeBytes()) {
            settings.add("retain-free-bytes=" + limits.freeBytes());
        } else if (limits.freeBytes() > 0 && hasPeers) {
            settings.add("retain-free-bytes=" + limits.freeBytes() + " on any member that is low on disk space");
        }
        return settings;
    }

    private static ConfigException refusal(final Path dataDir, final String settings) {
        return new ConfigException(settings + " would delete entries in " + dataDir
                + ": retention has had no effect at feature level 1, and this version raises the cluster to level "
                + Level.OLDEST + ". Nothing was changed. Start all members without the retain-* settings; if you want"
                + " those entries deleted, set them again once the cluster is at level " + Level.OLDEST);
    }
}
