package io.quorumlog.net;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HttpPortTest {
    private static final String LARGE = "x".repeat(32 * 1024 * 1024);

    private static final String SLOW_LINE = "G";
    private static final String SLOW_HEADERS = "GET /a HTTP/1.1\r\nHost";
    private static final String SLOW_BODY = "GET /a HTTP/1.1\r\nContent-Length: 100\r\n\r\nx";
    private static final String NOT_READING = "GET /large HTTP/1.1\r\n\r\n";
    private static final HttpPort.Reply LARGE_REPLY = HttpPort.Reply.text(200, LARGE);

    private final List<Socket> slow = new ArrayList<>();
    private final Semaphore hanging = new Semaphore(0);
    private final List<String> evicted = new CopyOnWriteArrayList<>();
    private HttpPort port;

    @BeforeEach
    void open() throws IOException {
        port = HttpPort.open(local(0), path -> switch (path) {
            case "/a" -> HttpPort.Reply.text(200, "all of it");
            case "/ill" -> HttpPort.Reply.text(503, "not well");
            case "/large" -> LARGE_REPLY;
            default -> path.startsWith("/hang/") ? hang(path) : null;
        });
    }

    private HttpPort.Reply hang(final String path) {
        hanging.release();
        while (!Thread.currentThread().isInterrupted()) {
            LockSupport.park();
        }
        evicted.add(path);
        return HttpPort.Reply.text(200, "too late");
    }

    @AfterEach
    void close() throws IOException {
        for (final Socket socket : slow) {
            socket.close();
        }
        port.close();
    }

    private static InetSocketAddress local(final int port) throws IOException {
        return new InetSocketAddress(InetAddress.getByName("127.0.0.1"), port);
    }

    @Test
    void clientOfHttpIsAnswered() throws Exception {
        final HttpClient client = HttpClient.newHttpClient();
        for (int i = 0; i < 3 * HttpPort.MAX_EXCHANGES; i++) {
            final HttpResponse<String> response = client.send(
                    HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port.port() + "/a?b=/ill"))
                            .build(),
                    HttpResponse.BodyHandlers.ofString());

            assertEquals(200, response.statusCode());
            assertEquals("all of it\n", response.body());
            assertEquals(
                    "text/plain; charset=utf-8",
                    response.headers().firstValue("Content-Type").orElseThrow());
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            GET /ill HTTP/1.0    | HTTP/1.1 503 Service Unavailable | not well
            GET /b HTTP/1.1      | HTTP/1.1 404 Not Found           | not found; try /metrics, /health/live, /health/ready or /health/leader
            POST /a HTTP/1.1     | HTTP/1.1 405 Method Not Allowed  | only GET, HEAD and OPTIONS are allowed
            HEAD /a HTTP/1.1     | HTTP/1.1 200 OK                  | ''
            OPTIONS /ill HTTP/1.1 | HTTP/1.1 503 Service Unavailable | not well
            """)
    void everyRequestGetsAnAnswer(final String line, final String status, final String body) throws IOException {
        final String answer = ask(line + "\r\nHost: x\r\n\r\n");

        assertTrue(answer.startsWith(status + "\r\n"), answer);
        assertEquals(body, answer.substring(answer.indexOf("\r\n\r\n") + 4).strip());
    }

    @Test
    void headHasTheLengthOfTheBodyAndLogsNothing() throws IOException {
        final List<String> logged = new CopyOnWriteArrayList<>();
        final Logger serverLog = Logger.getLogger("com.sun.net.httpserver");
        serverLog.setFilter(line -> logged.add(line.getMessage()));
        try {
            assertTrue(ask("HEAD /a HTTP/1.1\r\n\r\n").contains("\r\nContent-length: 10\r\n"));
        } finally {
            serverLog.setFilter(null);
        }

        assertEquals(List.of(), logged);
    }

    @Test
    void otherProtocolIsRefused() throws IOException {
        assertTrue(ask("PING\r\n").startsWith("HTTP/1.1 400 "));
    }

    @Test
    void longBodyArrivesWhole() throws IOException {
        assertTrue(ask("GET /large HTTP/1.1\r\n\r\n").endsWith("\r\n\r\n" + LARGE + "\n"));
    }

    @Test
    void answerIsNotLostBehindABodyThatNobodyWants() throws IOException {
        final String answer = ask("POST /a HTTP/1.1\r\nContent-Length: 4000000\r\n\r\n" + "x".repeat(4_000_000));

        assertTrue(answer.startsWith("HTTP/1.1 405 "), answer);
    }

    @Test
    void headersHaveALimit() throws IOException {
        try (Socket socket = send("GET /a HTTP/1.1\r\nCookie: " + "x".repeat(20_000) + "\r\n\r\n")) {
            assertEquals(0, bytesUntilClosed(socket));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {SLOW_LINE, SLOW_HEADERS, SLOW_BODY, NOT_READING})
    void slowClientsHoldNobodyUp(final String request) throws IOException {
        for (int i = 0; i < 3 * HttpPort.MAX_EXCHANGES; i++) {
            slow.add(send(request));
        }

        assertTrue(ask("GET /a HTTP/1.1\r\n\r\n").endsWith("all of it\n"));
    }

    @Test
    void furtherRequestEvictsOnlyTheOldest() throws Exception {
        for (int i = 0; i < HttpPort.MAX_EXCHANGES; i++) {
            slow.add(send("GET /hang/" + i + " HTTP/1.1\r\n\r\n"));
            assertTrue(hanging.tryAcquire(TestNode.PATIENCE.toSeconds(), TimeUnit.SECONDS));
        }

        assertTrue(ask("GET /a HTTP/1.1\r\n\r\n").endsWith("all of it\n"));

        assertEquals(List.of("/hang/0"), evicted);
        assertEquals(0, bytesUntilClosed(slow.getFirst()));
    }

    @Test
    void connectionsThatSendNothingHoldNobodyUp() throws IOException {
        for (int i = 1; i < NetDescriptors.httpConnections(); i++) {
            slow.add(send(""));
        }

        assertTrue(ask("GET /a HTTP/1.1\r\n\r\n").endsWith("all of it\n"));
    }

    @Test
    @Tag("slow")
    void everySlowClientIsClosedInTheEnd() throws IOException {
        for (final String request : List.of("", SLOW_LINE, SLOW_HEADERS, SLOW_BODY, NOT_READING)) {
            slow.add(send(request));
        }

        await().atMost(TestNode.PATIENCE).until(() -> refusesInput(slow.getLast()));
        for (final Socket socket : slow) {
            assertTrue(bytesUntilClosed(socket) < LARGE.length());
        }
    }

    private static boolean refusesInput(final Socket socket) {
        try {
            socket.getOutputStream().write('x');
            return false;
        } catch (final IOException reset) {
            return true;
        }
    }

    private static long bytesUntilClosed(final Socket socket) throws IOException {
        try {
            return socket.getInputStream().transferTo(OutputStream.nullOutputStream());
        } catch (final SocketException reset) {
            return 0;
        }
    }

    @Test
    void takenPortIsNamed() {
        final IOException failure =
                assertThrows(IOException.class, () -> HttpPort.open(local(port.port()), path -> null));

        assertEquals(
                "can't listen on http port 127.0.0.1:" + port.port() + ": Address already in use",
                failure.getMessage());
    }

    private Socket send(final String request) throws IOException {
        final Socket socket = new Socket("127.0.0.1", port.port());
        socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
        socket.setSoTimeout((int) TestNode.PATIENCE.toMillis());
        return socket;
    }

    /** All that is answered until the port closes. */
    private String ask(final String request) throws IOException {
        try (Socket socket = send(request)) {
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
        }
    }
}
