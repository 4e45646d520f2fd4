package io.quorumlog.machines;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.Replica;
import io.quorumlog.process.ProcessCluster;
import io.quorumlog.process.RespClient;
import io.quorumlog.process.SharedCluster;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Gives each test a new name on a shared node, collects the library's log, and closes what the test has opened. */
@NullMarked
final class MachineFixture implements BeforeEachCallback, AfterEachCallback {
    /** Replicas and elections that must get somewhere use this timeout. */
    static final Duration PATIENCE = ProcessCluster.PATIENCE;

    private static final Logger LOGGER = Logger.getLogger(QuorumLogClient.class.getName());

    /** It is as long as a name may be, because error texts that quote it must still be recognized. */
    final String name = (UUID.randomUUID() + "x".repeat(100)).substring(0, 100);

    final String log = "machine:" + name + ":log";
    final String snapshots = "machine:" + name + ":snapshots";
    final String leases = "election:" + name + ":lease";

    private final SharedCluster cluster;
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final List<LogRecord> records = new CopyOnWriteArrayList<>();
    private final Handler collector = new Handler() {
        @Override
        public void publish(final LogRecord record) {
            records.add(record);
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    };

    MachineFixture(final SharedCluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public void beforeEach(final ExtensionContext context) {
        LOGGER.addHandler(collector);
    }

    @Override
    public void afterEach(final ExtensionContext context) throws Exception {
        LOGGER.removeHandler(collector);
        while (!opened.isEmpty()) {
            opened.removeLast().close();
        }
    }

    <T extends AutoCloseable> T own(final T resource) {
        opened.add(resource);
        return resource;
    }

    QuorumLogClient.Builder builder() {
        return QuorumLogClient.builder().servers(cluster.get().servers()).timeout(PATIENCE);
    }

    QuorumLogClient client() {
        return own(builder().build());
    }

    Replica<Counter> open() {
        return open(client(), Counter::new);
    }

    Replica<Counter> open(final QuorumLogClient client, final Supplier<Counter> factory) {
        return own(Replica.open(client, name, factory));
    }

    /** Runs a command that must succeed. */
    Object call(final Object... words) {
        try (RespClient node = cluster.get().client(1)) {
            final Object reply = node.call(words);
            assertFalse(reply instanceof RespClient.Failure, () -> List.of(words) + ": " + reply);
            return reply;
        }
    }

    long length(final String stream) {
        return (Long) call("XLEN", stream);
    }

    List<String> ids(final String stream) {
        return ((List<?>) call("XRANGE", stream, "-", "+"))
                .stream().map(message -> (String) ((List<?>) message).get(0)).toList();
    }

    void awaitFirstSnapshot() {
        ProcessCluster.untilTrue("the first snapshot", () -> length(snapshots) > 0);
    }

    /** Makes a running replica save a snapshot, and waits until that is stored and the log is trimmed. */
    void snapshot() {
        final List<String> before = ids(snapshots);
        try (RespClient node = cluster.get().client(1)) {
            node.call("MULTI");
            node.call("XOWN", log);
            node.call("XADD", log, "*", "snapshot", "now");
            node.call("EXEC");
        }
        ProcessCluster.untilTrue("a snapshot", () -> {
            final List<String> now = ids(snapshots);
            return !now.equals(before) && now.size() == 2 && ids(log).get(0).equals(now.get(0));
        });
    }

    List<String> logged(final Level level) {
        return records.stream()
                .filter(record -> record.getLevel().equals(level))
                .map(LogRecord::getMessage)
                .toList();
    }

    List<String> errors() {
        return logged(Level.SEVERE);
    }
}
