package io.quorumlog.process;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.client.streams.MessageId;
import io.quorumlog.client.streams.OutcomeStreams;
import io.quorumlog.codec.record.Level;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tracked jobs through an erasure, a backup and an import. */
@Tag("slow")
final class TrackedQueueDataIT {
    @RegisterExtension
    static final SharedCluster CLUSTER = new SharedCluster(3, cluster -> {
        cluster.startAll();
        cluster.awaitLevel(Level.OLDEST);
    });

    private static final List<String> STATES = List.of("scheduled", "retrying", "dead", "done", "canceled", "ready");

    @RegisterExtension
    final ProcessCluster spare = new ProcessCluster(1).setting("join", true).setting("read-only", true);

    private final ProcessCluster cluster = CLUSTER.get();
    private final TrackedQueue queue = new TrackedQueue(cluster);

    @BeforeEach
    void createQueue() {
        queue.call("FLUSHALL");
        queue.create();
    }

    @AfterEach
    void close() {
        queue.close();
    }

    @Test
    void deleteAndEraseLeaveNoByteOfAPayload() throws IOException {
        queue.add("kept", "done");
        queue.add("requeued", "dead");
        queue.call("XJOBRETRY q key:requeued");
        queue.failNext();
        final MessageId purged = queue.get(queue.add("purged", "running")).messageId();
        queue.call("XNACK q workers SILENT IDS 1 " + purged);
        queue.call("XACK q workers " + purged);
        final List<String> ids = queue.addAll(STATES);
        final List<String> keys =
                Stream.concat(STATES.stream(), Stream.of("requeued")).toList();
        final Set<String> texts = new HashSet<>(Set.of("payload-of-kept", "result-of-done", "progress-of-purged"));
        keys.forEach(key -> texts.add("payload-of-" + key));
        assertEquals(texts, inFiles(cluster.awaitLeader(), texts));

        final String deletions =
                keys.stream().map(key -> "queue delete q --key " + key + "\n").collect(Collectors.joining());
        ToolRun.client(cluster, deletions).expect(0, "deleted 1 of 1 job");
        assertEquals(List.of("canceled", "canceled", "unknown", "unknown", "unknown", "canceled"), queue.states(ids));
        ToolRun.client(cluster, "queue create empty --tracked\n").expect(0, "JOBS");
        ToolRun.client(cluster, "", "erase", "--yes")
                .expect(0, "not erased: the keys, fields and results of done and canceled jobs in 'q:outcomes';");

        for (int member = 1; member <= 3; member++) {
            assertEquals(Set.of("payload-of-kept"), inFiles(member, texts));
        }
        assertEquals("done", queue.state("key:kept"));
        queue.call("DEL q");
        assertEquals(1, OutcomeStreams.notEmpty(queue.client).size());
    }

    @Test
    void onDeadGroupKeepsNoPayloadFromAnErasure() throws IOException {
        queue.createOnDeadGroup();
        final List<String> keys = List.of("handled", "pending", "unread");
        keys.forEach(key -> queue.add(key, "dead"));
        queue.call("XACK q:dead on-dead:workers " + queue.takeLetter());
        queue.takeLetter();
        final Set<String> texts = keys.stream().map(key -> "payload-of-" + key).collect(Collectors.toSet());
        assertEquals(texts, inFiles(cluster.awaitLeader(), texts));

        ToolRun.client(cluster, "queue delete q --all --yes\n").expect(0, "deleted 3 of 3 jobs");
        ToolRun.client(cluster, "", "erase", "--yes").expect(0, "erased: no member's log files");
        for (int member = 1; member <= 3; member++) {
            assertEquals(Set.of(), inFiles(member, texts));
        }
        ToolRun.client(cluster, "queue list --json\n").expect(0, "\"on_dead\":{\"ready\":0,");
    }

    private Set<String> inFiles(final int member, final Set<String> texts) throws IOException {
        final Set<String> found = new HashSet<>();
        collect(cluster.dataDir(member), texts, found);
        return found;
    }

    private static void collect(final Path path, final Set<String> texts, final Set<String> found) throws IOException {
        try {
            if (!Files.isDirectory(path)) {
                texts.stream()
                        .filter(Files.readString(path, ISO_8859_1)::contains)
                        .forEach(found::add);
                return;
            }
            try (Stream<Path> files = Files.list(path)) {
                for (final Path file : files.toList()) {
                    collect(file, texts, found);
                }
            }
        } catch (NoSuchFileException e) {
            // The node has deleted it meanwhile.
        }
    }

    @Test
    void restoreAndImportKeepTrackedJobs() throws IOException {
        final List<String> ids = queue.addAll(STATES);
        final String backup = cluster.directory().resolve("backup").toString();
        ToolRun.client(cluster, "", "backup", backup).expect(0, "000001-");
        final List<String> arguments = new ArrayList<>(spare.arguments(1));
        arguments.addAll(List.of("--restore", backup));
        ToolRun.run(spare, Version.TODAY.script("node", arguments), "").expect(0, "");
        spare.startAll();
        try (TrackedQueue restored = new TrackedQueue(spare)) {
            assertEquals(STATES, restored.states(ids));
        }
        ToolRun.client(spare, "queue jobs q --key done\n").expect(0, "result: result-of-done");

        queue.call("FLUSHALL");
        final String state = cluster.directory().resolve("import.state").toString();
        ToolRun.client(cluster, "", "import", "redis://" + spare.clientAddress(1), "--state", state, "--finish")
                .expect(0, "tracked: ");
        assertEquals(STATES, queue.states(ids));
    }
}
