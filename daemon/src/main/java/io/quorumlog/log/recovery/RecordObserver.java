package io.quorumlog.log.recovery;

import io.quorumlog.codec.record.LogRecord;

/** Sees each record that recovery applies. */
@FunctionalInterface
interface RecordObserver {
    RecordObserver NONE = (position, record) -> {};

    /** A record was whole and valid at its place, and has been applied. Records behind a hole are never shown. */
    void onRecord(long position, LogRecord record);
}
