package io.quorumlog.status;

/** What all sessions together have done since the node started. */
public final class Traffic {
    private long appends;
    private long messages;
    private long reads;
    private final ErrorCounts errors = new ErrorCounts();

    public void countAppends(final int count) {
        appends += count;
    }

    /** A message of a stream counts as an append too. */
    public void countMessages(final int count) {
        appends += count;
        messages += count;
    }

    public void countRead() {
        reads++;
    }

    public long appends() {
        return appends;
    }

    public long messages() {
        return messages;
    }

    public long reads() {
        return reads;
    }

    public ErrorCounts errors() {
        return errors;
    }
}
