package io.quorumlog.jobs.internal.outbox;

/**
 * A place in a stream of receipts.
 *
 * @param totalBytes the size of all receipts up to this one, including those that were trimmed
 */
public record OutboxPosition(String stream, String id, long totalBytes) {
    public static final String START = "0-0";

    long timeMs() {
        return Long.parseLong(id.substring(0, id.indexOf('-')));
    }
}
