package io.quorumlog.store.directory;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.quorumlog.log.format.RecordStream;
import io.quorumlog.log.format.StorageException;
import io.quorumlog.store.FileCycle;
import io.quorumlog.store.FileForce;
import io.quorumlog.store.os.IoErrors;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Detects a copied data directory by means of the {@code BIRTH} file, which contains its own creation time. A copy has
 * the same content but a later creation time. A creation time cannot be set, and does not change when the file is
 * renamed or its disk is renumbered or moved.
 *
 * <p>Restoring a copy over the directory may keep the existing file and change only its content. The file is therefore
 * re-created periodically, so that an older copy contains the creation time of an earlier file.
 *
 * <p>A restore may also skip the file. rsync does, because the size and modification time rarely change. The file
 * therefore also holds a {@link LogAnchor} and the creation time of the log file that contains the anchor. A restored
 * log lacks the anchor if it was written in place, and has a new creation time if it was renamed into place.
 *
 * <p>If the creation time is unavailable, Java returns the modification time or 1970. The modification time is set to a
 * fixed value so that both cases can be told from a real creation time. Where it cannot be set, the creation time
 * counts as unknown.
 *
 * <p>Used by one thread at a time.
 */
final class CopyDetector {
    static final String NAME = "BIRTH";
    static final String UNFINISHED_NAME = "BIRTH.new";

    /** The BIRTH file's usual modification time. All file systems can store whole seconds and years from 1980 on. */
    private static final Instant FIXED_MTIME = Instant.ofEpochSecond(TimeUnit.DAYS.toSeconds(10_957)); // 2000-01-01

    /** Enough to differ from the creation time on a file system that rounds to two seconds. */
    private static final int LATER_MTIME_SECONDS = 3;

    /** Maximum time between two renewals while the log grows. */
    static final long SPACING_NS = TimeUnit.MINUTES.toNanos(1);

    private static final String UNKNOWN = "unknown";
    private static final String RUNNING = "running\n";
    private static final String STOPPED = "shut down\n";
    private static final Pattern TEXT =
            Pattern.compile("(?:" + UNKNOWN + "|(\\d{1,12})\\.(\\d{9}))\n.*", Pattern.DOTALL);
    private static final Pattern FILE_CREATED = Pattern.compile("(?m)^file (\\d{1,12})\\.(\\d{9})$");
    private static final String EXPLANATION =
            "This file records its own creation time and a record of the log. If either differs, the directory is a copy.\n";
    private static final int MAX_BYTES = 1024;
    private static final int NANOS_PER_SECOND = 1_000_000_000;

    private final Path directory;
    private final Path path;
    private final CreationTimes creationTimes;
    private final LongSupplier nanoTime;
    private long anchorPosition = RecordStream.NONE; // position of the anchor
    private long renewedNs;
    private boolean isStopping;
    private Thread renewalThread; // runs the latest renewal; null before the first

    /** Looks up the creation time of a file. */
    interface CreationTimes {
        Instant of(Path file) throws IOException;
    }

    CopyDetector(final Path directory, final LongSupplier nanoTime) {
        this(directory, file -> attributes(file).creationTime().toInstant(), nanoTime);
    }

    CopyDetector(final Path directory, final CreationTimes creationTimes, final LongSupplier nanoTime) {
        this.directory = directory;
        this.creationTimes = creationTimes;
        this.nanoTime = nanoTime;
        path = directory.resolve(NAME);
        renewedNs = nanoTime.getAsLong();
    }

    private static BasicFileAttributes attributes(final Path file) throws IOException {
        return Files.readAttributes(file, BasicFileAttributes.class);
    }

    /**
     * Determines the directory's origin from its BIRTH file.
     *
     * @throws StorageException if the file cannot be read
     */
    Origin origin() {
        try (InputStream file = Files.newInputStream(path)) {
            final String content = new String(file.readNBytes(MAX_BYTES), US_ASCII);
            final Matcher text = TEXT.matcher(content);
            if (!text.matches()) {
                return Origin.COPY; // An interrupted copy: a node never leaves a partial file.
            }
            final Instant found = creationTime(path);
            final boolean isTimeKnown = text.group(1) != null && found != null;
            final LogAnchor anchor = LogAnchor.parse(content);
            if (isTimeKnown && (!isSame(instant(text), found) || isLogFileReplaced(anchor, content))) {
                return Origin.COPY;
            }
            if (anchor != null && !anchor.isReachedBy(new ChronicleFiles(directory))) {
                return isTimeKnown && hasFileCreatedAfter(found, anchor) ? Origin.COPY : Origin.MIXED;
            }
            return isTimeKnown ? Origin.ORIGINAL : Origin.CREATION_TIME_UNKNOWN;
        } catch (final NoSuchFileException e) {
            return Origin.NO_BIRTH_FILE;
        } catch (final IOException e) {
            throw failed("read", e);
        }
    }

    private boolean isLogFileReplaced(final LogAnchor anchor, final String content) throws IOException {
        final Matcher created = FILE_CREATED.matcher(content);
        if (anchor == null || !created.find() || !Files.exists(logFile(anchor))) {
            return false;
        }
        final Instant found = creationTimes.of(logFile(anchor));
        return isKnown(instant(created)) && isKnown(found) && !isSame(instant(created), found);
    }

    /** Older btrfs reports 0 for a file that it has recovered after a power failure. */
    private static boolean isKnown(final Instant created) {
        return created.getEpochSecond() > 0;
    }

    /** Whether the node that wrote the BIRTH file had not shut down, so that retention may have been deleting files. */
    boolean isOfRunningNode() {
        return says(RUNNING);
    }

    /** Whether that node had shut down. The BIRTH file of version 0.3 or earlier says neither. */
    boolean isOfStoppedNode() {
        return says(STOPPED);
    }

    private boolean says(final String line) {
        try (InputStream file = Files.newInputStream(path)) {
            return new String(file.readNBytes(MAX_BYTES), US_ASCII).contains(line);
        } catch (final IOException e) {
            throw failed("read", e);
        }
    }

    /** Damage never creates a file, so such a file shows that a restore has removed the end of the log. */
    private boolean hasFileCreatedAfter(final Instant birthFileCreated, final LogAnchor anchor) throws IOException {
        for (final int file : new ChronicleFiles(directory).numbers()) {
            if (file <= anchor.file()
                    && creationTimes
                            .of(directory.resolve(FileCycle.fileName(file)))
                            .isAfter(birthFileCreated)) {
                return true;
            }
        }
        return false;
    }

    private Path logFile(final LogAnchor anchor) {
        return directory.resolve(FileCycle.fileName(anchor.file()));
    }

    private static Instant instant(final Matcher time) {
        return Instant.ofEpochSecond(Long.parseLong(time.group(1)), Integer.parseInt(time.group(2)));
    }

    private static String text(final Instant time) {
        return String.format(Locale.ROOT, "%d.%09d", time.getEpochSecond(), time.getNano());
    }

    /** Returns the creation time of a file whose modification time is {@link #FIXED_MTIME}, or null if unknown. */
    private Instant creationTime(final Path file) throws IOException {
        final Instant created = creationTimes.of(file);
        return created.equals(FIXED_MTIME) || !isKnown(created) ? null : created;
    }

    /**
     * Whether two times are equal at the precision of {@code found}. A disk may store times at a coarser precision than
     * memory, so a time can change when the disk is remounted.
     */
    static boolean isSame(final Instant recorded, final Instant found) {
        int unit = 1;
        while (unit < NANOS_PER_SECOND && found.getNano() % (unit * 10L) == 0) {
            unit *= 10;
        }
        return recorded.getEpochSecond() == found.getEpochSecond()
                && recorded.getNano() / unit == found.getNano() / unit;
    }

    /**
     * Re-creates the BIRTH file. A crash leaves either the old file or the new one.
     *
     * @param hardState position of a flushed hard-state record, or {@link RecordStream#NONE}
     * @throws StorageException on failure; the old file remains and is as valid as before
     */
    void recreate(final long hardState) {
        anchorPosition = hardState;
        renewedNs = nanoTime.getAsLong();
        write(hardState);
    }

    private void write(final long hardState) {
        final LogAnchor anchor =
                hardState == RecordStream.NONE ? null : LogAnchor.at(new ChronicleFiles(directory), hardState);
        try {
            final Instant created = write(true, anchor);
            final Instant found = created == null ? null : creationTime(path);
            if (created != null && (found == null || !isSame(created, found))) {
                // Windows gives a file the creation time of the file that it replaces, which makes the time useless.
                write(false, anchor);
            }
        } catch (final IOException e) {
            throw failed("created", e);
        }
        FileForce.forceDirectory(directory);
    }

    /** @return the creation time that was recorded, or null if none was */
    private Instant write(final boolean recordsTime, final LogAnchor anchor) throws IOException {
        final Path unfinished = directory.resolve(UNFINISHED_NAME);
        Instant mtime = FIXED_MTIME;
        Instant found = create(unfinished, mtime);
        if (found == null) {
            // macOS lowers the creation time to an earlier modification time.
            mtime = Instant.now().plusSeconds(LATER_MTIME_SECONDS).truncatedTo(ChronoUnit.SECONDS);
            found = create(unfinished, mtime);
        }
        final Instant created = recordsTime ? found : null;
        try (FileChannel channel = FileChannel.open(unfinished, WRITE)) {
            final String content = (created == null ? UNKNOWN : text(created)) + "\n"
                    + (anchor == null ? "" : anchor.line())
                    + (anchor == null || created == null
                            ? ""
                            : "file " + text(creationTimes.of(logFile(anchor))) + "\n");
            final ByteBuffer text =
                    ByteBuffer.wrap((content + (isStopping ? STOPPED : RUNNING) + EXPLANATION).getBytes(US_ASCII));
            while (text.hasRemaining()) {
                channel.write(text);
            }
            setMtime(unfinished, created == null ? FIXED_MTIME : mtime);
            channel.force(true);
        }
        Files.move(unfinished, path, ATOMIC_MOVE);
        return created;
    }

    /** Creates an empty file. Returns its creation time, or null if that cannot be told from the modification time. */
    private Instant create(final Path file, final Instant mtime) throws IOException {
        Files.deleteIfExists(file); // Reusing an old file would keep its creation time.
        Files.createFile(file);
        if (!setMtime(file, mtime)) {
            return null;
        }
        final Instant created = creationTime(file);
        return Files.getLastModifiedTime(file).toInstant().equals(created) ? null : created;
    }

    /** Only a file's owner can set its times, and on a share that may be another user. */
    private static boolean setMtime(final Path file, final Instant mtime) {
        try {
            Files.setLastModifiedTime(file, FileTime.from(mtime));
            return true;
        } catch (final IOException e) {
            return false;
        }
    }

    /**
     * Whether a running node should re-create the BIRTH file: the log has rolled, or has grown and the renewal interval
     * has passed. Returns false while a renewal is in progress.
     */
    boolean isDue(final long hardState) {
        return hardState > anchorPosition
                && (RecordStream.file(hardState) != RecordStream.file(anchorPosition)
                        || nanoTime.getAsLong() - renewedNs >= SPACING_NS)
                && (renewalThread == null || !renewalThread.isAlive());
    }

    /**
     * Re-creates the BIRTH file while the node runs. Uses a separate thread, because the required flushes would delay
     * the log's flushes.
     */
    void renew(final long hardState) {
        anchorPosition = hardState;
        renewedNs = nanoTime.getAsLong();
        renewalThread = new Thread(() -> renewIfOwn(hardState), "birth-note");
        renewalThread.setDaemon(true);
        renewalThread.start();
    }

    /** Re-creates the BIRTH file during shutdown. */
    void renewAtEnd(final long hardState) {
        try {
            if (renewalThread != null) {
                renewalThread.join();
            }
            isStopping = true;
            renewIfOwn(Math.max(hardState, anchorPosition));
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Re-creates the BIRTH file only if it is still this node's own. Otherwise a copy has been restored over the
     * directory, and the next startup must detect that.
     */
    private void renewIfOwn(final long hardState) {
        try {
            if (!origin().isRestored()) {
                write(hardState);
            }
        } catch (final StorageException ignored) {
            // The disk may be full. That is no reason to stop the node, because the old file is still valid.
        }
    }

    private StorageException failed(final String what, final IOException e) {
        return new StorageException(path + ": cannot be " + what + ": " + IoErrors.of(e), e);
    }
}
