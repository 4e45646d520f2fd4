package io.quorumlog.languages;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.Level;
import io.quorumlog.process.ProcessCluster;
import io.quorumlog.process.RespClient;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The manual's workers have no claim loop and no error handling. A policy makes them finish every job but the poison. */
@Tag("slow")
class WorkQueueIT {
    private static final Map<Library, String> WORKERS = Map.of(
            Library.REDIS_PY,
            "worker.py",
            Library.NODE_REDIS,
            "worker.mjs",
            Library.JEDIS,
            "Worker.java",
            Library.LETTUCE,
            "WithSpring.java");

    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(3);

    private final Map<Library, RunningProgram> running = new EnumMap<>(Library.class);
    private final List<String> output = new ArrayList<>();
    private final Set<Object> jobs = new HashSet<>();

    @AfterEach
    void stopWorkers() {
        running.values().forEach(RunningProgram::close);
    }

    private void restart(final Library library) throws IOException {
        final RunningProgram old = running.get(library);
        if (old != null) {
            old.close();
            output.addAll(old.lines());
        }
        // The Spring example only prints its orders, so it gets the same work as the others.
        final String program = LanguagesPage.example("streams/" + WORKERS.get(library), cluster)
                .replace("order.getValue()", "Integer.parseInt(order.getValue().get(\"quantity\"))");
        running.put(library, library.start(Files.createTempDirectory(cluster.directory(), "worker"), program));
    }

    private void add(final RespClient client, final int count) {
        IntStream.range(0, count).forEach(i -> client.send("XADD", "orders", "*", "quantity", i));
        IntStream.range(0, count).forEach(i -> jobs.add(assertInstanceOf(String.class, client.receive())));
    }

    @Test
    void everyJobIsDoneAndThePoisonIsDeadLetteredOnce() throws IOException {
        cluster.startAll();
        cluster.awaitLevel(Level.NEWEST);
        try (RespClient client = cluster.client(1)) {
            client.call("XGROUP", "CREATE", "orders", "billing", 0, "MKSTREAM");
            client.call(
                    "XGROUP", "POLICY", "orders", "billing", "REDELIVER", 2000, "MAXDELIVER", 4, "DEADLETTER", "dead");
            for (final Library library : WORKERS.keySet()) {
                library.assume();
                restart(library);
            }
            ProcessCluster.untilTrue("all workers to work", () -> {
                add(client, 10);
                return running.values().stream()
                        .allMatch(worker -> worker.lines().toString().contains("processed"));
            });
            client.call("MULTI");
            Stream.of(1, "poison", 2, 3).forEach(quantity -> client.call("XADD", "orders", "*", "quantity", quantity));
            final List<?> batch = (List<?>) client.call("EXEC");
            jobs.addAll(List.of(batch.get(0), batch.get(2), batch.get(3)));
            for (int leader = 2; leader <= 3; leader++) {
                cluster.lead(leader);
                add(client, 500);
                if (leader == 2) {
                    restart(Library.REDIS_PY);
                    restart(Library.LETTUCE);
                }
                cluster.kill(leader);
                cluster.start(leader);
                cluster.awaitAllCount();
            }
            ProcessCluster.untilTrue("an empty queue", () -> {
                for (final var worker : Map.copyOf(running).entrySet()) {
                    if (worker.getValue().lines().toString().contains("poison")) {
                        restart(worker.getKey());
                    }
                }
                return client.call("XINFO", "GROUPS", "orders").toString().matches(".*pending, 0,.*lag, 0.*");
            });
            running.values().forEach(worker -> output.addAll(worker.lines()));
            output.stream()
                    .filter(line -> line.startsWith("processed "))
                    .forEach(line -> jobs.remove(line.split(" ", -1)[1]));
            assertEquals(Set.of(), jobs);
            assertEquals(1L, client.call("XLEN", "dead"));
            assertTrue(client.call("XRANGE", "dead", "-", "+")
                    .toString()
                    .contains("poison, dead-letter-stream, orders, dead-letter-id, " + batch.get(1)));
        }
    }
}
