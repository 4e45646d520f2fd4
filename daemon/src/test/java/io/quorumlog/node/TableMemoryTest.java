package io.quorumlog.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.net.io.NetMemory;
import io.quorumlog.net.io.NetSettings;
import io.quorumlog.net.io.TlsSettings;
import io.quorumlog.raft.Membership;
import java.io.IOException;
import java.net.InetAddress;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A member of three, with the launchers' heap and limit on direct memory. */
class TableMemoryTest {
    private static final long MIB = 1024 * 1024;
    /** The usable heap, and the rest of the JVM. */
    private static final long JVM_BYTES = (78 + 92) * MIB;

    private static final NetSettings SETTINGS = new NetSettings(
            1,
            Membership.of(1, 2, 3),
            InetAddress.getLoopbackAddress(),
            true,
            1,
            1 << 20,
            true,
            false,
            TlsSettings.NONE);

    private NetMemory atStart;
    private NetMemory buffers;

    private TableMemory start(final long containerMib, final long tableMib) throws IOException, CannotStartException {
        final long available = containerMib * MIB - JVM_BYTES;
        atStart = NetMemory.of(SETTINGS, Math.min(160 * MIB, available));
        buffers = atStart;
        return new TableMemory(tableMib * MIB, SETTINGS, atStart, available, lowered -> buffers = lowered);
    }

    /** TLS takes 32 MiB of a container. */
    @ParameterizedTest
    @CsvSource({"210, 1", "224, 1", "256, 12", "512, 64", "8192, 64"})
    void defaultFollowsTheMemory(final long containerMib, final long tableMib) throws Exception {
        final TableMemory memory = start(containerMib, 0);

        assertEquals(tableMib * MIB, memory.tableBytes());
        assertEquals(atStart, buffers);
        memory.beforeGrowth(2 * memory.tableBytes() + 4 * MIB);
    }

    @Test
    void clientsGiveUpWhatTheTableTakesInASmallContainer() throws Exception {
        final TableMemory memory = start(256, 0);
        for (long bytes = MIB; bytes <= 36 * MIB; bytes += MIB) {
            memory.beforeGrowth(bytes);

            assertEquals(clientBytes(atStart) - bytes, clientBytes(buffers));
            assertEquals(atStart.maxPeers(), buffers.maxPeers());
            assertTrue(buffers.largeInputBytes() >= 2 * MIB && buffers.outputBytes() >= 4 * MIB, buffers.toString());
        }
    }

    @Test
    void followerExceedsItsOwnSettingWhileItHasMemory() throws Exception {
        start(8192, 1).beforeGrowth(2048 * MIB);

        assertEquals(atStart, buffers);
    }

    @Test
    void followerWithoutMemoryNamesTheSetting() throws Exception {
        final TableMemory memory = start(256, 0);

        final String message = assertThrows(TableMemory.ExhaustedException.class, () -> memory.beforeGrowth(40 * MIB))
                .getMessage();
        assertTrue(message.contains("a leader had a higher table-bytes than this member's 12582912"), message);
    }

    @Test
    void settingThatDoesNotFitIsRefusedAtTheStart() throws Exception {
        assertEquals(256 * MIB, start(1024, 256).tableBytes());

        final String message =
                assertThrows(CannotStartException.class, () -> start(512, 256)).getMessage();
        assertTrue(message.contains("table-bytes=268435456 needs twice that much memory"), message);
    }

    @ParameterizedTest
    @CsvSource({"256, 0, 78, false", "512, 0, 155, true", "512, 120, 180, false", "8192, 0, 78, false"})
    void largeRequestsNeedHeapThatTheTableLeavesFree(
            final long containerMib, final long tableMib, final long heapMib, final boolean expected) throws Exception {
        final TableMemory memory = start(containerMib, tableMib).withHeap(heapMib * MIB, (heapMib - 78) * MIB);

        assertEquals(expected, memory.allowsLargeRequests());
    }

    @ParameterizedTest
    @CsvSource({
        "256, 78, false",
        "384, 116, false",
        "448, 135, false",
        "512, 154, true",
        "8192, 78, false",
        "8192, 185, true"
    })
    void warmUpNeedsSpareMemory(final long containerMib, final long heapMib, final boolean expected) throws Exception {
        final TableMemory memory = start(containerMib, 0).withHeap(heapMib * MIB, (heapMib - 78) * MIB);

        assertEquals(expected, memory.allowsWarmUp());
    }

    private static long clientBytes(final NetMemory memory) {
        return memory.largeInputBytes() + memory.smallInputBytes() + memory.outputBytes() + memory.pipelineBytes();
    }
}
