package io.quorumlog.languages;

import static io.quorumlog.process.ProcessCluster.untilTrue;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.Level;
import io.quorumlog.process.ProcessCluster;
import io.quorumlog.process.RespClient;
import io.quorumlog.process.Version;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Users copy the job files into their applications, so those of release 0.6 must keep working with current nodes. */
@NullMarked
@Tag("slow")
final class ReleasedJobsIT {
    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(1);

    @ParameterizedTest
    @MethodSource("io.quorumlog.languages.JobApplication#runnable")
    void jobsAreDelayedRetriedRenewedAndAcknowledged(final JobApplication language) throws IOException {
        final JobApplication.Built application =
                language.buildReleased(cluster.directory(), Version.released("aa89b9e"));
        final Map<String, String> environment = Map.of("QUORUMLOG_SERVERS", cluster.servers());
        cluster.startAll();
        cluster.awaitLevel(Level.NEWEST);
        assertEquals("OK", call("XGROUP CREATE orders billing 0 MKSTREAM"));
        // With this timeout, no redelivery hides a lost XACK or XNACK.
        assertEquals("OK", call("XGROUP POLICY orders billing REDELIVER 300000 MAXDELIVER 2 DEADLETTER orders:dead"));
        assertEquals("OK", call("XCFGSET orders:later SCHEDULE at orders"));

        // The first job is sent twice. The second is delayed, and always fails.
        for (final String command : List.of("send order-1 1", "send order-1 1", "send order-2 101 100")) {
            try (RunningProgram producer = application.start(environment, command.split(" ", -1))) {
                assertLines(1, "sent ", producer.awaitEnd());
            }
        }
        try (RunningProgram worker = application.start(environment, "work")) {
            worker.awaitLines("result", lines -> lines.stream().anyMatch(line -> line.startsWith("processed ")));
            untilTrue("a dead letter", () -> call("XLEN orders:dead").equals(1L));
            worker.terminate();
            final List<String> lines = worker.awaitEnd();
            assertLines(1, "processed ", lines);
            assertLines(2, "failed ", lines);
        }
        final String dead = call("XRANGE orders:dead - +").toString();
        assertTrue(dead.contains("dead-letter-reason, out of stock,"), dead);
        assertEquals(List.of(), call("XPENDING orders billing - + 10"));
        assertEquals(List.of(), call("XINFO CONSUMERS orders billing"));

        call("XADD orders * quantity 100");
        final AtomicLong lastIdleMs = new AtomicLong();
        final RunningProgram busy = application.start(environment, "work");
        try (busy) {
            untilTrue(
                    "a renewal to reset the idle time",
                    () -> ((List<?>) call("XPENDING orders billing - + 1"))
                            .stream()
                                    .map(job -> (Long) ((List<?>) job).get(2))
                                    .anyMatch(idleMs -> idleMs < lastIdleMs.getAndSet(idleMs)));
        }
    }

    private Object call(final String command) {
        try (RespClient client = cluster.client(1)) {
            return client.call((Object[]) command.split(" ", -1));
        }
    }

    private static void assertLines(final int count, final String prefix, final List<String> lines) {
        assertEquals(
                count, lines.stream().filter(line -> line.startsWith(prefix)).count(), lines::toString);
    }
}
