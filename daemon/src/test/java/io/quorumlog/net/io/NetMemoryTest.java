package io.quorumlog.net.io;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.raft.Membership;
import io.quorumlog.seeds.Any;
import io.quorumlog.seeds.Seeds;
import java.io.IOException;
import java.net.InetAddress;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class NetMemoryTest {
    private static final long MEBIBYTE = 1024 * 1024;

    private static NetSettings settings(final int peerCount, final int maxEntryBytes) {
        return new NetSettings(
                1,
                Membership.of(IntStream.rangeClosed(1, 1 + peerCount).toArray()),
                InetAddress.getLoopbackAddress(),
                true,
                1,
                maxEntryBytes,
                true,
                false,
                TlsSettings.NONE);
    }

    @Test
    void allBoundsTogetherStayBelowWhatTheJvmAllows() {
        Seeds.run(200, random -> {
            final int peers = random.nextInt(7);
            final int maxEntryBytes = Any.between(random, 1, 1 << Any.between(random, 0, 24));
            final int mebibytes = Any.between(random, 16, 1024);
            final NetMemory memory;
            try {
                memory = NetMemory.of(settings(peers, maxEntryBytes), mebibytes * MEBIBYTE);
            } catch (IOException tooLittle) {
                assertTrue(mebibytes < 350, tooLittle.getMessage());
                return;
            }

            final long sum = peers * ((long) memory.peerInputBytes() + memory.peerOutputBytes())
                    + memory.largeInputBytes()
                    + memory.smallInputBytes()
                    + memory.outputBytes()
                    + memory.pipelineBytes()
                    + 2 * NetLimits.CACHED_BYTES;
            assertTrue(sum < mebibytes * MEBIBYTE, memory.toString());
            assertTrue(memory.largeInputBytes() >= 2L * maxEntryBytes, memory.toString());
        });
    }

    @Test
    void defaultsFitTheMemoryThatTheScriptsGive() throws IOException {
        final NetMemory memory = NetMemory.of(settings(2, 1 << 20), 160 * MEBIBYTE);

        // A million short replies.
        assertTrue(memory.outputBytes() >= 12 * MEBIBYTE, memory.toString());
        // Further memory goes only to pipelines.
        assertEquals(
                new NetMemory(
                        memory.maxPeers(),
                        memory.peerInputBytes(),
                        memory.peerOutputBytes(),
                        memory.largeInputBytes(),
                        memory.smallInputBytes(),
                        memory.outputBytes(),
                        128 * MEBIBYTE),
                NetMemory.of(settings(2, 1 << 20), 1024 * MEBIBYTE));
    }

    @Test
    void largestEntriesFitTheMemoryThatTheScriptsGive() throws IOException {
        assertTrue(NetMemory.of(settings(2, 1 << 24), 160 * MEBIBYTE).outputBytes() >= 4 * MEBIBYTE);
    }

    @Test
    void tooLittleIsRefusedInOneLineThatSaysWhatHelps() {
        final IOException e = assertThrows(IOException.class, () -> NetMemory.of(settings(2, 1 << 24), 64 * MEBIBYTE));

        assertEquals(
                "max-entry-bytes=16777216 with 2 peers needs 155 MiB of direct memory, but only 64 MiB are available:"
                        + " the limit is the lower of -XX:MaxDirectMemorySize and the memory of this machine or"
                        + " container minus -Xmx and 92 MiB for the JVM and log buffers",
                e.getMessage());
    }

    @Test
    void defaultsFitAContainerOf256MebibytesAndAreRefusedInOneOf128() throws IOException {
        final long heap = 80 * MEBIBYTE;
        final long fits = NetMemory.allowedBytes(160 * MEBIBYTE, 256 * MEBIBYTE, heap);
        final long tooSmall = NetMemory.allowedBytes(160 * MEBIBYTE, 128 * MEBIBYTE, heap);

        // Three members have room to grow to five.
        final NetMemory memory = NetMemory.of(settings(2, 1 << 20), fits);
        assertEquals(NetMemory.of(settings(4, 1 << 20), fits), memory);
        assertEquals(4, memory.maxPeers());
        assertTrue(memory.outputBytes() >= 12 * MEBIBYTE, memory.toString());
        final IOException e = assertThrows(IOException.class, () -> NetMemory.of(settings(2, 1 << 20), tooSmall));
        assertTrue(e.getMessage().contains("but only 0 MiB"), e.getMessage());
    }

    @Test
    void aLargeMachineAllowsWhatTheJvmDoes() {
        assertEquals(160 * MEBIBYTE, NetMemory.allowedBytes(160 * MEBIBYTE, 8192 * MEBIBYTE, 96 * MEBIBYTE));
    }
}
