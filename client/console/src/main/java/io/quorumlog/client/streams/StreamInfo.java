package io.quorumlog.client.streams;

/**
 * The state of a stream.
 *
 * @param lastId the highest ID that was ever added.
 * @param added how many messages were ever added.
 */
public record StreamInfo(long length, MessageId lastId, long added) {
    /** Stands for a stream that does not exist. */
    public static final StreamInfo EMPTY = new StreamInfo(0, MessageId.ZERO, 0);
}
