package io.quorumlog.replica;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/** A real Redis on a Unix socket, with one connection. Requests and replies have the form of {@link ReplicaClient}'s. */
final class RedisServer implements AutoCloseable {
    /** It comes with redis-cli, and is the server under another name. */
    private static final Path PROGRAM = Path.of("/usr/bin/redis-check-rdb");

    private static final String END = "$12\r\nend-of-reply\r\n";

    private final Process process;
    private final SocketChannel channel;

    RedisServer(final Path directory) throws IOException, InterruptedException {
        assertTrue(Files.isExecutable(PROGRAM), "install redis-tools");
        final Path server = Files.createSymbolicLink(directory.resolve("redis-server"), PROGRAM);
        final Path socket = directory.resolve("socket");
        final Path log = directory.resolve("log");
        process = new ProcessBuilder(server.toString(), "--port", "0", "--unixsocket", socket.toString(), "--save", "")
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            while (!Files.readString(log).toLowerCase(Locale.ROOT).contains("ready to accept connections")) {
                assertFalse(process.waitFor(10, TimeUnit.MILLISECONDS), Files.readString(log));
            }
            channel = SocketChannel.open(UnixDomainSocketAddress.of(socket));
        } catch (final IOException | InterruptedException e) {
            process.destroyForcibly();
            throw e;
        }
    }

    String ask(final String request) {
        final StringBuilder reply = new StringBuilder();
        try {
            channel.write(ISO_8859_1.encode(ReplicaClient.encode(request, "ECHO end-of-reply")));
            final ByteBuffer buffer = ByteBuffer.allocate(16 * 1024);
            while (reply.indexOf(END) < 0) {
                assertTrue(channel.read(buffer.clear()) > 0, "Redis has closed the connection");
                reply.append(ISO_8859_1.decode(buffer.flip()));
            }
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
        return reply.substring(0, reply.indexOf(END)).replace("\r\n", " ").stripTrailing();
    }

    @Override
    public void close() throws IOException {
        process.destroyForcibly().onExit().join();
        channel.close();
    }
}
