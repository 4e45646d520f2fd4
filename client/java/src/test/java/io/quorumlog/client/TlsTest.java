package io.quorumlog.client;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.certificates.TestCertificates;
import io.quorumlog.client.internal.Access;
import io.quorumlog.client.internal.NodeConnection;
import io.quorumlog.client.internal.ServerAddress;
import io.quorumlog.fake.FakeNode;
import io.quorumlog.tls.TlsFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ServerSocketFactory;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** TLS with nodes that use the JDK's own sockets. The clients have more time than the tests, as in {@link LoginTest}. */
@Timeout(60)
class TlsTest {
    private static final Duration LONG = Duration.ofMinutes(5);

    @TempDir
    static Path directory;

    private static TestCertificates signer;

    private final List<AutoCloseable> opened = new ArrayList<>();

    @BeforeAll
    static void makeSigner() {
        signer = TestCertificates.in(directory);
    }

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable closeable : opened) {
            closeable.close();
        }
    }

    /** Sockets that speak TLS. */
    private static final class TlsSockets extends ServerSocketFactory {
        private final SSLContext context;
        private final boolean needsCertificate;

        TlsSockets(SSLContext context, boolean needsCertificate) {
            this.context = context;
            this.needsCertificate = needsCertificate;
        }

        @Override
        public ServerSocket createServerSocket(int port, int backlog, InetAddress address) throws IOException {
            SSLServerSocket socket =
                    (SSLServerSocket) context.getServerSocketFactory().createServerSocket(port, backlog, address);
            socket.setNeedClientAuth(needsCertificate);
            return socket;
        }

        @Override
        public ServerSocket createServerSocket(int port) {
            throw new UnsupportedOperationException();
        }

        @Override
        public ServerSocket createServerSocket(int port, int backlog) {
            throw new UnsupportedOperationException();
        }
    }

    private FakeNode node(TestCertificates.Pair own, boolean needsCertificate) throws IOException {
        return node(new TlsFiles(own.cert(), own.key(), signer.ca()).context(), needsCertificate);
    }

    private FakeNode node(SSLContext context, boolean needsCertificate) {
        return opened(new FakeNode(new TlsSockets(context, needsCertificate)));
    }

    private <T extends AutoCloseable> T opened(T closeable) {
        opened.add(0, closeable);
        return closeable;
    }

    private QuorumLogClient client(FakeNode node, QuorumLogClient.Builder builder) {
        return opened(builder.servers(node.address()).timeout(LONG).build());
    }

    private static QuorumLogClient.Builder trusting() {
        return QuorumLogClient.builder().tlsCa(signer.ca());
    }

    private void assertRefused(FakeNode node, QuorumLogClient.Builder builder, String expected) {
        AccessException e =
                assertThrows(AccessException.class, () -> client(node, builder).append(new byte[1]));
        assertTrue(e.getMessage().startsWith(node.address() + " " + expected), e.getMessage());
    }

    @Test
    void everyCallWorksOverTls() throws IOException {
        QuorumLogClient client =
                client(node(signer.local("node"), false), trusting().user("app", "secret"));
        byte[] large = new byte[900_000];
        new Random(1).nextBytes(large);

        assertEquals(1, client.append(large));
        List<CompletableFuture<Long>> appends = new ArrayList<>();
        for (int i = 0; i < 5_000; i++) {
            appends.add(client.appendAsync(("p" + i).getBytes(StandardCharsets.US_ASCII)));
        }
        for (int i = 0; i < appends.size(); i++) {
            assertEquals(i + 2, appends.get(i).join());
        }

        assertArrayEquals(large, client.read(1, 1).get(0).payload());
        assertEquals("leader", client.status().get("role"));
        try (LogTail tail = client.tail(0)) {
            assertArrayEquals(large, tail.next(LONG).payload());
            for (int i = 0; i < appends.size(); i++) {
                assertEquals(i + 2, tail.next(LONG).index());
            }
        }
        assertEquals(5_001, client.last());
    }

    /** What is encrypted and finds the socket full waits in the client, and must leave all the same. */
    @Test
    void nothingStaysBehindWhenTheSocketWasFull() throws Exception {
        TestCertificates.Pair own = signer.local("node");
        SSLContext context = new TlsFiles(own.cert(), own.key(), signer.ca()).context();
        ServerSocket server =
                opened(new TlsSockets(context, false).createServerSocket(0, 1, InetAddress.getLoopbackAddress()));
        CountDownLatch isFull = new CountDownLatch(1);
        AtomicLong received = new AtomicLong();
        CompletableFuture<Void> reader = CompletableFuture.runAsync(() -> {
            try (SSLSocket socket = (SSLSocket) server.accept()) {
                socket.startHandshake();
                isFull.await();
                byte[] bytes = new byte[100_000];
                for (int count = 0; count >= 0; count = socket.getInputStream().read(bytes)) {
                    received.addAndGet(count);
                }
            } catch (IOException | InterruptedException e) {
                throw new IllegalStateException(e);
            }
        });
        long deadlineNs = System.nanoTime() + LONG.toNanos();
        Access access = Access.ANONYMOUS.withTls(new TlsFiles(null, null, signer.ca()));
        long sent = 0;
        byte[] frame = new byte[1_000];
        try (NodeConnection connection =
                NodeConnection.open(new ServerAddress("127.0.0.1", server.getLocalPort()), access, deadlineNs)) {
            while (!connection.hasUnwritten()) {
                sent += connection.write(ByteBuffer.wrap(frame));
            }
            isFull.countDown();
            connection.send(new byte[0], deadlineNs);
            long all = sent;
            await().until(() -> received.get() == all);
        }
        reader.exceptionally(e -> null).join();
    }

    @Test
    void clientIsKnownByItsCertificate() throws IOException {
        FakeNode node = node(signer.local("node"), true);
        TestCertificates.Pair app = signer.user("app");

        assertEquals(
                1,
                client(node, trusting().tlsCertificate(app.cert(), app.key())).append(new byte[1]));
        SSLContext own = new TlsFiles(app.cert(), app.key(), signer.ca()).context();
        assertEquals(2, client(node, QuorumLogClient.builder().tls(own)).append(new byte[1]));
        assertRefused(node, trusting(), "rejected this client's certificate");
    }

    @Test
    void whatIsWrongWithTheNodesCertificateIsToldAtOnce() throws Exception {
        FakeNode node = node(signer.local("node"), false);
        Path stranger = TestCertificates.in(directory.resolve("stranger")).ca();
        assertRefused(
                node,
                QuorumLogClient.builder().tlsCa(stranger),
                "presented a certificate that is not issued by a trusted CA");
        assertRefused(
                node(signer.make("other", "other", 1, "subjectAltName=DNS:node7"), false),
                trusting(),
                "presented a certificate that is not valid for 127.0.0.1");

        FakeNode late = node(expired(signer.make("old", "old", 0, TestCertificates.LOCAL)), false);
        await().pollDelay(Duration.ofMillis(1100)) // a certificate counts whole seconds
                .until(() -> true);
        assertRefused(late, trusting(), "presented a certificate that has expired");
    }

    /** Our own code refuses to show such a certificate. */
    private static SSLContext expired(TestCertificates.Pair own) throws Exception {
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(own.keyStore("x".toCharArray()), "x".toCharArray());
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), null, null);
        return context;
    }

    @Test
    void plainAndTlsThatMeetAreTold() {
        FakeNode plain = opened(new FakeNode());
        plain.script((words, session) -> {
            session.reply("-ERR this port speaks TLS only\r\n");
            session.close();
            return true;
        });

        assertRefused(plain, QuorumLogClient.builder(), "replied ERR this port speaks TLS only");
        assertRefused(plain, QuorumLogClient.builder().user("app", "secret"), "replied ERR this port speaks TLS only");
    }

    @Test
    void nodeThatSpeaksNoTlsIsTold() throws IOException {
        ServerSocket plain = opened(new ServerSocket(0, 10, InetAddress.getLoopbackAddress()));
        CompletableFuture<Void> answers = CompletableFuture.runAsync(() -> {
            try (Socket client = plain.accept()) {
                client.getOutputStream().write("-ERR unknown command\r\n".getBytes(StandardCharsets.US_ASCII));
                client.getInputStream().readAllBytes();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        String address = "127.0.0.1:" + plain.getLocalPort();
        QuorumLogClient client =
                opened(trusting().servers(address).timeout(LONG).build());

        AccessException e = assertThrows(AccessException.class, client::last);

        assertEquals(address + " does not use TLS on this port", e.getMessage());
        answers.exceptionally(reset -> null).join();
    }

    /** The signer changes, too: what the client has shown and trusted at its start is worth nothing any more. */
    @Test
    void clientOutlivesTheCertificatesWithWhichItBegan() throws IOException {
        TestCertificates next = TestCertificates.in(directory.resolve("next"));
        Path ca = Files.copy(signer.ca(), directory.resolve("current-ca.crt"));
        TestCertificates.Pair own = signer.user("current");
        TestCertificates.Pair nextNode = next.local("node");
        FakeNode before = node(signer.local("node"), true);
        FakeNode after = node(new TlsFiles(nextNode.cert(), nextNode.key(), next.ca()).context(), true);
        QuorumLogClient client = opened(QuorumLogClient.builder()
                .servers(before.address() + "," + after.address())
                .timeout(LONG)
                .tlsCa(ca)
                .tlsCertificate(own.cert(), own.key())
                .build());
        client.append(new byte[1]);

        TestCertificates.Pair renewed = next.user("current");
        Files.copy(renewed.cert(), own.cert(), StandardCopyOption.REPLACE_EXISTING);
        Files.copy(renewed.key(), own.key(), StandardCopyOption.REPLACE_EXISTING);
        Files.copy(next.ca(), ca, StandardCopyOption.REPLACE_EXISTING);
        before.close();

        assertEquals(0, client.last(), "the other node has a log of its own");
        client.append(new byte[1]);
        assertEquals(1, after.log().size());
    }

    @Test
    void settingsThatCannotBeUsedAreNamed() {
        QuorumLogClient.Builder missing = QuorumLogClient.builder().tlsCa(directory.resolve("nowhere.crt"));
        assertEquals(
                "tls-ca=" + directory + "/nowhere.crt: there is no such file",
                assertThrows(IllegalArgumentException.class, missing::build).getMessage());
        assertThrows(
                IllegalArgumentException.class, QuorumLogClient.builder().tlsCertificate(signer.ca(), null)::build);
        assertThrows(
                IllegalArgumentException.class,
                () -> trusting().tls(SSLContext.getDefault()).build());
    }
}
