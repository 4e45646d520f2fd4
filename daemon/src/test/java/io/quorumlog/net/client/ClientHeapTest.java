package io.quorumlog.net.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

final class ClientHeapTest {
    private static final int RECORD_BYTES = 17 * 1024;

    private final ClientHeap heap = new ClientHeap(80L << 20);

    private ClientHeap.Share open(final int recordBytes, final boolean isStranger) {
        final ClientHeap.Share share = heap.open(true);
        heap.count(share, recordBytes, isStranger);
        return share;
    }

    private ClientHeap.Share fill(final int recordBytes, final boolean isStranger) {
        for (int i = 0; i < 10_000; i++) {
            final ClientHeap.Share share = open(recordBytes, isStranger);
            if (heap.isOverfull()) {
                return share;
            }
        }
        throw new AssertionError("there is no bound");
    }

    @Test
    void strangersDriveNoUserAway() {
        final ClientHeap.Share user = open(RECORD_BYTES, false);

        final ClientHeap.Share stranger = fill(0, true);

        assertFalse(heap.isEvictable(user));
        assertTrue(heap.isEvictable(stranger));
        assertTrue(heap.hasRoom(0));
        heap.close(stranger);
        assertFalse(heap.isOverfull());
    }

    @Test
    void usersWhoAreStuckGoBeforeOneWhoRestsOrLogsIn() {
        final ClientHeap.Share resting = open(0, false);
        final ClientHeap.Share newcomer = open(0, true);

        final ClientHeap.Share stuck = fill(RECORD_BYTES, false);

        assertTrue(heap.isEvictable(stuck));
        assertFalse(heap.isEvictable(resting));
        assertFalse(heap.isEvictable(newcomer));
    }

    @Test
    void newClientsWaitBeforeThoseAtRestAreTooMany() {
        int count = 0;
        while (heap.hasRoom(0) && count < 100_000) {
            open(0, false);
            count++;
        }

        assertEquals(3, count / 1_000);
        assertFalse(heap.isOverfull());
    }
}
