package io.quorumlog.net.io;

import java.io.Closeable;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;
import jdk.net.ExtendedSocketOptions;

/** The options of every socket, and the text of its address. */
public final class Sockets {
    private Sockets() {}

    /**
     * Prepares a socket for the loop: it does not block, small messages leave at once, and the kernel notices a peer
     * that has vanished.
     */
    public static void configure(final SocketChannel channel) throws IOException {
        channel.configureBlocking(false);
        channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
        channel.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
        channel.setOption(ExtendedSocketOptions.TCP_KEEPIDLE, NetLimits.KEEP_ALIVE_IDLE_SECONDS);
        channel.setOption(ExtendedSocketOptions.TCP_KEEPINTERVAL, NetLimits.KEEP_ALIVE_INTERVAL_SECONDS);
        channel.setOption(ExtendedSocketOptions.TCP_KEEPCOUNT, NetLimits.KEEP_ALIVE_PROBES);
    }

    /** Address and port in the form that settings take, IPv6 in brackets; without any lookup of a name. */
    public static String describe(final SocketAddress address) {
        if (!(address instanceof InetSocketAddress inet) || inet.getAddress() == null) {
            return "an unknown address";
        }
        final InetAddress ip = inet.getAddress();
        final String digits = ip.getHostAddress();
        return (ip instanceof Inet6Address ? "[" + digits + "]" : digits) + ":" + inet.getPort();
    }

    /** Whether this is a loopback address, which only this machine reaches. */
    public static boolean isLocal(final SocketAddress address) {
        return address instanceof InetSocketAddress inet
                && inet.getAddress() != null
                && inet.getAddress().isLoopbackAddress();
    }

    /** The other end's address, for a log line. */
    public static String remoteAddress(final SocketChannel channel) {
        return describe(remote(channel));
    }

    /** The other end's address; null if it can't be told any more. */
    public static SocketAddress remote(final SocketChannel channel) {
        try {
            return channel.getRemoteAddress();
        } catch (IOException e) {
            return null;
        }
    }

    /** Closes a socket that is no longer needed. A failure changes nothing. */
    public static void closeQuietly(final Closeable socket) {
        try {
            socket.close();
        } catch (IOException e) {
            // The descriptor is gone in any case.
            return;
        }
    }
}
