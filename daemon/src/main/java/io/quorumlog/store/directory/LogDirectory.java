package io.quorumlog.store.directory;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.quorumlog.log.RecoveredLog;
import io.quorumlog.log.format.DamagedLogException;
import io.quorumlog.log.format.ForeignLogException;
import io.quorumlog.log.format.NodeIdentity;
import io.quorumlog.log.format.RecordStream;
import io.quorumlog.log.format.StorageException;
import io.quorumlog.log.recovery.Recovery;
import io.quorumlog.log.recovery.StoredFiles;
import io.quorumlog.store.ChronicleFlags;
import io.quorumlog.store.ChronicleRecordStream;
import io.quorumlog.store.DirectoryWatch;
import io.quorumlog.store.FileCycle;
import io.quorumlog.store.FileForce;
import io.quorumlog.store.FlushMarker;
import io.quorumlog.store.LogSpace;
import io.quorumlog.store.ReserveMode;
import io.quorumlog.store.SpaceReserve;
import io.quorumlog.store.StoreFormat;
import io.quorumlog.store.StoreLayout;
import io.quorumlog.store.os.FileIdentity;
import io.quorumlog.store.os.IoErrors;
import io.quorumlog.store.os.LibC;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.agrona.CloseHelper;

/**
 * A node's data directory, held by a lock. Opening it goes in this order, and may be cut short by a crash anywhere:
 * <ol>
 *   <li>The directory is made if it is not there, locked, and freed of what a killed process left behind.
 *   <li>{@link Recovery} reads the files and says where the log ends; damaged files are set aside
 *       ({@link DamageRepair}).
 *   <li>What lies behind that end is removed, newest file first. The newest file left is cut. Files whose entries are
 *       trimmed are deleted, and the stream is opened.
 * </ol>
 *
 * <p>{@code docs/internals/durability.md} tells which files a start reads. A {@link Scrubber} reads the others later.
 *
 * <p>Chronicle can't cut a file, and damage in its store header makes it lose records or hang. So we cut the file
 * itself, and always write a fresh store header over the old one. Its bytes are the same for every file
 * ({@link StoreFormat}), so a start after a crash can do it again.
 */
public final class LogDirectory implements AutoCloseable {
    /** In a smaller cluster, the other members are no majority without this one. */
    private static final int SMALLEST_CLUSTER_THAT_REPAIRS = 3;

    private static final int SMALLEST_CLUSTER_WITH_OTHERS = 2;

    /** Number of the newest files that a start reads. This takes 0.2 s, or half a second from a disk. */
    private static final int FILES_READ = 5;

    /** The setting that names the directory. */
    private static final String SETTING = "data-dir";

    /** The umask still applies. A group may read, for backups. */
    private static final FileAttribute<Set<PosixFilePermission>> NOT_FOR_OTHERS =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwxrwx---"));

    static final String VERIFY_NAME = "VERIFY";

    private final Path directory;
    private final FileChannel lockChannel;
    private final Object lockKey;
    private final CopyDetector birthNote;
    private Origin origin;
    private final ChronicleFiles files;

    private LogDirectory(final Path directory, final FileChannel lockChannel, final Object lockKey) {
        this.directory = directory;
        this.lockChannel = lockChannel;
        this.lockKey = lockKey;
        birthNote = new CopyDetector(directory, System::nanoTime);
        origin = birthNote.origin();
        files = new ChronicleFiles(directory, origin);
    }

    /**
     * Opens a node's log: locks, recovers, repairs. All that the log holds is on the disk when this returns.
     *
     * @param identity whose log it must be, unless it is empty or {@linkplain Recovery#isUnused unused}
     * @param maxRecordBytes the largest record that will normally be appended, header included
     * @return the open log; only the calling thread may append to it and close it
     * @throws NoSpaceException if the disk has no room for what a start needs
     * @throws StorageException in one line, if the directory can't be made or used, another process uses it, or its log
     *     is another's, or damaged in a way that other members can't make good; or if native code can't be loaded
     */
    public static OpenedLog open(
            final Path directory, final NodeIdentity identity, final int maxRecordBytes, final ReserveMode mode) {
        final LogDirectory locked = lock(directory);
        try {
            final SpaceReserve reserve = new SpaceReserve(directory, mode, maxRecordBytes);
            reserve.ensureSlack();
            LibC.require();
            final DamageRepair repair = new DamageRepair(directory, locked.files);
            final RecoveredLog recovered = locked.recover(identity, repair);
            final long end = recovered.isEmpty() ? RecordStream.NONE : recovered.end();
            return new OpenedLog(
                    locked,
                    recovered,
                    locked.openAt(recovered.oldestFile(), end, recovered.flushedBefore(), maxRecordBytes, reserve),
                    repair);
        } catch (final Throwable t) {
            locked.close();
            throw t;
        }
    }

    /** Opens a log for a tool, which keeps no reserve of disk space. */
    public static OpenedLog open(final Path directory, final NodeIdentity identity, final int maxRecordBytes) {
        return open(directory, identity, maxRecordBytes, ReserveMode.IGNORE);
    }

    /**
     * Recovers the log. Cuts off damage, and tries again, until none is found.
     *
     * <p>A copy that was made while the node ran can have a gap: an older file as it was a while before a newer one. It
     * ends where the gap begins, and is a copy like any other, not a log that lost entries to damage. For it lacks what
     * came after it was made in any case, and a member with a copy is blank because of that. If gaps made it vote for
     * nobody, copies of all members, put back on all of them, would elect nobody.
     */
    RecoveredLog recover(final NodeIdentity identity, final DamageRepair repair) {
        final Path verify = directory.resolve(VERIFY_NAME);
        final boolean isToBeVerified = Files.exists(verify);
        final int filesRead = isToBeVerified || repair.isUnderWay() ? Integer.MAX_VALUE : FILES_READ;
        // Nobody else remembers what a cluster of one has promised, so its copy is believed.
        final boolean isForgetful =
                origin == Origin.COPY && identity.membership().size() > 1;
        long cutAt = Long.MAX_VALUE;
        while (true) {
            try {
                final RecoveredLog recovered = repair.isUnderWay()
                        ? Recovery.recoverCut(files, identity)
                        : Recovery.recover(files, identity, filesRead);
                if (isToBeVerified && recovered.areIndexesRight()) {
                    delete(verify);
                } else if (!isToBeVerified && !recovered.areIndexesRight()) {
                    verifyAtNextStart("a closed file's index is not that of its entries");
                }
                if (!repair.isUnderWay()) {
                    origin = origin.forLevel(recovered.level());
                    return origin.isRestored() && identity.membership().size() > 1 ? recovered.asCopy() : recovered;
                }
                if (!recovered.needsRepair()) {
                    return isForgetful ? recovered.asCopy() : recovered.withLostEntries();
                }
                // This looks like a torn tail. But an earlier start, cut short by a crash, may have set aside the
                // evidence of damage.
                repair.cutOff(recovered.keptEnd());
            } catch (final DamagedLogException e) {
                if (!canBeMadeGood(e, identity, origin) || e.position() >= cutAt) {
                    throw e;
                }
                cutAt = e.position();
                repair.cutOff(e);
            } catch (final ForeignLogException e) {
                // A first start with a wrong id or wrong members, which were corrected.
                if (repair.isUnderWay() || !Recovery.isUnused(files)) {
                    throw e;
                }
                removeBehind(RecordStream.NONE);
            }
        }
    }

    /**
     * Whether the other members can safely replace the damaged entries. They must be a majority by themselves; or this
     * is a copy, which leaves to them what it says anyway. This member must still have its first entry, which says that
     * there was a cluster: one that remembers nothing might found a new cluster with others that lost their logs.
     */
    static boolean canBeMadeGood(final DamagedLogException damage, final NodeIdentity identity, final Origin origin) {
        return damage.position() != RecordStream.NONE
                && damage.soundIndex() > 0
                && identity.membership().size()
                        >= (origin == Origin.COPY ? SMALLEST_CLUSTER_WITH_OTHERS : SMALLEST_CLUSTER_THAT_REPAIRS);
    }

    /**
     * Makes the next start read the whole log. Any thread.
     *
     * @param why for a person
     * @return what the next start does, or what a person must do, in words
     */
    String verifyAtNextStart(final String why) {
        final Path path = directory.resolve(VERIFY_NAME);
        try {
            Files.writeString(path, why + "\n");
            return "the next start reads the whole log";
        } catch (final IOException e) {
            return "put an empty file " + path
                    + " there, so that the next start reads the whole log (it can't be made: " + IoErrors.of(e) + ")";
        }
    }

    /** Locks a data directory until the returned object is closed. */
    public static LogDirectory lock(final Path directory) {
        ChronicleFlags.apply();
        create(directory);
        final Path lock = directory.resolve(StoreLayout.LOCK_NAME);
        FileChannel channel = null;
        try {
            channel = FileChannel.open(lock, CREATE, WRITE);
            if (tryLock(channel) == null) {
                throw isInUse(directory);
            }
            final LogDirectory locked = new LogDirectory(directory, channel, FileIdentity.keyOf(lock));
            locked.deleteLeftovers();
            return locked;
        } catch (final IOException e) {
            if (channel != null) {
                CloseHelper.quietClose(channel);
                throw withoutLocks(directory, e);
            }
            final String why = Files.exists(lock)
                    ? "cannot be opened: " + IoErrors.of(e)
                    : "cannot be made: " + IoErrors.ofMaking(lock, SETTING, e);
            throw new StorageException(lock + ": " + why, e);
        } catch (final StorageException e) {
            CloseHelper.quietClose(channel);
            throw e;
        }
    }

    private static void create(final Path directory) {
        try {
            Files.createDirectory(directory, NOT_FOR_OTHERS);
            final Path parent = directory.toAbsolutePath().getParent();
            if (parent != null) {
                FileForce.forceDirectory(parent);
            }
        } catch (final FileAlreadyExistsException e) {
            if (!Files.isDirectory(directory)) {
                throw unusable(
                        directory,
                        Files.exists(directory) ? "is a file, not a directory; " : "is a link to what does not exist; ",
                        e);
            }
        } catch (final IOException e) {
            throw new StorageException(
                    "data directory " + directory + ": cannot be made: " + IoErrors.ofMaking(directory, SETTING, e), e);
        }
        if (!Files.isWritable(directory) || !Files.isExecutable(directory)) {
            throw unusable(
                    directory,
                    isReadOnly(directory)
                            ? "is on a read-only file system; mount it for writing, or "
                            : "is not writable for this user; allow it, or ",
                    null);
        }
    }

    private static StorageException unusable(final Path directory, final String why, final IOException cause) {
        return new StorageException("data directory " + directory + ": " + why + "choose another " + SETTING, cause);
    }

    private static boolean isReadOnly(final Path directory) {
        try {
            return Files.getFileStore(directory).isReadOnly();
        } catch (final IOException notKnown) {
            return false;
        }
    }

    private static FileLock tryLock(final FileChannel channel) throws IOException {
        try {
            return channel.tryLock();
        } catch (final OverlappingFileLockException e) {
            return null; // held in this process
        }
    }

    /**
     * Deletes what a killed process may have left. Chronicle's table file may hold locks of processes that are gone,
     * and nothing that Chronicle would not find by itself. The other files were unfinished when a process died.
     */
    private void deleteLeftovers() {
        final List<Path> leftovers;
        try (Stream<Path> paths = Files.list(directory)) {
            leftovers = paths.filter(LogDirectory::isLeftover).toList();
        } catch (final IOException e) {
            throw failed(directory, "cannot be listed", e);
        }
        leftovers.forEach(this::delete);
    }

    private static boolean isLeftover(final Path path) {
        final String name = path.getFileName().toString();
        // The last is a native library, which is unpacked here, loaded and deleted.
        return name.equals("metadata.cq4t")
                || name.equals(CopyDetector.UNFINISHED_NAME)
                || name.endsWith(FileCycle.DISCARDED)
                || name.endsWith(".precreated")
                || name.startsWith("jffi") && name.endsWith(".so");
    }

    /** What this directory was when it was locked. */
    Origin origin() {
        return origin;
    }

    CopyDetector birthNote() {
        return birthNote;
    }

    /** The log's files, for recovery. */
    public StoredFiles files() {
        return files;
    }

    /**
     * Removes what lies behind the log's end and before its begin, and opens the stream for appending.
     *
     * @param oldestFile the file with which the log begins; any number if it is to be empty
     * @param endPosition behind the last record to keep; {@link RecordStream#NONE} to keep nothing
     * @param flushedBefore position before which all is known to be on the disk
     */
    public ChronicleRecordStream openAt(
            final int oldestFile,
            final long endPosition,
            final long flushedBefore,
            final int maxRecordBytes,
            final SpaceReserve reserve) {
        final long kept = removeBehind(endPosition);
        int[] numbers = files.numbers();
        final boolean isNew = kept == RecordStream.NONE;
        final int current = isNew ? FileCycle.FIRST : RecordStream.file(kept);
        final long end = isNew ? 0 : StoreFormat.align(RecordStream.offset(kept));
        if (!isNew) {
            prepareForAppending(path(current), end);
            forceFrom(RecordStream.file(flushedBefore), numbers);
            numbers = removeBefore(oldestFile, numbers); // By what has just been forced, they may go.
        } else {
            delete(directory.resolve(FlushMarker.NAME)); // the note of a log that is gone
        }
        FileForce.forceDirectory(directory);

        final LogSpace space =
                new LogSpace(directory, reserve, maxRecordBytes, isNew ? current : numbers[0], closedBytes(numbers));
        space.reserveFirst(current, isNew, isNew ? StoreFormat.FIRST_DOCUMENT : end);
        final FlushMarker flushedNote = new FlushMarker(directory, isNew ? 0 : kept, System::nanoTime);
        DirectoryWatch watch = null;
        try {
            watch = new DirectoryWatch(directory, lockKey);
            return new ChronicleRecordStream(directory, space, flushedNote, watch, current, end);
        } catch (final Throwable t) {
            CloseHelper.quietCloseAll(flushedNote, watch);
            throw t;
        }
    }

    /**
     * Removes what lies behind a position. Returns the log's new end: if nothing is left in the file to be cut, this is
     * the end of the file before.
     */
    private long removeBehind(final long endPosition) {
        final int[] numbers = files.numbers();
        for (int i = numbers.length - 1; i >= 0; i--) {
            final int file = numbers[i];
            if (endPosition == RecordStream.NONE || file > RecordStream.file(endPosition)) {
                delete(path(file));
            } else if (RecordStream.offset(endPosition) > StoreFormat.FIRST_RECORD) {
                return endPosition;
            } else {
                delete(path(file));
                return i == 0 ? RecordStream.NONE : RecordStream.position(numbers[i - 1], end(numbers[i - 1]));
            }
        }
        return RecordStream.NONE;
    }

    /** Deletes the files before one, the oldest first, and returns the numbers of the others. */
    private int[] removeBefore(final int oldestFile, final int[] numbers) {
        int removed = 0;
        while (numbers[removed] < oldestFile) {
            delete(path(numbers[removed++]));
        }
        return Arrays.copyOfRange(numbers, removed, numbers.length);
    }

    /** Where a whole file's records end. */
    private long end(final int file) {
        try (StoredFiles.Scan scan = files.scan(file)) {
            long end = StoreFormat.FIRST_DOCUMENT;
            while (scan.next() == StoredFiles.Found.RECORD) {
                end = scan.offset() + scan.record().capacity();
            }
            return end;
        }
    }

    private static void prepareForAppending(final Path path, final long end) {
        try (FileChannel channel = FileChannel.open(path, READ, WRITE)) {
            // Also removes an end mark, which is there if the process died before it began the next file.
            channel.truncate(end);
            final ByteBuffer header = StoreFormat.storeHeader();
            while (header.hasRemaining()) {
                channel.write(header, header.position());
            }
            // An aligned end may lie behind the last byte kept.
            if (channel.size() < end) {
                channel.write(ByteBuffer.allocate((int) (end - channel.size())), channel.size());
            }
            channel.force(true);
        } catch (final IOException e) {
            throw new StorageException(path + ": cannot be made ready for appending: " + IoErrors.of(e), e);
        }
    }

    /**
     * Forces the files that recovery has read. Their records may have been in the page cache only, and count as flushed
     * from now on.
     */
    private void forceFrom(final int firstFile, final int[] numbers) {
        try (FileForce force = new FileForce(directory)) {
            for (final int number : numbers) {
                if (number >= firstFile) {
                    force.forceFile(number);
                }
            }
        }
    }

    /** Bytes that each file takes, but for the newest. */
    private long[] closedBytes(final int[] numbers) {
        final long[] bytes = new long[Math.max(0, numbers.length - 1)];
        try {
            for (int i = 0; i < bytes.length; i++) {
                bytes[i] = Files.size(path(numbers[i]));
            }
        } catch (final IOException e) {
            throw failed(directory, "cannot be read", e);
        }
        return bytes;
    }

    private Path path(final int file) {
        return directory.resolve(FileCycle.fileName(file));
    }

    private void delete(final Path path) {
        try {
            Files.deleteIfExists(path);
        } catch (final IOException e) {
            throw new StorageException(path + ": cannot be deleted: " + IoErrors.of(e), e);
        }
    }

    Path path() {
        return directory;
    }

    static StorageException isInUse(final Path directory) {
        return new StorageException("data directory " + directory + ": another process uses it (it holds "
                + directory.resolve(StoreLayout.LOCK_NAME) + ")");
    }

    static StorageException withoutLocks(final Path directory, final IOException e) {
        return new StorageException(
                "data directory " + directory + ": its file system (" + IoErrors.fileSystem(directory)
                        + ") can't lock a file (" + IoErrors.of(e)
                        + "), so that two nodes might write to one log; choose another " + SETTING,
                e);
    }

    static StorageException failed(final Path directory, final String what, final IOException e) {
        return new StorageException("data directory " + directory + ": " + what + ": " + IoErrors.of(e), e);
    }

    /** Releases the lock. */
    @Override
    public void close() {
        CloseHelper.quietClose(lockChannel);
    }
}
