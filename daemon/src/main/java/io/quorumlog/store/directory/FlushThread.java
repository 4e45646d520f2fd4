package io.quorumlog.store.directory;

import io.quorumlog.log.format.RecordStream;
import io.quorumlog.log.format.StorageException;
import io.quorumlog.metrics.FlushFigures;
import io.quorumlog.metrics.Histogram;
import io.quorumlog.store.ChronicleRecordStream;
import io.quorumlog.store.DirectoryWatch;
import io.quorumlog.store.FileForce;
import io.quorumlog.store.FlushMarker;
import io.quorumlog.store.Force;
import io.quorumlog.store.LogSpace;
import io.quorumlog.store.PageCacheLimiter;
import io.quorumlog.store.os.NoSpaceException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.agrona.CloseHelper;

/**
 * Makes records durable, on a thread of its own beside the loop. See {@code docs/internals/durability.md}.
 *
 * <p>A flush covers the records up to the number that the loop has asked for. This number is read before the write
 * begins, because only records appended by then are surely covered. Records appended meanwhile wait for the next flush,
 * which covers them all (group commit).
 *
 * <p>Files left by a roll are forced first, then the current one, then, once for each new file, the directory. So no
 * durable record is in a file that could vanish. After a failed force the thread ends and says so. It never tries
 * again, because the kernel reports a failed write once, and may then call pages clean that never reached the disk.
 *
 * <p>Between flushes the thread looks after {@link LogSpace}, {@link ZeroedSpace}, {@link PageCacheLimiter},
 * {@link FlushMarker} and {@link CopyDetector}. {@link DirectoryWatch} sees to it that no record counts as durable that a
 * later start would not find.
 */
public final class FlushThread {

    private final ChronicleRecordStream stream;
    private final LogSpace space;
    private final Force force;
    private final DirectoryWatch directory;
    private final CopyDetector birthNote;
    private final PageCacheLimiter cachedPages; // flush thread only
    private final FlushMarker flushedNote;
    private final BackgroundFlush background;
    private final LongSupplier nanoTime;
    private final Histogram flushTimes = new Histogram();
    private final boolean pageCache;
    private final Runnable wakeUp;
    private final Consumer<StorageException> onFailure;
    private final Thread thread;

    private volatile long requestedSeq;
    private volatile long durableSeq;
    private volatile long flushedSeq;
    private volatile long flushes;
    private volatile long flushedBytes;
    private volatile boolean isIdle;
    private volatile boolean isWoken;
    private volatile boolean isStopping;

    private long flushedHardState = RecordStream.NONE; // flush thread only; a position
    private int firstUnforcedFile; // flush thread only; older files need no force
    private int directoryForcedFor = -1; // flush thread only
    private boolean isDiskFull; // flush thread only; it is reported once

    /**
     * @param pageCache whether records count as durable when they are in the page cache
     * @param wakeUp wakes the loop; called on either thread when the durable number has risen or space has been
     *     reserved
     * @param onFailure called on the flush thread. A full disk is reported once, with {@link NoSpaceException}, and
     *     flushes go on. After any other failure (of a write, a force or a reservation) the thread ends.
     */
    public FlushThread(
            final OpenedLog log,
            final boolean pageCache,
            final Runnable wakeUp,
            final Consumer<StorageException> onFailure) {
        this(
                log.records(),
                new FileForce(log.directory()),
                log.birthNote(),
                pageCache,
                wakeUp,
                onFailure,
                System::nanoTime);
    }

    FlushThread(
            final ChronicleRecordStream stream,
            final Force force,
            final CopyDetector birthNote,
            final boolean pageCache,
            final Runnable wakeUp,
            final Consumer<StorageException> onFailure,
            final LongSupplier nanoTime) {
        this.stream = stream;
        space = stream.space();
        cachedPages = stream.cachedPages();
        flushedNote = stream.flushedNote();
        background = new BackgroundFlush(nanoTime);
        this.nanoTime = nanoTime;
        this.force = force;
        directory = stream.watch();
        this.birthNote = birthNote;
        this.pageCache = pageCache;
        this.wakeUp = wakeUp;
        this.onFailure = onFailure;
        firstUnforcedFile = space.currentFile();
        thread = new Thread(this::run, "flush");
        thread.setDaemon(true);
    }

    public void start() {
        space.onNeed(this::wake);
        thread.start();
    }

    /**
     * Asks that all records up to a number become durable. Costs next to nothing if there is nothing new. On the loop's
     * thread.
     *
     * <p>In page-cache mode this writes the records at once, and they count as durable. Hard states are still flushed,
     * because a forgotten vote could elect two leaders. Records behind an unflushed hard state wait with it, because
     * the durable number can't pass over it.
     *
     * @param recordSeq number of the last record appended; never falls
     * @param withHardState whether one of the records since the last call is a hard state
     */
    public void request(final long recordSeq, final boolean withHardState) {
        if (recordSeq <= durableSeq) {
            return;
        }
        final boolean isOutstanding = requestedSeq > durableSeq;
        if (pageCache && !withHardState) {
            if (!isOutstanding) {
                final long bytes = stream.write();
                directory.check();
                durableSeq = recordSeq;
                wakeUp.run();
                if (background.wrote(bytes)) {
                    wake();
                }
            }
        } else if (recordSeq > requestedSeq) {
            requestedSeq = recordSeq;
            wake();
        }
    }

    /** Number of the last record that survives a crash, as far as this mode promises; never falls. */
    public long durableSeq() {
        return durableSeq;
    }

    /**
     * Number of the last record that has really been flushed; in page-cache mode it lags behind {@link #durableSeq}.
     */
    public long flushedSeq() {
        return flushedSeq;
    }

    /** Number of flushes that have completed. */
    public long flushes() {
        return flushes;
    }

    /** What the flushes have taken so far. Any thread. */
    public FlushFigures figures() {
        return new FlushFigures(flushTimes.copy(), flushedBytes);
    }

    /**
     * Forces all that was appended, in either mode, and ends the thread.
     *
     * @param lastSeq number of the last record appended
     * @param timeoutNs longest time to wait for that
     * @return whether everything is flushed; false after a failure or when the time was not enough
     */
    public boolean stop(final long lastSeq, final long timeoutNs) {
        requestedSeq = Math.max(requestedSeq, lastSeq);
        isStopping = true;
        wake();
        final long deadlineNs = System.nanoTime() + timeoutNs;
        boolean interrupted = false;
        for (long leftNs = timeoutNs; leftNs > 0 && thread.isAlive(); leftNs = deadlineNs - System.nanoTime()) {
            try {
                TimeUnit.NANOSECONDS.timedJoin(thread, leftNs);
            } catch (final InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        return !thread.isAlive() && flushedSeq >= lastSeq;
    }

    private void wake() {
        isWoken = true;
        if (isIdle) {
            LockSupport.unpark(thread);
        }
    }

    private void run() {
        try {
            flushUntilStopped();
        } catch (final StorageException e) {
            onFailure.accept(e);
        } catch (final Throwable t) {
            onFailure.accept(new StorageException("flush thread: " + t, t));
        } finally {
            CloseHelper.quietCloseAll(cachedPages, force::close);
        }
    }

    private void flushUntilStopped() {
        while (true) {
            // These two come before the work, so that a request during it is not missed.
            isWoken = false;
            final boolean last = isStopping;
            if (requestedSeq <= flushedSeq) {
                directory.check(); // An idle node notices within a second. A flush checks by itself.
            }
            maintainSpace();
            final long writtenByLoop = background.writtenBytes();
            final long bytesBefore = flushedBytes;
            final long target = requestedSeq;
            if (target > flushedSeq) {
                flush(target, writtenByLoop);
            } else if (background.dueInNs() == 0) {
                flush(durableSeq, writtenByLoop);
            }
            cachedPages.skipTo(space.oldestFile());
            cachedPages.letGo(space.currentFile(), space.end());
            flushedNote.writeIfDue();
            if (last || birthNote.isDue(flushedHardState)) {
                renewBirthNote(last);
            }
            if (last) {
                return;
            }
            space.deleteSome(flushedBytes - bytesBefore);
            isIdle = true;
            for (long leftNs = dueInNs(); leftNs > 0 && !isWoken; leftNs = dueInNs()) {
                LockSupport.parkNanos(this, leftNs);
            }
            isIdle = false;
        }
    }

    private void renewBirthNote(final boolean last) {
        // Otherwise a copy that has taken the directory's place might look like the original from now on.
        directory.check();
        if (last) {
            birthNote.renewAtEnd(flushedHardState);
        } else {
            birthNote.renew(flushedHardState);
        }
    }

    /** Nanoseconds until there is work that needs no request. */
    private long dueInNs() {
        return Math.min(space.dueInNs(), Math.min(flushedNote.dueInNs(), background.dueInNs()));
    }

    private void maintainSpace() {
        if (isDiskFull) {
            return;
        }
        try {
            if (space.maintain()) {
                wakeUp.run();
            }
        } catch (final NoSpaceException e) {
            isDiskFull = true;
            onFailure.accept(e);
        }
    }

    private void flush(final long target, final long writtenByLoop) {
        final long startedNs = nanoTime.getAsLong();
        final long hardState = stream.lastHardState(); // first, so that it lies in a file that is forced below
        final int currentFile = space.currentFile();
        final long bytes = stream.write();
        for (int file = firstUnforcedFile; file <= currentFile; file++) {
            force.forceFile(file);
        }
        if (directoryForcedFor != currentFile) {
            force.forceDirectory();
            directoryForcedFor = currentFile;
        }
        firstUnforcedFile = currentFile;
        flushedHardState = hardState;
        directory.check(); // else what is acknowledged now might be lost already
        flushedSeq = target; // Before durableSeq. The loop may see it a moment earlier, and it is true by then.
        if (target > durableSeq) { // else the loop may have raised it further
            durableSeq = target;
        }
        flushTimes.record(nanoTime.getAsLong() - startedNs, 1);
        flushedBytes += bytes + background.flushed(writtenByLoop);
        flushes++;
        wakeUp.run();
        if (!pageCache) { // in page-cache mode the loop writes, and would wait for this
            stream.zeroAhead(bytes);
        }
    }
}
