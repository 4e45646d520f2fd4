package io.quorumlog.process;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.Level;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** {@code erase} with real files, a producer, and a leader that is killed. */
@Tag("slow")
class EraseIT {
    private static final int MESSAGES = 20_000;
    private static final String SECRET = "hunter2-4111111111111111";

    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(3);

    @Test
    void deletedMessageLeavesAllDisksThroughAFailover() throws Exception {
        final int leader = cluster.startAll();
        cluster.awaitLevel(Level.NEWEST);
        final int other = cluster.follower(leader);
        ToolRun.client(cluster, ("xadd s * f " + "v".repeat(1000) + "\n").repeat(MESSAGES))
                .expect(0, "");
        try (RespClient client = cluster.client(other)) {
            assertEquals(1L, client.call("XDEL", "s", client.call("XADD", "s", "*", "card", SECRET)));
            ToolRun.client(cluster, "", "trim", Long.toString(cluster.append(SECRET) + 1))
                    .expect(0, "");
            final long plain = cluster.append("plain");
            ToolRun.client(cluster, "", "erase").expect(1, "to confirm without a terminal, add --yes");
            cluster.kill(6 - leader - other);
            ToolRun.client(cluster, "", "erase", "--yes").expect(1, "start it, or remove it");
            cluster.start(6 - leader - other);
            cluster.awaitAllFollow();

            assertEquals(1L, client.call("XDEL", "s", client.call("XADD", "s", "*", "card", SECRET)));
            cluster.awaitAllFollow();
            assertEquals(3, membersWithSecret());
            final Path damaged = Files.createDirectory(cluster.dataDir(other).resolve("damaged-1"));
            final long first = cluster.figure(other, "first_index");
            final CompletableFuture<ToolRun> erase = CompletableFuture.supplyAsync(() -> erase());
            long added = 0;
            for (; cluster.figure(other, "first_index") == first && !erase.isDone(); added++) {
                client.call("XADD", "s", "*", "f", "v");
            }
            cluster.kill(leader);
            cluster.start(leader);
            for (; !erase.isDone(); added++) {
                assertTrue(client.call("XADD", "s", "*", "f", "v") instanceof String);
            }
            erase.get().expect(1, "member " + other + " keeps " + damaged + ", so salvage");
            assertEquals(0, membersWithSecret());
            Files.delete(damaged);
            erase().expect(0, "not erased: backups, the disks of removed members");
            assertEquals(MESSAGES + added, client.call("XLEN", "s"));
            ToolRun.client(cluster, "", "read", "0").expect(0, plain + "\tplain\n");
            ToolRun.client(cluster, "", "read", "0", "all").expect(1, "to get what is left of it, read from ");
        }
    }

    private ToolRun erase() {
        try {
            return ToolRun.client(cluster, "", "erase", "--yes");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private int membersWithSecret() throws IOException {
        int members = 0;
        for (int id = 1; id <= 3; id++) {
            boolean holds = false;
            try (DirectoryStream<Path> files = Files.newDirectoryStream(cluster.dataDir(id), "*.cq4")) {
                for (final Path file : files) {
                    holds |= holdsSecret(file);
                }
            }
            members += holds ? 1 : 0;
        }
        return members;
    }

    private static boolean holdsSecret(final Path file) throws IOException {
        try {
            return Files.readString(file, ISO_8859_1).contains(SECRET);
        } catch (NoSuchFileException e) {
            return false;
        }
    }
}
