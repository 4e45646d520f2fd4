package io.quorumlog.store.directory;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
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
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A note, beside the log's files, that names its own time of birth. A copy of the directory has the note's text, but
 * was born later, so a start knows a copy by it. Nobody can set a file's birth, and a file keeps it when it is renamed,
 * or when its disk gets another number or place.
 *
 * <p>A copy that is put back over the directory leaves the note's file as it is, and changes only the text. So the note
 * is made anew now and then, each time as a new file. Then the text in an older copy is that of another birth.
 *
 * <p>A restore may also skip the note: rsync does, because its size and modification time rarely change. So the note holds
 * a {@link LogAnchor}, and the creation time of the log file in which the anchor lies. A restored log lacks the anchor
 * if it was written in place, and has a new creation time if it was renamed into place.
 *
 * <p>Where no birth is known, Java gives the time of the last change instead, or 1970. So that time is set to a fixed
 * one, by which both can be told from a birth.
 *
 * <p>One thread at a time.
 */
final class CopyDetector {
    static final String NAME = "BIRTH";
    static final String UNFINISHED_NAME = "BIRTH.new";

    /** Time of the last change of each note. File systems hold whole seconds, and years from 1980 on. */
    private static final Instant CHANGED = Instant.ofEpochSecond(TimeUnit.DAYS.toSeconds(10_957)); // 2000-01-01

    /** Longest time between two notes while the log grows. */
    static final long SPACING_NS = TimeUnit.MINUTES.toNanos(1);

    private static final String UNKNOWN = "unknown";
    private static final Pattern TEXT =
            Pattern.compile("(?:" + UNKNOWN + "|(\\d{1,12})\\.(\\d{9}))\n.*", Pattern.DOTALL);
    private static final Pattern FILE_CREATED = Pattern.compile("(?m)^file (\\d{1,12})\\.(\\d{9})$");
    private static final String EXPLANATION =
            "This file records its own creation time and a record of the log. If either differs, the directory is a copy.\n";
    private static final int MAX_BYTES = 1024;
    private static final int NANOS_PER_SECOND = 1_000_000_000;

    private final Path directory;
    private final Path path;
    private final Births births;
    private final LongSupplier nanoTime;
    private long madeFor = RecordStream.NONE; // position of the anchor
    private long madeNs;
    private Thread aside; // makes the note anew, or has done so; null before the first one

    /** How the system tells when a file was born. */
    interface Births {
        Instant of(Path file) throws IOException;
    }

    CopyDetector(final Path directory, final LongSupplier nanoTime) {
        this(directory, file -> attributes(file).creationTime().toInstant(), nanoTime);
    }

    CopyDetector(final Path directory, final Births births, final LongSupplier nanoTime) {
        this.directory = directory;
        this.births = births;
        this.nanoTime = nanoTime;
        path = directory.resolve(NAME);
        madeNs = nanoTime.getAsLong();
    }

    private static BasicFileAttributes attributes(final Path file) throws IOException {
        return Files.readAttributes(file, BasicFileAttributes.class);
    }

    /**
     * What the note tells about its directory.
     *
     * @throws StorageException if it can't be read
     */
    Origin origin() {
        try (InputStream file = Files.newInputStream(path)) {
            final String content = new String(file.readNBytes(MAX_BYTES), US_ASCII);
            final Matcher text = TEXT.matcher(content);
            if (!text.matches()) {
                return Origin.COPY; // One that was broken off: a node never leaves half a note.
            }
            final Instant found = birth(path);
            final boolean isBirthKnown = text.group(1) != null && found != null;
            final LogAnchor anchor = LogAnchor.parse(content);
            if (isBirthKnown && (!isSame(instant(text), found) || isLogFileReplaced(anchor, content))) {
                return Origin.COPY;
            }
            if (anchor != null && !anchor.isReachedBy(new ChronicleFiles(directory))) {
                return isBirthKnown && hasFileCreatedAfter(found, anchor) ? Origin.COPY : Origin.MIXED;
            }
            return isBirthKnown ? Origin.ITS_OWN : Origin.BIRTH_UNKNOWN;
        } catch (final NoSuchFileException e) {
            return Origin.NOT_NOTED;
        } catch (final IOException e) {
            throw failed("read", e);
        }
    }

    private boolean isLogFileReplaced(final LogAnchor anchor, final String content) throws IOException {
        final Matcher created = FILE_CREATED.matcher(content);
        return anchor != null
                && created.find()
                && Files.exists(logFile(anchor))
                && !isSame(instant(created), births.of(logFile(anchor)));
    }

    /** Damage creates no file, so such a file shows that a restore has removed the end of the log. */
    private boolean hasFileCreatedAfter(final Instant noteCreated, final LogAnchor anchor) throws IOException {
        for (final int file : new ChronicleFiles(directory).numbers()) {
            if (file <= anchor.file()
                    && births.of(directory.resolve(FileCycle.fileName(file))).isAfter(noteCreated)) {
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

    /** When a file was born whose last change has been set to {@link #CHANGED}; null if that is not known. */
    private Instant birth(final Path file) throws IOException {
        final Instant birth = births.of(file);
        return birth.equals(CHANGED) || birth.getEpochSecond() <= 0 ? null : birth;
    }

    /**
     * Whether two times are the same, as far as the second one is exact. A disk may hold a time in coarser units than
     * memory does, so that it changes when the disk is mounted again.
     */
    static boolean isSame(final Instant noted, final Instant found) {
        int unit = 1;
        while (unit < NANOS_PER_SECOND && found.getNano() % (unit * 10L) == 0) {
            unit *= 10;
        }
        return noted.getEpochSecond() == found.getEpochSecond() && noted.getNano() / unit == found.getNano() / unit;
    }

    /**
     * Makes the note anew. A crash leaves either the old one or the new one.
     *
     * @param hardState position of a flushed hard-state record; {@link RecordStream#NONE} if there is none
     * @throws StorageException if that can't be done; the old note is still there, and as true as it was
     */
    void make(final long hardState) {
        madeFor = hardState;
        madeNs = nanoTime.getAsLong();
        write(hardState);
    }

    private void write(final long hardState) {
        final LogAnchor anchor =
                hardState == RecordStream.NONE ? null : LogAnchor.at(new ChronicleFiles(directory), hardState);
        try {
            final Instant birth = write(true, anchor);
            final Instant found = birth == null ? null : birth(path);
            if (birth != null && (found == null || !isSame(birth, found))) {
                // Windows gives a file the birth of the one that it replaces. Such births say nothing.
                write(false, anchor);
            }
        } catch (final IOException e) {
            throw failed("made", e);
        }
        FileForce.forceDirectory(directory);
    }

    /** @return the birth that the note now names; null if it names none */
    private Instant write(final boolean isBirthTold, final LogAnchor anchor) throws IOException {
        final Path unfinished = directory.resolve(UNFINISHED_NAME);
        Files.deleteIfExists(unfinished); // To write into an old file would keep that one's birth.
        final Instant birth;
        try (FileChannel channel = FileChannel.open(unfinished, CREATE, TRUNCATE_EXISTING, WRITE)) {
            setChanged(unfinished);
            birth = isBirthTold ? birth(unfinished) : null;
            final String content = (birth == null ? UNKNOWN : text(birth)) + "\n"
                    + (anchor == null ? "" : anchor.line())
                    + (anchor == null || birth == null ? "" : "file " + text(births.of(logFile(anchor))) + "\n");
            final ByteBuffer text = ByteBuffer.wrap((content + EXPLANATION).getBytes(US_ASCII));
            while (text.hasRemaining()) {
                channel.write(text);
            }
            setChanged(unfinished);
            channel.force(true);
        }
        Files.move(unfinished, path, ATOMIC_MOVE);
        return birth;
    }

    private static void setChanged(final Path file) throws IOException {
        Files.getFileAttributeView(file, BasicFileAttributeView.class).setTimes(FileTime.from(CHANGED), null, null);
    }

    /**
     * Whether a running node is to make the note anew: the log has begun another file, or has grown and it is
     * time. Not while a renewal is in progress.
     */
    boolean isDue(final long hardState) {
        return hardState > madeFor
                && (RecordStream.file(hardState) != RecordStream.file(madeFor)
                        || nanoTime.getAsLong() - madeNs >= SPACING_NS)
                && (aside == null || !aside.isAlive());
    }

    /**
     * Makes the note anew while a node runs. This happens on a thread of its own, because it needs flushes, which would
     * hold up those of the log.
     */
    void renew(final long hardState) {
        madeFor = hardState;
        madeNs = nanoTime.getAsLong();
        aside = new Thread(() -> renewIfOwn(hardState), "birth-note");
        aside.setDaemon(true);
        aside.start();
    }

    /** Makes the note anew when a node stops. */
    void renewAtEnd(final long hardState) {
        try {
            if (aside != null) {
                aside.join();
            }
            renewIfOwn(Math.max(hardState, madeFor));
        } catch (final InterruptedException nobodyInterrupts) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Makes the note anew if the one in its place is this node's. If it is not, somebody has laid a copy over the
     * directory, which the next start has to know.
     */
    private void renewIfOwn(final long hardState) {
        try {
            if (!origin().isRestored()) {
                write(hardState);
            }
        } catch (final StorageException oldNoteStays) {
            // The disk may be full. That is no reason to end a node, for the old note is true, too.
        }
    }

    private StorageException failed(final String what, final IOException e) {
        return new StorageException(path + ": cannot be " + what + ": " + IoErrors.of(e), e);
    }
}
