package io.quorumlog.processes;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Ports on which nobody listens, from below the range out of which the system gives ports to outgoing connections: so none
 * of those takes one while a node that listened on it is down. Nor does another JVM that runs tests: each has a range of its
 * own, whose first port it holds.
 */
public final class FreePorts {
    private static final int LOWEST = 10_000;
    private static final int RANGES = 11;
    private static final int RANGE = 2_000;

    private static final ServerSocket CLAIM = claimRange();
    private static final int FIRST = CLAIM.getLocalPort() + 1;
    private static final int LAST = FIRST + RANGE - 2;

    private static int next = ThreadLocalRandom.current().nextInt(FIRST, FIRST + RANGE / 2);

    private FreePorts() {}

    private static ServerSocket claimRange() {
        final int any = ThreadLocalRandom.current().nextInt(RANGES);
        for (int i = 0; i < RANGES; i++) {
            try {
                return new ServerSocket(LOWEST + (any + i) % RANGES * RANGE, 1, InetAddress.getLoopbackAddress());
            } catch (final IOException taken) {
                // the next one
            }
        }
        throw new IllegalStateException("all " + RANGES + " port ranges are in use");
    }

    /** A port that this method has not returned lately. */
    public static int next() {
        return nextRun(1);
    }

    /** The first of so many ports in a row. */
    public static synchronized int nextRun(final int length) {
        while (true) {
            final int first = next;
            int free = 0;
            while (free < length && isFree(first + free)) {
                free++;
            }
            next = first + free + 1;
            if (next + length > LAST) {
                next = FIRST;
            }
            if (free == length) {
                return first;
            }
        }
    }

    private static boolean isFree(final int port) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(port));
            return true;
        } catch (final IOException taken) {
            return false;
        }
    }
}
