package io.quorumlog.machines;

import static io.quorumlog.Waiting.PATIENCE;
import static io.quorumlog.Waiting.untilTrue;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.Replica;
import io.quorumlog.client.StateMachine;
import io.quorumlog.codec.resp.Reply;
import io.quorumlog.libraries.Wire;
import io.quorumlog.node.InProcessNode;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Gives each test a new name on a node in this JVM, collects the library's log, and closes what the test has opened. */
@NullMarked
final class InProcessFixture implements BeforeEachCallback, AfterEachCallback {
    private static final Logger LOGGER = Logger.getLogger(QuorumLogClient.class.getName());

    /** All tests share the logger, and the threads of an earlier test can still write to it. */
    private static final List<String> ENDED_NAMES = new CopyOnWriteArrayList<>();

    /** It is as long as a name may be, because error texts that quote it must still be recognized. */
    final String name = (UUID.randomUUID() + "x".repeat(100)).substring(0, 100);

    final String log = "machine:" + name + ":log";
    final String snapshots = "machine:" + name + ":snapshots";
    final String leases = "election:" + name + ":lease";

    private final InProcessNode node;
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final List<LogRecord> records = new CopyOnWriteArrayList<>();
    private final Handler collector = new Handler() {
        @Override
        public void publish(final LogRecord record) {
            if (ENDED_NAMES.stream().noneMatch(String.valueOf(record.getMessage())::contains)) {
                records.add(record);
            }
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    };

    InProcessFixture(final InProcessNode node) {
        this.node = node;
    }

    @Override
    public void beforeEach(final ExtensionContext context) {
        LOGGER.addHandler(collector);
    }

    @Override
    public void afterEach(final ExtensionContext context) throws Exception {
        LOGGER.removeHandler(collector);
        ENDED_NAMES.add(name);
        while (!opened.isEmpty()) {
            opened.removeLast().close();
        }
    }

    <T extends AutoCloseable> T own(final T resource) {
        opened.add(resource);
        return resource;
    }

    QuorumLogClient.Builder builder() {
        return QuorumLogClient.builder().servers(node.servers()).timeout(PATIENCE);
    }

    QuorumLogClient client() {
        return own(builder().build());
    }

    QuorumLogClient client(final Wire wire, final Duration timeout) {
        return own(builder().servers(wire.address()).timeout(timeout).build());
    }

    /** Its idle reads are short, so the next request of a replica or a candidate comes soon. */
    Wire wire() throws IOException {
        final Wire wire = own(new Wire(node.port()));
        wire.shortenReads();
        return wire;
    }

    /** Opens a replica that begins an explicit snapshot soon, because it must wait for the end of a read. */
    <M extends StateMachine> Replica<M> openWithShortReads(final Supplier<M> factory) throws IOException {
        return open(client(wire(), PATIENCE), factory);
    }

    Replica<Counter> open() {
        return open(client(), Counter::new);
    }

    <M extends StateMachine> Replica<M> open(final Supplier<M> factory) {
        return open(client(), factory);
    }

    <M extends StateMachine> Replica<M> open(final QuorumLogClient client, final Supplier<M> factory) {
        return own(Replica.open(client, name, factory));
    }

    /** Runs a command that must succeed. */
    Object call(final Object... words) {
        return valueOf(node.client().command(encode(words)));
    }

    /** Runs a command on the machine's streams as the library would, which gets past their protection. */
    void callAsOwner(final String command, final String stream, final Object... arguments) {
        final Object[] words = Stream.concat(Stream.of(command, stream), Arrays.stream(arguments))
                .toArray();
        valueOf(node.client().transaction(List.of(encode("XOWN", log, stream), encode(words))));
    }

    private static byte[][] encode(final Object... words) {
        return Arrays.stream(words)
                .map(word ->
                        word instanceof byte[] bytes ? bytes : word.toString().getBytes(UTF_8))
                .toArray(byte[][]::new);
    }

    private static Object valueOf(final Reply reply) {
        return switch (reply) {
            case Reply.Simple simple -> simple.text();
            case Reply.Bulk bulk -> bulk.text();
            case Reply.Number number -> number.value();
            case Reply.Array array ->
                array.values().stream().map(InProcessFixture::valueOf).toList();
            case Reply.Nothing nothing -> nothing;
            case Reply.Failure failure -> throw new AssertionError(failure.text());
        };
    }

    long length(final String stream) {
        return (Long) call("XLEN", stream);
    }

    List<String> ids(final String stream) {
        return ((List<?>) call("XRANGE", stream, "-", "+"))
                .stream().map(message -> (String) ((List<?>) message).get(0)).toList();
    }

    void awaitFirstSnapshot() {
        untilTrue("the first snapshot", () -> length(snapshots) > 0);
    }

    /** A foreign message does that at once. */
    void makeSnapshotDue() {
        callAsOwner("XADD", log, "*", "snapshot", "now");
    }

    /** Waits until the replica's health has a problem with this text. */
    static void awaitProblem(final Replica<?> replica, final String part) {
        untilTrue(
                "a problem with '" + part + "'",
                () -> replica.health().toString().contains(part));
    }

    static void awaitHealth(final Replica<?> replica) {
        untilTrue("a healthy replica", () -> replica.health().isHealthy());
    }

    /** Makes a running replica save a snapshot, and waits until that is stored and the log is trimmed. */
    void snapshot() {
        final List<String> before = ids(snapshots);
        makeSnapshotDue();
        untilTrue("a snapshot", () -> {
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

    void awaitError(final String part) {
        untilTrue("an error with '" + part + "'", () -> errors().stream().anyMatch(line -> line.contains(part)));
    }

    static Throwable failureOf(final CompletableFuture<?> future) {
        final ExecutionException failure =
                assertThrows(ExecutionException.class, () -> future.get(PATIENCE.toSeconds(), TimeUnit.SECONDS));
        return Objects.requireNonNull(failure.getCause());
    }

    /** Holds back the requests that start with this text until the gate opens. */
    static Wire.Gate holdBack(final Wire wire, final String start) {
        final Wire.Gate gate = new Wire.Gate();
        wire.always(start, request -> gate.pass("") == null ? null : request.call());
        return gate;
    }
}
