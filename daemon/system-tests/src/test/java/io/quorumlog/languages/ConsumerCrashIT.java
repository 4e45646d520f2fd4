package io.quorumlog.languages;

import static io.quorumlog.process.ProcessCluster.untilTrue;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.process.ProcessCluster;
import io.quorumlog.process.SharedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The consumers of {@code docs/develop/plain-log.md} are safe to copy: they survive kills and any payload, and notice another cluster. */
@Tag("slow")
final class ConsumerCrashIT {
    private static final int KILLS = 2;
    private static final int SAVES_PER_RUN = 20;
    private static final Pattern POSITION = Pattern.compile("[0-9a-f]{32} [0-9]+( [0-9]+ [0-9]+)?\\s*");

    @RegisterExtension
    static final SharedCluster SHARED = new SharedCluster(3);

    private ProcessCluster cluster;

    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"REDIS_PY_4", "IOREDIS_5"})
    void missesNothingAcrossKillsAndRefusesAnotherClustersPosition(final Library library) throws IOException {
        library.assume();
        cluster = SHARED.get();
        final Path directory = Files.createDirectories(cluster.directory().resolve(library.name()));
        final Path position = directory.resolve("position");
        final String program = library.program(cluster);
        final Set<Long> tailed = new TreeSet<>();
        final List<Long> appended = new ArrayList<>();

        appended.add(cluster.append(new byte[] {(byte) 0xFF, (byte) 0xC3}));
        for (int run = 0; run <= KILLS; run++) {
            final long resumed = Files.exists(position) ? saved(position) : 0;
            final RunningProgram consumer = library.start(directory, program);
            try (consumer) {
                consumer.awaitLines("first entry", lines -> !indexes(lines).isEmpty());
                // Past the entries of earlier cases, so that each save below is caused by a new append.
                untilTrue("a position", () -> Files.exists(position) && saved(position) >= appended.get(0));
                appendWhileItSaves(position, appended);
                if (run == KILLS) {
                    final long last = appended.get(appended.size() - 1);
                    consumer.awaitLines("last entry", lines -> indexes(lines).contains(last));
                }
            }
            assertTrue(indexes(consumer.lines()).get(0) > resumed, "it resumes after its position");
            tailed.addAll(indexes(consumer.lines()));
        }
        appended.removeAll(tailed);
        assertEquals(List.of(), appended, "missed");

        Files.writeString(position, "0".repeat(32) + " 1");
        try (RunningProgram consumer = library.start(directory, program)) {
            final List<String> lines = consumer.awaitEnd();
            assertEquals(List.of(), indexes(lines));
            assertTrue(lines.toString().contains("0".repeat(32)), lines::toString);
        }
    }

    /** Each read of the file sees what a kill at that moment would leave. Returns just after a save. */
    private void appendWhileItSaves(final Path position, final List<Long> appended) throws IOException {
        final Instant deadline = Instant.now().plus(ProcessCluster.PATIENCE);
        for (int i = 0; i < SAVES_PER_RUN; i++) {
            final long before = saved(position);
            appended.add(cluster.append("entry"));
            while (saved(position) == before) {
                assertTrue(Instant.now().isBefore(deadline), "the position does not advance");
            }
        }
        appended.add(cluster.append("during the kill"));
    }

    private static long saved(final Path position) throws IOException {
        final String text = Files.readString(position);
        assertTrue(POSITION.matcher(text).matches(), () -> "a kill would leave: '" + text + "'");
        return Long.parseLong(text.split("\\s+")[1]);
    }

    private static List<Long> indexes(final List<String> lines) {
        return lines.stream()
                .filter(line -> line.startsWith("tail "))
                .map(line -> Long.parseLong(line.split(" ")[1]))
                .toList();
    }
}
