package io.quorumlog.warmup;

import java.util.List;
import java.util.function.Supplier;

/** A client that writes to a stream and to the plain log during one leader's term. */
final class AppendLoad {
    private static final String PAYLOAD = "x".repeat(32);
    private static final int PIPELINED = 8;
    private static final String XADD = MemoryClient.encode("XADD events * event " + PAYLOAD);
    private static final String APPEND = MemoryClient.encode("APPEND " + PAYLOAD);

    private final MemoryCluster cluster;
    private final MemoryClient client;
    private final String writer;
    private final List<Supplier<String>> commands = List.of(() -> XADD, () -> APPEND, this::nextAppendOnce);
    private long sequenceNumber;

    AppendLoad(final MemoryCluster cluster, final MemoryCluster.Member leader) {
        this.cluster = cluster;
        client = leader.connect();
        final String reply = cluster.ask(client, "WRITER");
        final int colon = reply.indexOf(':');
        writer = reply.substring(colon + 1, reply.indexOf('\r', colon));
    }

    /** Sends each command alone and in a pipeline, because those take different paths. */
    void runTurn() {
        for (final Supplier<String> command : commands) {
            send(command, 1);
            send(command, PIPELINED);
        }
    }

    private void send(final Supplier<String> command, final int count) {
        for (int i = 0; i < count; i++) {
            client.write(command.get());
        }
        cluster.awaitReplies(client);
    }

    /** The Java client appends with this command. */
    private String nextAppendOnce() {
        return MemoryClient.encode("APPENDONCE " + writer + " " + ++sequenceNumber + " " + PAYLOAD);
    }
}
