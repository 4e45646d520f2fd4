package io.quorumlog.tls;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.certificates.TestCertificates;
import io.quorumlog.seeds.Seeds;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Instant;
import java.util.SplittableRandom;
import java.util.concurrent.FutureTask;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TlsStreamTest {
    private static final int SEEDS = 60;
    private static final int MOST_BYTES = 60_000;

    @TempDir
    static Path directory;

    private static TestCertificates certificates;
    private static TlsContext node;
    private static TlsContext user;

    @BeforeAll
    static void makeCertificates() throws IOException {
        certificates = TestCertificates.in(directory);
        node = context(certificates.local("node"));
        user = context(certificates.user("ops"));
    }

    private static TlsContext context(final TestCertificates.Pair pair) throws IOException {
        return TlsContext.open(new TlsFiles(pair.cert(), pair.key(), certificates.ca()));
    }

    /** One direction of a socket without any thread: takes and gives a random number of bytes at a time. */
    private static final class Pipe {
        private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        private int read;
    }

    private record End(Pipe in, Pipe out, SplittableRandom random, int most) implements ByteChannel {
        @Override
        public int read(final ByteBuffer target) {
            final byte[] all = in.bytes.toByteArray();
            final int count = Math.min(Math.min(all.length - in.read, target.remaining()), random.nextInt(most + 1));
            target.put(all, in.read, count);
            in.read += count;
            return count;
        }

        @Override
        public int write(final ByteBuffer source) {
            final int count = Math.min(source.remaining(), random.nextInt(most + 1));
            for (int i = 0; i < count; i++) {
                out.bytes.write(source.get());
            }
            return count;
        }

        @Override
        public boolean isOpen() {
            return true;
        }

        @Override
        public void close() {
            // Nobody waits for the end here.
        }
    }

    private static void shakeHands(final TlsStream one, final TlsStream other) throws IOException {
        int awaited = 1;
        while (awaited != 0) {
            awaited = one.handshake() | other.handshake();
        }
    }

    @Test
    void sameBytesComeOutHoweverTheyAreCut() {
        Seeds.run(SEEDS, random -> {
            final Pipe there = new Pipe();
            final Pipe back = new Pipe();
            final int most = random.nextBoolean() ? 1 + random.nextInt(40) : 20_000;
            final TlsStream server = TlsStream.server(new End(there, back, random, most), node, false);
            final TlsStream client =
                    TlsStream.client(new End(back, there, random, most), user.current(), "localhost", 6500);
            shakeHands(client, server);
            final byte[] text = new byte[random.nextInt(most < 100 ? 2_000 : MOST_BYTES)];
            for (int i = 0; i < text.length; i++) {
                text[i] = (byte) random.nextInt();
            }
            final ByteBuffer source = ByteBuffer.wrap(text);
            final ByteArrayOutputStream received = new ByteArrayOutputStream();
            final ByteBuffer space = ByteBuffer.allocate(1 + random.nextInt(20_000));
            while (source.hasRemaining() || client.hasUnwritten()) {
                client.write(source);
                if (random.nextInt(4) == 0) {
                    receive(server, space, received);
                }
            }
            while (there.read < there.bytes.size() || server.mayHoldBytes()) {
                receive(server, space, received);
            }
            assertArrayEquals(text, received.toByteArray());
        });
    }

    private static void receive(final TlsStream from, final ByteBuffer space, final ByteArrayOutputStream to)
            throws IOException {
        space.clear();
        from.read(space);
        to.write(space.array(), 0, space.position());
    }

    @Test
    void connectionAtRestHoldsNoBuffer() throws IOException {
        final TlsStream[] ends = connect(node, user, "localhost");
        final ByteBuffer space = ByteBuffer.allocate(MOST_BYTES);

        ends[1].write(ByteBuffer.allocate(6));
        while (space.position() < 6) {
            ends[1].flush();
            ends[0].read(space);
        }

        assertEquals(0, ends[0].bufferBytes());
    }

    /** A write that took nothing would be tried again for ever, because a socket that has ended is always ready. */
    @Test
    void writeFailsOnceTheOtherEndHasClosedBothWays() throws Exception {
        try (ServerSocketChannel port = ServerSocketChannel.open().bind(new InetSocketAddress("127.0.0.1", 0));
                SSLSocket client = (SSLSocket) user.current()
                        .getSocketFactory()
                        .createSocket("127.0.0.1", port.socket().getLocalPort());
                SocketChannel socket = port.accept()) {
            client.setEnabledProtocols(new String[] {"TLSv1.2"}); // which knows no half-closed connection
            final FutureTask<Void> visit = new FutureTask<>(() -> {
                try (client) {
                    client.startHandshake();
                }
                return null;
            });
            new Thread(visit).start();
            final TlsStream server = TlsStream.server(socket, node, false);
            assertEquals(-1, server.read(ByteBuffer.allocate(1)));
            visit.get();

            assertThrows(IOException.class, () -> server.write(ByteBuffer.allocate(1)));
        }
    }

    @Test
    void certificateOfTheOtherEndIsKnown() throws IOException {
        final TlsStream[] ends = connect(node, user, "127.0.0.1");
        assertEquals("ops", CertificateNames.identity(ends[0].certificate()));
        assertTrue(CertificateNames.isFor(ends[1].certificate(), "localhost"));
    }

    @Test
    void clientWithoutCertificateIsTakenWhereNoneIsNeeded() throws IOException {
        final TlsContext nobody = TlsContext.open(new TlsFiles(null, null, certificates.ca()));
        assertNull(connect(node, nobody, "localhost")[0].certificate());
    }

    @Test
    void nodeWithAnotherHostsCertificateIsRefused() {
        final SSLException refusal = assertThrows(SSLException.class, () -> connect(node, user, "node7"));
        assertTrue(refusal.getMessage().contains("node7"), refusal.getMessage());
    }

    @Test
    void hostWithAnUnderscoreIsVerifiedLikeAnyOther() throws IOException {
        final TlsContext shop = context(certificates.make("shop", "shop", 1, "subjectAltName=DNS:shop_log_1"));

        assertTrue(CertificateNames.isFor(connect(shop, user, "shop_log_1")[1].certificate(), "shop_log_1"));
        final SSLException refusal = assertThrows(SSLException.class, () -> connect(shop, user, "shop_log_2"));
        assertTrue(refusal.getMessage().contains("shop_log_2"), refusal.getMessage());
    }

    /** On the client port, and on the peer port. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Timeout(60)
    @Tag("slow")
    void expiredCertificateCanNotResumeItsSession(final boolean needsCertificate) throws Exception {
        connect(node, user, "localhost"); // loads the classes before the time runs
        certificates.user("brief");
        final Instant end = Instant.now().plusSeconds(5);
        final SSLContext brief = context(certificates.validBetween("brief", end.minusSeconds(600), end))
                .current();
        final TlsStream[] first = connect(node, brief, "localhost", needsCertificate);
        first[0].write(ByteBuffer.allocate(1));
        while (first[1].read(ByteBuffer.allocate(1)) == 0) {
            first[0].flush(); // The session ticket precedes the byte.
        }
        while (!Instant.now().isAfter(end)) {
            Thread.sleep(50);
        }

        final SSLException refusal =
                assertThrows(SSLException.class, () -> connect(node, brief, "localhost", needsCertificate));

        // A full handshake would fail earlier, with JSSE's own message.
        assertTrue(refusal.getMessage().startsWith("the certificate of 'brief' is not valid"), refusal.getMessage());
    }

    @Test
    void whoIsRefusedIsToldWhy(@TempDir final Path elsewhere) throws IOException {
        final TestCertificates.Pair stranger = TestCertificates.in(elsewhere).user("stranger");
        final TlsContext other = TlsContext.open(new TlsFiles(stranger.cert(), stranger.key(), certificates.ca()));
        final Pipe there = new Pipe();
        final Pipe back = new Pipe();
        final SplittableRandom random = new SplittableRandom(1);
        final TlsStream server = TlsStream.server(new End(there, back, random, MOST_BYTES), node, true);
        final TlsStream client =
                TlsStream.client(new End(back, there, random, MOST_BYTES), other.current(), "localhost", 6500);

        assertThrows(SSLException.class, () -> shakeHands(client, server));

        final SSLException reason = assertThrows(SSLException.class, () -> client.read(ByteBuffer.allocate(100)));
        assertTrue(reason.getMessage().contains("certificate_unknown"), reason.getMessage());
    }

    /** @return server and client after their handshake */
    static TlsStream[] connect(final TlsContext serving, final TlsContext asking, final String host)
            throws IOException {
        return connect(serving, asking.current(), host, false);
    }

    private static TlsStream[] connect(
            final TlsContext serving, final SSLContext asking, final String host, final boolean needsCertificate)
            throws IOException {
        final Pipe there = new Pipe();
        final Pipe back = new Pipe();
        final SplittableRandom random = new SplittableRandom(1);
        final TlsStream server = TlsStream.server(new End(there, back, random, MOST_BYTES), serving, needsCertificate);
        final TlsStream client = TlsStream.client(new End(back, there, random, MOST_BYTES), asking, host, 6500);
        shakeHands(client, server);
        return new TlsStream[] {server, client};
    }
}
