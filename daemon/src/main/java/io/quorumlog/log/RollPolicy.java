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
    /** Rate limit, so that an application that trims after every entry does not cause a roll each time. */
    private static final long TRIM_ROLL_SPACING_MS = 1_000;

    private final LogState state;
    private long maxSpanMs = Long.MAX_VALUE;
    private long expiredBeforeMs;
    private long lastTrimRollMs = -TRIM_ROLL_SPACING_MS;

    RollPolicy(final LogState state) {
        this.state = state;
    }

    /** See {@link LogTrimming#limitFileSpan}. */
    void limitSpan(final long spanMs, final long newExpiredBeforeMs) {
        maxSpanMs = spanMs;
        expiredBeforeMs = newExpiredBeforeMs;
    }

    /** Whether the given entry, which is about to be appended, should start a new file. */
    boolean rollsBefore(final byte kind, final long timestampMs, final DirectBuffer payload, final int offset) {
        if (kind == RecordKind.CLIENT || kind == RecordKind.MESSAGE) {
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

    /** Whether all stored client entries are below the index, but their files cannot be deleted without a roll. */
    boolean needsNewFile(final long firstIndex) {
        final long last = lastClientIndex();
        return last > state.baseIndex()
                && last < firstIndex
                && (last >= state.entries().newestFirstIndex() && state.level().value() >= Level.RETENTION
                        || isCurrentFileUnusable());
    }

    /** Whether the current file can never be the log's first file, although a new file could. */
    boolean isCurrentFileUnusable() {
        return state.boundary().isUnusable() && state.level().value() >= Level.RETENTION;
    }

    private long lastClientIndex() {
        return state.lastClientIndexAtMost(state.lastIndex());
    }
}
