package io.quorumlog.net;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HttpPortTest {
    private static final String LARGE = "x".repeat(32 * 1024 * 1024);

    private final ExecutorService executor = Executors.newCachedThreadPool();
    private HttpPort port;

    @BeforeEach
    void open() throws IOException {
        port = HttpPort.open(local(0), executor, path -> switch (path) {
            case "/a" -> HttpPort.Reply.text(200, "all of it");
            case "/ill" -> HttpPort.Reply.text(503, "not well");
            case "/large" -> HttpPort.Reply.text(200, LARGE);
            default -> null;
        });
    }

    @AfterEach
    void close() {
        port.close();
        executor.shutdownNow();
    }

    private static InetSocketAddress local(final int port) throws IOException {
        return new InetSocketAddress(InetAddress.getByName("127.0.0.1"), port);
    }

    @Test
    void clientOfHttpIsAnswered() throws Exception {
        final HttpClient client = HttpClient.newHttpClient();
        for (int i = 0; i < 3 * HttpPort.MAX_CONNECTIONS; i++) {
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
            PING                 | HTTP/1.1 400 Bad Request         | this port expects HTTP/1.1
            GET /a HTTP/2        | HTTP/1.1 400 Bad Request         | this port expects HTTP/1.1
            """)
    void everyRequestGetsAnAnswer(final String line, final String status, final String body) throws IOException {
        for (final String lineEnd : List.of("\r\n", "\n")) {
            final String answer = ask(line + lineEnd + "Host: x" + lineEnd + lineEnd + "a body, not asked for");

            assertTrue(answer.startsWith(status + "\r\n"), answer);
            assertEquals(body, answer.substring(answer.indexOf("\r\n\r\n") + 4).strip());
        }
    }

    @Test
    void answerIsNotLostBehindABodyThatNobodyWants() throws IOException {
        final String answer = ask("POST /a HTTP/1.1\r\nContent-Length: 4000000\r\n\r\n" + "x".repeat(4_000_000));

        assertTrue(answer.startsWith("HTTP/1.1 405 "), answer);
    }

    @Test
    void requestWithoutEndGetsNoAnswer() throws IOException {
        assertEquals("", ask("GET /a HTTP/1.1\r\nHost: x\r\n"));
    }

    /** More such clients than may be connected at a time, and each sends before its time is over. */
    @Test
    @Tag("slow")
    void clientsThatSendAByteNowAndThenHoldNobodyUp() throws Exception {
        final List<Socket> slow = new ArrayList<>();
        try {
            for (int i = 0; i < 3 * HttpPort.MAX_CONNECTIONS; i++) {
                slow.add(connect());
                slow.get(i).getOutputStream().write('G');
                final long startedNs = System.nanoTime();

                assertTrue(ask("GET /a HTTP/1.1\r\n\r\n").endsWith("all of it\n"));

                assertTrue(System.nanoTime() - startedNs < HttpPort.REQUEST_LINE_NS, "answered at once");
            }
            final long begunNs = System.nanoTime();
            await().atMost(TestNode.PATIENCE).until(() -> isClosed(slow.get(0)));
            assertTrue(System.nanoTime() - begunNs < HttpPort.REQUEST_LINE_NS / 2, "it had to make room");

            final Socket last = slow.get(slow.size() - 1);
            final long startedNs = System.nanoTime();
            while (!isClosed(last)) {
                TimeUnit.MILLISECONDS.sleep(100); // as slow clients do
            }
            assertTrue(System.nanoTime() - startedNs < 2 * HttpPort.REQUEST_LINE_NS);
        } finally {
            for (final Socket socket : slow) {
                socket.close();
            }
        }
    }

    private static boolean isClosed(final Socket socket) {
        try {
            socket.getOutputStream().write('E');
            return false;
        } catch (final IOException reset) {
            return true;
        }
    }

    @Test
    @Tag("slow")
    void clientThatDoesNotReadIsClosedInTime() throws Exception {
        try (Socket socket = connect()) {
            socket.getOutputStream().write("GET /large HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));

            await().pollInterval(100, TimeUnit.MILLISECONDS)
                    .atMost(2 * HttpPort.EXCHANGE_TIMEOUT_NS, TimeUnit.NANOSECONDS)
                    .until(() -> isClosed(socket));
        }
    }

    @Test
    void takenPortIsNamed() {
        final IOException failure =
                assertThrows(IOException.class, () -> HttpPort.open(local(port.port()), executor, path -> null));

        assertEquals(
                "can't listen on http port 127.0.0.1:" + port.port() + ": Address already in use",
                failure.getMessage());
    }

    private Socket connect() throws IOException {
        final Socket socket = new Socket("127.0.0.1", port.port());
        socket.setSoTimeout((int) TestNode.PATIENCE.toMillis());
        return socket;
    }

    /** All that is answered until the port closes. */
    private String ask(final String request) throws IOException {
        try (Socket socket = connect()) {
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            socket.shutdownOutput();
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
        }
    }
}
