package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Half of the clients are named writers and half use plain appends, while leaders and writers are killed in mid-burst.
 * A majority is always up, so a writer must never see an uncertain outcome, which would end its CLI.
 */
@Tag("slow")
final class WriterChaosIT {
    private static final int ROUNDS = Integer.getInteger("chaos.rounds", 3);
    private static final int BURST = 2_000;

    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(3);

    /** A CLI with {@code --writer}, which gets its whole input again after each kill. */
    private final class Importer implements AutoCloseable {
        private final String name;
        /** The indexes that its ended processes have printed. */
        private final List<String> confirmed = new ArrayList<>();

        private ClientProcess process;
        private int starts;
        private int lines;

        Importer(final String name) {
            this.name = name;
            start();
        }

        void start() {
            final String timeout = Long.toString(ProcessCluster.PATIENCE.toSeconds());
            process = new ClientProcess(
                    name,
                    Version.TODAY.script(
                            "client", List.of("--servers", cluster.servers(), "--timeout", timeout, "--writer", name)),
                    cluster.directory().resolve(name + "-" + starts++));
            // One more line, so that it has something to confirm.
            lines++;
            payloads().forEach(payload -> process.type("append " + payload));
        }

        List<String> payloads() {
            return IntStream.rangeClosed(1, lines).mapToObj(this::payload).toList();
        }

        String payload(final int line) {
            return name + "/" + line;
        }

        void feed() {
            process.type("append " + payload(++lines));
        }

        void kill() {
            process.kill();
            process.close();
            confirmed.addAll(process.lines());
        }

        void awaitConfirmed() {
            ProcessCluster.untilTrue(name + " to confirm line " + lines, () -> {
                final String index =
                        process.awaitLine(Math.max(1, process.lines().size()));
                try (RespClient client = cluster.client(cluster.awaitLeader())) {
                    return ((List<?>) client.call("READ", index, "COUNT", 1))
                            .stream()
                                    .anyMatch(entry ->
                                            RespClient.Entry.of(entry).payload().equals(payload(lines)));
                }
            });
        }

        void check(final List<RespClient.Entry> log) {
            process.end();
            confirmed.addAll(process.lines());
            final List<RespClient.Entry> own = startingWith(name + "/", log);
            assertIterableEquals(
                    payloads(), own.stream().map(RespClient.Entry::payload).toList());
            final Set<String> indexes =
                    own.stream().map(entry -> Long.toString(entry.index())).collect(Collectors.toSet());
            confirmed.forEach(index -> assertTrue(indexes.remove(index), () -> name + " has printed " + index));
        }

        @Override
        public void close() {
            process.close();
        }
    }

    @Test
    void writersLeaveNoDuplicateAndNoGap() {
        cluster.startAll();
        cluster.awaitLevel(Level.NEWEST);
        final AppendLoad plain = AppendLoad.paced(cluster, 2);
        try (plain;
                Importer first = new Importer("first");
                Importer second = new Importer("second")) {
            final List<Importer> writers = List.of(first, second);
            int leaderKills = 0;
            int inFlight = 0;
            writers.forEach(Importer::awaitConfirmed);
            for (int round = 0; round < ROUNDS; round++) {
                final boolean killsLeader = round % 3 != 1;
                final boolean killsWriter = round % 3 != 0;
                final Importer victim = writers.get(round % 2);
                final int leader = cluster.awaitLeader();
                final int before = printed(writers);
                for (int i = 0; i < BURST; i++) {
                    writers.forEach(Importer::feed);
                }
                if (killsLeader) {
                    cluster.kill(leader);
                    leaderKills++;
                }
                if (killsWriter) {
                    victim.kill();
                }
                inFlight += writers.size() * BURST - (printed(writers) - before);
                if (killsWriter) {
                    victim.start();
                }
                writers.forEach(Importer::awaitConfirmed);
                plain.awaitMore(10);
                if (killsLeader) {
                    cluster.start(leader);
                    cluster.awaitCommit(leader, cluster.figure(cluster.awaitAllCount(), "commit_index"));
                }
            }
            plain.close();

            final List<RespClient.Entry> log = cluster.awaitEqualLogs();
            plain.check(startingWith("client-", log));
            writers.forEach(writer -> writer.check(log));
            final int entries = first.lines + second.lines;
            System.out.printf(
                    "writer chaos: %d leader kills, %d writer kills, %d lines unconfirmed at a kill; writers: %d entries,"
                            + " each once, %d of them never confirmed; plain: %d entries, %d acknowledged%n",
                    leaderKills,
                    first.starts + second.starts - writers.size(),
                    inFlight,
                    entries,
                    entries - first.confirmed.size() - second.confirmed.size(),
                    log.size() - entries,
                    plain.acknowledged());
        }
    }

    private static int printed(final List<Importer> writers) {
        return writers.stream()
                .mapToInt(writer -> writer.process.lines().size())
                .sum();
    }

    private static List<RespClient.Entry> startingWith(final String prefix, final List<RespClient.Entry> log) {
        return log.stream().filter(entry -> entry.payload().startsWith(prefix)).toList();
    }
}
