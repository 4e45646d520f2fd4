package io.quorumlog.languages;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;

import io.quorumlog.codec.record.Level;
import io.quorumlog.process.ProcessCluster;
import io.quorumlog.process.RespClient;
import io.quorumlog.process.SharedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The producers of {@code docs/develop/plain-log.md} append each line once, although they and the leader are killed. */
@Tag("slow")
final class ProducerCrashIT {
    /** More lines than a producer appends before it is killed. */
    private static final int ENDLESS = 500_000;

    private static final int MANY = 50;

    /** Each case restarts the node that it kills, and has its own writer name and payloads. */
    @RegisterExtension
    static final SharedCluster SHARED = new SharedCluster(3);

    @ParameterizedTest
    @EnumSource(names = {"REDIS_PY", "IOREDIS"})
    void leavesNoDuplicateAndNoGap(final Library library) throws IOException {
        library.assume();
        final ProcessCluster cluster = SHARED.get();
        cluster.awaitLevel(Level.NEWEST);
        final Path directory = Files.createDirectories(cluster.directory().resolve(library.name()));
        final int block = library == Library.REDIS_PY ? 0 : 1;
        final String program = LanguagesPage.connecting(library.program(cluster))
                + LanguagesPage.programs("Append to the plain log exactly once", cluster)
                        .get(block)
                        .replace("orders-import", library.name());
        final List<String> printed = new ArrayList<>();

        Files.write(directory.resolve("orders.txt"), orders(library, ENDLESS));
        for (final boolean killsLeader : List.of(false, true)) {
            final RunningProgram producer = library.start(directory, program);
            final int leader;
            try (producer) {
                awaitMore(producer);
                leader = cluster.awaitLeader();
                if (killsLeader) {
                    cluster.kill(leader);
                    awaitMore(producer);
                }
            }
            printed.addAll(appended(producer.lines()));
            if (killsLeader) {
                cluster.start(leader);
            }
        }
        final int total = number(printed.get(printed.size() - 1)) + MANY;
        Files.write(directory.resolve("orders.txt"), orders(library, total));
        try (RunningProgram producer = library.start(directory, program)) {
            final List<String> lines = producer.awaitEnd();
            printed.addAll(appended(lines));
            assertEquals(total, number(printed.get(printed.size() - 1)), lines::toString);
        }

        cluster.awaitAllCount();
        final List<RespClient.Entry> log = cluster.awaitEqualLogs().stream()
                .filter(entry -> entry.payload().startsWith(library.payload("")))
                .toList();
        assertIterableEquals(
                orders(library, total),
                log.stream().map(RespClient.Entry::payload).toList());
        for (final String line : printed) {
            assertEquals(
                    "appended " + number(line) + " " + log.get(number(line) - 1).index(), line);
        }
    }

    private static List<String> orders(final Library library, final int count) {
        return IntStream.rangeClosed(1, count).mapToObj(library::payload).toList();
    }

    private static void awaitMore(final RunningProgram producer) {
        final int before = appended(producer.lines()).size();
        producer.awaitLines("further appends", lines -> appended(lines).size() >= before + MANY);
    }

    private static List<String> appended(final List<String> lines) {
        return lines.stream().filter(line -> line.startsWith("appended ")).toList();
    }

    private static int number(final String line) {
        return Integer.parseInt(line.split(" ")[1]);
    }
}
