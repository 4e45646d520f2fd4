package io.quorumlog.bench;

import io.quorumlog.bench.cluster.LocalCluster;
import io.quorumlog.bench.cluster.NodeQuery;
import io.quorumlog.bench.cluster.ProcessGuard;
import io.quorumlog.bench.load.Append;
import io.quorumlog.processes.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * One Redis, or Valkey, that flushes each entry of a stream. Readers subscribe to a channel, which is the cheapest way
 * there to follow entries. It takes no snapshot and never rewrites its file, so that nothing but the load slows it.
 */
public final class RedisContender implements Contender {
    private static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(30);
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private final String program;
    private final InetSocketAddress address;
    private final Path output;
    private final ProcessGuard guard;
    private final Process process;

    /** @throws IOException if the program can't be started */
    public RedisContender(final String program) throws IOException {
        this.program = program;
        address = new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.next());
        final Path directory = LocalCluster.newDirectory("redis");
        output = directory.resolve("output");
        guard = new ProcessGuard(directory);
        try {
            final Path settings = Files.writeString(directory.resolve("redis.conf"), settings(address));
            process = new ProcessBuilder(program, settings.toString(), "--dir", directory.toString())
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start();
        } catch (final IOException e) {
            guard.close();
            throw e;
        }
        guard.watch(List.of(process.toHandle()));
    }

    /** Returns the configuration file of a server that flushes each entry. */
    static String settings(final InetSocketAddress address) {
        return """
                bind %s
                port %s
                save ""
                appendonly yes
                appendfsync always
                auto-aof-rewrite-percentage 0
                """.formatted(address.getAddress().getHostAddress(), address.getPort());
    }

    @Override
    public String name() {
        return Path.of(program).getFileName().toString();
    }

    /** Starts another server as a replica of this one. */
    public RedisContender newReplica() throws IOException {
        final RedisContender replica = new RedisContender(program);
        try (NodeQuery own = new NodeQuery(address);
                NodeQuery other = new NodeQuery(replica.prepare().address())) {
            own.ask("CONFIG SET repl-diskless-sync-delay 0");
            other.ask("REPLICAOF " + address.getAddress().getHostAddress() + " " + address.getPort());
            return replica;
        } catch (IOException e) {
            replica.close();
            throw e;
        }
    }

    /** Empties the stream, which Redis keeps in memory. */
    @Override
    public Target prepare() throws IOException {
        final long deadlineNs = System.nanoTime() + PATIENCE_NS;
        while (true) {
            try (NodeQuery query = new NodeQuery(address)) {
                query.send("DEL log");
                query.receive();
                final Append add = Append.of(PAYLOAD_BYTES, 2, "XADD", "log", "*", "p");
                final Append publish = Append.of(PAYLOAD_BYTES, 1, "PUBLISH", "log");
                return new Target(address, List.of(process.toHandle()), add, add.and(publish), "SUBSCRIBE log");
            } catch (final IOException e) {
                if (!process.isAlive() || System.nanoTime() - deadlineNs > 0) {
                    throw new IOException((program + " does not answer\n" + Files.readString(output)).strip(), e);
                }
                LockSupport.parkNanos(PAUSE_NS);
            }
        }
    }

    @Override
    public void close() {
        guard.close();
    }
}
