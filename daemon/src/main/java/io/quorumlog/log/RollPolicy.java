package io.quorumlog.log;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.quorumlog.codec.record.Level;
import io.quorumlog.codec.record.RecordKind;
import org.agrona.DirectBuffer;

/**
 * Decides when to close the current file before it is full. Only closed files can be deleted, so expired or trimmed
 * entries would otherwise stay on disk until the file fills up. The decision depends on the entries and not on a timer,
 * so that all members roll at the same index and one {@code TRIM} frees the file everywhere.
 */
final class RollPolicy {
    /** An application that trims after every entry must not roll for each of them. */
    private static final long TRIM_ROLL_SPACING_MS = 1_000;

    private final LogState state;
    private long maxSpanMs = Long.MAX_VALUE;
    private long expiredBeforeMs;
    private long lastTrimRollMs = -TRIM_ROLL_SPACING_MS;

    RollPolicy(final LogState state) {
        this.state = state;
    }

    /** As {@link ReplicaLog#limitFileSpan}. */
    void limitSpan(final long spanMs, final long newExpiredBeforeMs) {
        maxSpanMs = spanMs;
        expiredBeforeMs = newExpiredBeforeMs;
    }

    /** Whether the next entry, which is described here, is to begin a new file. */
    boolean rollsBefore(final byte kind, final long timestampMs, final DirectBuffer payload, final int offset) {
        if (kind == RecordKind.CLIENT) {
            return timestampMs - state.firstClientTimestampInFile() >= maxSpanMs && timestampMs >= expiredBeforeMs;
        }
        if (kind != RecordKind.TRIM || !needsNewFile(payload.getLong(offset, LITTLE_ENDIAN))) {
            return false;
        }
        final boolean isCleanup = lastClientIndex() < state.trimmedBefore().newest();
        if (!isCleanup && timestampMs - lastTrimRollMs < TRIM_ROLL_SPACING_MS) {
            return false;
        }
        lastTrimRollMs = timestampMs;
        return true;
    }

    /** Whether all client entries on disk are below an index, and their files can't be deleted without a new file. */
    boolean needsNewFile(final long firstIndex) {
        final long last = lastClientIndex();
        return last > state.baseIndex()
                && last < firstIndex
                && (last >= state.entries().newestFirstIndex() && state.level().value() >= Level.RETENTION
                        || isCurrentFileUnusable());
    }

    /** Whether the log can never begin with the current file, although it could begin with a new one. */
    boolean isCurrentFileUnusable() {
        return state.boundary().isUnusable() && state.level().value() >= Level.RETENTION;
    }

    private long lastClientIndex() {
        return state.lastClientIndexAtMost(state.lastIndex());
    }
}
