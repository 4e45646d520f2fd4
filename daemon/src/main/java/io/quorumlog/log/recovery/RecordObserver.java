package io.quorumlog.log.recovery;

import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.log.LogState;

/** Observes each record that recovery applies. */
@FunctionalInterface
interface RecordObserver {
    RecordObserver NONE = (position, record) -> {};

    /** Called after an intact, valid record has been applied. Never called for records after a hole. */
    void onRecord(long position, LogRecord record);

    /** Receives the state of the log before the damage that recovery is about to report. */
    default void onDamage(final LogState before) {}

    /** Recovery starts over at another file, so all records so far are void. */
    default void onRestart() {}
}
