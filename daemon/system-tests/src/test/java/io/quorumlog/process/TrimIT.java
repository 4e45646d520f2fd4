package io.quorumlog.process;

import static io.quorumlog.process.ProcessCluster.untilTrue;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Files go under clients that read them, under a member that sleeps, and under SIGKILL. */
@Tag("slow")
final class TrimIT {
    /** What a file takes, and a little more. */
    private static final int FILE_MIB = 66;
    /** More than the socket buffers between a node and a client that does not read can hold. */
    private static final int HUGE_BYTES = 15 << 20;

    private static final List<Integer> ALL = List.of(1, 2, 3);

    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(3).setting("max-entry-bytes", HUGE_BYTES);

    private final LargeAppends large = new LargeAppends(cluster);

    @Test
    void trimmedFilesGoAndNothingElseDoes() {
        cluster.startAll();
        final AppendLoad load = AppendLoad.paced(cluster, 1);
        try (load) {
            goUnderReadersAndASleepingMember();
            goWhileMembersAreKilled();

            final int wiped = cluster.follower(cluster.awaitLeader());
            cluster.kill(wiped);
            cluster.wipe(wiped);
            cluster.start(wiped);
            cluster.awaitAllCount();
            load.awaitMore(10);
        }
        final long first = cluster.figure(cluster.awaitLeader(), "first_index");
        load.check(cluster.awaitEqualLogs(), first);
        ALL.forEach(id -> assertEquals(first, cluster.figure(id, "first_index"), "of member " + id));
    }

    private void goUnderReadersAndASleepingMember() {
        final int leader = cluster.awaitLeader();
        final int sleeping = cluster.follower(leader);
        final int follower = 6 - leader - sleeping;
        cluster.pause(sleeping);
        final long huge;
        try (RespClient client = cluster.client(leader)) {
            huge = (Long) client.call("APPEND", "huge/" + "x".repeat(HUGE_BYTES - 5));
        }
        large.append(2 * FILE_MIB - (HUGE_BYTES >> 20));
        try (RespClient read = cluster.client(leader);
                RespClient tail = cluster.client(follower)) {
            read.send("READ", huge, "COUNT", 1);
            read.send("READ", huge, "COUNT", 1);
            untilTrue("the first reply to begin", read::hasInput);
            assertEquals("OK", tail.call("TAIL", 1));

            final long first = trimAll();
            untilTrue(
                    "files to wait for the reader",
                    () -> "reader".equals(cluster.status(leader).get("kept_for")));
            for (final int id : List.of(leader, follower)) {
                untilTrue("member " + id + " to refuse what is trimmed", () -> isTrimmed(id, first));
            }

            final List<?> whole = assertInstanceOf(List.class, read.receive());
            assertEquals(HUGE_BYTES, RespClient.Entry.of(whole.get(0)).payload().length());
            assertTrimmed(first, read.receive());
            long last = 0;
            Object pushed = tail.receive();
            while (pushed instanceof List) {
                final long index = RespClient.Entry.of(pushed).index();
                assertTrue(index > last, index + " behind " + last);
                last = index;
                pushed = tail.receive();
            }
            assertTrue(last > 0 && last < first, "the TAIL has come to " + last);
            assertTrimmed(first, pushed);
            assertEquals("PONG", tail.call("PING"));

            cluster.resume(sleeping);
            awaitTrimmed(first);
        }
    }

    /** The last file is there, and perhaps the next one, prepared. */
    private void awaitTrimmed(final long first) {
        for (final int id : ALL) {
            untilTrue(
                    "member " + id + " to have its files gone",
                    () -> isTrimmed(id, first) && files(id).size() <= 2);
        }
    }

    /** Each member dies once, when the first of several files has gone, and begins anew in the middle of that. */
    private void goWhileMembersAreKilled() {
        large.append(3 * FILE_MIB);
        final Map<Integer, Path> oldest = new HashMap<>();
        ALL.forEach(id -> oldest.put(id, files(id).get(0)));
        final long first = trimAll();
        untilTrue("each member to die", () -> {
            oldest.entrySet().removeIf(file -> !Files.exists(file.getValue()) && restart(file.getKey()));
            return oldest.isEmpty();
        });
        cluster.awaitAllCount();
        awaitTrimmed(first);
    }

    private boolean restart(final int id) {
        cluster.kill(id);
        cluster.start(id);
        return true;
    }

    /** Trims all but the last entry; the first index then. */
    private long trimAll() {
        try (RespClient client = cluster.client(cluster.awaitLeader())) {
            final long first = (Long) client.call("LAST");
            assertEquals(first, client.call("TRIM", first));
            return first;
        }
    }

    private boolean isTrimmed(final int id, final long first) {
        try (RespClient client = cluster.client(id)) {
            return client.call("READ", first - 1) instanceof RespClient.Failure failure
                    && failure.message().startsWith("TRIMMED " + first + " ");
        }
    }

    private static void assertTrimmed(final long first, final Object reply) {
        final String message = assertInstanceOf(RespClient.Failure.class, reply).message();
        assertTrue(message.startsWith("TRIMMED " + first + " "), message);
    }

    /** A member's log files, oldest first. */
    private List<Path> files(final int id) {
        return Commands.filesBelow(cluster.dataDir(id), "1970").stream()
                .sorted(Comparator.comparing(Path::toString))
                .toList();
    }
}
