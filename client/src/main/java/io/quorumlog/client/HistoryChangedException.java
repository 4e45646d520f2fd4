package io.quorumlog.client;

/**
 * The log is not the one that a consumer has read so far: the cluster was restored from a backup, or replaced by a new
 * one. Continuing would skip entries, and retrying does not help. Decide where to read from, and open a new tail.
 */
public final class HistoryChangedException extends UnavailableException {
    private static final long serialVersionUID = 1L;

    HistoryChangedException(String message) {
        super(message);
    }
}
