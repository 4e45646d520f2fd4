package io.quorumlog.process;

import static io.quorumlog.process.ProcessCluster.untilTrue;
import static io.quorumlog.process.Requests.call;
import static io.quorumlog.process.Requests.element;
import static io.quorumlog.process.Requests.ids;
import static io.quorumlog.process.Requests.list;
import static io.quorumlog.process.Requests.read;
import static io.quorumlog.process.Requests.run;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/** Continues the stored consumer groups and schedules of a sole member. */
final class StoredQueues {
    private static final long LONGEST_DELAY_MS = Duration.ofDays(366).toMillis();

    private StoredQueues() {}

    static void assertOrderAndScheduleContinue(ProcessCluster nodes, String stream) {
        untilTrue(
                "the messages that became due after the release was killed to move",
                () -> jobs(nodes, stream + ":later").equals(List.of("distant")));
        assertEquals(List.of("moved", "first", "second"), jobs(nodes, stream + ":due"));

        // Ada has the messages 1, 2, 4 and 6, and Bob has 3 and 5. The first of each is in flight.
        assertEquals(List.of(), read(nodes, 1, stream));
        assertEquals(List.of("2-0"), acknowledgeAndRead(nodes, stream, 1));
        assertEquals(List.of("5-0"), acknowledgeAndRead(nodes, stream, 3));
        assertEquals(List.of("4-0"), acknowledgeAndRead(nodes, stream, 2));
        assertEquals(List.of(), acknowledgeAndRead(nodes, stream, 5));
        assertEquals(List.of("6-0"), acknowledgeAndRead(nodes, stream, 4));
    }

    /** The release has gathered 20 streams of 20 messages each into packs. */
    static void assertPacksAreWhole(ProcessCluster nodes) {
        IntStream.rangeClosed(1, 20)
                .forEach(stream -> assertEquals(
                        IntStream.rangeClosed(1, 20)
                                .mapToObj(ms -> List.of(ms + "-0", List.of("f", stream + "." + ms)))
                                .toList(),
                        call(nodes, 1, "XRANGE scattered:" + stream + " - +")));
    }

    /** The group is paused. Message 1 has the longest retry delay, 2 has a short one, 3 is in flight, and 4 is ready. */
    static void assertDelaysAndPauseContinue(ProcessCluster nodes, String stream) {
        assertEquals(List.of(), read(nodes, 1, stream));
        // The first job's delay began with the pause, and the archive will outlive it.
        List<?> waiting = list(call(nodes, 1, "XINFO WAITING " + stream + " ledger FULL"));
        long dueMs = (Long) waiting.get(waiting.indexOf("paused-since") + 1) + LONGEST_DELAY_MS;
        assertEquals(1L, call(nodes, 1, "XGROUP RESUME " + stream + " ledger"));
        assertEquals(
                System.currentTimeMillis() < dueMs ? Set.of("2-0", "4-0") : Set.of("1-0", "2-0", "4-0"),
                Set.copyOf(read(nodes, 1, stream)));
        assertEquals(4L, call(nodes, 1, "XACK " + stream + " ledger 1 2 3 4"));
    }

    static void assertKeepLastContinues(ProcessCluster nodes, String stream) {
        run(nodes, 1, "XADD " + stream + " 4 n 4");
        untilTrue(
                "only the last two messages to remain",
                () -> ids(call(nodes, 1, "XRANGE " + stream + " - +")).equals(List.of("3-0", "4-0")));
    }

    private static List<Object> acknowledgeAndRead(ProcessCluster nodes, String stream, int message) {
        assertEquals(1L, call(nodes, 1, "XACK " + stream + " ledger " + message));
        return read(nodes, 1, stream);
    }

    /** Returns the values of the field {@code job}, which follows {@code at}. */
    private static List<Object> jobs(ProcessCluster nodes, String stream) {
        return list(call(nodes, 1, "XRANGE " + stream + " - +")).stream()
                .map(message -> element(element(message, 1), 3))
                .toList();
    }
}
