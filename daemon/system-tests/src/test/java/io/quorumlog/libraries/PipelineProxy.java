package io.quorumlog.libraries;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** A proxy that cuts pipelines of XADD, or withholds their replies. Unlike a {@link Wire}, it passes requests on without awaiting replies. */
@NullMarked
final class PipelineProxy implements AutoCloseable {
    private static final Pattern XADD = Pattern.compile("XADD");
    private static final Pattern ID = Pattern.compile("\\d{13}-\\d+");

    /** Chooses where the connections break in one direction. */
    static final class Cuts {
        private final Pattern job;
        private int distance = 1;
        private int left;
        private int seen;

        private Cuts(final Pattern job) {
            this.job = job;
        }

        synchronized void plan(final int count, final int jobsBetween) {
            left = count;
            distance = jobsBetween;
        }

        synchronized int left() {
            return left;
        }

        /** Returns what precedes the next cut, which is inside a request or a reply. */
        private synchronized String before(final String chunk) {
            final Matcher match = job.matcher(chunk);
            while (left > 0 && match.find()) {
                seen++;
                if (seen % distance == 0) {
                    left--;
                    return chunk.substring(0, match.end() - 1);
                }
            }
            return chunk;
        }
    }

    private interface Task {
        void run() throws IOException, InterruptedException;
    }

    final Cuts requestCuts = new Cuts(XADD);
    final Cuts replyCuts = new Cuts(ID);

    private final List<ServerSocket> servers = new ArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final AtomicInteger openConnections = new AtomicInteger();
    private long allowedReplies = Long.MAX_VALUE;
    private long passedReplies;
    private int withheldChunks;
    private int losses;

    void listen(final int port, final int nodePort) throws IOException {
        final ServerSocket server = new ServerSocket(port, 500, InetAddress.getLoopbackAddress());
        servers.add(server);
        start(() -> {
            while (true) {
                final Socket client = server.accept();
                final Connection connection = new Connection(client, new Socket(server.getInetAddress(), nodePort));
                start(connection::forwardRequests);
                start(connection::forwardReplies);
            }
        });
    }

    int openConnections() {
        return openConnections.get();
    }

    /** Withholds the replies to XADD once this many have passed in total. Replies that arrive together pass together. */
    synchronized void allowReplies(final long total) {
        allowedReplies = total;
        notifyAll();
    }

    synchronized long passedReplies() {
        return passedReplies;
    }

    synchronized boolean isWithholding() {
        return withheldChunks > 0;
    }

    /** The connections with withheld replies stay silent, and all others work. */
    synchronized void loseWithheldReplies() {
        losses++;
        allowReplies(Long.MAX_VALUE);
    }

    /** Returns false if the replies are lost. */
    private synchronized boolean awaitPermission(final long replies) throws InterruptedException {
        final int earlierLosses = losses;
        withheldChunks++;
        while (replies > 0 && passedReplies >= allowedReplies) {
            wait();
        }
        withheldChunks--;
        passedReplies += replies;
        return losses == earlierLosses;
    }

    private final class Connection {
        private final Socket client;
        private final Socket node;
        private final CountDownLatch requestsEnded = new CountDownLatch(1);
        private volatile boolean hasJobs;

        Connection(final Socket client, final Socket node) throws IOException {
            this.client = client;
            this.node = node;
            client.setTcpNoDelay(true);
            node.setTcpNoDelay(true);
        }

        void forwardRequests() throws IOException {
            openConnections.incrementAndGet();
            try {
                for (String chunk = read(client); !chunk.isEmpty(); chunk = read(client)) {
                    if (XADD.matcher(chunk).find()) {
                        hasJobs = true;
                    }
                    if (!write(chunk, requestCuts, node)) {
                        client.close();
                    }
                }
            } finally {
                openConnections.decrementAndGet();
                requestsEnded.countDown();
                // The node still runs the requests that it has received.
                node.shutdownOutput();
            }
        }

        void forwardReplies() throws IOException, InterruptedException {
            try (client;
                    node) {
                for (String chunk = read(node); !chunk.isEmpty(); chunk = read(node)) {
                    if (hasJobs && !awaitPermission(ID.matcher(chunk).results().count())) {
                        node.getInputStream().transferTo(OutputStream.nullOutputStream());
                    } else if (!write(chunk, replyCuts, client)) {
                        return;
                    }
                }
                // After a protocol error, the node lets the client finish writing, so that it reads the error.
                client.shutdownOutput();
                requestsEnded.await();
            }
        }
    }

    private static String read(final Socket from) throws IOException {
        final byte[] buffer = new byte[1 << 16];
        final int length = from.getInputStream().read(buffer);
        return length < 0 ? "" : new String(buffer, 0, length, ISO_8859_1);
    }

    /** Returns false if the chunk was cut. */
    private static boolean write(final String chunk, final Cuts cuts, final Socket to) throws IOException {
        final OutputStream out = to.getOutputStream();
        final String part = cuts.before(chunk);
        out.write(part.getBytes(ISO_8859_1));
        return part.length() == chunk.length();
    }

    private void start(final Task task) {
        threads.execute(() -> {
            try {
                task.run();
            } catch (IOException | InterruptedException closed) {
                // The connection, the program or the test has ended.
            }
        });
    }

    @Override
    public void close() throws IOException {
        for (final ServerSocket server : servers) {
            server.close();
        }
        threads.shutdownNow();
    }
}
