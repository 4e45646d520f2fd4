package io.quorumlog.net.client;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Reads the Linux kernel's TCP connection table ({@code /proc/net/tcp}, see proc(5)). It provides what no Java API
 * does: the number of consecutive unanswered transmissions on a connection. The table can be long, so do not read it on
 * the loop thread.
 */
public final class SocketTable {
    private static final List<Path> SYSTEM = List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"));
    private static final Pattern WHITESPACE = Pattern.compile("\\s+");
    private static final String ESTABLISHED = "01";
    private static final String RETRANSMITTING = "01";
    private static final String PROBING_CLOSED_WINDOW = "04";
    private static final int FIELDS = 9;

    private final List<Path> files;

    /** Uses the system's table, which is treated as empty if it does not exist. */
    public SocketTable() {
        this(SYSTEM);
    }

    SocketTable(final List<Path> files) {
        this.files = files;
    }

    /** Receives each connection that is waiting for a response. */
    interface Visitor {
        /**
         * @param remote the remote address
         * @param isRetransmitted true if data is being retransmitted, false if a zero window is being probed
         * @param unanswered the number of consecutive unanswered transmissions, at least 1
         */
        void onUnanswered(InetSocketAddress remote, boolean isRetransmitted, int unanswered);
    }

    /** Visits the connections on a local port that have unanswered transmissions. */
    void forUnanswered(final int localPort, final Visitor visitor) throws IOException {
        for (final Path file : files) {
            try (BufferedReader lines = Files.newBufferedReader(file, StandardCharsets.US_ASCII)) {
                lines.readLine(); // skip the header
                for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                    visit(WHITESPACE.split(line.strip()), localPort, visitor);
                }
            } catch (NoSuchFileException e) {
                continue; // not Linux, or no IPv6
            }
        }
    }

    /** Fields: number, local, remote, state, queues, timer:due, retransmissions (hexadecimal), owner, probes. */
    private static void visit(final String[] fields, final int localPort, final Visitor visitor)
            throws UnknownHostException {
        if (fields.length < FIELDS || !fields[3].equals(ESTABLISHED) || port(fields[1]) != localPort) {
            return;
        }
        final String timer = fields[5].substring(0, 2);
        final boolean isRetransmitted = timer.equals(RETRANSMITTING);
        final int unanswered = isRetransmitted
                ? Integer.parseInt(fields[6], 16)
                : timer.equals(PROBING_CLOSED_WINDOW) ? Integer.parseInt(fields[8]) : 0;
        if (unanswered > 0) {
            visitor.onUnanswered(address(fields[2]), isRetransmitted, unanswered);
        }
    }

    private static int port(final String address) {
        return Integer.parseInt(address.substring(address.indexOf(':') + 1), 16);
    }

    /** Parses an address that is written as hexadecimal four-byte words in native byte order. */
    private static InetSocketAddress address(final String text) throws UnknownHostException {
        final int end = text.indexOf(':');
        final ByteBuffer bytes = ByteBuffer.allocate(end / 2).order(ByteOrder.nativeOrder());
        for (int i = 0; i < end; i += 8) {
            bytes.putInt(Integer.parseUnsignedInt(text.substring(i, i + 8), 16));
        }
        return new InetSocketAddress(InetAddress.getByAddress(bytes.array()), port(text));
    }
}
