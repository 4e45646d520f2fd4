package io.quorumlog.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.quorumlog.net.io.TlsMode;
import io.quorumlog.net.io.TlsSettings;
import io.quorumlog.raft.ProbeResult;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** All that holds for links between members, by TLS between nodes, and plain where a test's own socket speaks. */
@Tag("faults")
final class PeerLinksTlsTest extends PeerLinksTest {
    @BeforeAll
    static void speakTls(@TempDir final Path directory) throws IOException {
        TestNode.tls = new TlsSettings(ClientConnectionTlsTest.localContext(directory), TlsMode.OFF, TlsMode.BOTH);
    }

    @Test
    void onlyARejectedHandshakeIsFollowedByPlaintext() throws IOException {
        final int tlsHandshakeRecord = 0x16;
        try (ServerSocket server = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"))) {
            server.setSoTimeout((int) TestNode.PATIENCE.toMillis());
            closed(new TestNode(1, new TestNode.Peer(2, "127.0.0.1", server.getLocalPort())));
            try (Socket unanswered = server.accept();
                    Socket rejected = server.accept()) {
                assertEquals(tlsHandshakeRecord, unanswered.getInputStream().read());
                assertEquals(tlsHandshakeRecord, rejected.getInputStream().read());
            }
            try (Socket plain = server.accept()) {
                assertNotEquals(tlsHandshakeRecord, plain.getInputStream().read());
            }
        }
    }

    /** An overloaded member ends a handshake at its own timeout. An empty node that took that for an empty address would bootstrap. */
    @ParameterizedTest
    @CsvSource({"0, NO_CLUSTER", "1200, UNANSWERED"})
    void handshakeThatIsClosedLateCountsAsUnanswered(final long openMs, final ProbeResult expected) throws Exception {
        try (ServerSocket server = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"))) {
            server.setSoTimeout((int) TestNode.PATIENCE.toMillis());
            final TestNode node = closed(new TestNode(1, new TestNode.Peer(2, "127.0.0.1", server.getLocalPort())));
            try (Socket first = server.accept()) {
                assertEquals(0x16, first.getInputStream().read());
                Thread.sleep(openMs);
            }
            server.accept().close();

            // The first two results are those before the attempt and at its start.
            assertEquals(expected, node.replica.probes.get(2));
        }
    }

    @AfterAll
    static void speakPlain() {
        TestNode.tls = TlsSettings.NONE;
    }
}
