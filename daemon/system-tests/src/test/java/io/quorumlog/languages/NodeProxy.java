package io.quorumlog.languages;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicBoolean;

/** Hands on what clients and a node say to each other, except where a test plays another part. */
final class NodeProxy implements AutoCloseable {
    /** What becomes of requests. They are small, and come whole. */
    interface Play {
        /** The request goes to the node, and the reply to the client. */
        String HAND_ON = "";

        /** The request goes to the node. The reply is lost, and the connection with it. */
        String LOSE_REPLY = "lost";

        /** @return one of these two, or a reply in the node's place. */
        String onRequest(String request);
    }

    private static final int BUFFER_BYTES = 1 << 16;

    private final ServerSocket server = new ServerSocket();
    private final InetSocketAddress node;
    private final Play play;

    NodeProxy(final String host, final int port, final InetSocketAddress node, final Play play) throws IOException {
        this.node = node;
        this.play = play;
        server.setReuseAddress(true);
        server.bind(new InetSocketAddress(InetAddress.getByName(host), port));
        inBackground(this::accept);
    }

    private void accept() throws IOException {
        while (true) {
            final Socket client = server.accept();
            final Socket toNode = new Socket();
            try {
                toNode.connect(node);
            } catch (final IOException refused) {
                client.close();
                continue;
            }
            client.setTcpNoDelay(true);
            toNode.setTcpNoDelay(true);
            final AtomicBoolean isLost = new AtomicBoolean();
            inBackground(() -> {
                handOn(client, toNode, isLost, true);
            });
            inBackground(() -> {
                handOn(toNode, client, isLost, false);
            });
        }
    }

    private void handOn(final Socket from, final Socket to, final AtomicBoolean isLost, final boolean areRequests)
            throws IOException {
        try (from;
                to) {
            final InputStream in = from.getInputStream();
            final OutputStream out = to.getOutputStream();
            final byte[] buffer = new byte[BUFFER_BYTES];
            int length = in.read(buffer);
            while (length >= 0) {
                final String played = areRequests
                        ? play.onRequest(new String(buffer, 0, length, StandardCharsets.ISO_8859_1))
                        : Play.HAND_ON;
                if (played.equals(Play.LOSE_REPLY)) {
                    isLost.set(true);
                } else if (!areRequests && isLost.get()) {
                    return;
                }
                if (played.equals(Play.HAND_ON) || played.equals(Play.LOSE_REPLY)) {
                    out.write(buffer, 0, length);
                } else {
                    from.getOutputStream().write(played.getBytes(StandardCharsets.ISO_8859_1));
                }
                length = in.read(buffer);
            }
        }
    }

    private interface Task {
        void run() throws IOException;
    }

    private static void inBackground(final Task task) {
        final Thread thread = new Thread(() -> {
            try {
                task.run();
            } catch (final IOException closed) {
                // One of the two has gone, or the proxy.
            }
        });
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() {
        try {
            server.close();
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
