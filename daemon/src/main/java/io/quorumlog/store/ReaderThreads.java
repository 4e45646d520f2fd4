package io.quorumlog.store;

import io.quorumlog.log.format.DiskReads;
import io.quorumlog.store.os.LibC;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.PriorityBlockingQueue;
import org.agrona.concurrent.ManyToOneConcurrentArrayQueue;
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
        private long number;
        private long order;
        private OpenFiles.@Nullable File file;
        private @Nullable RuntimeException failure;

        /** Runs on a reader thread, which owns the scratch buffer. */
        abstract void run(OpenFiles.File source, UnsafeBuffer scratch);

        /** Runs on the event loop afterwards. */
        abstract void finish(@Nullable RuntimeException error);
    }

    private final DiskReads reads;
    private final BlockingQueue<Read> queue =
            new PriorityBlockingQueue<>(MAX_READS, Comparator.comparingLong(read -> read.order));
    private final Queue<Read> done = new ManyToOneConcurrentArrayQueue<>(MAX_READS);
    private final List<Thread> threads = new ArrayList<>();
    private volatile Runnable wakeUp = () -> {};
    private volatile boolean wasBusy;
    private int running;

    ReaderThreads(final DiskReads reads) {
        this.reads = reads;
    }

    void onCompletion(final Runnable action) {
        wakeUp = action;
    }

    boolean hasRoom() {
        return running < MAX_READS;
    }

    /** Whether it has had many reads at once. Any thread. */
    boolean wasBusy() {
        return wasBusy;
    }

    /** Starts an iteration for a reader that waits for no read. */
    void wakeUp() {
        wakeUp.run();
    }

    /** Returns the read's number. */
    long start(final Read read, final OpenFiles.File file) {
        file.retain();
        read.file = file;
        read.failure = null;
        read.number = reads.onStarted();
        // A step's first read passes those that others have started ahead of their need.
        read.order = read.number - (read.number == reads.startedBeforeStep() + 1 ? MAX_READS : 0);
        running++;
        queue.add(read);
        if (threads.size() < Math.min(MAX_THREADS, running)) {
            final Thread thread = new Thread(this::work, "reader");
            thread.setDaemon(true);
            thread.start();
            threads.add(thread);
            wasBusy = threads.size() == MAX_THREADS;
        }
        return read.number;
    }

    private void work() {
        LibC.lowerThreadPriority();
        try (NativeBuffer scratch = new NativeBuffer().ensure(ReadCache.EXTENT_BYTES)) {
            Read next = null;
            while (true) {
                final Read read = next != null ? next : queue.take();
                try {
                    read.run(Objects.requireNonNull(read.file), scratch.buffer);
                } catch (RuntimeException e) {
                    read.failure = e;
                }
                final boolean wakes = read.number % MAX_THREADS == 0;
                done.add(read);
                next = queue.poll();
                // While reads are queued, a later one wakes the event loop.
                if (queue.isEmpty() || wakes) {
                    wakeUp.run();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // The log is closed.
        }
    }

    /** Finishes the reads that are done. */
    void collect() {
        for (Read read = done.poll(); read != null; read = done.poll()) {
            running--;
            Objects.requireNonNull(read.file).release();
            read.finish(read.failure);
            reads.onFinished(read.number);
        }
    }

    /** Returns false if a read still uses its memory. It does not wait, because the disk may hang. */
    boolean stop() {
        collect();
        if (running == 0) {
            threads.forEach(Thread::interrupt);
        }
        return running == 0;
    }
}
