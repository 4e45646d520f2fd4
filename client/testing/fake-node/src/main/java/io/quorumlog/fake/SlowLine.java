package io.quorumlog.fake;

import io.quorumlog.codec.text.HostPort;
import io.quorumlog.processes.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/**
 * A line to a server that carries a fixed number of bytes per second in each direction, for all its connections
 * together.
 */
public final class SlowLine implements AutoCloseable {
    private static final int PIECE_BYTES = 2_000;
    private static final int BUFFER_BYTES = 8_192;
    /** A thread that wakes up late makes up for this much, so that a busy machine does not lower the rate. */
    private static final long CATCH_UP_NS = TimeUnit.MILLISECONDS.toNanos(50);

    private final ServerSocket server;
    private final String host;
    private final int port;
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final Direction there;
    private final Direction back;

    /** One direction of the line. Each piece waits until the pieces before it have been carried. */
    private static final class Direction {
        private final double nsPerByte;
        private long freeNs = System.nanoTime();

        Direction(int bytesPerS) {
            this.nsPerByte = (double) TimeUnit.SECONDS.toNanos(1) / bytesPerS;
        }

        void carry(int bytes) throws InterruptedException {
            long untilNs;
            synchronized (this) {
                freeNs = Math.max(freeNs, System.nanoTime() - CATCH_UP_NS) + (long) (bytes * nsPerByte);
                untilNs = freeNs;
            }
            TimeUnit.NANOSECONDS.sleep(untilNs - System.nanoTime());
        }
    }

    /** @param address where the server listens, {@code host:port} */
    public SlowLine(String address, int bytesPerS) throws IOException {
        HostPort target = HostPort.of(address);
        this.host = target.host();
        this.port = target.port();
        this.there = new Direction(bytesPerS);
        this.back = new Direction(bytesPerS);
        this.server = new ServerSocket();
        server.setReceiveBufferSize(BUFFER_BYTES); // what the line has not carried stays with its sender
        server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.next()));
        daemon(this::acceptAll);
    }

    /** The address to connect to, {@code host:port}. */
    public String address() {
        return "127.0.0.1:" + server.getLocalPort();
    }

    private void acceptAll() {
        try {
            while (true) {
                Socket near = server.accept();
                Socket far = new Socket();
                far.setReceiveBufferSize(BUFFER_BYTES);
                far.connect(new InetSocketAddress(host, port));
                sockets.addAll(List.of(near, far));
                daemon(() -> pump(near, far, there));
                daemon(() -> pump(far, near, back));
            }
        } catch (IOException e) {
            // closed
        }
    }

    private static void pump(Socket from, Socket to, Direction direction) {
        byte[] piece = new byte[PIECE_BYTES];
        try (from;
                to) {
            InputStream in = from.getInputStream();
            OutputStream out = to.getOutputStream();
            for (int count = in.read(piece); count >= 0; count = in.read(piece)) {
                direction.carry(count);
                out.write(piece, 0, count);
            }
        } catch (IOException | InterruptedException e) {
            // one end has gone, and the other goes with it
        }
    }

    private static void daemon(Runnable work) {
        Thread thread = new Thread(work, "slow-line");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() throws IOException {
        server.close();
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
