package io.quorumlog.libraries;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.quorumlog.Waiting;
import io.quorumlog.processes.FreePorts;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;

/** A proxy for one node, which records requests and injects faults. It replaces the node's port in replies, so no client goes around it. */
public final class Wire implements AutoCloseable {
    public interface Fault {
        /** Returns the reply, "" to silence the connection, or null to close it. The request runs only if the node is called. */
        String reply(Callable<String> node) throws Exception;
    }

    public static final Fault LOSE_REPLY = node -> {
        node.call();
        return null;
    };

    /** Delays a reply or a request until the test opens it. */
    public static final class Gate {
        private final CountDownLatch reached = new CountDownLatch(1);
        private final CountDownLatch opened = new CountDownLatch(1);

        public String pass(final String reply) throws InterruptedException {
            reached.countDown();
            return opened.await(Waiting.PATIENCE.toSeconds(), TimeUnit.SECONDS) ? reply : null;
        }

        public void awaitReached() {
            Waiting.untilTrue("a request at the gate", () -> reached.getCount() == 0);
        }

        public void open() {
            opened.countDown();
        }
    }

    private static final int PEEKED_BYTES = 64;
    private static final String END_OF_HISTORY = " 18446744073709551615-0";

    private final ServerSocket server = new ServerSocket(FreePorts.nextRun(1), 500, InetAddress.getLoopbackAddress());
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final Map<String, Fault> faults = new ConcurrentHashMap<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final AtomicInteger connections = new AtomicInteger();
    private final Map<String, Integer> roundTrips = new ConcurrentHashMap<>();
    private final Map<String, Set<Socket>> connectionsByCommand = new ConcurrentHashMap<>();
    private final Map<String, Set<String>> queuedByCommand = new ConcurrentHashMap<>();
    private final int port;
    private volatile UnaryOperator<String> rewrite = UnaryOperator.identity();

    public Wire(final int port) throws IOException {
        this.port = port;
        threads.execute(() -> {
            try {
                while (true) {
                    final Socket client = server.accept();
                    connections.incrementAndGet();
                    threads.execute(() -> serve(client));
                }
            } catch (IOException closed) {
                threads.shutdownNow();
            }
        });
    }

    public String address() {
        return "127.0.0.1:" + server.getLocalPort();
    }

    /** Applies to the requests that start with this text. */
    public void always(final String start, final Fault fault) {
        faults.put(start, fault);
    }

    public void once(final String start, final Fault fault) {
        always(start, node -> faults.remove(start) != null ? fault.reply(node) : node.call());
    }

    /** Applies to the next read that has got a job. */
    void onDelivery(final Fault fault) {
        always("XREADGROUP", node -> {
            final String reply = node.call();
            return reply.contains("$") && faults.remove("XREADGROUP") != null ? fault.reply(() -> reply) : reply;
        });
    }

    /** The node gets another word in place of this one. */
    void replaceWord(final String word, final String replacement) {
        rewrite = frame -> frame.replace(bulk(word), bulk(replacement));
    }

    /** A read that would block for a second returns after 50 ms, so that a test need not wait for the next one. */
    public void shortenReads() {
        rewrite = frame -> frame.replace(bulk("BLOCK") + bulk("1000"), bulk("BLOCK") + bulk("50"));
    }

    private static String bulk(final String word) {
        return "$" + word.length() + "\r\n" + word + "\r\n";
    }

    public void heal(final String start) {
        faults.remove(start);
    }

    public void heal() {
        faults.clear();
    }

    public List<String> requests(final String start) {
        return requests.stream().filter(request -> request.startsWith(start)).toList();
    }

    int connections() {
        return connections.get();
    }

    /** Counts the connections that have carried this command. */
    int connectionsWith(final String command) {
        return connectionsByCommand.getOrDefault(command, Set.of()).size();
    }

    /** Returns the first bytes of whatever had to wait for a reply to this command, on the same connection. */
    Set<String> queuedAfter(final String command) {
        return queuedByCommand.getOrDefault(command, Set.of());
    }

    /** Counts the requests with this command that had no further request behind them when their reply was ready. */
    int roundTrips(final String command) {
        return roundTrips.getOrDefault(command, 0);
    }

    /** Lets the program make progress, before a test asserts that something has not happened. */
    public void awaitMore(final String start, final int count) {
        final int goal = requests(start).size() + count;
        Waiting.untilTrue(count + " more of " + start, () -> requests(start).size() >= goal);
    }

    private void serve(final Socket client) {
        try (client;
                Socket node = new Socket(InetAddress.getLoopbackAddress(), port)) {
            client.setTcpNoDelay(true);
            node.setTcpNoDelay(true);
            final InputStream fromClient = new BufferedInputStream(client.getInputStream());
            final InputStream fromNode = new BufferedInputStream(node.getInputStream());
            boolean isSilent = false;
            while (true) {
                final String frame = frame(fromClient);
                final String request = textOf(frame);
                final Fault fault = faults.entrySet().stream()
                        .filter(entry -> request.startsWith(entry.getKey()))
                        .map(Map.Entry::getValue)
                        .findAny()
                        .orElse(Callable::call);
                final String command = request.split(" ", 2)[0];
                connectionsByCommand
                        .computeIfAbsent(command, unused -> ConcurrentHashMap.newKeySet())
                        .add(client);
                requests.add(request);
                final String reply = fault.reply(() -> {
                    node.getOutputStream().write(rewrite.apply(frame).getBytes(ISO_8859_1));
                    final String answer = frame(fromNode);
                    return request.matches("STATUS|MEMBERS")
                            ? answer.replaceAll(":" + port + "\\b", ":" + server.getLocalPort())
                            : answer;
                });
                if (reply == null) {
                    return;
                }
                if (fromClient.available() == 0) {
                    roundTrips.merge(command, 1, Integer::sum);
                } else {
                    queuedByCommand
                            .computeIfAbsent(command, unused -> ConcurrentHashMap.newKeySet())
                            .add(peek(fromClient));
                }
                // The client would take the next reply for the one that is missing.
                isSilent |= reply.isEmpty();
                if (!isSilent) {
                    client.getOutputStream().write(reply.getBytes(ISO_8859_1));
                }
            }
        } catch (Exception closed) {
            // The program, the node or the test has ended.
        }
    }

    /** A worker's sign of life gets a name of its own, or a test that takes ten seconds would mistake it for a read. */
    private static String textOf(final String frame) {
        final String text = frame.replaceAll("(^\\*\\d+)?\r\n\\$\\d+\r\n", " ").strip();
        return text.startsWith("XREADGROUP") && text.endsWith(END_OF_HISTORY) ? "PRESENCE " + text : text;
    }

    private static String peek(final InputStream in) throws IOException {
        in.mark(PEEKED_BYTES);
        final byte[] bytes = in.readNBytes(Math.min(in.available(), PEEKED_BYTES));
        in.reset();
        return new String(bytes, ISO_8859_1);
    }

    private static String frame(final InputStream in) throws IOException {
        final StringBuilder text = new StringBuilder();
        for (int next = 0; next != '\n'; text.append((char) next)) {
            next = in.read();
            if (next < 0) {
                throw new EOFException();
            }
        }
        final char kind = text.charAt(0);
        final int count = "$=*~%".indexOf(kind) < 0
                ? -1
                : Integer.parseInt(text.substring(1).strip());
        if (count >= 0 && (kind == '$' || kind == '=')) {
            return text + new String(in.readNBytes(count + 2), ISO_8859_1);
        }
        for (int i = 0; i < (kind == '%' ? 2 * count : count); i++) {
            text.append(frame(in));
        }
        return text.toString();
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
