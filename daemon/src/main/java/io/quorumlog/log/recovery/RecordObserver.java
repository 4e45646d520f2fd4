package io.quorumlog.log.recovery;

import io.quorumlog.codec.record.LogRecord;

/** Observes each record that recovery applies. */
@FunctionalInterface
interface RecordObserver {
    RecordObserver NONE = (position, record) -> {};

    /** Called after an intact, valid record has been applied. Never called for records after a hole. */
    void onRecord(long position, LogRecord record);
}
