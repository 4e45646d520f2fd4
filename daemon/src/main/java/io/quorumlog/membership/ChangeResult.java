package io.quorumlog.membership;

/** What a leader did with a {@link ChangeRequest}. */
public sealed interface ChangeResult {
    /** The members are as requested, as of this committed index; 0 for the founders. */
    record Unchanged(long index) implements ChangeResult {}

    /** The change is the log's last entry, and is not committed yet. */
    record Appended() implements ChangeResult {}

    /** The change was not appended, but may be possible soon. */
    record Delayed(String reason) implements ChangeResult {}

    record Refused(String reason) implements ChangeResult {}
}
