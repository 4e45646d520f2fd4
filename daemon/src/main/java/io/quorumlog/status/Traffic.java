package io.quorumlog.status;

/** What all sessions together have done since the node started. */
public final class Traffic {
    private long appends;
    private long reads;
    private final ErrorCounts errors = new ErrorCounts();

    public void countAppends(final int count) {
        appends += count;
    }

    public void countRead() {
        reads++;
    }

    public long appends() {
        return appends;
    }

    public long reads() {
        return reads;
    }

    public ErrorCounts errors() {
        return errors;
    }
}
