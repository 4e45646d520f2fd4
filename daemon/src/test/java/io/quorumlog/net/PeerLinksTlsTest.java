package io.quorumlog.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.quorumlog.net.io.TlsMode;
import io.quorumlog.net.io.TlsSettings;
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

    @AfterAll
    static void speakPlain() {
        TestNode.tls = TlsSettings.NONE;
    }
}
