package io.quorumlog.store;

import io.quorumlog.log.format.DiskReads;
import io.quorumlog.log.format.ReadPending;
import io.quorumlog.log.format.RecordStream;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Reads the records that are too large for the {@link ReadCache}, and holds the last few. */
@NullMarked
final class LargeRecords implements AutoCloseable {
    /** Iterations in which the reader of a loaded record can come back for it, before another one may replace it. */
    private static final int RESERVED_ITERATIONS = 64;

    /** A record that a reader thread loads. */
    private final class Load extends ReaderThreads.Read {
        final NativeBuffer memory = new NativeBuffer();
        final long position;
        final int length;
        long read;
        long reservedUntil = Long.MAX_VALUE;

        @Nullable
        RuntimeException error;

        Load(final long position, final int length) {
            this.position = position;
            this.length = length;
            memory.ensure(length);
        }

        @Override
        void run(final OpenFiles.File source, final UnsafeBuffer scratch) {
            readWhole(source, position, memory, length);
        }

        @Override
        void finish(final @Nullable RuntimeException failure) {
            error = failure;
            reservedUntil = iteration + RESERVED_ITERATIONS;
        }
    }

    private final int maxBytes;
    private final OpenFiles files;
    private final DiskReads reads;
    private final ReaderThreads threads;
    private final List<Load> loads = new ArrayList<>();
    private final NativeBuffer current = new NativeBuffer();
    private long currentPosition = RecordStream.NONE;
    private int loadBytes;
    private long iteration;
    private long fills;

    /** The loaded records exceed {@code maxBytes} by at most one. */
    LargeRecords(final int maxBytes, final OpenFiles files, final DiskReads reads, final ReaderThreads threads) {
        this.maxBytes = maxBytes;
        this.files = files;
        this.reads = reads;
        this.threads = threads;
    }

    /** In units of {@link ReadCache#EXTENT_BYTES}. */
    long fills() {
        return fills;
    }

    void onIteration() {
        iteration++;
    }

    /** Returns a buffer that starts with the record. */
    UnsafeBuffer get(final long position, final int length) {
        if (position == currentPosition) {
            return current.buffer;
        }
        final Load load = find(position);
        if (load != null && !reads.isRunning(load.read)) {
            take(load);
        } else if (load != null && reads.isDeferring()) {
            throw reads.pending(load.read);
        } else {
            read(position, length);
        }
        fills += length / ReadCache.EXTENT_BYTES;
        currentPosition = position;
        return current.buffer;
    }

    private @Nullable Load find(final long position) {
        for (int i = 0; i < loads.size(); i++) {
            if (loads.get(i).position == position) {
                return loads.get(i);
            }
        }
        return null;
    }

    private void take(final Load load) {
        if (load.error != null) {
            remove(load);
            throw load.error;
        }
        load.reservedUntil = 0;
        current.ensure(load.length).buffer.putBytes(0, load.memory.buffer, 0, load.length);
    }

    private void read(final long position, final int length) {
        if (reads.isDeferring() && !files.hasRoomFor(RecordStream.file(position))) {
            throw reads.noRoom();
        }
        final OpenFiles.File file = files.get(RecordStream.file(position));
        currentPosition = length > current.buffer.capacity() ? RecordStream.NONE : currentPosition;
        final int cached = file.readCached(RecordStream.offset(position), current.ensure(length).buffer, length);
        currentPosition = cached > 0 || !reads.isDeferring() ? RecordStream.NONE : currentPosition;
        if (cached == length) {
            return;
        }
        if (reads.isDeferring()) {
            throw start(file, position, length);
        }
        reads.onBlocking();
        readWhole(file, position, current, length);
    }

    private ReadPending start(final OpenFiles.File file, final long position, final int length) {
        boolean hasReserved = false;
        for (final Load load : List.copyOf(loads)) {
            if (loadBytes >= maxBytes && load.reservedUntil <= iteration) {
                remove(load);
            } else {
                hasReserved |= !reads.isRunning(load.read);
            }
        }
        if (loadBytes >= maxBytes && hasReserved) {
            threads.wakeUp();
            return ReadPending.INSTANCE;
        }
        if (loadBytes >= maxBytes || !threads.hasRoom()) {
            return reads.noRoom();
        }
        final Load load = new Load(position, length);
        loads.add(load);
        loadBytes += length;
        load.read = threads.start(load, file);
        return ReadPending.INSTANCE;
    }

    private void remove(final Load load) {
        loads.remove(load);
        loadBytes -= load.length;
        load.memory.close();
    }

    private static void readWhole(
            final OpenFiles.File file, final long position, final NativeBuffer target, final int length) {
        if (file.read(RecordStream.offset(position), target.buffer, length) < length) {
            throw ClosedFiles.noRecord(position);
        }
    }

    @Override
    public void close() {
        current.close();
        loads.forEach(load -> load.memory.close());
    }
}
