package io.quorumlog.store;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.peer.PeerLimits;
import io.quorumlog.codec.record.RecordKind;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How much of the reserve a follower may spend on each kind of entry. */
class SpaceReserveTest {
    @Test
    void eachKindOfEntryStopsAtItsOwnFloor(@TempDir final Path directory) {
        final SpaceReserve reserve = new SpaceReserve(directory, ReserveMode.USE, 0);
        reserve.allocate();
        assertTrue(reserve.allows(RecordKind.CLIENT, PeerLimits.MAX_LARGE_BATCH_BYTES), "the disk has free space");

        reserve.release();
        final int unit = (int) reserve.missingBytes();
        assertTrue(reserve.allows(RecordKind.MESSAGE, unit));
        assertFalse(reserve.allows(RecordKind.MESSAGE, 2 * unit));

        reserve.release();
        assertTrue(reserve.allows(RecordKind.CLIENT, unit - 1));
        assertFalse(reserve.allows(RecordKind.CLIENT, unit));

        reserve.release();
        assertFalse(reserve.allows(RecordKind.CLIENT, 0)
                || reserve.allows(RecordKind.MESSAGE, 0)
                || reserve.allows(RecordKind.PACK, 0));
        assertTrue(reserve.allows(RecordKind.TABLE, unit - 1) && reserve.allows(RecordKind.NODE, 0));
        assertFalse(reserve.allows(RecordKind.TABLE, unit));

        reserve.release();
        assertFalse(reserve.allows(RecordKind.TABLE, 0));

        reserve.release();
        assertTrue(reserve.allows(RecordKind.TRIM, 0) && reserve.allows(RecordKind.NO_OP, 0));
    }
}
