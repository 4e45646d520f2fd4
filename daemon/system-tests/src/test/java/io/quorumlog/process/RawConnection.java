package io.quorumlog.process;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.Arrays;
import java.util.List;

/** Sends requests whose words are separated by spaces, and returns the bytes of each reply, one per character. */
record RawConnection(RespClient client) implements AutoCloseable {
    String ask(final String request) {
        send(List.of(request));
        return receive();
    }

    /** Sends them in one write, so that they usually share an iteration of the server. */
    void send(final List<String> requests) {
        final StringBuilder bytes = new StringBuilder();
        for (final String request : requests) {
            final String[] words = request.split(" ", -1);
            bytes.append("*" + words.length + "\r\n");
            Arrays.stream(words).forEach(word -> bytes.append("$" + word.length() + "\r\n" + word + "\r\n"));
        }
        client.sendRaw(bytes.toString().getBytes(ISO_8859_1));
    }

    String receive() {
        final StringBuilder reply = new StringBuilder();
        for (int missing = 1; missing > 0; missing--) {
            final int start = reply.length();
            do {
                reply.append(read(1));
            } while (reply.charAt(reply.length() - 1) != '\n');
            final char type = reply.charAt(start);
            final int size = "$*%".indexOf(type) < 0 ? -1 : Integer.parseInt(reply, start + 1, reply.length() - 2, 10);
            if (size >= 0 && type == '$') {
                reply.append(read(size + 2));
            } else if (size >= 0) {
                missing += type == '%' ? 2 * size : size;
            }
        }
        return reply.toString();
    }

    private String read(final int length) {
        return new String(client.receiveRaw(length), ISO_8859_1);
    }

    @Override
    public void close() {
        client.close();
    }
}
