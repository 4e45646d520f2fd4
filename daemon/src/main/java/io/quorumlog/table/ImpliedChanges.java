package io.quorumlog.table;

import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.MessageEntry;
import org.agrona.DirectBuffer;

/** Derives the change of a row from a {@linkplain MessageEntry#impliesRow message that implies it}. */
public interface ImpliedChanges {
    /** Takes a row whose key and value are at the start of a buffer. */
    interface Target {
        void put(DirectBuffer row, int keyLength, int valueLength);
    }

    /** Gives the changed row to {@code target}, unless it is missing. */
    void derive(LogRecord message, RowMap rows, Target target);
}
