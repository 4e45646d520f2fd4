package io.quorumlog.net;

import io.quorumlog.net.io.Sockets;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

/**
 * The HTTP port for health probes and Prometheus. It has its own thread, so that it responds even when the event loop
 * is stalled. That thread accepts connections and closes expired ones; one executor thread per connection reads the
 * request and writes the response.
 *
 * <p>Only GET, HEAD and OPTIONS are supported, with one request per connection. When {@link #MAX_CONNECTIONS} are open,
 * a new connection evicts the oldest, since a well-behaved client needs only milliseconds.
 */
public final class HttpPort implements AutoCloseable {
    /** Maximum number of concurrent connections. {@link NetDescriptors} reserves file descriptors for them. */
    static final int MAX_CONNECTIONS = 8;

    static final long REQUEST_LINE_NS = TimeUnit.SECONDS.toNanos(2);
    static final long EXCHANGE_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);

    private static final int MAX_REQUEST_BYTES = 16 * 1024;
    private static final int BACKLOG = 64;
    private static final long ACCEPT_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final String TEXT = "text/plain; charset=utf-8";

    private final ServerSocket server;
    private final Executor executor;
    private final Function<String, Reply> answers;
    private final Thread thread = new Thread(this::run, "http");
    private final ArrayDeque<Exchange> open = new ArrayDeque<>(); // oldest first; guarded by itself

    /** An HTTP response. */
    public record Reply(int status, String contentType, byte[] body) {
        /** Creates a plain-text response that ends with a newline. */
        public static Reply text(final int status, final String text) {
            return new Reply(status, TEXT, (text + "\n").getBytes(StandardCharsets.UTF_8));
        }
    }

    private HttpPort(final ServerSocket server, final Executor executor, final Function<String, Reply> answers) {
        this.server = server;
        this.executor = executor;
        this.answers = answers;
        thread.setDaemon(true);
    }

    /**
     * Opens the port and starts serving requests.
     *
     * @param executor runs the exchanges, which may block on their clients
     * @param answers maps a path, without its query string, to a response, or to null if the path is unknown
     * @throws IOException with a one-line message that names the port, the address and the reason
     */
    public static HttpPort open(
            final InetSocketAddress address, final Executor executor, final Function<String, Reply> answers)
            throws IOException {
        final ServerSocket server = new ServerSocket();
        try {
            server.setReuseAddress(true);
            server.bind(address, BACKLOG);
        } catch (final IOException e) {
            server.close();
            throw new IOException("can't listen on http port " + Sockets.describe(address) + ": " + e.getMessage(), e);
        }
        final HttpPort port = new HttpPort(server, executor, answers);
        port.thread.start();
        return port;
    }

    int port() {
        return server.getLocalPort();
    }

    @Override
    public void close() {
        Sockets.closeQuietly(server);
        synchronized (open) {
            open.forEach(Exchange::close);
        }
    }

    // The accepting thread.

    private void run() {
        while (!server.isClosed()) {
            try {
                server.setSoTimeout(closeOverdue());
                begin(new Exchange(server.accept()));
            } catch (final SocketTimeoutException aConnectionIsOverdue) {
                // The expired connection is closed before the next accept.
            } catch (final IOException noDescriptorsOrClosed) {
                LockSupport.parkNanos(ACCEPT_PAUSE_NS);
            }
        }
    }

    /** Closes expired connections. Returns the milliseconds until the next one expires, or 0 if none is open. */
    private int closeOverdue() {
        final long nowNs = System.nanoTime();
        synchronized (open) {
            while (!open.isEmpty() && open.peekFirst().endNs - nowNs <= 0) {
                open.pollFirst().close();
            }
            return open.isEmpty() ? 0 : (int) TimeUnit.NANOSECONDS.toMillis(open.peekFirst().endNs - nowNs) + 1;
        }
    }

    private void begin(final Exchange exchange) {
        synchronized (open) {
            if (open.size() == MAX_CONNECTIONS) {
                open.pollFirst().close();
            }
            open.addLast(exchange);
        }
        try {
            executor.execute(exchange);
        } catch (final RejectedExecutionException shuttingDown) {
            exchange.end();
        }
    }

    /** Handles one connection: reads the request, writes the response, and waits for the client to close. */
    private final class Exchange implements Runnable {
        private final Socket socket;
        private final long beganNs = System.nanoTime();
        private final long endNs = beganNs + EXCHANGE_TIMEOUT_NS;
        private final byte[] request = new byte[MAX_REQUEST_BYTES];
        private int length;

        Exchange(final Socket socket) {
            this.socket = socket;
        }

        @Override
        public void run() {
            try {
                final String line = readLine();
                if (line != null && readHeaders()) {
                    answer(line);
                }
            } catch (final IOException tooSlowOrGone) {
                // The client gets no response.
            } finally {
                end();
            }
        }

        void close() {
            Sockets.closeQuietly(socket);
        }

        void end() {
            close();
            synchronized (open) {
                open.remove(this);
            }
        }

        /** Returns the request line, or null if none was received. */
        private String readLine() throws IOException {
            int lineEnd = 0;
            while (true) {
                for (; lineEnd < length; lineEnd++) {
                    if (request[lineEnd] == '\n') {
                        return new String(request, 0, lineEnd, StandardCharsets.ISO_8859_1).trim();
                    }
                }
                if (!readMore(beganNs + REQUEST_LINE_NS)) {
                    return null;
                }
            }
        }

        /**
         * Reads up to the empty line. Unread bytes would make the kernel send a TCP reset, which discards the response
         * from the client's receive buffer.
         */
        private boolean readHeaders() throws IOException {
            int checked = 0;
            while (true) {
                for (; checked < length; checked++) {
                    if (request[checked] == '\n' && followsLineEnd(checked)) {
                        return true;
                    }
                }
                if (!readMore(endNs)) {
                    return false;
                }
            }
        }

        private boolean followsLineEnd(final int position) {
            final int before = position > 0 && request[position - 1] == '\r' ? position - 2 : position - 1;
            return before >= 0 && request[before] == '\n';
        }

        private boolean readMore(final long untilNs) throws IOException {
            final long leftMs = TimeUnit.NANOSECONDS.toMillis(untilNs - System.nanoTime());
            if (leftMs <= 0 || length == request.length) {
                return false;
            }
            socket.setSoTimeout((int) leftMs);
            final int count = socket.getInputStream().read(request, length, request.length - length);
            length += Math.max(0, count);
            return count > 0;
        }

        private void answer(final String line) throws IOException {
            final String[] words = line.split(" ");
            final boolean isHttp = words.length == 3 && words[2].startsWith("HTTP/1.");
            final boolean isHead = words[0].equals("HEAD");
            Reply reply = null;
            if (!isHttp) {
                reply = Reply.text(400, "this port expects HTTP/1.1");
            } else if (!isHead && !words[0].equals("GET") && !words[0].equals("OPTIONS")) {
                reply = Reply.text(405, "only GET, HEAD and OPTIONS are allowed");
            } else {
                reply = answers.apply(words[1].split("\\?", 2)[0]);
            }
            write(
                    reply == null
                            ? Reply.text(404, "not found; try /metrics, /health/live, /health/ready or /health/leader")
                            : reply,
                    isHead);
        }

        private void write(final Reply reply, final boolean isHead) throws IOException {
            final byte[] head = ("HTTP/1.1 " + reply.status() + " " + reason(reply.status()) + "\r\nContent-Type: "
                            + reply.contentType() + "\r\nContent-Length: " + reply.body().length
                            + (reply.status() == 405 ? "\r\nAllow: GET, HEAD, OPTIONS" : "")
                            + "\r\nCache-Control: no-store\r\nConnection: close\r\n\r\n")
                    .getBytes(StandardCharsets.US_ASCII);
            final byte[] all = new byte[head.length + (isHead ? 0 : reply.body().length)];
            System.arraycopy(head, 0, all, 0, head.length);
            System.arraycopy(reply.body(), 0, all, head.length, all.length - head.length);
            socket.getOutputStream().write(all);
            socket.shutdownOutput();
            awaitEnd();
        }

        /** Discards further input, such as a request body, until the client has seen the response and closes. */
        private void awaitEnd() throws IOException {
            final InputStream input = socket.getInputStream();
            final byte[] scratch = request;
            while (input.read(scratch) >= 0) {
                // The accepting thread closes the socket at the deadline.
            }
        }

        private static String reason(final int status) {
            return switch (status) {
                case 200 -> "OK";
                case 400 -> "Bad Request";
                case 404 -> "Not Found";
                case 405 -> "Method Not Allowed";
                default -> "Service Unavailable";
            };
        }
    }
}
