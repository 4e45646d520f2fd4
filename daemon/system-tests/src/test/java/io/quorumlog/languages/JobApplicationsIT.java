package io.quorumlog.languages;

import static java.util.function.UnaryOperator.identity;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.auth.Users;
import io.quorumlog.codec.record.Level;
import io.quorumlog.process.ProcessCluster;
import io.quorumlog.process.RespClient;
import io.quorumlog.process.Version;
import io.quorumlog.processes.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the one-file workers unchanged, as a user who may only add, consume and cancel. They start on node 1, which leads. */
@NullMarked
@Tag("slow")
class JobApplicationsIT {
    private static final String PASSWORD = "password-of-all";
    private static final ProcessCluster CLUSTER = new ProcessCluster(3) {
        @Override
        public RespClient client(final int id) {
            final RespClient client = super.client(id);
            assertEquals("OK", client.call("AUTH", "test", PASSWORD));
            return client;
        }
    };

    private static final Map<JobApplication, JobApplication.Built> BUILT = new EnumMap<>(JobApplication.class);

    private final Map<String, String> environment = new HashMap<>(Map.of(
            "QUORUMLOG_SERVERS", CLUSTER.servers(), "QUORUMLOG_USER", "billing", "QUORUMLOG_PASSWORD", PASSWORD));

    static Stream<Named<JobApplication.Built>> applications() {
        return BUILT.entrySet().stream().map(entry -> Named.of(entry.getKey().name(), entry.getValue()));
    }

    @BeforeAll
    static void startCluster() throws IOException {
        CLUSTER.open();
        for (final JobApplication language : JobApplication.withOneFile()) {
            BUILT.put(language, language.buildOneFile(CLUSTER.directory(), identity()));
        }
        final String hash = Users.hash(PASSWORD.getBytes(StandardCharsets.US_ASCII));
        final List<String> users = List.of(
                "test admin " + hash,
                "billing streams " + hash + " add=orders add=orders:later consume=orders trim=orders:later");
        CLUSTER.setting("users", Files.write(CLUSTER.directory().resolve("users"), users))
                .startAll();
        CLUSTER.awaitLevel(Level.NEWEST);
    }

    @AfterAll
    static void endCluster() throws IOException {
        CLUSTER.close();
    }

    @BeforeEach
    void createQueue() {
        CLUSTER.awaitAllCount();
        CLUSTER.lead(1);
        call("DEL orders orders:later orders:dead");
        // With this timeout, no redelivery hides a lost XACK or XNACK.
        RunningProgram.check(
                CLUSTER.directory(),
                "sh",
                "-c",
                "QUORUMLOG_USER=test QUORUMLOG_PASSWORD=" + PASSWORD + " " + Version.ROOT.toAbsolutePath()
                        + "/scripts/client --servers " + CLUSTER.servers()
                        + " queue create orders --group billing --delay-stream orders:later --attempts 2 --timeout 5m");
    }

    @ParameterizedTest
    @MethodSource("applications")
    void jobIsAddedOnceAlthoughItsReplyIsLost(final JobApplication.Built application) throws IOException {
        final AtomicBoolean isLost = new AtomicBoolean();
        final int port = FreePorts.next();
        environment.put("QUORUMLOG_SERVERS", "127.0.0.1:" + port + "," + CLUSTER.servers());
        final NodeProxy proxy = new NodeProxy(
                "127.0.0.1",
                port,
                new InetSocketAddress(InetAddress.getLoopbackAddress(), CLUSTER.clientPort(1)),
                request -> request.contains("XADD") && !isLost.getAndSet(true)
                        ? NodeProxy.Play.LOSE_REPLY
                        : NodeProxy.Play.HAND_ON);
        try (proxy) {
            assertContains("sent ", run(application, "send", "order-1", "1"));
        }
        assertTrue(isLost.get());
        assertEquals(1L, call("XLEN orders"));
    }

    @ParameterizedTest
    @MethodSource("applications")
    void delayedJobFailsWithADelayAndAReason(final JobApplication.Built application) {
        try (RunningProgram worker = application.start(environment, "work")) {
            ProcessCluster.untilTrue(
                    "the worker", () -> !call("XINFO CONSUMERS orders billing").equals(List.of()));
            final long sentMs = time("sent ", run(application, "send", "order-1", "101", "1000"));
            ProcessCluster.untilTrue(
                    "a dead letter", () -> call("XLEN orders:dead").equals(1L));
            final String dead = call("XRANGE orders:dead - +").toString();
            assertContains("dead-letter-reason, out of stock,", dead);
            final long dueMs = time("dead-letter-id, ", dead);
            assertTrue(dueMs >= sentMs + 1000 && time("[[", dead) >= dueMs + 2000, dead);
            assertEquals(2, count("failed ", worker.lines()));
        }
    }

    @ParameterizedTest
    @MethodSource("applications")
    void longJobIsRenewedAndAcknowledgedThroughAStopAndTheLeadersDeath(final JobApplication.Built application) {
        assertEquals("OK", call("XGROUP POLICY orders billing REDELIVER 6000"));
        try (RunningProgram worker = workOn(application, 90);
                RespClient rival = CLUSTER.client(2)) {
            worker.terminate();
            CLUSTER.kill(1);
            ProcessCluster.untilTrue("the acknowledgment", () -> {
                assertNull(rival.call("XREADGROUP", "GROUP", "billing", "rival", "STREAMS", "orders", ">"));
                return pending().isEmpty();
            });
            assertEquals(1, count("processed ", worker.awaitEnd()));
        } finally {
            CLUSTER.start(1);
        }
    }

    /** The job ends before its first renewal, so the XACK is the first command to meet the fault. */
    @ParameterizedTest
    @MethodSource("applications")
    void acknowledgmentOutlivesASilentNode(final JobApplication.Built application) {
        try (RunningProgram worker = workOn(application, 9)) {
            CLUSTER.pause(1);
            ProcessCluster.untilTrue(
                    "the acknowledgment",
                    () -> call("XPENDING orders billing - + 10").equals(List.of()));
            assertEquals(1, count("processed ", worker.lines()));
        } finally {
            CLUSTER.resume(1);
        }
    }

    @ParameterizedTest
    @MethodSource("applications")
    void lastAcknowledgmentWaitsForTheCluster(final JobApplication.Built application) {
        try (RunningProgram worker = workOn(application, 20)) {
            worker.terminate();
            call("XADD orders * quantity 0");
            CLUSTER.killAll();
            worker.awaitLines("result", lines -> count("processed ", lines) > 0);
            CLUSTER.startAll();
            assertEquals(1, count("processed ", worker.awaitEnd()));
            assertEquals(List.of(), pending());
            assertEquals(List.of(), call("XINFO CONSUMERS orders billing"));
        }
    }

    @ParameterizedTest
    @MethodSource("applications")
    void wrongSetupEndsTheApplication(final JobApplication.Built application) {
        call("DEL orders orders:later");
        assertContains("orders:later does not exist", run(application, "send", "order-1", "1", "1000"));
        assertContains("NOGROUP", run(application, "work"));
        assertEquals(0L, call("EXISTS orders orders:later"));
        environment.put("QUORUMLOG_PASSWORD", "wrong");
        final String output = run(application, "work");
        assertContains("password", output);
        assertFalse(output.contains("trying the next node:"), output);
    }

    @ParameterizedTest
    @MethodSource("io.quorumlog.languages.JobApplication#withOneFile")
    void delayNeverOverwritesTheJobsOwnField(final JobApplication language) throws IOException {
        final JobApplication.Built application =
                language.buildOneFile(CLUSTER.directory(), source -> source.replace("\"order\"", "\"at\""));

        assertContains("'at'", run(application, "send", "0", "1", "60000"));
        assertEquals(List.of(0L, 0L), List.of(call("XLEN orders:later"), call("XLEN orders")));
    }

    @ParameterizedTest
    @MethodSource("applications")
    void delayedJobIsCanceledThroughAUrl(final JobApplication.Built application) {
        environment.put("QUORUMLOG_SERVERS", "redis://" + CLUSTER.servers().replace(",", ", redis://"));
        final String id = run(application, "send", "order-1", "1", "600000").substring("sent ".length());
        assertEquals("canceled", run(application, "cancel", id));
        assertEquals("not found", run(application, "cancel", id));
        assertEquals(0L, call("XLEN orders:later"));
    }

    @ParameterizedTest
    @MethodSource("applications")
    void postponedJobKeepsItsAttempts(final JobApplication.Built application) {
        call("XADD orders * quantity -1");
        try (RunningProgram worker = application.start(environment, "work")) {
            worker.awaitLines(
                    "delay",
                    lines -> call("XINFO PENDING orders billing - 1").toString().contains(", 0, delayed,"));
        }
    }

    @ParameterizedTest
    @MethodSource("applications")
    void lateWorkerLeavesAnOrderedJobToItsSuccessor(final JobApplication.Built application) {
        call("XGROUP POLICY orders billing REDELIVER 300000 ORDERBY order");
        try (RunningProgram worker = workOn(application, 50)) {
            call("XAUTOCLAIM orders billing rival 0 0");
            worker.terminate();
            assertEquals(1, count("processed ", worker.awaitEnd()));
            assertContains("rival", pending().toString());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.5", "-1"})
    void retryMayHaveAnyDelayAndReason(final String delay) throws IOException {
        final JobApplication.Built application = JobApplication.PYTHON.buildOneFile(
                CLUSTER.directory(), source -> source.replace(", delay_ms=2000", " * 1_000_000, " + delay));
        call("XADD orders * quantity 101");
        try (RunningProgram worker = application.start(environment, "work")) {
            worker.awaitLines("second attempt", lines -> count("failed ", lines) == 2);
            ProcessCluster.untilTrue(
                    "a dead letter", () -> call("XLEN orders:dead").equals(1L));
            assertContains("out of stock", call("XRANGE orders:dead - +").toString());
        }
    }

    /** Starts a worker, and waits until it has a job with a binary field, which takes this many tenths of a second. */
    private RunningProgram workOn(final JobApplication.Built application, final int tenths) {
        final RunningProgram worker = application.start(environment, "work");
        try (RespClient client = CLUSTER.client(1)) {
            final byte[] binary = {(byte) 0xff, 0, (byte) 0xfe};
            client.call("XADD", "orders", "*", "quantity", tenths, binary, binary);
            worker.awaitLines("delivery", lines -> !pending().isEmpty() || count("processed ", lines) > 0);
            // The node answers this only after it has sent the delivery.
            client.call("XADD", "barrier", "*", "a", "b");
            return worker;
        } catch (final RuntimeException | AssertionError e) {
            worker.close();
            throw e;
        }
    }

    private String run(final JobApplication.Built application, final String... arguments) {
        try (RunningProgram program = application.start(environment, arguments)) {
            return String.join("\n", program.awaitEnd());
        }
    }

    private static List<?> pending() {
        return (List<?>) call("XPENDING orders billing - + 10");
    }

    private static Object call(final String command) {
        try (RespClient client = CLUSTER.client(2)) {
            return client.call((Object[]) command.split(" ", -1));
        }
    }

    /** The time in the ID that follows a prefix. */
    private static long time(final String prefix, final String text) {
        assertContains(prefix, text);
        final int start = text.indexOf(prefix) + prefix.length();
        return Long.parseLong(text.substring(start, text.indexOf('-', start)));
    }

    private static long count(final String prefix, final List<String> lines) {
        return lines.stream().filter(line -> line.startsWith(prefix)).count();
    }

    private static void assertContains(final String part, final String text) {
        assertTrue(text.contains(part), text);
    }
}
