package io.quorumlog.client.web;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.client.internal.Access;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A second's figures out of counters that only ever grow, or begin anew. */
class FiguresTest {
    private static final long SECOND_NS = 1_000_000_000;

    private final ClusterWatch watch = new ClusterWatch(List.of(), Access.ANONYMOUS);
    private final Figures figures = new Figures(watch);

    @AfterEach
    void closeWatch() {
        watch.close();
    }

    private static Metrics metrics(long quick, long slow, long acknowledged) {
        return new Metrics("# TYPE quorumlog_commit_duration_seconds histogram\n"
                + histogram("commit", "", quick, quick + slow)
                + histogram("flush", "", quick, quick)
                + histogram("peer_acknowledge", "peer=\"2\",", acknowledged, acknowledged)
                + "quorumlog_blank 0\n");
    }

    private static String histogram(String name, String label, long upToAMillisecond, long all) {
        String bucket = "quorumlog_" + name + "_duration_seconds_bucket{" + label + "le=";
        return bucket + "\"0.0005\"} 0\n" + bucket + "\"0.001\"} " + upToAMillisecond + "\n" + bucket + "\"0.1\"} "
                + all + "\n" + bucket + "\"+Inf\"} " + all + "\n";
    }

    private static ClusterWatch.Row row(int id, long atNs, long appends, Metrics metrics) {
        return new ClusterWatch.Row(
                id,
                "127.0.0.1:1",
                false,
                new MemberWatch.State(
                        null,
                        0,
                        new Status(Map.of("node_id", Integer.toString(id))),
                        new MemberWatch.Sample(atNs, appends, metrics)));
    }

    private String event(long behind) {
        byte[] event = figures.event(behind, 3000);
        return event == null ? null : new String(event, StandardCharsets.UTF_8);
    }

    @Test
    void figuresAreOfOneSecondAndNotOfAllTime() {
        figures.add(1000, List.of(row(1, 0, 1000, metrics(900, 100, 1000)), row(2, 0, 0, metrics(5, 0, 0))));
        figures.add(
                2000,
                List.of(row(1, SECOND_NS / 2, 1100, metrics(1000, 100, 1000)), row(2, SECOND_NS, 0, metrics(5, 0, 0))));

        assertEquals(
                "{\"seconds\":[{\"at\":2000,\"appends\":200,\"p50\":0.75,\"p99\":0.995}],\"members\":{"
                        + "\"1\":{\"flush\":[0.75,0.995],\"acknowledge\":[null,null]},"
                        + "\"2\":{\"flush\":[null,null],\"acknowledge\":[null,null]}}}",
                event(0));
        assertNull(event(1));
    }

    @Test
    void nodeThatWasStartedAnewCountsFromZero() {
        figures.add(1000, List.of(row(1, 0, 1000, metrics(900, 100, 1000))));
        figures.add(2000, List.of(row(1, SECOND_NS, 30, metrics(0, 30, 30))));

        assertTrue(event(0).startsWith("{\"seconds\":[{\"at\":2000,\"appends\":30,\"p50\":50.5,"), event(0));
        assertTrue(event(0).contains("\"1\":{\"flush\":[null,null]"), event(0));
    }

    @Test
    void leaderMeasuresWhatItsFollowersAcknowledge() {
        figures.add(1000, List.of(row(1, 0, 0, metrics(0, 0, 0)), row(2, 0, 0, Metrics.NONE)));
        figures.add(2000, List.of(row(1, SECOND_NS, 8, metrics(8, 0, 8)), row(2, SECOND_NS, 0, Metrics.NONE)));

        assertTrue(event(0).contains("\"2\":{\"flush\":[null,null],\"acknowledge\":[0.75,0.995]}"), event(0));
    }

    @Test
    void olderNodesHaveNoDurationsAndSilentOnesNoFigures() {
        ClusterWatch.Row silent = new ClusterWatch.Row(
                2, "127.0.0.1:1", false, new MemberWatch.State("connected, but not responding", 0, null, null));
        figures.add(1000, List.of(row(1, 0, 10, Metrics.NONE), silent));
        figures.add(2000, List.of(row(1, SECOND_NS, 15, Metrics.NONE), silent));

        assertEquals(
                "{\"seconds\":[{\"at\":2000,\"appends\":5,\"p50\":null,\"p99\":null}],\"members\":{"
                        + "\"1\":{\"flush\":[null,null],\"acknowledge\":[null,null]}}}",
                event(0));
    }

    @Test
    void twoMinutesAreKept() {
        for (int i = 0; i < 3 * Figures.SECONDS_KEPT; i++) {
            figures.add(3000, List.of());
        }

        assertEquals(Figures.SECONDS_KEPT, event(0).split("\"at\"").length - 1);
        assertNull(figures.event(0, 3000 + 121_000), "seconds of long ago");
    }

    @Test
    void namesInLabelsAreNotTakenForBuckets() {
        String labels = "{stream=\"quorumlog_commit_duration_seconds_bucket{le=\",group=\"} 1\"}";

        assertEquals(Buckets.NONE, new Metrics("quorumlog_group_lag_messages" + labels + " 5\n").commits());
    }

    @Test
    void quantilesBeyondAllBoundsAreTheLastBound() {
        Buckets buckets = new Metrics("quorumlog_commit_duration_seconds_bucket{le=\"10\"} 1\n"
                        + "quorumlog_commit_duration_seconds_bucket{le=\"+Inf\"} 9\n")
                .commits();

        assertEquals(10_000.0, buckets.quantileMs(0.5));
        assertNull(Buckets.NONE.quantileMs(0.5));
    }

    @Test
    void numbersMayBeWrittenAsFloatingPoint() {
        Metrics metrics =
                new Metrics("quorumlog_commit_duration_seconds_bucket{le=\"5.0E-5\"} 1\nquorumlog_blank 1.0\n");

        assertEquals(0.05, metrics.commits().quantileMs(1), 1e-9);
        assertTrue(metrics.isBlank());
        assertFalse(new Metrics("\nquorumlog_blank 0.0\n").isBlank());
    }
}
