package io.quorumlog.connection;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a pipelined writer's entries in order across leader changes and full disks. If a sequence number was refused or lost, this
 * connection's higher numbers must be refused too. Otherwise a node that is elected between two requests would append
 * the second one, and the first could never follow.
 */
public final class WriterOrder {
    /** With refusals for more writers than this, the connection takes no more appends of any writer. */
    private static final int MAX_WRITERS = 16;

    /**
     * All numbers from {@code lowest} to {@code runEnd} were refused. Those above may have gaps, which would take unbounded
     * memory to remember. {@code latest} is the most recent refusal.
     */
    private record Refused(long lowest, long runEnd, long highest, long latest) {
        Refused and(final long seq) {
            final long end = seq < lowest - 1 || seq - 1 == runEnd ? seq : runEnd;
            return new Refused(Math.min(lowest, seq), end, Math.max(highest, seq), seq);
        }
    }

    private @Nullable Map<Long, Refused> refused;
    private boolean isOverflowed;
    private long term;

    /** Whether a request must wait for the replies to requests of an earlier term, which may turn out to be lost. */
    public boolean mustWait(final long currentTerm, final PendingReplies pending) {
        if (currentTerm != term && !pending.isEmpty()) {
            return true;
        }
        term = currentTerm;
        return false;
    }

    /** Notes that the client has been told to repeat a sequence number. */
    public void onRefused(final long writer, final long seq) {
        if (refused == null) {
            refused = new HashMap<>();
        }
        if (refused.size() == MAX_WRITERS && !refused.containsKey(writer)) {
            isOverflowed = true;
            return;
        }
        refused.merge(writer, new Refused(seq, seq, seq, seq), (known, _) -> known.and(seq));
    }

    /** Whether too many writers were refused to remember them. The connection must be closed. */
    public boolean isOverflowed() {
        return isOverflowed;
    }

    /**
     * Returns the refused number that must be sent again before this one; 0 if there is none.
     *
     * @param lastSeq the writer's last number in the log; another connection may have repeated the refused ones
     */
    public long mustFollow(final long writer, final long seq, final long lastSeq) {
        if (refused == null) {
            return 0;
        }
        final Refused numbers = refused.get(writer);
        if (numbers == null) {
            return 0;
        }
        // Numbers rise within a pipeline. A number that does not rise therefore starts the client's repetition.
        final boolean resumesAfterGap = lastSeq >= numbers.runEnd() && seq > lastSeq && seq <= numbers.latest();
        if (seq <= numbers.lowest() || lastSeq >= numbers.highest() || resumesAfterGap) {
            refused.remove(writer);
            refused = refused.isEmpty() ? null : refused;
            return 0;
        }
        return lastSeq >= seq - 1 ? 0 : Math.max(numbers.lowest(), lastSeq + 1);
    }

    /** The error for a number that {@linkplain #mustFollow must follow} an earlier one. */
    public static String repeatFrom(final long earlier) {
        return "NOLEADER the leader has changed or a disk was full, and an earlier request of this writer was"
                + " not accepted; repeat all unanswered requests in order, from number " + earlier;
    }
}
