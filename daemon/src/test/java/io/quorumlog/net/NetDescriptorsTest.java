package io.quorumlog.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.net.io.NetLimits;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class NetDescriptorsTest {
    @Test
    void clientsGetWhatMembersAndFilesLeave() throws IOException {
        final NetDescriptors many = NetDescriptors.of(2, 1024, 30);
        assertEquals(NetLimits.MAX_UNIDENTIFIED_PEERS, many.unidentifiedPeers());
        assertEquals(1024 - 30 - 48 - 3 - 64 - 4 - 2 * NetLimits.MAX_UNIDENTIFIED_PEERS, many.clients());

        final NetDescriptors few = NetDescriptors.of(2, 150, 30);
        assertEquals((150 - 30 - 48 - 3 - 16 - 4) / 8, few.unidentifiedPeers());
        assertEquals(150, 30 + 48 + 3 + 16 + 4 + 2 * few.unidentifiedPeers() + few.clients());
    }

    @Test
    void noLimitIsNoTrouble() throws IOException {
        assertEquals(
                Integer.MAX_VALUE, NetDescriptors.of(8, Long.MAX_VALUE, 100).clients());
        assertTrue(NetDescriptors.of(2).clients() > 0);
    }

    @Test
    void tooFewAreSaidInOneLineWithWhatIsNeeded() throws IOException {
        final IOException failure = assertThrows(IOException.class, () -> NetDescriptors.of(2, 108, 30));
        assertEquals("the system allows 108 open files (ulimit -n), and at least 109 are needed", failure.getMessage());
        assertEquals(1, NetDescriptors.of(2, 109, 30).unidentifiedPeers());
    }
}
