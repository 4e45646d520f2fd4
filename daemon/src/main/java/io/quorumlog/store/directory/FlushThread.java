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
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.agrona.CloseHelper;

/**
 * Makes records durable on a dedicated thread. See {@code docs/internals/durability.md}.
 *
 * <p>A flush covers the records up to the sequence number that the event loop has requested. That number is read before
 * the write starts, because only records appended by then are certain to be covered. Records appended during a flush
 * wait for the next one, which covers them all (group commit).
 *
 * <p>Files closed by a roll are flushed first, then the current file, and then, once per new file, the directory. A
 * durable record is therefore never in a file that could vanish. After a failed flush, the thread reports the failure
 * and exits. It never retries, because the kernel reports a failed write only once and may then mark pages as clean
 * that never reached the disk.
 *
 * <p>In page-cache mode, an {@link AppendThread} stores the records, and this thread flushes them in the background.
 *
 * <p>Between flushes, the thread maintains {@link LogSpace}, {@code PagePreparer}, {@link PageCacheLimiter},
 * {@link FlushMarker} and {@link CopyDetector}. {@link DirectoryWatch} ensures that a record counts as durable only if
 * a later startup would find it.
 */
public final class FlushThread {

    private final ChronicleRecordStream stream;
    private final LogSpace space;
    private final Force force;
    private final DirectoryWatch directory;
    private final CopyDetector copyDetector;
    private final PageCacheLimiter pageCacheLimiter; // flush thread only
    private final FlushMarker flushMarker;
    private final BackgroundFlush background;
    private final LongSupplier nanoTime;
    private final Histogram flushTimes = new Histogram();
    private final boolean pageCache;
    private final Runnable wakeUp;
    private final Consumer<StorageException> onFailure;
    private final Thread thread;
    private final AppendThread appendThread; // runs only in page-cache mode

    private volatile long requestedSeq;
    private final AtomicLong durableSeq = new AtomicLong();
    private volatile long flushedSeq;
    private volatile long flushes;
    private volatile long flushedBytes;
    private volatile boolean isIdle;
    private volatile boolean isWoken;
    private volatile boolean isStopping;

    private long flushedHardState = RecordStream.NONE; // flush thread only; a position
    private int firstUnforcedFile; // flush thread only; older files need no flush
    private int directoryForcedFor = -1; // flush thread only
    private boolean isDiskFull; // flush thread only; a full disk is reported once

    /**
     * @param pageCache whether records count as durable once they are in the page cache
     * @param wakeUp wakes the event loop; called on any thread when the durable sequence number has advanced or
     *     space has been reserved
     * @param onFailure called on the flush or append thread. A full disk is reported once, as a {@link NoSpaceException}, and
     *     flushing continues. After any other failure of a write, flush or reservation, the thread exits.
     */
    public FlushThread(
            final OpenedLog log,
            final boolean pageCache,
            final Runnable wakeUp,
            final Consumer<StorageException> onFailure) {
        this(
                log.records(),
                new FileForce(log.directory()),
                log.copyDetector(),
                pageCache,
                wakeUp,
                onFailure,
                System::nanoTime);
    }

    FlushThread(
            final ChronicleRecordStream stream,
            final Force force,
            final CopyDetector copyDetector,
            final boolean pageCache,
            final Runnable wakeUp,
            final Consumer<StorageException> onFailure,
            final LongSupplier nanoTime) {
        this.stream = stream;
        space = stream.space();
        pageCacheLimiter = stream.newPageCacheLimiter();
        flushMarker = stream.flushMarker();
        background = new BackgroundFlush(nanoTime);
        this.nanoTime = nanoTime;
        this.force = force;
        directory = stream.watch();
        this.copyDetector = copyDetector;
        this.pageCache = pageCache;
        this.wakeUp = wakeUp;
        this.onFailure = onFailure;
        firstUnforcedFile = space.currentFile();
        thread = new Thread(this::run, "flush");
        thread.setDaemon(true);
        appendThread = new AppendThread(stream, this::onStored, onFailure);
    }

    public void start() {
        space.onNeed(this::wake);
        thread.start();
        if (pageCache) {
            appendThread.start();
        }
    }

    /**
     * Requests that all records up to a sequence number become durable. Very cheap if there are no new records.
     * Event-loop thread only.
     *
     * <p>In page-cache mode, records count as durable once they are in the page cache. Hard states are still
     * flushed, because a forgotten vote could elect two leaders. Records after an unflushed hard state wait for its
     * flush, because the durable sequence number cannot skip it.
     *
     * @param recordSeq sequence number of the last appended record; never decreases
     * @param withHardState whether a hard state was appended since the last call
     */
    public void request(final long recordSeq, final boolean withHardState) {
        if (recordSeq <= durableSeq.get()) {
            return;
        }
        if (pageCache && !withHardState) {
            if (requestedSeq <= durableSeq.get()) { // otherwise a hard state is waiting for its flush
                appendThread.request(recordSeq);
            }
        } else if (recordSeq > requestedSeq) {
            requestedSeq = recordSeq;
            wake();
        }
    }

    private void onStored(final long recordSeq, final long bytes) {
        durableSeq.accumulateAndGet(recordSeq, Math::max);
        wakeUp.run();
        if (background.wrote(bytes)) {
            wake();
        }
    }

    /** Sequence number of the last record that is durable by this mode's guarantee. Never decreases. */
    public long durableSeq() {
        return durableSeq.get();
    }

    /** Sequence number of the last record flushed to disk. In page-cache mode, it lags behind {@link #durableSeq}. */
    public long flushedSeq() {
        return flushedSeq;
    }

    /** Number of flushes that have completed. */
    public long flushes() {
        return flushes;
    }

    /** The durations and total size of the flushes so far. Any thread. */
    public FlushFigures stats() {
        return new FlushFigures(flushTimes.copy(), flushedBytes);
    }

    /**
     * Flushes all appended records, in either mode, and stops the thread.
     *
     * @param lastSeq sequence number of the last appended record
     * @param timeoutNs maximum time to wait
     * @return true if everything was flushed, false after a failure or a timeout
     */
    public boolean stop(final long lastSeq, final long timeoutNs) {
        requestedSeq = Math.max(requestedSeq, lastSeq);
        isStopping = true;
        appendThread.stop();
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
            CloseHelper.quietCloseAll(pageCacheLimiter, force::close);
        }
    }

    private void flushUntilStopped() {
        while (true) {
            // Access both flags before the work, so that a request that arrives during the work is not missed.
            isWoken = false;
            final boolean last = isStopping;
            if (requestedSeq <= flushedSeq) {
                directory.check(); // An idle node notices within a second. flush() does its own check.
            }
            maintainSpace();
            final long storedBytes = background.writtenBytes();
            final long bytesBefore = flushedBytes;
            final long target = requestedSeq;
            if (target > flushedSeq) {
                flush(target, storedBytes);
            } else if (background.dueInNs() == 0) {
                flush(durableSeq.get(), storedBytes);
            }
            pageCacheLimiter.skipTo(space.oldestFile());
            pageCacheLimiter.evict(space.currentFile(), space.end());
            flushMarker.writeIfDue();
            if (last || copyDetector.isDue(flushedHardState)) {
                renewBirthFile(last);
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

    private void renewBirthFile(final boolean last) {
        // Otherwise a copy that has replaced the directory might look like the original from now on.
        directory.check();
        if (last) {
            copyDetector.renewAtEnd(flushedHardState);
        } else {
            copyDetector.renew(flushedHardState);
        }
    }

    /** Nanoseconds until timed work is due. */
    private long dueInNs() {
        return Math.min(space.dueInNs(), Math.min(flushMarker.dueInNs(), background.dueInNs()));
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

    private void flush(final long target, final long storedBytes) {
        final long startedNs = nanoTime.getAsLong();
        final long hardState = stream.lastHardState(); // read first, so that its file is flushed below
        final long bytes = stream.write();
        final long written = stream.writtenPosition();
        final int currentFile = RecordStream.file(written);
        for (int file = firstUnforcedFile; file < currentFile; file++) {
            force.forceFile(file);
        }
        force.forceRecords(currentFile, RecordStream.offset(written));
        if (directoryForcedFor != currentFile) {
            force.forceDirectory();
            directoryForcedFor = currentFile;
        }
        firstUnforcedFile = currentFile;
        flushedHardState = hardState;
        directory.check(); // otherwise records that are already lost might be acknowledged
        flushedSeq = target; // Set before durableSeq. The event loop may see it early, but it is already true.
        durableSeq.accumulateAndGet(target, Math::max); // the append thread may have advanced it further
        flushTimes.record(nanoTime.getAsLong() - startedNs, 1);
        flushedBytes += bytes + background.flushed(storedBytes);
        flushes++;
        wakeUp.run();
        if (!pageCache) { // otherwise the append thread does it
            stream.prepare(bytes, true);
        }
    }

    /** For tests, once the thread has stopped. */
    public PageCacheLimiter pageCacheLimiter() {
        return pageCacheLimiter;
    }
}
