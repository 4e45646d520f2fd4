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
import io.quorumlog.log.recovery.MembershipSearch;
import io.quorumlog.log.recovery.Recovery;
import io.quorumlog.log.recovery.StoredFiles;
import io.quorumlog.raft.Membership;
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
import io.quorumlog.store.WriteMode;
import io.quorumlog.store.os.FileIdentity;
import io.quorumlog.store.os.IoErrors;
import io.quorumlog.store.os.LibC;
import io.quorumlog.store.os.PrivateFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.agrona.CloseHelper;

/**
 * A node's locked data directory. Opening it takes these steps, and a crash may interrupt any of them:
 * <ol>
 *   <li>The directory is created if necessary, locked, cleared of files left by a killed process, and closed to other users.
 *   <li>{@link Recovery} reads the files and determines where the log ends. Damaged files are set aside
 *       ({@link DamageRepair}).
 *   <li>Everything after that end is removed, newest file first, and the newest remaining file is truncated. Files
 *       whose entries are trimmed are deleted, and the stream is opened.
 * </ol>
 *
 * <p>{@link Recovery} explains which files startup reads. A {@link Scrubber} reads the others later.
 *
 * <p>Chronicle cannot truncate a file, and a damaged store header makes it lose records or hang. This class therefore
 * truncates the file directly and always rewrites the store header. The header is the same for every file
 * ({@link StoreFormat}), so this step can be repeated after a crash.
 */
public final class LogDirectory implements AutoCloseable {
    /** How many of the newest files startup reads. This takes 0.2 s, or 0.5 s from disk. */
    private static final int FILES_READ = 5;

    /** The setting that names the directory. */
    private static final String SETTING = "data-dir";

    static final String VERIFY_NAME = "VERIFY";

    private final Path directory;
    private final FileChannel lockChannel;
    private final Object lockKey;
    private final CopyDetector copyDetector;
    private Origin origin;
    private final ChronicleFiles files;

    private LogDirectory(final Path directory, final FileChannel lockChannel, final Object lockKey) {
        this.directory = directory;
        this.lockChannel = lockChannel;
        this.lockKey = lockKey;
        copyDetector = new CopyDetector(directory, System::nanoTime);
        origin = copyDetector.origin();
        files = new ChronicleFiles(directory, origin);
    }

    /**
     * Locks, recovers and repairs a node's log. The whole log is on disk when this method returns.
     *
     * @param identity the member that must own the log, unless the log is empty or
     *     {@linkplain Recovery#isUnused unused}
     * @param maxRecordBytes the largest record that will normally be appended, header included
     * @return the open log; only the calling thread may append to it and close it
     * @throws NoSpaceException if the disk has too little space for startup
     * @throws StorageException with a one-line message, if the directory cannot be created or used, another process is
     *     using it, the log has another owner or has damage that other members cannot repair, or native code cannot be
     *     loaded
     */
    public static OpenedLog open(
            final Path directory,
            final NodeIdentity identity,
            final int maxRecordBytes,
            final ReserveMode mode,
            final WriteMode writeMode) {
        return open(directory, identity, maxRecordBytes, mode, writeMode, false);
    }

    private static OpenedLog open(
            final Path directory,
            final NodeIdentity identity,
            final int maxRecordBytes,
            final ReserveMode mode,
            final WriteMode writeMode,
            final boolean acceptsLoss) {
        final LogDirectory locked = lock(directory);
        try {
            final SpaceReserve reserve = new SpaceReserve(directory, mode, maxRecordBytes);
            reserve.ensureSlack();
            LibC.require();
            final DamageRepair repair = new DamageRepair(directory, locked.files);
            final RecoveredLog recovered = locked.recover(identity, repair, acceptsLoss);
            final long end = recovered.isEmpty() ? RecordStream.NONE : recovered.end();
            return new OpenedLog(
                    locked,
                    recovered,
                    locked.openAt(
                            recovered.oldestFile(), end, recovered.flushedBefore(), maxRecordBytes, reserve, writeMode),
                    repair);
        } catch (final Throwable t) {
            locked.close();
            throw t;
        }
    }

    /** Opens a log for a tool, which keeps no reserve of disk space. */
    public static OpenedLog open(final Path directory, final NodeIdentity identity, final int maxRecordBytes) {
        return open(directory, identity, maxRecordBytes, ReserveMode.IGNORE, WriteMode.MAPPED);
    }

    /** Opens a log for a tool, and sets damaged entries aside even if no other member can replace them. */
    public static OpenedLog openCuttingDamage(
            final Path directory, final NodeIdentity identity, final int maxRecordBytes) {
        return open(directory, identity, maxRecordBytes, ReserveMode.IGNORE, WriteMode.MAPPED, true);
    }

    RecoveredLog recover(final NodeIdentity identity, final DamageRepair repair) {
        return recover(identity, repair, false);
    }

    /**
     * Recovers the log, truncating it at any damage and retrying until no damage remains.
     *
     * <p>A copy taken while the node was running can have a gap, because an older file was copied some time before a
     * newer one. Such a log ends at the gap and is treated as an ordinary copy, not as a log that lost entries to
     * damage. A copy lacks later entries anyway, which is why its member is blank. If a gap stopped the member from
     * voting, a cluster whose members were all restored from copies could not elect a leader.
     */
    private RecoveredLog recover(final NodeIdentity identity, final DamageRepair repair, final boolean acceptsLoss) {
        final Path verify = directory.resolve(VERIFY_NAME);
        final boolean isToBeVerified = Files.exists(verify);
        // Only a copy's first start can tell holes that retention has punched from damage.
        boolean mayLackTrim =
                origin == Origin.COPY && !repair.isPending() && (acceptsLoss || copyDetector.isOfRunningNode());
        final int filesRead = isToBeVerified || repair.isPending() || mayLackTrim ? Integer.MAX_VALUE : FILES_READ;
        long cutAt = Long.MAX_VALUE;
        while (true) {
            try {
                final RecoveredLog recovered = repair.isPending()
                        ? Recovery.recoverCut(files, identity)
                        : Recovery.recover(files, identity, filesRead);
                if (isToBeVerified && recovered.areIndexesValid()) {
                    delete(verify);
                } else if (!isToBeVerified && !recovered.areIndexesValid()) {
                    verifyAtNextStart("a closed file's index does not match its entries");
                }
                final boolean isCopyTrusted = Redundancy.isCopyTrusted(identity.membership(), recovered.membership());
                if (!repair.isPending()) {
                    origin = origin.forLevel(recovered.level());
                    return origin.isRestored() && !isCopyTrusted ? recovered.asCopy() : recovered;
                }
                if (!recovered.needsRepair()) {
                    return origin == Origin.COPY && !isCopyTrusted ? recovered.asCopy() : recovered.withLostEntries();
                }
                // This looks like a torn tail, but an earlier startup that crashed may have set aside the evidence of
                // damage.
                repair.cutOff(recovered.keptEnd());
            } catch (final DamagedLogException e) {
                final int start = mayLackTrim ? AssumedStart.find(directory, e, acceptsLoss) : StoredFiles.NO_FILE;
                mayLackTrim = false;
                if (start != StoredFiles.NO_FILE) {
                    AssumedStart.adopt(directory, start);
                    continue;
                }
                final Membership members =
                        Objects.requireNonNullElse(MembershipSearch.newestIn(files), identity.membership());
                // A pending repair may already have set aside the entries that added the other members.
                final boolean mayCut = acceptsLoss || repair.isPending()
                        ? e.hasIntactStart()
                        : isRepairable(e, new NodeIdentity(identity.nodeId(), members), origin);
                if (!mayCut || e.position() >= cutAt) {
                    throw e.withMembers(members);
                }
                cutAt = e.position();
                repair.cutOff(e);
            } catch (final ForeignLogException e) {
                // An unused log comes from a first start with a wrong ID or member list that has since been corrected.
                if (repair.isPending() || !Recovery.isUnused(files)) {
                    throw e;
                }
                removeAfter(RecordStream.NONE);
            }
        }
    }

    /**
     * Whether the other members can safely replace the damaged entries. This member must still have its first entry,
     * which proves that a cluster existed. A member that remembers nothing might bootstrap a new cluster with other
     * members that lost their logs.
     *
     * @param current the member and the newest known membership
     */
    static boolean isRepairable(final DamagedLogException damage, final NodeIdentity current, final Origin origin) {
        return damage.hasIntactStart() && Redundancy.canOthersRepair(current, origin);
    }

    /**
     * Makes the next startup read the whole log. Any thread.
     *
     * @param why the reason, for the operator
     * @return a message that says what the next startup will do, or what the operator must do
     */
    String verifyAtNextStart(final String why) {
        final Path path = directory.resolve(VERIFY_NAME);
        try {
            Files.writeString(path, why + "\n");
            return "the next start reads the whole log";
        } catch (final IOException e) {
            return "create an empty file " + path
                    + " so that the next start reads the whole log (the node can't create it: " + IoErrors.of(e) + ")";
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
            DirectoryPrivacy.enforce(directory);
            return locked;
        } catch (final IOException e) {
            if (channel != null) {
                CloseHelper.quietClose(channel);
                throw withoutLocks(directory, e);
            }
            final String why = Files.exists(lock)
                    ? "cannot be opened: " + IoErrors.of(e)
                    : "cannot be created: " + IoErrors.ofCreating(lock, SETTING, e);
            throw new StorageException(lock + ": " + why, e);
        } catch (final StorageException e) {
            CloseHelper.quietClose(channel);
            throw e;
        }
    }

    private static void create(final Path directory) {
        try {
            PrivateFiles.createDirectory(directory);
            final Path parent = directory.toAbsolutePath().getParent();
            if (parent != null) {
                FileForce.forceDirectory(parent);
            }
        } catch (final FileAlreadyExistsException e) {
            if (!Files.isDirectory(directory)) {
                throw unusable(
                        directory,
                        Files.exists(directory) ? "is a file, not a directory; " : "is a broken symbolic link; ",
                        e);
            }
        } catch (final IOException e) {
            throw new StorageException(
                    "data directory " + directory + ": cannot be created: "
                            + IoErrors.ofCreating(directory, SETTING, e),
                    e);
        }
        if (!Files.isWritable(directory) || !Files.isExecutable(directory)) {
            throw unusable(
                    directory,
                    isReadOnly(directory)
                            ? "is on a read-only file system; mount it read-write, or "
                            : "is not writable for this user; grant write access, or ",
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
     * Deletes files that a killed process may have left. Chronicle's table file may hold locks of dead processes, and
     * holds nothing that Chronicle cannot rebuild. The other files were unfinished when the process died.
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
        // The last pattern matches the native library, which is extracted here, loaded and deleted.
        return name.equals(StoreLayout.TABLE_NAME)
                || name.equals(CopyDetector.UNFINISHED_NAME)
                || name.endsWith(FileCycle.DISCARDED)
                || name.endsWith(".precreated")
                || name.startsWith("jffi") && name.endsWith(".so");
    }

    /** The directory's origin at the time it was locked. */
    Origin origin() {
        return origin;
    }

    CopyDetector copyDetector() {
        return copyDetector;
    }

    /** The log's files, for recovery. */
    public StoredFiles files() {
        return files;
    }

    /**
     * Removes the data after the log's end and before its start, and opens the stream for appending.
     *
     * @param oldestFile the log's first file; ignored if nothing is kept
     * @param endPosition the position after the last record to keep, or {@link RecordStream#NONE} to keep nothing
     * @param flushedBefore position before which the log's writer had flushed everything
     */
    public ChronicleRecordStream openAt(
            final int oldestFile,
            final long endPosition,
            final long flushedBefore,
            final int maxRecordBytes,
            final SpaceReserve reserve,
            final WriteMode writeMode) {
        final long kept = removeAfter(endPosition);
        int[] numbers = files.numbers();
        final boolean isNew = kept == RecordStream.NONE;
        final int current = isNew ? FileCycle.FIRST : RecordStream.file(kept);
        final long end = isNew ? 0 : StoreFormat.align(RecordStream.offset(kept));
        if (!isNew) {
            prepareForAppending(path(current), end);
            // What a copy says about flushes describes the original files, and copy tools do not flush.
            forceFrom(origin == Origin.ORIGINAL ? RecordStream.file(flushedBefore) : FileCycle.FIRST, numbers);
            numbers = removeBefore(oldestFile, numbers); // The records just flushed allow this deletion.
        } else {
            delete(directory.resolve(FlushMarker.NAME)); // the marker of a log that no longer exists
            delete(directory.resolve(AssumedStart.NAME));
        }
        FileForce.forceDirectory(directory);

        final LogSpace space =
                new LogSpace(directory, reserve, maxRecordBytes, isNew ? current : numbers[0], closedBytes(numbers));
        space.reserveFirst(current, isNew, isNew ? StoreFormat.FIRST_DOCUMENT : end);
        final FlushMarker flushMarker = new FlushMarker(directory, isNew ? 0 : kept, System::nanoTime);
        DirectoryWatch watch = null;
        try {
            watch = new DirectoryWatch(directory, lockKey);
            return new ChronicleRecordStream(directory, space, flushMarker, watch, writeMode, current, end);
        } catch (final Throwable t) {
            CloseHelper.quietCloseAll(flushMarker, watch);
            throw t;
        }
    }

    /**
     * Removes everything after a position and returns the log's new end. If no record remains in the position's file,
     * that is the end of the previous file.
     */
    private long removeAfter(final long endPosition) {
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

    /** Deletes the files before {@code oldestFile}, oldest first, and returns the numbers of the remaining files. */
    private int[] removeBefore(final int oldestFile, final int[] numbers) {
        int removed = 0;
        while (numbers[removed] < oldestFile) {
            delete(path(numbers[removed++]));
        }
        return Arrays.copyOfRange(numbers, removed, numbers.length);
    }

    /** Returns the end offset of an intact file's records. */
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
            // No new page is needed here, because a full disk has room only after trimmed files are deleted.
            final long length = Math.max(end, Math.min(channel.size(), StoreFormat.minimumLength(end)));
            channel.truncate(length);
            // Also removes the end mark, which is present if the process died before it started the next file.
            writeFully(channel, ByteBuffer.allocate((int) (length - end)), end);
            writeFully(channel, StoreFormat.storeHeader(), 0);
            channel.force(true);
        } catch (final IOException e) {
            throw new StorageException(path + ": cannot be prepared for appending: " + IoErrors.of(e), e);
        }
    }

    private static void writeFully(final FileChannel channel, final ByteBuffer bytes, final long offset)
            throws IOException {
        while (bytes.hasRemaining()) {
            channel.write(bytes, offset + bytes.position());
        }
    }

    /** Flushes files whose records may have been only in the page cache, and count as flushed from now on. */
    private void forceFrom(final int firstFile, final int[] numbers) {
        for (final int number : numbers) {
            if (number >= firstFile) {
                FileForce.forceOnce(path(number));
            }
        }
    }

    /** Returns the sizes of all files except the newest. */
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
        return new StorageException("data directory " + directory + ": another process is using it (and has locked "
                + directory.resolve(StoreLayout.LOCK_NAME) + ")");
    }

    static StorageException withoutLocks(final Path directory, final IOException e) {
        return new StorageException(
                "data directory " + directory + ": its file system (" + IoErrors.fileSystem(directory)
                        + ") can't lock a file (" + IoErrors.of(e)
                        + "), so two nodes could write to the same log; choose another " + SETTING,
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
