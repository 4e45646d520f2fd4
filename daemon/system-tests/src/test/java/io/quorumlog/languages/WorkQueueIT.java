package io.quorumlog.languages;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.auth.Users;
import io.quorumlog.certificates.TestCertificates;
import io.quorumlog.codec.record.Level;
import io.quorumlog.process.ProcessCluster;
import io.quorumlog.process.RespClient;
import io.quorumlog.tls.TlsFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * The manual's workers have no claim loop and know nothing of keys. With TLS and only the right to consume, a policy makes
 * them finish every account's orders in order, except the poison.
 */
@Tag("slow")
class WorkQueueIT {
    private static final int ACCOUNTS = 100;
    private static final String PASSWORD = "password-of-all";
    private static final String SPRING = "SPRING";

    private SSLContext context;

    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(3) {
        @Override
        public RespClient client(final int id) {
            final RespClient client = new RespClient("127.0.0.1", clientPort(id), context);
            assertEquals("OK", client.call("AUTH", "test", PASSWORD));
            return client;
        }
    };

    private final Map<String, RunningProgram> running = new HashMap<>();
    private final List<String> output = new ArrayList<>();
    private final Map<String, Integer> numbers = new HashMap<>();
    private Path ca;
    private int orders;

    @BeforeEach
    void startCluster() throws IOException {
        final TestCertificates certificates =
                TestCertificates.in(cluster.directory().resolve("certificates"));
        ca = certificates.ca();
        context = new TlsFiles(null, null, ca).context();
        final TestCertificates.Pair node = certificates.local("node");
        final String hash = Users.hash(PASSWORD.getBytes(StandardCharsets.US_ASCII));
        final Path users = Files.write(
                cluster.directory().resolve("users"),
                List.of("test admin " + hash, "billing streams " + hash + " consume=orders"));
        cluster.setting("tls-cert", node.cert())
                .setting("tls-key", node.key())
                .setting("tls-clients", "only")
                .setting("users", users)
                .startAll();
        cluster.awaitLevel(Level.NEWEST);
    }

    @AfterEach
    void stopWorkers() {
        running.values().forEach(RunningProgram::close);
    }

    private void restart(final String name) throws IOException {
        final RunningProgram old = running.get(name);
        if (old != null) {
            old.close();
            output.addAll(old.lines());
        }
        final Map<String, String> environment = Map.of(
                "QUORUMLOG_SERVERS",
                cluster.servers(),
                "QUORUMLOG_TLS_CA",
                ca.toString(),
                "QUORUMLOG_USER",
                "billing",
                "QUORUMLOG_PASSWORD",
                PASSWORD);
        running.put(
                name,
                name.equals(SPRING)
                        ? Library.LETTUCE.start(
                                cluster.directory(),
                                withTimes(LanguagesPage.example("streams/WithSpring.java", cluster)),
                                environment)
                        : JobApplication.valueOf(name)
                                .build(cluster.directory(), WorkQueueIT::withTimes)
                                .start(environment, "work"));
    }

    /** All languages read the same monotonic clock, which orders the lines of different workers. */
    private static String withTimes(final String source) {
        return source.replace("f\"processed ", "f\"processed {__import__('time').monotonic_ns()} ")
                .replace("log(\"processed\",", "log(\"processed\", `${process.hrtime.bigint()}`,")
                .replace("\"processed \" +", "\"processed \" + System.nanoTime() + \" \" +")
                .replace("Println(\"processed\",", "Println(\"processed\", nanotime(),")
                .replace(
                        "func bill(",
                        "import _ \"unsafe\"\n//go:linkname nanotime runtime.nanotime\nfunc nanotime() int64\nfunc bill(");
    }

    /** An order's number gives its account. The quantity 0 takes no time. */
    private void add(final int node, final int count) {
        try (RespClient client = cluster.client(node)) {
            for (int i = 0; i < count; i++, orders++) {
                client.send("XADD", "orders", "*", "account", orders % ACCOUNTS, "quantity", 0);
            }
            IntStream.range(0, count)
                    .forEach(i -> numbers.put(assertInstanceOf(String.class, client.receive()), numbers.size()));
        }
    }

    private Object call(final String command) {
        try (RespClient client = cluster.client(1)) {
            return client.call((Object[]) command.split(" ", -1));
        }
    }

    private void awaitAllWorking() {
        final Map<String, Long> before = new HashMap<>();
        running.forEach((name, worker) ->
                before.put(name, processed(worker.lines().stream()).count()));
        try {
            ProcessCluster.untilTrue("all workers to work", () -> {
                add(1, 40);
                return running.entrySet().stream()
                        .allMatch(worker ->
                                processed(worker.getValue().lines().stream()).count() > before.get(worker.getKey()));
            });
        } catch (final RuntimeException | AssertionError e) {
            running.forEach((name, worker) -> e.addSuppressed(new AssertionError(name + ": "
                    + worker.lines().stream()
                            .filter(line -> !line.matches("(processed|acknowledged) .*"))
                            .limit(20)
                            .toList())));
            throw e;
        }
    }

    private static Stream<String> processed(final Stream<String> lines) {
        return lines.filter(line -> line.startsWith("processed "));
    }

    @Test
    void everyAccountIsProcessedInOrderAndThePoisonIsDeadLetteredOnce() throws IOException {
        assertEquals("OK", call("XGROUP CREATE orders billing 0 MKSTREAM"));
        assertEquals(
                "OK", call("XGROUP POLICY orders billing REDELIVER 1500 ORDERBY account MAXDELIVER 6 DEADLETTER dead"));
        for (final JobApplication application : JobApplication.runnable()) {
            restart(application.name());
        }
        restart(SPRING);
        awaitAllWorking();
        final Object poison = call("XADD orders * account 7 quantity poison");
        for (int leader = 1; leader <= 3; leader++) {
            cluster.lead(leader);
            add(leader, 1000);
            if (leader == 2) {
                restart(JobApplication.PYTHON.name());
                restart(SPRING);
            }
            cluster.kill(leader);
            cluster.start(leader);
            cluster.awaitAllCount();
        }
        awaitAllWorking();
        ProcessCluster.untilTrue(
                "an empty queue", () -> call("XINFO GROUPS orders").toString().matches(".*pending, 0,.*lag, 0.*"));

        running.values().forEach(worker -> output.addAll(worker.lines()));
        final Map<Integer, Long> firstNs = new HashMap<>();
        processed(output.stream())
                .map(line -> line.split(" ", -1))
                .forEach(words -> firstNs.merge(numbers.get(words[2]), Long.parseLong(words[1]), Math::min));
        assertEquals(orders, firstNs.size());
        for (int order = ACCOUNTS; order < orders; order++) {
            assertTrue(
                    firstNs.get(order) > firstNs.get(order - ACCOUNTS),
                    "order " + order + " has overtaken its predecessor");
        }
        assertEquals(1L, call("XLEN dead"));
        // The last attempt leaves a reason, unless it was Spring's or timed out.
        assertTrue(call("XRANGE dead - +")
                .toString()
                .matches(".*quantity, poison, (dead-letter-reason, .*, )?dead-letter-stream, orders, dead-letter-id, "
                        + poison + ",.*"));
    }
}
