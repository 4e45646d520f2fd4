package io.quorumlog.net;

/** Makes records durable, beside the loop. */
public interface Flusher {
    /**
     * All records up to this number survive what the configured durability promises. Never falls; may be called at any
     * time.
     */
    long durableSeq();

    /** All records up to this number have really been flushed. Never falls, and is never above {@link #durableSeq}. */
    long flushedSeq();

    /**
     * Asks for a flush of all records up to {@code recordSeq}, which have been appended. Called once a turn at most;
     * returns at once, and is cheap if there is nothing new.
     *
     * @param hardState whether a hard state is among the records that are not yet durable
     */
    void request(long recordSeq, boolean hardState);
}
