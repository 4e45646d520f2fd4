package io.quorumlog.store;

import io.quorumlog.log.format.DiskReads;
import io.quorumlog.store.os.LibC;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import org.agrona.collections.LongHashSet;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Runs the reads that may wait for the disk. Threads start when they are first needed. */
@NullMarked
final class ReaderThreads {
    private static final int MAX_THREADS = 16;
    private static final int MAX_READS = 512;
    private static final int RECENT_READS = 4096;

    /** The fields are the reader thread's from {@link #start} until it is done. */
    abstract static class Read {
        private volatile boolean isDone;
        private long position;
        private boolean wakes;
        private OpenFiles.@Nullable File file;
        private @Nullable RuntimeException failure;

        /** Runs on a reader thread, which owns the scratch buffer. */
        abstract void run(OpenFiles.File source, UnsafeBuffer scratch);

        /** Runs on the event loop afterwards. */
        abstract void finish(@Nullable RuntimeException error);
    }

    private final DiskReads reads;
    private final BlockingQueue<Read> queue = new ArrayBlockingQueue<>(MAX_READS);
    private final ArrayDeque<Read> started = new ArrayDeque<>();
    private final List<Thread> threads = new ArrayList<>();
    private volatile Runnable wakeUp = () -> {};
    private volatile boolean wasBusy;
    private final LongHashSet recent = new LongHashSet();

    ReaderThreads(final DiskReads reads) {
        this.reads = reads;
    }

    void onCompletion(final Runnable action) {
        wakeUp = action;
    }

    boolean hasRoom() {
        return started.size() < MAX_READS;
    }

    /** Whether it has had many reads at once. Any thread. */
    boolean wasBusy() {
        return wasBusy;
    }

    /**
     * Whether a read that has missed must go to a thread. Where the page cache can't be probed, a repeated one does not: the system
     * still has those bytes, and a step that needs more than this process caches would otherwise never end.
     */
    boolean mustDefer(final OpenFiles.File file, final long position) {
        return reads.isDeferring() && (file.showsCache() || !recent.contains(position));
    }

    /**
     * Opens a file again if a thread has just read this position, so that the system still has its inode. A step that needs more files
     * than stay open would otherwise never end.
     */
    void reopenIfRecent(final OpenFiles.File file, final long position) {
        if (file.isClosed() && recent.contains(position)) {
            file.open();
        }
    }

    /** Starts an iteration for a reader that waits for no read. */
    void wakeUp() {
        wakeUp.run();
    }

    void start(final Read read, final OpenFiles.File file, final long position) {
        read.position = position;
        file.retain();
        read.file = file;
        read.failure = null;
        read.isDone = false;
        started.add(read);
        reads.onStarted();
        read.wakes = reads.started() % MAX_THREADS == 0;
        queue.add(read);
        if (threads.size() < Math.min(MAX_THREADS, started.size())) {
            final Thread thread = new Thread(this::work, "reader");
            thread.setDaemon(true);
            thread.start();
            threads.add(thread);
            wasBusy = threads.size() == MAX_THREADS;
        }
    }

    private void work() {
        LibC.lowerThreadPriority();
        try (NativeBuffer scratch = new NativeBuffer().ensure(ReadCache.EXTENT_BYTES)) {
            while (true) {
                final Read read = queue.take();
                try {
                    read.run(Objects.requireNonNull(read.file), scratch.buffer);
                } catch (RuntimeException e) {
                    read.failure = e;
                }
                read.isDone = true;
                // While reads are queued, a later one wakes the event loop.
                if (queue.isEmpty() || read.wakes) {
                    wakeUp.run();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // The log is closed.
        }
    }

    /** Finishes the reads that are done, in order. */
    void collect() {
        while (!started.isEmpty() && started.getFirst().isDone) {
            final Read read = started.remove();
            Objects.requireNonNull(read.file).release();
            if (recent.size() == RECENT_READS) {
                recent.clear();
            }
            recent.add(read.position);
            read.finish(read.failure);
            reads.onFinished();
        }
    }

    /** Returns false if a read still uses its memory. It does not wait, because the disk may hang. */
    boolean stop() {
        collect();
        if (started.isEmpty()) {
            threads.forEach(Thread::interrupt);
        }
        return started.isEmpty();
    }
}
