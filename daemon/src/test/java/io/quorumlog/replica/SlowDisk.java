package io.quorumlog.replica;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.log.ForwardingRecordStream;
import io.quorumlog.log.MemoryRecordStream;
import io.quorumlog.log.format.DiskReads;
import io.quorumlog.log.format.RecordStream;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.agrona.concurrent.UnsafeBuffer;

/** A disk whose old records take several iterations to read, behind a small cache. A read that is not deferred fails the test. */
public final class SlowDisk extends ForwardingRecordStream {
    private static final int PAGE_BYTES = 4096;

    private record Read(long number, long startedAt) {}

    public int delay = 3;
    public int cachedPages = 600;

    private final MemoryRecordStream files;
    private final DiskReads reads = new DiskReads();
    private final Map<Long, Read> running = new HashMap<>();
    private final Map<Long, Read> cached = new LinkedHashMap<>(16, 0.75f, true);
    private long coldBefore;
    private long iteration;

    public SlowDisk(final MemoryRecordStream files) {
        this.files = files;
    }

    /** Makes all present records old. */
    public void dropCache() {
        coldBefore = RecordStream.position(files.currentFile(), files.usedBytes(files.currentFile()));
        cached.clear();
    }

    @Override
    protected RecordStream stream() {
        return files;
    }

    @Override
    public DiskReads reads() {
        return reads;
    }

    @Override
    public void collectReads() {
        iteration++;
        for (final long page : running.keySet().toArray(Long[]::new)) {
            if (iteration - running.get(page).startedAt() >= delay) {
                reads.onFinished(running.get(page).number());
                cached.put(page, running.remove(page));
            }
        }
        while (cached.size() > cachedPages) {
            cached.remove(cached.keySet().iterator().next());
        }
    }

    private void access(final long position) {
        final long page = position / PAGE_BYTES;
        if (position < coldBefore && cached.get(page) == null) {
            assertTrue(reads.isDeferring(), "the event loop waits for the disk");
            throw reads.pending(running.computeIfAbsent(page, unused -> new Read(reads.onStarted(), iteration))
                    .number());
        }
    }

    @Override
    public void wrap(final long position, final UnsafeBuffer view) {
        access(position);
        files.wrap(position, view);
    }

    @Override
    public void wrapHeader(final long position, final UnsafeBuffer view) {
        access(position);
        files.wrapHeader(position, view);
    }

    @Override
    public void wrapPart(final long position, final int offset, final int length, final UnsafeBuffer view) {
        access(position);
        files.wrapPart(position, offset, length, view);
    }
}
