package io.quorumlog.net;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.quorumlog.net.io.Sockets;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The HTTP port for health probes and Prometheus, on the JDK's server. It has its own threads, so that it responds even
 * when the event loop is stalled. A connection serves one request.
 */
@NullMarked
public final class HttpPort implements AutoCloseable {
    /**
     * The requests in progress, each of which has a thread. A further one evicts the oldest, since a well-behaved client
     * needs only milliseconds. A connection that has sent nothing yet costs only a file descriptor.
     */
    static final int MAX_EXCHANGES = 8;

    /** The server copies each write twice, so a long body is written in pieces. */
    private static final int PIECE_BYTES = 8 * 1024;

    private static final List<String> METHODS = List.of("GET", "HEAD", "OPTIONS");
    private static final Reply NOT_FOUND =
            Reply.text(404, "not found; try /metrics, /health/live, /health/ready or /health/leader");
    private static final Logger LOG = LoggerFactory.getLogger(HttpPort.class);

    static {
        // The server reads its limits once per JVM. Its maximum times are in seconds, although its manual says
        // otherwise.
        System.setProperty("jdk.httpserver.maxConnections", Integer.toString(NetDescriptors.httpConnections()));
        System.setProperty("sun.net.httpserver.maxReqTime", "2");
        System.setProperty("sun.net.httpserver.maxRspTime", "5");
        System.setProperty("sun.net.httpserver.clockTick", "1000");
        System.setProperty("sun.net.httpserver.maxReqHeaderSize", "16384");
        // An unread request body would cause a TCP reset, which discards the response.
        System.setProperty("sun.net.httpserver.drainAmount", Long.toString(Long.MAX_VALUE));
    }

    private final HttpServer server;
    private final ThreadPoolExecutor threads = new ThreadPoolExecutor(
            MAX_EXCHANGES,
            MAX_EXCHANGES,
            1,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            Thread.ofPlatform().name("http").daemon().factory());
    private final Function<String, @Nullable Reply> answers;
    private final ArrayDeque<Future<?>> exchanges = new ArrayDeque<>(); // Oldest first; the server's thread only.

    /** An HTTP response. */
    @SuppressWarnings("ArrayRecordComponent") // Responses are never compared.
    public record Reply(int status, String contentType, byte[] body) {
        /** Creates a plain-text response that ends with a newline. */
        public static Reply text(final int status, final String text) {
            return new Reply(status, "text/plain; charset=utf-8", (text + "\n").getBytes(StandardCharsets.UTF_8));
        }
    }

    private HttpPort(final HttpServer server, final Function<String, @Nullable Reply> answers) {
        this.server = server;
        this.answers = answers;
        threads.allowCoreThreadTimeOut(true);
    }

    /**
     * Opens the port and starts serving requests.
     *
     * @param answers maps a path, without its query string, to a response, or to null if the path is unknown
     * @throws IOException with a one-line message that names the port, the address and the reason
     */
    public static HttpPort open(final InetSocketAddress address, final Function<String, @Nullable Reply> answers)
            throws IOException {
        final HttpServer server;
        try {
            server = HttpServer.create(address, NetDescriptors.httpConnections());
        } catch (final IOException e) {
            throw new IOException("can't listen on http port " + Sockets.describe(address) + ": " + e.getMessage(), e);
        }
        final HttpPort port = new HttpPort(server, answers);
        server.setExecutor(port::begin);
        server.createContext("/", port::serve);
        server.start();
        return port;
    }

    int port() {
        return server.getAddress().getPort();
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }

    private void begin(final Runnable exchange) {
        exchanges.removeIf(Future::isDone);
        if (exchanges.size() == MAX_EXCHANGES) {
            exchanges.removeFirst().cancel(true); // The interrupt closes its connection.
        }
        exchanges.addLast(threads.submit(exchange));
    }

    private void serve(final HttpExchange exchange) throws IOException {
        final Reply reply =
                answer(exchange.getRequestMethod(), exchange.getRequestURI().getPath());
        final byte[] body = reply.body();
        final Headers headers = exchange.getResponseHeaders();
        headers.set("Content-Type", reply.contentType());
        headers.set("Content-Length", Integer.toString(body.length));
        headers.set("Allow", String.join(", ", METHODS));
        headers.set("Cache-Control", "no-store");
        headers.set("Connection", "close");
        if (exchange.getRequestMethod().equals("HEAD")) {
            exchange.sendResponseHeaders(reply.status(), -1);
            return;
        }
        exchange.sendResponseHeaders(reply.status(), body.length);
        try (OutputStream output = exchange.getResponseBody()) {
            for (int sent = 0; sent < body.length; sent += PIECE_BYTES) {
                output.write(body, sent, Math.min(PIECE_BYTES, body.length - sent));
            }
        }
    }

    private Reply answer(final String method, final String path) {
        if (!METHODS.contains(method)) {
            return Reply.text(405, "only GET, HEAD and OPTIONS are allowed");
        }
        try {
            return Objects.requireNonNullElse(answers.apply(path), NOT_FOUND);
        } catch (final RuntimeException e) {
            LOG.error("a request on the http port has failed", e); // The server would hide it.
            throw e;
        }
    }
}
