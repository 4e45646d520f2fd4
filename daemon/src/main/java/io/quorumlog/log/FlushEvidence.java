package io.quorumlog.log;

/**
 * Tracks the position before which the stream is known to be flushed. Flushes are reported by record sequence number. A
 * ring of samples (sequence number and end position) maps those to positions without storing a long per in-flight
 * record. Because the ring only holds samples, the position may lag behind the real flush position, but is never ahead
 * of it. Allocation-free and single-threaded.
 */
final class FlushEvidence {
    /** Bytes between two samples. The position may lag by this much, unless a flush covers everything. */
    private static final int SAMPLE_SPACING_BYTES = 4 * 1024;
    /** Maximum number of samples in flight; a power of two. No samples are added while the ring is full. */
    private static final int CAPACITY = 1024;

    private final long[] seqs = new long[CAPACITY];
    private final long[] ends = new long[CAPACITY];
    private long head;
    private long tail;
    private long sampledEnd;

    private long lastSeq;
    private long lastEnd;
    private long flushedSeq;
    private long flushedBefore;

    /** @param recoveredEnd end position of the recovered records, all of which are flushed */
    FlushEvidence(final long lastSeq, final long recoveredEnd) {
        this.lastSeq = lastSeq;
        flushedSeq = lastSeq;
        lastEnd = recoveredEnd;
        sampledEnd = recoveredEnd;
        flushedBefore = recoveredEnd;
    }

    /** @param end the position immediately after the appended record */
    void onAppended(final long seq, final long end) {
        lastSeq = seq;
        lastEnd = end;
        if (end - sampledEnd >= SAMPLE_SPACING_BYTES && tail - head < CAPACITY) {
            final int slot = (int) tail++ & CAPACITY - 1;
            seqs[slot] = seq;
            ends[slot] = end;
            sampledEnd = end;
        }
    }

    /** Called when all records up to this sequence number are on disk. */
    void onFlushed(final long seq) {
        flushedSeq = Math.max(flushedSeq, seq);
        while (head < tail && seqs[(int) head & CAPACITY - 1] <= flushedSeq) {
            flushedBefore = ends[(int) head++ & CAPACITY - 1];
        }
        if (flushedSeq >= lastSeq) {
            flushedBefore = lastEnd;
        }
    }

    /** The position before which everything is flushed, or 0 if unknown. Never decreases. */
    long flushedBefore() {
        return flushedBefore;
    }

    boolean isEverythingFlushed() {
        return flushedSeq >= lastSeq;
    }
}
