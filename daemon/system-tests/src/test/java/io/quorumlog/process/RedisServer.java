package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.processes.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A real Redis, which stores nothing. */
final class RedisServer implements AutoCloseable {
    /** It is in the package redis-tools, which starts no service. Debian's redis-server is a link to it. */
    static final Path REDIS_7 = Path.of("/usr/bin/redis-check-rdb");

    static final Path REDIS_8 = Version.ROOT.resolve("target/libraries/redis8/bin/redis-server");
    static final Path VALKEY = Version.ROOT.resolve("target/libraries/valkey/bin/valkey-server");

    private final ProcessBuilder builder;
    private final Path log;
    private Process process;
    private final int port = FreePorts.nextRun(1);

    RedisServer(final Path directory, final String... options) throws IOException {
        this(REDIS_7, directory, options);
    }

    RedisServer(final Path program, final Path directory, final String... options) throws IOException {
        assertTrue(Files.isExecutable(program), "install " + program + ", as .ci/run does");
        final Path server = Files.createSymbolicLink(directory.resolve("redis-server"), program);
        log = directory.resolve("redis.log");
        final List<String> command =
                new ArrayList<>(List.of(server.toString(), "--bind", "127.0.0.1", "--port", "" + port, "--save", ""));
        command.addAll(List.of(options));
        builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        start();
    }

    void restart() throws IOException {
        close();
        start();
    }

    private void start() throws IOException {
        process = builder.start();
        try {
            ProcessCluster.untilTrue(
                    "Redis to start",
                    () -> !process.isAlive() || Files.readString(log).contains("Ready to accept"));
            assertTrue(process.isAlive(), Files.readString(log));
        } catch (final RuntimeException e) {
            close();
            throw e;
        }
    }

    RespClient client() {
        return new RespClient(port);
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }

    String url() {
        return "redis://127.0.0.1:" + port;
    }
}
