package io.quorumlog.client.web;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Sends requests as a browser would, or as none would. A string holds bytes, one in each character. */
final class Browser {
    record Answer(int status, String head, String body) {}

    private static final long LONGEST_NS = TimeUnit.SECONDS.toNanos(15);

    private final int port;
    private final Map<String, String> headers = new LinkedHashMap<>();

    Browser(int port) {
        this.port = port;
        with("Host", "localhost:" + port);
    }

    /** A browser that has the key from the address that the console prints. */
    static Browser of(WebConsole console) {
        return new Browser(console.port()).with("X-Quorumlog-Key", console.url().replaceFirst(".*/#", ""));
    }

    /** A page of the console: it has the key and the token. */
    static Browser page(WebConsole console) throws IOException {
        Browser browser = of(console).with("Origin", "http://localhost:" + console.port());
        try (Stream stream = browser.events()) {
            String hello = stream.next("hello", data -> true);
            return browser.with("X-Quorumlog-Token", hello.replaceAll(".*\"token\":\"([0-9a-f]{32})\".*", "$1"));
        }
    }

    /** The same browser with another header; null: without it. */
    Browser with(String name, String value) {
        if (value == null) {
            headers.remove(name);
        } else {
            headers.put(name, value);
        }
        return this;
    }

    Answer get(String path) throws IOException {
        return send("GET", path, "");
    }

    Answer post(String path, String body) throws IOException {
        return send("POST", path, body);
    }

    Answer send(String method, String path, String body) throws IOException {
        try (Socket socket = open(method, path, body)) {
            InputStream in = new BufferedInputStream(socket.getInputStream());
            String head = head(in);
            byte[] answer = all(body(in, head));
            return new Answer(
                    Integer.parseInt(head.substring(9, 12)), head, new String(answer, StandardCharsets.ISO_8859_1));
        }
    }

    private static byte[] all(InputStream body) throws IOException {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        long beganNs = System.nanoTime();
        for (int next = body.read(); next >= 0; next = body.read()) {
            all.write(next);
            assertTrue(System.nanoTime() - beganNs < LONGEST_NS, "the answer does not end");
        }
        return all.toByteArray();
    }

    private static String head(InputStream in) throws IOException {
        StringBuilder head = new StringBuilder();
        while (!head.toString().endsWith("\r\n\r\n")) {
            int next = in.read();
            assertTrue(next >= 0, "the answer ends within its head: " + head);
            head.append((char) next);
        }
        return head.toString();
    }

    private static InputStream body(InputStream in, String head) {
        return head.toLowerCase(Locale.ROOT).contains("transfer-encoding: chunked") ? new Chunks(in) : in;
    }

    /** A body of chunks, as one. */
    private static final class Chunks extends InputStream {
        private final InputStream in;
        private int left;
        private boolean isFirst = true;

        private Chunks(InputStream in) {
            this.in = in;
        }

        @Override
        public int read() throws IOException {
            if (left == 0) {
                StringBuilder size = new StringBuilder();
                for (int next = in.read(); next != '\n' || size.length() == 0 && !isFirst; next = in.read()) {
                    if (next < 0) {
                        return -1;
                    }
                    if (next > ' ') {
                        size.append((char) next);
                    }
                }
                isFirst = false;
                left = Integer.parseInt(size.toString(), 16);
                if (left == 0) {
                    return -1;
                }
            }
            left--;
            return in.read();
        }
    }

    /** Sends a request, and leaves the answer to be read. */
    Socket open(String method, String path, String body) throws IOException {
        StringBuilder request = new StringBuilder(method + " " + path + " HTTP/1.1\r\nConnection: close\r\n");
        headers.forEach((name, value) -> request.append(name + ": " + value + "\r\n"));
        request.append("Content-Length: " + body.length() + "\r\n\r\n").append(body);
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(15_000);
        socket.getOutputStream().write(request.toString().getBytes(StandardCharsets.ISO_8859_1));
        return socket;
    }

    Stream events() throws IOException {
        return new Stream(open("GET", "/events", ""));
    }

    /** A stream of events. */
    static final class Stream implements AutoCloseable {
        private final Socket socket;
        private final InputStream in;

        private Stream(Socket socket) throws IOException {
            this.socket = socket;
            InputStream all = new BufferedInputStream(socket.getInputStream());
            String head = head(all);
            assertTrue(head.startsWith("HTTP/1.1 200 OK"), head);
            this.in = body(all, head);
        }

        /** Waits for an event of a kind whose data are as wanted; gives the data. */
        String next(String kind, Predicate<String> isWanted) throws IOException {
            List<String> seen = new ArrayList<>();
            long beganNs = System.nanoTime();
            while (System.nanoTime() - beganNs < LONGEST_NS) {
                if (line().equals("event: " + kind)) {
                    String data = line().substring("data: ".length());
                    if (isWanted.test(data)) {
                        return data;
                    }
                    seen.add(data.substring(0, Math.min(data.length(), 500)));
                }
            }
            throw new AssertionError("no such event; seen: " + String.join("\n", seen));
        }

        private String line() throws IOException {
            StringBuilder line = new StringBuilder();
            for (int next = in.read(); next != '\n'; next = in.read()) {
                assertTrue(next >= 0, "the stream has ended");
                line.append((char) next);
            }
            return line.toString();
        }

        @Override
        public void close() {
            try {
                socket.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
