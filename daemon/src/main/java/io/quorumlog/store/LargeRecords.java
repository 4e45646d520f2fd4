package io.quorumlog.store;

import io.quorumlog.log.format.DiskReads;
import io.quorumlog.log.format.ReadPending;
import io.quorumlog.log.format.RecordStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Holds the last record that was too large for the {@link ReadCache}, and loads one other at a time. */
@NullMarked
final class LargeRecords extends ReaderThreads.Read implements AutoCloseable {
    /** Iterations in which the reader of a loaded record can come back for it, before another one may replace it. */
    private static final int RESERVED_ITERATIONS = 64;

    private final OpenFiles files;
    private final DiskReads reads;
    private final ReaderThreads threads;
    private NativeBuffer current = new NativeBuffer();
    private long currentPosition = RecordStream.NONE;

    private NativeBuffer next = new NativeBuffer();
    private long nextPosition = RecordStream.NONE;
    private int nextLength;
    private @Nullable RuntimeException nextFailure;
    private boolean isLoading;
    private int reserved;
    private long fills;

    LargeRecords(final OpenFiles files, final DiskReads reads, final ReaderThreads threads) {
        this.files = files;
        this.reads = reads;
        this.threads = threads;
    }

    /** In units of {@link ReadCache#EXTENT_BYTES}. */
    long fills() {
        return fills;
    }

    void onIteration() {
        reserved = Math.max(0, reserved - 1);
    }

    /** Returns a buffer that starts with the record. */
    UnsafeBuffer get(final long position, final int length) {
        if (position == nextPosition && !isLoading) {
            takeNext();
        } else if (position != currentPosition) {
            read(position, length);
        }
        currentPosition = position;
        return current.buffer;
    }

    private void takeNext() {
        nextPosition = RecordStream.NONE;
        reserved = 0;
        if (nextFailure != null) {
            throw nextFailure;
        }
        final NativeBuffer previous = current;
        current = next;
        next = previous;
    }

    private void read(final long position, final int length) {
        final OpenFiles.File file = files.get(RecordStream.file(position));
        fills += length / ReadCache.EXTENT_BYTES;
        threads.reopenIfRecent(file, position);
        currentPosition = length > current.buffer.capacity() ? RecordStream.NONE : currentPosition;
        final int cached = file.readCached(RecordStream.offset(position), current.ensure(length).buffer, length);
        final boolean defers = threads.mustDefer(file, position);
        currentPosition = cached > 0 || !defers ? RecordStream.NONE : currentPosition;
        if (cached == length) {
            return;
        }
        if (!defers) {
            reads.onBlocking();
            readWhole(file, position, current, length);
            return;
        }
        if (!isLoading && reserved == 0 && threads.hasRoom()) {
            isLoading = true;
            nextPosition = position;
            nextLength = length;
            next.ensure(length);
            threads.start(this, file, position);
        } else if (reserved > 0) {
            threads.wakeUp();
        }
        throw ReadPending.INSTANCE;
    }

    private static void readWhole(
            final OpenFiles.File file, final long position, final NativeBuffer target, final int length) {
        if (file.read(RecordStream.offset(position), target.buffer, length) < length) {
            throw ClosedFiles.noRecord(position);
        }
    }

    @Override
    void run(final OpenFiles.File source, final UnsafeBuffer scratch) {
        readWhole(source, nextPosition, next, nextLength);
    }

    @Override
    void finish(final @Nullable RuntimeException error) {
        isLoading = false;
        nextFailure = error;
        reserved = RESERVED_ITERATIONS;
    }

    @Override
    public void close() {
        current.close();
        next.close();
    }
}
