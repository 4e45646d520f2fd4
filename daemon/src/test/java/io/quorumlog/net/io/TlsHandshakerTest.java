package io.quorumlog.net.io;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.quorumlog.net.ClientConnectionTlsTest;
import io.quorumlog.net.TestNode;
import io.quorumlog.tls.TlsContext;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.SSLEngine;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The client port's gate. The test's thread plays the loop. */
final class TlsHandshakerTest {
    private static final int TLS_HANDSHAKE = 0x16;
    private static final int PLACES = 256;

    private static TlsContext context;
    private static byte[] hello;

    private final List<AutoCloseable> opened = new ArrayList<>();
    private ServerSocketChannel port;
    private TlsHandshaker gate;

    @BeforeAll
    static void makeHello(@TempDir final Path directory) throws IOException {
        context = ClientConnectionTlsTest.localContext(directory);
        final SSLEngine engine = context.current().createSSLEngine();
        engine.setUseClientMode(true);
        final ByteBuffer record = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
        engine.wrap(ByteBuffer.allocate(0), record);
        hello = Arrays.copyOf(record.array(), record.position());
    }

    @BeforeEach
    void open() throws IOException {
        port = ServerSocketChannel.open().bind(new InetSocketAddress("127.0.0.1", 0));
        gate = TlsHandshaker.forClients(new TlsSettings(context, TlsMode.BOTH, TlsMode.OFF), () -> {});
        opened.addAll(List.of(port, gate));
    }

    @AfterEach
    void close() {
        CloseHelper.closeAll(opened);
    }

    private Socket guest(final byte[] sent) throws IOException {
        final Socket socket = new Socket("127.0.0.1", port.socket().getLocalPort());
        socket.setSoTimeout((int) TestNode.PATIENCE.toMillis());
        socket.getOutputStream().write(sent);
        final SocketChannel accepted = port.accept();
        opened.addAll(List.of(socket, accepted));
        Sockets.configure(accepted);
        gate.accepted(accepted);
        return socket;
    }

    private TlsHandshaker.Result awaitNext() {
        return await().pollInSameThread()
                .pollInterval(Duration.ofMillis(1))
                .atMost(TestNode.PATIENCE)
                .until(gate::next, Objects::nonNull);
    }

    private static String address(final Socket guest) {
        return Sockets.describe(guest.getLocalSocketAddress());
    }

    /** The loop accepts by this count, also while the gate's thread is busy. */
    @Test
    void guestCountsFromItsArrivalUntilTheLoopTakesIt() throws IOException {
        guest("PING\r\n".getBytes(StandardCharsets.US_ASCII));
        guest(new byte[0]);
        assertEquals(2, gate.pendingCount());

        gate.start();

        assertNotNull(awaitNext().transport());
        assertEquals(1, gate.pendingCount());
    }

    @Test
    void noHandshakeIsComputedForAGuestThatHasHungUp() throws IOException {
        final Socket gone = guest(hello);
        gone.shutdownOutput();
        final Socket waiting = guest(hello);

        gate.start();

        assertEquals(-1, gone.getInputStream().read());
        assertEquals(TLS_HANDSHAKE, waiting.getInputStream().read());
        assertNull(awaitNext().transport());
    }

    @Test
    @Tag("slow")
    void guestWithHalfAHelloLosesItsPlaceFirstAndThenTheOldest() throws IOException {
        gate.start();
        final Socket oldest = guest(hello);
        assertEquals(TLS_HANDSHAKE, oldest.getInputStream().read());
        final Socket half = guest(Arrays.copyOf(hello, hello.length / 2));
        for (int i = 2; i < PLACES; i++) {
            assertEquals(TLS_HANDSHAKE, guest(hello).getInputStream().read());
        }
        assertNull(gate.next(), "nobody goes while nobody waits");

        for (final Socket loser : List.of(half, oldest)) {
            assertEquals(TLS_HANDSHAKE, guest(hello).getInputStream().read());
            assertEquals(address(loser), awaitNext().address());
        }
    }
}
