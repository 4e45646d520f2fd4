package io.quorumlog.metrics;

/** Why the log was trimmed, as far as a member knows. */
public enum TrimCause {
    RETAIN_BYTES("retain-bytes"),
    RETAIN_MS("retain-ms"),
    RETAIN_FREE_BYTES("retain-free-bytes"),
    /** A client's {@code TRIM}. */
    COMMAND("command"),
    /** Another member proposed the trim as the leader, and its log has the cause. */
    LEADER("leader");

    private final String text;

    TrimCause(final String text) {
        this.text = text;
    }

    @Override
    public String toString() {
        return text;
    }
}
