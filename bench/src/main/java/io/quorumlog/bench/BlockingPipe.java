package io.quorumlog.bench;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import org.jspecify.annotations.NullMarked;

/** A connection that pipelines any commands, and discards the replies as they arrive, however large they are. */
@NullMarked
final class BlockingPipe implements AutoCloseable {
    private static final int BUFFER_BYTES = 64 * 1024;
    private static final int TIMEOUT_MS = 60_000;

    private final Socket socket;
    private final InputStream input;
    private final OutputStream output;
    private int pending;

    BlockingPipe(final InetSocketAddress address) throws IOException {
        socket = new Socket(address.getAddress(), address.getPort());
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(TIMEOUT_MS);
        input = new BufferedInputStream(socket.getInputStream(), BUFFER_BYTES);
        output = new BufferedOutputStream(socket.getOutputStream(), BUFFER_BYTES);
    }

    void send(final String... words) throws IOException {
        final StringBuilder text = new StringBuilder("*").append(words.length).append("\r\n");
        for (final String word : words) {
            text.append('$').append(word.length()).append("\r\n").append(word).append("\r\n");
        }
        output.write(text.toString().getBytes(US_ASCII));
        pending++;
    }

    /** Reads all outstanding replies, and returns the last one's value or length. An error reply throws. */
    long drain() throws IOException {
        output.flush();
        long last = 0;
        for (; pending > 0; pending--) {
            last = skipReply();
        }
        return last;
    }

    long ask(final String... words) throws IOException {
        send(words);
        return drain();
    }

    private long skipReply() throws IOException {
        final int type = read();
        final StringBuilder line = new StringBuilder();
        for (int next = read(); next != '\r'; next = read()) {
            line.append((char) next);
        }
        read();
        if (type == '-') {
            throw new IOException(line.toString());
        }
        final long number = type == '+' ? 0 : Long.parseLong(line, 0, line.length(), 10);
        if (type == '$' && number >= 0) {
            input.skipNBytes(number + 2);
        }
        for (long i = 0; type == '*' && i < number; i++) {
            skipReply();
        }
        return number;
    }

    private int read() throws IOException {
        final int next = input.read();
        if (next < 0) {
            throw new EOFException("the node has closed the connection");
        }
        return next;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
