package io.quorumlog.net;

import io.quorumlog.net.io.NetLimits;
import io.quorumlog.net.io.Sockets;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.ServerSocketChannel;

/**
 * The node's two server sockets. They are bound before anything else starts, so that a node whose port is in use
 * modifies nothing. Until the loop runs, connections wait in the kernel's backlog. The node's owner creates and closes
 * this object.
 */
public final class ListeningPorts implements AutoCloseable {
    private final ServerSocketChannel peers;
    private final ServerSocketChannel clients;

    private ListeningPorts(final ServerSocketChannel peers, final ServerSocketChannel clients) {
        this.peers = peers;
        this.clients = clients;
    }

    /**
     * Binds both ports, or neither.
     *
     * @param peerPort 0 for an ephemeral port
     * @param clientPort 0 for an ephemeral port
     * @throws IOException with a one-line message that names the port, the address and the reason
     */
    public static ListeningPorts open(final InetAddress address, final int peerPort, final int clientPort)
            throws IOException {
        final ServerSocketChannel peers = bind("peer", new InetSocketAddress(address, peerPort));
        try {
            return new ListeningPorts(peers, bind("client", new InetSocketAddress(address, clientPort)));
        } catch (IOException e) {
            peers.close();
            throw e;
        }
    }

    private static ServerSocketChannel bind(final String purpose, final InetSocketAddress address) throws IOException {
        final ServerSocketChannel channel = ServerSocketChannel.open();
        try {
            // The previous process's connections in TIME_WAIT must not prevent a restart.
            channel.setOption(StandardSocketOptions.SO_REUSEADDR, true);
            channel.bind(address, NetLimits.ACCEPT_BACKLOG);
            channel.configureBlocking(false);
            return channel;
        } catch (IOException e) {
            channel.close();
            throw new IOException(
                    "can't listen on " + purpose + " port " + describe(address) + ": " + e.getMessage(), e);
        }
    }

    int peerPort() {
        return peers.socket().getLocalPort();
    }

    public int clientPort() {
        return clients.socket().getLocalPort();
    }

    ServerSocketChannel peers() {
        return peers;
    }

    ServerSocketChannel clients() {
        return clients;
    }

    /** Closes both server sockets. Accepted connections stay open. */
    @Override
    public void close() {
        Sockets.closeQuietly(peers);
        Sockets.closeQuietly(clients);
    }

    private static String describe(final InetSocketAddress address) {
        return Sockets.describe(address);
    }
}
