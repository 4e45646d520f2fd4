package io.quorumlog.status;

/** A text that another thread writes. That thread wakes the log's thread when it has ended. */
public interface PendingText {
    /** The text in UTF-8; null until it is written. */
    byte[] bytes();
}
