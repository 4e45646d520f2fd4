package io.quorumlog.sim.invariant;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.quorumlog.codec.peer.AppendEntries;
import io.quorumlog.codec.peer.EntryBatch;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.RecordKind;

/** No member is sent an entry that raises the level above what its handshake allows, because its program may not read that. */
public final class OldMembersAreSpared {
    private OldMembersAreSpared() {}

    public static void check(final AppendEntries message, final int receiver, final int allowedLevel) {
        final EntryBatch entries = message.entries();
        while (entries.next()) {
            final LogRecord entry = entries.entry();
            if (entry.kind() == RecordKind.LEVEL
                    && entry.buffer().getShort(LogRecord.HEADER_LENGTH, LITTLE_ENDIAN) > allowedLevel) {
                throw new BrokenInvariant(
                        "OldMembersAreSpared",
                        "member " + receiver + " allows only level " + allowedLevel + ", but is sent the raise at "
                                + entry.index());
            }
        }
    }
}
