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

/** Helpers for socket options and addresses. */
public final class Sockets {
    private Sockets() {}

    /** Configures a socket for the event loop: non-blocking, with Nagle's algorithm off and TCP keepalive on. */
    public static void configure(final SocketChannel channel) throws IOException {
        channel.configureBlocking(false);
        channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
        channel.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
        channel.setOption(ExtendedSocketOptions.TCP_KEEPIDLE, NetLimits.KEEP_ALIVE_IDLE_SECONDS);
        channel.setOption(ExtendedSocketOptions.TCP_KEEPINTERVAL, NetLimits.KEEP_ALIVE_INTERVAL_SECONDS);
        channel.setOption(ExtendedSocketOptions.TCP_KEEPCOUNT, NetLimits.KEEP_ALIVE_PROBES);
    }

    /** Formats an address and port as in the settings, with IPv6 in brackets. Performs no DNS lookup. */
    public static String describe(final SocketAddress address) {
        if (!(address instanceof InetSocketAddress inet) || inet.getAddress() == null) {
            return "an unknown address";
        }
        final InetAddress ip = inet.getAddress();
        final String digits = ip.getHostAddress();
        return (ip instanceof Inet6Address ? "[" + digits + "]" : digits) + ":" + inet.getPort();
    }

    /** Whether this is a loopback address. */
    public static boolean isLocal(final SocketAddress address) {
        return address instanceof InetSocketAddress inet
                && inet.getAddress() != null
                && inet.getAddress().isLoopbackAddress();
    }

    /** Returns the remote address as text, for log messages. */
    public static String remoteAddress(final SocketChannel channel) {
        return describe(remote(channel));
    }

    /** Returns the remote address, or null if it is no longer available. */
    public static SocketAddress remote(final SocketChannel channel) {
        try {
            return channel.getRemoteAddress();
        } catch (IOException e) {
            return null;
        }
    }

    /** Closes a socket and ignores any failure. */
    public static void closeQuietly(final Closeable socket) {
        try {
            socket.close();
        } catch (IOException e) {
            // The descriptor is released anyway.
            return;
        }
    }
}
