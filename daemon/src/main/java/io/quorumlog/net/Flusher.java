package io.quorumlog.net;

/** Makes records durable in the background, off the event loop. */
public interface Flusher {
    /**
     * Returns the sequence number up to which all records meet the configured durability. It never decreases. May be
     * called at any time.
     */
    long durableSeq();

    /**
     * Returns the sequence number up to which all records have actually been flushed. It never decreases and never
     * exceeds {@link #durableSeq}.
     */
    long flushedSeq();

    /**
     * Requests a flush of all appended records up to {@code recordSeq}. Called at most once per loop iteration. Does
     * not block, and is cheap if there is nothing new.
     *
     * @param hardState whether the records that are not yet durable include a hard state
     */
    void request(long recordSeq, boolean hardState);
}
