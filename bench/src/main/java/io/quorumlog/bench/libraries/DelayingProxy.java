package io.quorumlog.bench.libraries;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.quorumlog.processes.FreePorts;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;

/**
 * Delays all bytes between clients and a cluster in both directions, without limiting the bandwidth. It replaces the members'
 * addresses in replies, so no client goes around it.
 */
final class DelayingProxy implements Closeable {
    /** An empty chunk ends the connection. */
    @SuppressWarnings("ArrayRecordComponent") // Chunks are never compared.
    private record Chunk(byte[] bytes, long dueNs) {}

    private interface Task {
        void run() throws IOException, InterruptedException;
    }

    private final Duration delay;
    private final Map<String, String> addressByMember = new LinkedHashMap<>();
    private final Queue<Closeable> sockets = new ConcurrentLinkedQueue<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final AtomicLong jobs = new AtomicLong();

    DelayingProxy(final List<InetSocketAddress> members, final Duration delay) throws IOException {
        this.delay = delay;
        for (final InetSocketAddress member : members) {
            // All these ports have five digits, so a reply keeps its length.
            final ServerSocket server = new ServerSocket(FreePorts.next(), 500, member.getAddress());
            sockets.add(server);
            addressByMember.put("127.0.0.1:" + member.getPort(), "127.0.0.1:" + server.getLocalPort());
            start(() -> accept(server, member));
        }
    }

    String servers() {
        return String.join(",", addressByMember.values());
    }

    /** Returns how many XADD commands have passed. */
    long jobs() {
        return jobs.get();
    }

    private void accept(final ServerSocket server, final InetSocketAddress member) throws IOException {
        while (true) {
            final Socket client = server.accept();
            sockets.add(client);
            final Socket node = new Socket(member.getAddress(), member.getPort());
            sockets.add(node);
            forward(client, node, new JobCounter());
            forward(node, client, this::replaceAddresses);
        }
    }

    private final class JobCounter implements UnaryOperator<byte[]> {
        private static final int XADD = ('X' << 24) | ('A' << 16) | ('D' << 8) | 'D';

        private int lastFourBytes;

        @Override
        public byte[] apply(final byte[] requests) {
            for (final byte next : requests) {
                lastFourBytes = (lastFourBytes << 8) | Byte.toUnsignedInt(next);
                if (lastFourBytes == XADD) {
                    jobs.incrementAndGet();
                }
            }
            return requests;
        }
    }

    private byte[] replaceAddresses(final byte[] replies) {
        String text = new String(replies, ISO_8859_1);
        for (final Map.Entry<String, String> address : addressByMember.entrySet()) {
            text = text.replace(address.getKey(), address.getValue());
        }
        return text.getBytes(ISO_8859_1);
    }

    private void forward(final Socket from, final Socket to, final UnaryOperator<byte[]> filter) throws IOException {
        final BlockingQueue<Chunk> chunks = new LinkedBlockingQueue<>();
        to.setTcpNoDelay(true);
        start(() -> read(from, filter, chunks));
        start(() -> write(chunks, to));
    }

    private void read(final Socket from, final UnaryOperator<byte[]> filter, final Queue<Chunk> chunks)
            throws IOException {
        final byte[] buffer = new byte[1 << 16];
        try {
            final InputStream in = from.getInputStream();
            for (int length = in.read(buffer); length > 0; length = in.read(buffer)) {
                final long dueNs = System.nanoTime() + delay.toNanos();
                chunks.add(new Chunk(filter.apply(Arrays.copyOf(buffer, length)), dueNs));
            }
        } finally {
            chunks.add(new Chunk(new byte[0], 0));
        }
    }

    private static void write(final BlockingQueue<Chunk> chunks, final Socket to)
            throws IOException, InterruptedException {
        try (to) {
            for (Chunk chunk = chunks.take(); chunk.bytes().length > 0; chunk = chunks.take()) {
                while (chunk.dueNs() - System.nanoTime() > 0) {
                    LockSupport.parkNanos(chunk.dueNs() - System.nanoTime());
                }
                to.getOutputStream().write(chunk.bytes());
            }
        }
    }

    private void start(final Task task) {
        threads.execute(() -> {
            try {
                task.run();
            } catch (IOException | InterruptedException closed) {
                // The client, the node or the proxy has closed the connection.
            }
        });
    }

    @Override
    public void close() throws IOException {
        for (final Closeable socket : sockets) {
            socket.close();
        }
        threads.shutdown();
    }
}
