package io.quorumlog.log.format;

import org.jspecify.annotations.NullMarked;

/** A {@linkplain DiskReads#defer deferred} read needs the disk. It has no stack trace, so throwing it allocates nothing. */
@NullMarked
public final class ReadPending extends RuntimeException {
    private static final long serialVersionUID = 1L;

    @SuppressWarnings("StaticAssignmentOfThrowable")
    public static final ReadPending INSTANCE = new ReadPending();

    private ReadPending() {
        super("a read waits for the disk", null, false, false);
    }
}
