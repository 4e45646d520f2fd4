package io.quorumlog.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.MembersEntry;
import io.quorumlog.node.monitor.MetricsText;
import io.quorumlog.request.RequestLimits;
import io.quorumlog.status.ErrorCounts;
import io.quorumlog.status.FailureFigures;
import io.quorumlog.status.GroupLags;
import io.quorumlog.status.JobFigures;
import io.quorumlog.status.NodeStatus;
import io.quorumlog.status.ScheduleFigures;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MetricsTextTest {
    private static final ProcessFigures PROCESS = new ProcessFigures(
            1_500_000_000L,
            98_000_000,
            40,
            1024,
            1_700_000_000_250L,
            List.of(new ProcessFigures.Collector("Copy", 3, 12)),
            7,
            8);

    @Test
    void leaderTellsOfItsFollowers() {
        final Map<String, String> samples = samples(text("leader", 3));

        assertEquals("1.0", samples.get("quorumlog_role{role=\"leader\"}"));
        assertEquals("0.0", samples.get("quorumlog_role{role=\"pre-candidate\"}"));
        assertEquals("3.0", samples.get("quorumlog_members"));
        assertEquals("2.0", samples.get("quorumlog_level"));
        assertEquals("51.0", samples.get("quorumlog_first_index"));
        assertEquals("41.0", samples.get("quorumlog_first_plain_index"));
        assertEquals("2.0", samples.get("quorumlog_members_connected"));
        assertEquals("1.0", samples.get("quorumlog_peer_connected{peer=\"2\"}"));
        assertEquals("0.0", samples.get("quorumlog_peer_connected{peer=\"3\"}"));
        assertEquals("102.0", samples.get("quorumlog_peer_match_index{peer=\"2\"}"));
        assertEquals("0.012", samples.get("quorumlog_peer_last_contact_seconds{peer=\"2\"}"));
        assertEquals("2", samples.get("quorumlog_peer_acknowledge_duration_seconds_count{peer=\"2\"}"));
        assertEquals("1", samples.get("quorumlog_peer_acknowledge_duration_seconds_bucket{peer=\"3\",le=\"0.005\"}"));
        assertEquals("3.0", samples.get("quorumlog_errors_total{code=\"UNCERTAIN\"}"));
        assertEquals(
                "1.0", samples.get("quorumlog_node_info{durability=\"fsync\",node_id=\"1\",version=\"1 \\\"x\\\"\"}"));
        assertFalse(samples.keySet().stream().anyMatch(sample -> sample.contains("peer=\"1\"")));
    }

    @Test
    void sizesOfATableAreLeftOutWhileItLoads() {
        final Map<String, String> loaded = samples(text("leader", 3));
        final Map<String, String> loading = samples(text("follower", 3));

        assertEquals("1.0", loaded.get("quorumlog_table_ready"));
        assertEquals("12.0", loaded.get("quorumlog_streams"));
        assertEquals("1300.0", loaded.get("quorumlog_table_bytes"));
        assertEquals("15.0", loaded.get("quorumlog_stream_messages_added_total"));
        assertEquals("16.0", loaded.get("quorumlog_clients_blocked"));
        assertEquals("0.0", loading.get("quorumlog_table_ready"));
        assertEquals("14000.0", loading.get("quorumlog_table_limit_bytes"));
        assertFalse(loading.containsKey("quorumlog_streams") || loading.containsKey("quorumlog_table_bytes"));
    }

    @Test
    void whatOnlyALeaderKnowsIsLeftOutElsewhere() {
        final Map<String, String> samples = samples(text("follower", 3));

        assertEquals("1.0", samples.get("quorumlog_peer_connected{peer=\"2\"}"));
        assertFalse(samples.containsKey("quorumlog_peer_match_index{peer=\"2\"}"));
        assertFalse(samples.containsKey("quorumlog_peer_last_contact_seconds{peer=\"2\"}"));
    }

    @Test
    void nodeWhoseLoopDoesNotAnswerTellsTheRest() {
        final Map<String, String> samples = samples(new String(
                MetricsText.of(new NodeFigures(
                        1,
                        "1",
                        "fsync",
                        null,
                        12_500_000_000L,
                        new FlushFigures(times(1), 9),
                        ProcessFigures.UNKNOWN,
                        0,
                        ProcessFigures.UNKNOWN,
                        ProcessFigures.UNKNOWN,
                        PROCESS)),
                StandardCharsets.UTF_8));

        assertEquals("12.5", samples.get("quorumlog_loop_stalled_seconds"));
        assertEquals("9.0", samples.get("quorumlog_flushed_bytes_total"));
        assertEquals("1.5", samples.get("process_cpu_seconds_total"));
        assertEquals("0.012", samples.get("jvm_gc_collection_seconds_sum{gc=\"Copy\"}"));
        assertFalse(samples.containsKey("quorumlog_term"));
        assertFalse(samples.containsKey("quorumlog_disk_free_bytes"));
    }

    @Test
    void referenceExplainsExactlyTheMetricsThatALeaderCanHave() throws IOException {
        final Path page = Path.of(System.getProperty("quorumlog.root"), "docs/reference/metrics.md");

        assertEquals(
                matches("`((?:quorumlog|process|jvm)_\\w+)[{`]", Files.readString(page)),
                matches("(?m)^# HELP (\\w+) [A-Z1].*\\.$", text("leader", 3, 0, groupsWithLongestNames())));
    }

    private static Set<String> matches(final String pattern, final String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    @Test
    void groupsHaveTotalsAndSeriesOfTheirOwn() {
        final GroupLags groups = new GroupLags(
                70,
                900,
                80,
                GroupLags.Trouble.NONE,
                List.of(new GroupLags.Group("a\"} 1", "\\xff", 9, 8, 0, 0, 0, 0, 0, true)),
                new GroupLags.Waiting(
                        12,
                        1,
                        List.of(
                                new GroupLags.WaitingGroup("s", "g", 7, "5-0", 6, true),
                                new GroupLags.WaitingGroup("s", "h", 5, "", 0, false)),
                        new GroupLags.Pauses(2, List.of(new GroupLags.PausedGroup("s", "p", 7500)))));
        final Map<String, String> samples = samples(text("leader", 3, 0, groups));

        assertEquals("70.0", samples.get("quorumlog_groups"));
        assertEquals("5.0", samples.get("quorumlog_group_waiting_messages{group=\"h\",stream=\"s\"}"));
        assertEquals(
                "6.0",
                samples.get("quorumlog_group_key_waiting_messages{group=\"g\",message_id=\"5-0\",stream=\"s\"}"));
        assertEquals("2.0", samples.get("quorumlog_stream_overdue_seconds{stream=\"later\"}"));
        assertEquals("900.0", samples.get("quorumlog_groups_lag_messages"));
        assertEquals("80.0", samples.get("quorumlog_groups_pending_messages"));
        final String labels = "{group=\"\\\\xff\",stream=\"a\\\"} 1\"}";
        assertEquals("1.0", samples.get("quorumlog_group_deferred" + labels));
        assertEquals("1.0", samples.get("quorumlog_group_held_up{group=\"g\",stream=\"s\"}"));
        assertFalse(samples.containsKey("quorumlog_group_held_up{group=\"h\",stream=\"s\"}"));
        assertEquals("9.0", samples.get("quorumlog_group_lag_messages" + labels));
        assertEquals("8.0", samples.get("quorumlog_group_pending_messages" + labels));
        assertEquals("0.0", samples(text("leader", 3)).get("quorumlog_groups"));
        assertFalse(text("leader", 3).contains("\nquorumlog_group_"));
        assertFalse(text("follower", 3).contains("quorumlog_group"));
    }

    @Test
    void everyListedGroupHasAllItsSeriesHoweverLongItsNamesAre() {
        final String text = text("leader", MembersEntry.MAX_MEMBERS, 0, groupsWithLongestNames());

        final Map<String, Long> series = samples(text).keySet().stream()
                .filter(sample -> sample.startsWith("quorumlog_group_"))
                .collect(Collectors.groupingBy(sample -> sample.split("\\{")[0], Collectors.counting()));
        assertEquals(12, series.size());
        series.forEach((name, count) -> assertEquals(
                name.matches(".*(waiting|held_up|paused).*") ? GroupLags.MAX_WAITING_LISTED : GroupLags.MAX_LISTED,
                count,
                name));
        assertTrue(text.length() < RequestLimits.SMALL.readBytes() / 2, text.length() + " bytes");
    }

    /** The names differ only in one byte of invalid UTF-8, which decoding would turn into the same character. */
    private static GroupLags groupsWithLongestNames() {
        final List<GroupLags.Group> groups = IntStream.range(0, GroupLags.MAX_LISTED)
                .mapToObj(i -> new GroupLags.Group(
                        longestName(i), longestName(0), Long.MAX_VALUE, 1, 1, Long.MAX_VALUE, 1, 1, 1, true))
                .toList();
        final List<GroupLags.Group> few = groups.subList(0, GroupLags.MAX_WAITING_LISTED);
        final List<GroupLags.WaitingGroup> waiting = few.stream()
                .map(group -> new GroupLags.WaitingGroup(group.stream(), group.name(), 7, "5-0", 6, true))
                .toList();
        final List<GroupLags.PausedGroup> paused = few.stream()
                .map(group -> new GroupLags.PausedGroup(group.stream(), group.name(), 7500))
                .toList();
        return new GroupLags(
                99,
                1,
                1,
                GroupLags.Trouble.NONE,
                groups,
                new GroupLags.Waiting(1, 1, waiting, new GroupLags.Pauses(1, paused)));
    }

    private static String longestName(final int number) {
        final byte[] name = new byte[256];
        Arrays.fill(name, (byte) 0xff);
        name[0] = (byte) (0x80 + number);
        return GroupLags.text(name, name.length);
    }

    @Test
    void learnersAreNotCountedAsVoters() {
        final Map<String, String> leader = samples(text("leader", 3, 2));

        assertEquals("3.0", leader.get("quorumlog_members"));
        assertEquals("2.0", leader.get("quorumlog_voters"));
        assertEquals("1.0", leader.get("quorumlog_voters_connected"));
        assertEquals("0.0", leader.get("quorumlog_learner"));
        assertEquals("77.0", leader.get("quorumlog_membership_index"));
        assertEquals("1.0", leader.get("quorumlog_peer_learner{peer=\"2\"}"));
        assertEquals("0.0", leader.get("quorumlog_peer_learner{peer=\"3\"}"));
        assertEquals("1.0", samples(text("follower", 3, 1)).get("quorumlog_learner"));
    }

    private static String text(final String role, final int members) {
        return text(role, members, 0);
    }

    private static String text(final String role, final int members, final int learner) {
        return text(role, members, learner, role.equals("leader") ? GroupLags.NONE : null);
    }

    private static String text(final String role, final int members, final int learner, final GroupLags groups) {
        final List<NodeStatus.Member> all = IntStream.rangeClosed(1, members)
                .mapToObj(id -> new NodeStatus.Member(
                        id,
                        "p" + id,
                        "c" + id,
                        id == learner ? NodeStatus.Member.LEARNER : "",
                        id < 3,
                        role.equals("leader") ? 100 + id : NodeStatus.UNKNOWN,
                        role.equals("leader") ? 12 : NodeStatus.NEVER,
                        2,
                        2,
                        false,
                        0,
                        ""))
                .toList();
        final NodeStatus status = new NodeStatus(
                "1",
                1,
                role,
                7,
                1,
                1,
                "c1",
                0,
                5,
                "fsync",
                300,
                "",
                new NodeStatus.ClusterLevel(2, 1, 2, 2),
                51,
                41,
                110,
                109,
                108,
                107,
                1,
                new NodeStatus.Retained(
                        5_000_000, 0, 9, new NodeStatus.Limits(6_000_000, 0, 8), true, 1, 77_000_000, "member 3"),
                role.equals("leader")
                        ? new NodeStatus.Table(12, 1300, 14_000)
                        : new NodeStatus.Table(NodeStatus.UNKNOWN, NodeStatus.UNKNOWN, 14_000),
                new NodeStatus.Space(
                        "auto", 1000, 234, "", 5000, new NodeStatus.Gathering("paused", "a reason", 32, 6000)),
                2,
                3,
                4,
                5,
                6,
                77,
                all,
                NodeStatus.UsersFile.NONE,
                false,
                "");
        final long[] errors = new long[ErrorCounts.CODES.size()];
        errors[ErrorCounts.CODES.indexOf("UNCERTAIN")] = 3;
        final Histogram.Copy[] acknowledgements =
                IntStream.range(0, members).mapToObj(MetricsTextTest::times).toArray(Histogram.Copy[]::new);
        final ReplicaFigures replica = new ReplicaFigures(
                status,
                true,
                new long[TrimCause.values().length],
                2,
                errors,
                15,
                16,
                17,
                groups,
                groups == null ? null : new ScheduleFigures(3, 400, 1, 2500, "later"),
                new JobFigures(2, 128, 4096, OptionalDouble.of(1 / 3.0), Map.of(JobFigures.Drop.RESULT, 1L)),
                new FailureFigures(8 << 20, 5, 6),
                times(4),
                acknowledgements);
        return new String(
                MetricsText.of(new NodeFigures(
                        1,
                        "1 \"x\"",
                        "fsync",
                        new Figures(replica, times(5), 0),
                        0,
                        new FlushFigures(times(6), 1),
                        1,
                        0,
                        1_800_000_000_000L,
                        1_799_000_000_000L,
                        PROCESS)),
                StandardCharsets.UTF_8);
    }

    /** Some times, the first of them 3 ms. */
    private static Histogram.Copy times(final int more) {
        final Histogram histogram = new Histogram();
        histogram.record(3_000_000, 1);
        histogram.record(7_000_000_000L, more);
        return histogram.copy();
    }

    /**
     * All samples by their name and labels. Holds the text to what Prometheus' own checker does not see: each metric is
     * there once, each sample too, buckets never fall, and the last one is the count.
     */
    static Map<String, String> samples(final String text) {
        final Map<String, String> samples = new HashMap<>();
        final Set<String> metrics = new HashSet<>();
        String metric = "";
        String bucketsOf = "";
        long below = 0;
        for (final String line : text.split("\n")) {
            if (line.startsWith("# HELP ")) {
                metric = line.split(" ")[2];
                assertTrue(metrics.add(metric), () -> "twice: " + line);
                continue;
            }
            if (line.startsWith("# TYPE ")) {
                assertEquals(metric, line.split(" ")[2]);
                continue;
            }
            final int end = line.lastIndexOf(' ');
            final String sample = line.substring(0, end);
            assertTrue(sample.startsWith(metric), () -> "not of its metric: " + line);
            assertEquals(null, samples.put(sample, line.substring(end + 1)), () -> "twice: " + line);
            if (sample.contains("_bucket{")) {
                final String histogram = sample.replaceAll("le=\".*", "");
                final long count = Long.parseLong(line.substring(end + 1));
                assertTrue(!histogram.equals(bucketsOf) || count >= below, () -> "falls: " + line);
                bucketsOf = histogram;
                below = count;
            } else if (sample.startsWith(metric + "_count") && !bucketsOf.isEmpty() && bucketsOf.startsWith(metric)) {
                assertEquals(Long.toString(below), line.substring(end + 1), () -> "not that of all buckets: " + line);
            }
        }
        return samples;
    }
}
