package io.quorumlog.client;

/** Thrown when the condition of {@link QuorumLogClient#appendIf} is not met. Nothing was appended. */
public final class ConflictException extends QuorumLogException {
    private static final long serialVersionUID = 1L;

    private final long last;

    ConflictException(long last) {
        super("conflict: the log's last entry is " + last);
        this.last = last;
    }

    /** Returns the index of the last client entry when the condition was checked, or 0 if the log was empty. */
    public long last() {
        return last;
    }
}
