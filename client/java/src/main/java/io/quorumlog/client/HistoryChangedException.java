package io.quorumlog.client;

/**
 * The log is not the one that a consumer has read so far: the cluster was restored from a backup, or replaced by a new
 * one. Continuing would skip entries, and retrying does not help. Decide where to read from, and open a new tail.
 *
 * <p>If the cluster was re-created from a survivor, acknowledged entries may be lost. A client that has used the old
 * cluster then throws this exception from every call, including appends, and must be replaced. An append that was in
 * flight throws an {@link UncertainException} with this exception as its cause.
 */
public final class HistoryChangedException extends UnavailableException {
    private static final long serialVersionUID = 1L;

    HistoryChangedException(String message) {
        super(message);
    }
}
