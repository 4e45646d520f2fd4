package io.quorumlog.log;

import io.quorumlog.codec.record.LogRecord;
import org.jspecify.annotations.NullMarked;

/** Observes what a follower writes to its log. Must not call the log. */
@NullMarked
public interface LogListener {
    /** A leader's entry that is not a client entry has been appended. The view is valid only during the call. */
    default void onReplicated(final LogRecord entry) {}

    /** The entries from this index on are about to be replaced. The index is 0 if a snapshot replaces the whole log. */
    default void onTruncated(final long index) {}

    static LogListener both(final LogListener first, final LogListener second) {
        return new LogListener() {
            @Override
            public void onReplicated(final LogRecord entry) {
                first.onReplicated(entry);
                second.onReplicated(entry);
            }

            @Override
            public void onTruncated(final long index) {
                first.onTruncated(index);
                second.onTruncated(index);
            }
        };
    }
}
