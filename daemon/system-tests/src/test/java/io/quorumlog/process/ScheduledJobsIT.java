package io.quorumlog.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.Level;
import io.quorumlog.processes.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Keyed and recurring jobs in the CLI, in the console, and in copies of a cluster. */
@Tag("slow")
final class ScheduledJobsIT {
    private static final String RULE = "cron 0 9 29 2 * Europe/Berlin";
    private static final String LISTING = "XINFO SCHEDULED q:scheduled 9";

    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(1);

    @RegisterExtension
    final ProcessCluster spare = new ProcessCluster(1);

    @BeforeEach
    void start() throws IOException {
        cluster.startAll();
        cluster.awaitLevel(Level.NEWEST);
        run(
                        "queue create q --scheduled",
                        "xadd q:scheduled 1 job-key report job-at \"" + RULE + "\"",
                        "xadd q:scheduled earliest 2 job-key cart job-at \"2098-01-02 12:00:00+00\"",
                        "xadd q:scheduled nokey 3 job-at 2099-01-01T00:00Z")
                .expect(0, "XCFGSET q:scheduled SCHEDULE job-at q REPLACEBY job-key");
    }

    private ToolRun run(final String... lines) throws IOException {
        return ToolRun.client(cluster, String.join("\n", lines) + "\n");
    }

    private static String call(final ProcessCluster nodes, final String command) {
        try (RespClient client = nodes.client(1)) {
            return String.valueOf(client.call((Object[]) command.split(" ", -1)));
        }
    }

    private static void assertMatches(final String regex, final String text) {
        assertTrue(Pattern.compile(regex).matcher(text).find(), text);
    }

    @Test
    void cliListsFindsRunsAndCancels() throws IOException {
        run("queue create q --delay-stream later", "queue create q --scheduled")
                .expect(0, "has these settings already");
        IntStream.range(3, 153).forEach(id -> call(cluster, "XADD later " + id + " at +1d"));
        final ToolRun all = run("queue scheduled q", "queue list");
        all.expect(0, "-02-29T08:00:00Z\treport\t" + RULE + "\nq:scheduled\t2-0\t2098-01-02T12:00:00Z\tcart\t\n");
        all.expect(0, "q\tworkers\t0\t0\t0\t153\t");
        assertEquals(154, all.output().lines().count());
        run("queue scheduled q --key cart --json").expect(0, "\"key\":\"cart\",\"rule\":null");
        run("queue cancel q --id 3-0").expect(1, "several streams");
        ToolRun.client(cluster, "", "queue", "cancel", "q").expect(2, "name the job");

        final String series = call(cluster, "XINFO SCHEDULED q:scheduled KEY report");
        run("queue run q --key report", "queue run q --key cart", "queue cancel q:scheduled --id 3-0")
                .expect(0, "canceled");
        assertEquals(series, call(cluster, LISTING));
        assertMatches("report, job-at, \\d{13}].*cart", call(cluster, "XRANGE q - +"));
        run("queue cancel q --key report", "queue run q --key cart").expect(1, "no such scheduled job");
        assertEquals(List.of("[]", "2"), List.of(call(cluster, LISTING), call(cluster, "XLEN q")));
    }

    /** Returns once the rule has skipped a run. */
    private void addSkippingRule() {
        call(cluster, "XADD q:scheduled 4 job-key tick job-at every\t1s\tskip-if-waiting");
        ProcessCluster.untilTrue("a skipped run", () -> skipped(cluster) > 0);
    }

    private static long skipped(final ProcessCluster nodes) {
        final String listing = call(nodes, "XINFO SCHEDULED q:scheduled KEY tick FULL");
        return Long.parseLong(listing.replaceFirst(".* (\\d+)]]", "$1"));
    }

    @Test
    void skippedRunsAreListedAndOutlastARestore() throws IOException {
        addSkippingRule();
        final ToolRun listing = run("queue scheduled q", "queue scheduled q --json", "queue run q --key tick");
        listing.expect(0, "\ttick\tevery 1s skip-if-waiting\n");
        listing.expect(0, "'tick' has skipped its last ");
        listing.expect(0, "skip-if-waiting\",\"skipped\":");
        restore().expect(0, "");
        final long before = skipped(cluster);
        spare.startAll();
        spare.awaitLevel(Level.NEWEST);
        ProcessCluster.untilTrue("further skipped runs", () -> skipped(spare) > before);
        assertEquals("2", call(spare, "XLEN q"));
    }

    @Test
    void limitOnDeadLettersOutlastsARestoreAndAnExport() throws IOException {
        run("queue create q --keep-dead 7", "xcfgset q:scheduled schedule off").expect(0, "KEEPLAST 7");
        restore().expect(0, "");
        spare.startAll();
        spare.awaitLevel(Level.NEWEST);
        copy("export", "r:").expect(0, "");
        assertMatches("keeplast, 7", call(spare, "XINFO CONFIG q:dead"));
        assertMatches("keeplast, 7", call(spare, "XINFO CONFIG r:q:dead"));
    }

    @Test
    void refusedRunChangesNothing() throws IOException {
        call(cluster, "XADD q 18446744073709551615-18446744073709551615 f v");
        run("queue run q --key cart").expect(1, " ID");
        assertEquals("3", call(cluster, "XLEN q:scheduled"));
    }

    @Test
    void consoleListsFindsRunsAndCancels() throws Exception {
        final String port = Integer.toString(FreePorts.nextRun(1));
        final ProcessBuilder web =
                Version.TODAY.script("client", List.of("--servers", cluster.servers(), "web", "--port", port));
        try (ClientProcess process =
                new ClientProcess("web", web, cluster.directory().resolve("web.out"))) {
            final String key = process.awaitLine(1).replaceAll(".*#(\\w+).*", "$1");
            final Page page = new Page("http://127.0.0.1:" + port, key);
            assertMatches("\"keyField\"", page.send("GET", "/groups?"));
            assertMatches("\"dueMs\":\\d+,\"rule\":\"cron 0 9 .*\"key\".*2-0.*3-0", page.send("GET", "/scheduled?"));
            assertMatches("^200 (?!.*[13]-0).*2-0", page.send("GET", "/scheduled?text=cart&"));
            assertMatches("\"messages\":\\[]", page.send("GET", "/scheduled?text=other&"));
            final String series = call(cluster, "XINFO SCHEDULED q:scheduled KEY report");
            for (final String change :
                    List.of("/run-scheduled?id=1-0&", "/run-scheduled?id=2-0&", "/cancel-scheduled?id=3-0&")) {
                assertMatches("^200", page.send("POST", change));
            }
            assertMatches("^502 .*no longer scheduled", page.send("POST", "/run-scheduled?id=2-0&"));
            assertEquals(List.of(series, "2"), List.of(call(cluster, LISTING), call(cluster, "XLEN q")));
            assertMatches("^200", page.send("POST", "/cancel-scheduled?id=1-0&"));
            assertEquals("0", call(cluster, "XCANCEL q:scheduled report"));
            addSkippingRule();
            assertMatches("\"skipped\":[1-9]", page.send("GET", "/scheduled?"));
        }
    }

    /** Sends the requests of the console's page for q:scheduled. */
    private static final class Page {
        private final HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        private final String origin;
        private final String key;
        private final String token;

        Page(final String origin, final String key) throws Exception {
            this.origin = origin;
            this.key = key;
            try (Stream<String> events = http.send(request("/events").build(), HttpResponse.BodyHandlers.ofLines())
                    .body()) {
                token = events.filter(line -> line.contains("\"token\""))
                        .findFirst()
                        .orElseThrow()
                        .replaceFirst(".*\"token\":\"([^\"]+).*", "$1");
            }
        }

        private HttpRequest.Builder request(final String path) {
            return HttpRequest.newBuilder(URI.create(origin + path))
                    .header("X-Quorumlog-Key", key)
                    .timeout(ProcessCluster.PATIENCE);
        }

        String send(final String method, final String path) throws Exception {
            final HttpRequest request = request(
                            path + "stream=" + Base64.getEncoder().encodeToString("q:scheduled".getBytes(UTF_8)))
                    .headers("Origin", origin, "X-Quorumlog-Token", token)
                    .method(method, HttpRequest.BodyPublishers.noBody())
                    .build();
            final HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
            return response.statusCode() + " " + response.body();
        }
    }

    private ToolRun copy(final String command, final String prefix) throws IOException {
        return ToolRun.client(
                cluster,
                "",
                command,
                "redis://" + spare.clientAddress(1),
                "--prefix",
                prefix,
                "--state",
                cluster.directory().resolve(command + ".state").toString(),
                "--finish");
    }

    private static void assertKeepsKeysAndRules(final ProcessCluster nodes, final String stream, final String listing) {
        ProcessCluster.untilTrue(
                "the same times", () -> listing.equals(call(nodes, "XINFO SCHEDULED " + stream + " 9")));
        assertMatches("belongs to a recurring", call(nodes, "XADD " + stream + " * job-key report job-at 0"));
        assertEquals("1", call(nodes, "XCANCEL " + stream + " cart"));
    }

    @Test
    void liveExportCopiesReplaceByAsSuspended() throws IOException {
        final String listing = call(cluster, LISTING);
        spare.startAll();
        spare.awaitLevel(Level.NEWEST);
        copy("export", "r:").expect(1, "SCHEDULE OFF");
        call(cluster, "XCFGSET q:scheduled SCHEDULE OFF");
        copy("export", "r:").expect(0, "");
        assertMatches("\\d, replaceby, job-key", call(spare, "XINFO CONFIG r:q:scheduled"));
        call(spare, "XCFGSET r:q:scheduled SCHEDULE job-at r:q");
        assertKeepsKeysAndRules(spare, "r:q:scheduled", listing);
    }

    private ToolRun restore(final String... flags) throws IOException {
        final String backup = cluster.directory().resolve("backup").toString();
        ToolRun.client(cluster, "", "backup", backup).expect(0, "000001-");
        final List<String> arguments =
                new ArrayList<>(spare.setting("join", true).arguments(1));
        arguments.addAll(List.of("--restore", backup));
        arguments.addAll(List.of(flags));
        return ToolRun.run(spare, Version.TODAY.script("node", arguments), "");
    }

    @Test
    void restoreKeepsAMissedRunAndImportStartsFromNow() throws IOException {
        final String listing = call(cluster, LISTING);
        call(cluster, "XCFGSET timer SCHEDULE at ticks REPLACEBY k");
        call(cluster, "XADD timer 1 k tick at every\t1s");
        spare.setting("read-only", true);
        restore().expect(0, "those that are due move");
        spare.startAll();
        spare.awaitLevel(Level.NEWEST);
        final String missed = call(spare, "XINFO SCHEDULED timer KEY tick").replaceFirst(".* (\\d+)]]", "at, $1");
        ProcessCluster.untilTrue(
                "that time", () -> call(cluster, "XRANGE ticks - +").contains(missed));
        copy("import", "r:").expect(0, "");
        assertKeepsKeysAndRules(cluster, "r:q:scheduled", listing);
        spare.killAll();
        spare.setting("read-only", false).startAll();
        ProcessCluster.untilTrue(
                "the missed run", () -> call(spare, "XRANGE ticks - +").contains(missed));
        assertKeepsKeysAndRules(spare, "q:scheduled", listing);
        assertFalse(call(cluster, "XRANGE r:ticks - +").contains(missed));
    }

    @Test
    void restoreWithoutExpirySuspendsTheKeys() throws IOException {
        restore("--no-expiry").expect(0, "stay until you set SCHEDULE again");
        ToolRun.offline(spare, 1, "--verify").expect(0, "all consistent");
        spare.startAll();
        spare.awaitLevel(Level.NEWEST);
        assertEquals("[]", call(spare, LISTING));
        call(spare, "XCFGSET q:scheduled SCHEDULE job-at q");
        assertKeepsKeysAndRules(spare, "q:scheduled", call(cluster, LISTING));
    }
}
