package io.quorumlog.store;

import io.quorumlog.log.format.DiskReads;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Runs the reads that may wait for the disk. Threads start when they are first needed. */
@NullMarked
final class ReaderThreads {
    private static final int MAX_THREADS = 16;
    private static final int MAX_READS = 512;

    /** The fields are the reader thread's from {@link #start} until it is done. */
    abstract static class Read {
        private volatile boolean isDone;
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

    void start(final Read read, final OpenFiles.File file) {
        file.retain();
        read.file = file;
        read.failure = null;
        read.isDone = false;
        started.add(read);
        reads.onStarted();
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
        try (NativeBuffer scratch = new NativeBuffer().ensure(ReadCache.EXTENT_BYTES)) {
            while (true) {
                final Read read = queue.take();
                try {
                    read.run(Objects.requireNonNull(read.file), scratch.buffer);
                } catch (RuntimeException e) {
                    read.failure = e;
                }
                read.isDone = true;
                wakeUp.run();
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
