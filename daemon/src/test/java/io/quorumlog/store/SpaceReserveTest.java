package io.quorumlog.store;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.peer.PeerLimits;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How much of the reserve a follower may spend on client entries. */
class SpaceReserveTest {
    @Test
    void batchLeavesTheUnitsThatASnapshotAndAStartNeed(@TempDir final Path directory) {
        final SpaceReserve reserve = new SpaceReserve(directory, ReserveMode.USE, 0);
        reserve.allocate();
        assertFalse(reserve.isLow(PeerLimits.MAX_LARGE_BATCH_BYTES), "the disk has free space");

        reserve.release();
        final int unit = (int) reserve.missingBytes();
        assertFalse(reserve.isLow(2 * unit));
        assertTrue(reserve.isLow(3 * unit));

        reserve.release();
        reserve.release();
        assertFalse(reserve.isLow(unit - 1));
        assertTrue(reserve.isLow(unit));

        reserve.release();
        assertTrue(reserve.isLow(0));
    }
}
