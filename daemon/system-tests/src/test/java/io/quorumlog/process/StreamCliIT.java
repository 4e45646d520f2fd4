package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;

import io.quorumlog.codec.record.Level;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The CLI's stream commands on a real cluster. */
@Tag("slow")
final class StreamCliIT {
    private static final int MANY = 150; // several pages

    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(3);

    private ClientProcess cli(final String name, final String... arguments) {
        final List<String> all = new ArrayList<>(
                List.of("--servers", cluster.servers(), "--timeout", "" + ProcessCluster.PATIENCE.toSeconds()));
        all.addAll(List.of(arguments));
        return new ClientProcess(
                name, Version.TODAY.script("client", all), cluster.directory().resolve(name));
    }

    @Test
    void streamsAreWrittenReadAndFollowedThroughAFailover() {
        cluster.startAll();
        cluster.awaitLevel(Level.OLDEST);
        try (ClientProcess shell = cli("shell", "--escaped");
                ClientProcess tail = cli("tail", "xtail", "a", "0");
                ClientProcess all = cli("all", "tail", "0", "all", "--raw")) {
            final List<String> expected = new ArrayList<>();
            final List<String> messages = new ArrayList<>();
            final List<String> values = new ArrayList<>();
            for (int i = 1; i <= MANY; i++) {
                if (i == MANY / 2) {
                    shell.awaitLine(i - 1);
                    tail.awaitLine(i - 1);
                    all.awaitLine(i - 1);
                    cluster.kill(cluster.awaitLeader());
                    cluster.awaitLeader();
                }
                shell.type("xadd a " + i + " n -- value " + i);
                expected.add(i + "-0");
                messages.add(i + "-0\tn\tvalue " + i);
                values.add("value " + i);
            }
            final List<List<String>> dialog = List.of(
                    List.of("xadd b\\xff iflast 0 7 k \\x00 k \\t", "7-0"),
                    List.of("streams", "a\t150\t150-0", "b\\xff\t1\t7-0"),
                    List.of("streams a* --json", "{\"stream\":\"a\",\"length\":150,\"last_id\":\"150-0\"}"),
                    List.of("xrange b\\xff", "7-0\tk\t\\x00\tk\t\\t"),
                    List.of(
                            "xrange b\\xff --json",
                            "{\"id\":\"7-0\",\"fields_base64\":[\"aw==\",\"AA==\",\"aw==\",\"CQ==\"]}"),
                    List.of("xrange a (4 9 count 1 --json", "{\"id\":\"5-0\",\"fields\":{\"n\":\"value 5\"}}"),
                    List.of("xrange a --last 2 --raw", "value 149", "value 150"),
                    List.of("xrevrange a count 2 --raw", "value 150", "value 149"),
                    List.of("xtail a --last 1 --raw", "value 150"),
                    List.of("xtail a 149 --raw", "value 150"),
                    List.of("read --last 2 count 1 all --raw", "value 150"),
                    List.of("xrange missing"),
                    List.of("xlen a", "150"),
                    List.of("xgroup create a g\\xff 100", "OK"),
                    List.of("xgroup createconsumer a g\\xff c", "1"),
                    List.of("groups", "a\tg\\xff\t1\t0\t50\t100-0\t\t\t\t"),
                    List.of("groups b\\xff"));
            for (final List<String> step : dialog) {
                shell.type(step.get(0));
                expected.addAll(step.subList(1, step.size()));
            }
            shell.type("xrange a");
            expected.addAll(messages);
            shell.end();

            assertEquals(expected, shell.lines());
            tail.awaitLine(MANY);
            assertEquals(messages, tail.lines());
            values.add("\0\t\t");
            all.awaitLine(MANY + 1);
            assertEquals(values, all.lines());
        }
        try (ClientProcess shell = cli("pending", "--escaped")) {
            shell.type("xreadgroup group g\\xff c count 2 streams a >");
            shell.type("groups a");
            shell.type("consumers a g\\xff");
            shell.end();

            assertLinesMatch(
                    List.of("a\t101-0.*", "a\tg\\\\xff\t1\t2\t48\t102-0\t101-0\tc\t\\d+\t1", "c\t2\t\\d+"),
                    shell.lines());
        }
    }

    @Test
    void stuckMessagesAreListedRequeuedAndReplayed() {
        cluster.startAll();
        cluster.awaitLevel(Level.OLDEST);
        final List<List<String>> dialog = List.of(
                List.of(
                        "multi\nxadd s 1000000001000 job \"a b\"\nappend x\nxadd s 1000000005000 job c\nxgroup create s g 0\nexec",
                        "1000000001000-0",
                        "\\d+",
                        "1000000005000-0",
                        "OK"),
                List.of("xgroup create s other $", "OK"),
                List.of("xgroup policy s g redeliver 600000 maxdeliver 3 deadletter dead", "OK"),
                List.of("xreadgroup group g c streams s >", "s\t1000000001000-0.*"),
                List.of("pending s g", "1000000001000-0\tc\t\\d+\t1\tjob\ta b", "1000000005000-0\tc\t\\d+\t1\tjob\tc"),
                List.of("pending s g count 1 --json", ".*\"deliveries\":1,\"fields\":\\{\"job\":\"a b\"}}"),
                List.of("xnack s g fatal ids 1 1000000005000\nrequeue dead", "1", ".*\t1000000005000-0"),
                // Without the original, a copy is added, which the other group gets too.
                List.of(
                        "xnack s g fatal ids 1 1000000001000\nxdel s 1000000001000\nrequeue dead --all-groups\nxlen dead",
                        "1",
                        "1",
                        ".*\t\\d{13}-0",
                        "0"),
                List.of("xreadgroup group g c streams s >", "s\t1000000005000-0\tjob\tc\t\\d+-0\tjob\ta b"),
                List.of("xreadgroup group other c streams s >", "s\t\\d+-0\tjob\ta b"),
                List.of("seek s other 2001-09-09T01:46:45Z", "1000000004999-18446744073709551615"),
                List.of("xreadgroup group other c count 1 streams s >", "s\t1000000005000-0\tjob\tc"),
                List.of("seek s other 2999-01-01T00:00:00Z", "\\d{13}-0"));
        try (ClientProcess shell = cli("shell")) {
            dialog.forEach(step -> shell.type(step.get(0)));
            shell.end();
            assertLinesMatch(
                    dialog.stream().flatMap(step -> step.stream().skip(1)).toList(), shell.lines());
        }
    }

    @Test
    void requeueRepairsOneGroupWithoutAffectingAnother() throws IOException {
        cluster.startAll();
        cluster.awaitLevel(Level.OLDEST);
        try (RespClient client = cluster.client(1)) {
            final Object[] readMail = {"XREADGROUP", "GROUP", "mail", "c", "STREAMS", "s", ">"};
            client.call("XADD", "s", "*", "f", "old");
            final Object id = client.call("XADD", "s", "MAXLEN", 1, "*", "f", "order");
            client.call("XGROUP", "CREATE", "s", "billing", "$");
            client.call("XGROUP", "CREATE", "s", "mail", 0);
            final Object delivery = client.call(readMail);
            for (final String redeliver : List.of("", " REDELIVER 600000")) {
                client.call((Object[]) ("XGROUP POLICY s mail MAXDELIVER 3 DEADLETTER dead" + redeliver).split(" "));
                client.call("XNACK", "s", "mail", "FATAL", "IDS", 1, id);
                ToolRun.client(cluster, "", "requeue", "dead").expect(0, "");
                assertEquals(List.of(1L, 0L), List.of(client.call("XLEN", "s"), client.call("XLEN", "dead")));
                assertEquals(delivery, client.call(readMail));
            }

            client.call("XNACK", "s", "mail", "FATAL", "IDS", 1, id);
            client.call("XTRIM", "s", "MAXLEN", 0);
            ToolRun.client(cluster, "", "requeue", "dead").expect(1, "All 2 groups of the stream would get that");
            assertEquals(List.of(0L, 1L), List.of(client.call("XLEN", "s"), client.call("XLEN", "dead")));
            ToolRun.client(cluster, "", "requeue", "--all-groups", "dead").expect(0, "");
            assertEquals(List.of(1L, 0L), List.of(client.call("XLEN", "s"), client.call("XLEN", "dead")));
        }
    }
}
