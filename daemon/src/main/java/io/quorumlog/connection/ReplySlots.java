package io.quorumlog.connection;

/**
 * Counts the slots for pending replies that all sessions together have taken. Each session may have many, but not all
 * of them at the same time. The connection of a session that gets no more is not read until some of its requests are
 * answered. One thread.
 */
public final class ReplySlots {
    /** 20 bytes each, or 36 on a connection that has had a conflict: 10 to 18 MiB. */
    public static final int MAX_SLOTS = 512 * 1024;

    private final long most;
    private long taken;

    public ReplySlots(final long most) {
        this.most = most;
    }

    /** Whether so many more stay within the bound. */
    public boolean hasRoomFor(final int more) {
        return taken + more <= most;
    }

    /** Whether so many are taken that a session should give up the slots that it does not need at the moment. */
    public boolean isScarce() {
        return taken > most / 4;
    }

    public void take(final int more) {
        taken += more;
    }

    public void release(final int fewer) {
        taken -= fewer;
    }

    public long taken() {
        return taken;
    }
}
