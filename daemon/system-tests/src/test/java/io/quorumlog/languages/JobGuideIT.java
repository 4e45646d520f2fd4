package io.quorumlog.languages;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.Level;
import io.quorumlog.process.ProcessCluster;
import io.quorumlog.process.RespClient;
import io.quorumlog.process.Version;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Runs each language's lines of {@code docs/develop/jobs.md} as one program, the application that the page links to, and the commands of
 * {@code docs/operate/queues.md}.
 */
@NullMarked
@Tag("slow")
class JobGuideIT {
    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(1);

    @BeforeEach
    void startCluster() {
        cluster.startAll();
        cluster.awaitLevel(Level.NEWEST);
    }

    @ParameterizedTest
    @EnumSource(names = {"JAVA", "PYTHON", "JAVASCRIPT"})
    void everyTaskHasItsEffect(final JobApplication language) throws IOException {
        final JobApplication.Built guide = language.buildLines(cluster.directory(), program(language));
        try (RunningProgram program = guide.start(Map.of("QUORUMLOG_SERVERS", cluster.servers()))) {
            program.awaitLines("mails", lines -> lines.containsAll(List.of("to ada", "to bob", "to started")));
            call("XGROUP POLICY invoices workers REDELIVER 30000 MAXDELIVER 1 DEADLETTER invoices:dead");
            call("XADD invoices * without recipient");
            program.awaitLines("a dead job", lines -> lines.stream().anyMatch(line -> line.matches("to .*'to'")));
            List.of(
                            "receipts * to buyer",
                            "resets * to reset",
                            "newsletter * to news",
                            "payments * account payer",
                            "api * url 429",
                            "api * url 503",
                            "api * url 404")
                    .forEach(job -> call("XADD " + job));
            program.awaitLines(
                    "further jobs",
                    lines -> lines.containsAll(List.of("to reset", "to news", "to payer", "to buyer"))
                            && call("XRANGE api:dead - +").contains("not found"));
            Files.createFile(guide.directory().resolve("stop"));
            assertTrue(
                    program.awaitEnd().contains("to ended"),
                    () -> program.lines().toString());
        }
        assertReply(", 0, delayed,.*, 1, delayed,", "XINFO PENDING api workers - 9");
        assertReply("rate, 10, rate-ms, 1000", "XINFO WAITING api workers FULL");
        assertReply("orderby, account", "XINFO CONFIG payments workers");
        assertReply("digest", "XRANGE mail:scheduled - +");
        assertEquals("1", call("XLEN mail:scheduled"));
        assertEquals("0", call("XLEN reminders:scheduled"));
        assertReply("booking-17, job-state, canceled", "XRANGE reminders:outcomes - +");
    }

    @ParameterizedTest
    @EnumSource(names = {"JAVA", "PYTHON", "JAVASCRIPT"})
    void applicationSendsDelaysAndFailsJobs(final JobApplication language) throws IOException {
        call("XGROUP CREATE orders billing 0 MKSTREAM");
        call("XGROUP POLICY orders billing REDELIVER 300000 MAXDELIVER 1 DEADLETTER orders:dead");
        call("XCFGSET orders:scheduled SCHEDULE job-at orders REPLACEBY job-key");
        final JobApplication.Built billing = language.build(cluster.directory(), source -> source);
        final Map<String, String> environment = Map.of("QUORUMLOG_SERVERS", cluster.servers());
        try (RunningProgram now = billing.start(environment, "send", "order-1", "1");
                RunningProgram later = billing.start(environment, "send", "order-2", "101", "100");
                RunningProgram worker = billing.start(environment, "work")) {
            final String processed = now.awaitEnd().get(0).replace("sent", "processed") + " 1";
            later.awaitEnd();
            worker.awaitLines(
                    "both jobs",
                    lines -> lines.contains(processed)
                            && call("XRANGE orders:dead - +").matches(".*job-at.*out of stock.*"));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"JAVA", "PYTHON", "JAVASCRIPT"})
    void trackedJobIsAwaitedAndAnotherIsCanceled(final JobApplication language) throws IOException {
        final String lines = trackedProgram(language, "## Wait for a batch") + "deliver(url);\njobs.close();";
        final JobApplication.Built guide = language.buildLines(cluster.directory(), lines);
        try (RunningProgram program = guide.start(Map.of("QUORUMLOG_SERVERS", cluster.servers()))) {
            assertEquals(List.of("to 18", "to /exports/17.csv"), program.awaitEnd());
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"JAVA", "PYTHON", "JAVASCRIPT"})
    void batchFinishesOnlyOnceAllItsPartsAreDone(final JobApplication language) throws IOException {
        final String lines = trackedProgram(language, "## How many jobs fit") + pause(language) + "jobs.close();";
        final JobApplication.Built guide = language.buildLines(cluster.directory(), lines);
        try (RunningProgram program = guide.start(Map.of("QUORUMLOG_SERVERS", cluster.servers()))) {
            program.awaitLines("the page's batch", all -> all.contains("to march"));

            call("XJOBADD exports late-1 AT +1h FIELDS user 1");
            call("XJOBADD exports late-2 FIELDS user 2");
            awaitReply("late-2, job-state, done", "XRANGE exports:outcomes - +");
            call("XADD batches * batch late size 2");
            awaitReply(", 0, delayed,", "XINFO PENDING batches workers - 9");
            assertFalse(program.lines().contains("to late"));
            call("XJOBRETRY exports key:late-1");
            program.awaitLines("the late batch", all -> all.contains("to late"));

            call("XGROUP POLICY exports workers REDELIVER 30000 MAXDELIVER 1 DEADLETTER exports:dead");
            call("XJOBADD exports dead-1 FIELDS without user");
            call("XJOBADD exports canceled-1 AT +1h FIELDS user 1");
            call("XJOBCANCEL exports key:canceled-1");
            for (final String state : List.of("dead", "canceled", "unknown")) {
                call("XADD batches * batch " + state + " size 1");
                awaitReply("(?i)" + state + "-1 is " + state, "XRANGE batches:dead - +");
            }
            Files.createFile(guide.directory().resolve("stop"));
            assertEquals(
                    List.of("to 18", "to march", "to late"),
                    program.awaitEnd().stream()
                            .filter(line -> line.startsWith("to "))
                            .toList());
        }
    }

    /** Only Python's workers do not keep their process alive by themselves. */
    @Test
    void firstExampleKeepsRunningAsAScript() throws IOException {
        final JobApplication language = JobApplication.PYTHON;
        final String lines = preamble(language) + blocks(language, page().split("## Delay a job", -1)[0]);
        final JobApplication.Built script = language.buildLines(cluster.directory(), lines);
        try (RunningProgram program = script.start(Map.of("QUORUMLOG_SERVERS", cluster.servers()))) {
            program.awaitLines("first mail", all -> all.contains("to ada"));
            call("XADD mail * to bob");
            program.awaitLines("later mail", all -> all.contains("to bob"));
        }
    }

    @Test
    void aFloodPutsNineJobsAheadOfAnotherTenantUntilTheCountsAreCleared() throws IOException {
        final JobApplication language = JobApplication.PYTHON;
        final String page = Files.readString(Version.ROOT.resolve("docs/develop/job-applications.md"));
        final String recipe = blocks(language, page.substring(page.indexOf("## Share workers among many tenants")));
        final String lines = preamble(language) + "jobs = Jobs()\n" + recipe + """
                for _ in range(2):
                    for _ in range(120):
                        imports.send("flood", {"n": 1})
                    imports.send("quiet", {"n": 1})
                    print([queue.counts().ready for queue in imports.queues])
                    imports.cleared_at -= 601
                """;
        final JobApplication.Built script = language.buildLines(cluster.directory(), lines);
        try (RunningProgram program = script.start(Map.of("QUORUMLOG_SERVERS", cluster.servers()))) {
            assertEquals(List.of("[10, 90, 21, 0, 0]", "[20, 180, 42, 0, 0]"), program.awaitEnd());
        }
    }

    /** The page's first command creates the queue. Three of its jobs then fail: Ada's waits for a retry, and two are dead. */
    @Test
    void operatorsCommandsHaveTheirEffect() throws IOException {
        final List<String> commands = Files.readString(Version.ROOT.resolve("docs/operate/queues.md"))
                .lines()
                .filter(line -> line.startsWith("scripts/client "))
                .toList();
        type(commands.get(0));
        // The IDs are generated, as a library's are. A dead job with a counter needs its original, which a low disk
        // removes.
        final String ada = call("XADD mail * to ada");
        final String bob = call("XADD mail * to bob");
        final String eve = call("XADD mail * to eve");
        call("XREADGROUP GROUP workers alice STREAMS mail >");
        call("XNACK mail workers FAIL IDS 1 " + ada + " DELAY 3600000 REASON timeout");
        call("XNACK mail workers FATAL IDS 1 " + eve + " REASON unknown");
        try (RespClient client = cluster.client(1)) {
            client.call("XNACK", "mail", "workers", "FATAL", "IDS", "1", bob, "REASON", "mailbox is full");
        }

        final String output = commands.stream()
                .skip(1)
                .map(line -> type(line.replace("--id 1-0", "--id " + ada)))
                .collect(Collectors.joining("\n"));

        assertTrue(output.contains("mail\tworkers\t0\t0\t1\t0\t2\tactive"), output);
        assertTrue(
                Pattern.compile("(?m)^retrying\t" + ada + "\t.*\ttimeout\t")
                        .matcher(output)
                        .find(),
                output);
        assertTrue(
                Pattern.compile("\t1\tfailed\t.*\talice\ttimeout")
                        .matcher(output)
                        .find(),
                output);
        assertEquals("0", call("XLEN mail:dead"));
        assertReply("maxdeliver, 8", "XINFO CONFIG mail workers");
        assertReply("keeplast, 1000", "XINFO CONFIG mail:dead");
        final String delivered = call("XREADGROUP GROUP workers alice STREAMS mail >");
        assertTrue(delivered.contains("ada") && delivered.contains("bob") && !delivered.contains("eve"), delivered);
    }

    /** Runs a line of the CLI, confirms its change, and returns its output. */
    private String type(final String line) {
        final String command = Version.ROOT.toAbsolutePath() + "/"
                + line.replaceFirst("queue (retry|requeue|delete) mail", "$0 --yes");
        try (RunningProgram shell = RunningProgram.start(
                cluster.directory(), Map.of("QUORUMLOG_SERVERS", cluster.servers()), "sh", "-c", command)) {
            final String output = String.join("\n", shell.awaitEnd());
            assertEquals(0, shell.exitStatus(), line + "\n" + output);
            return output;
        }
    }

    private static String page() throws IOException {
        return Files.readString(Version.ROOT.resolve("docs/develop/jobs.md"));
    }

    /** Returns the imports, and the functions that the page leaves to its reader. */
    private static String preamble(final JobApplication language) throws IOException {
        final String page = page();
        return switch (language) {
            case PYTHON ->
                find("`(from quorumlog .*)`", page)
                        + "\nimport os, time\npost = int\ndef deliver(to): os.write(1, f'to {to}\\n'.encode())\n"
                        + "def mark_failed(id, reason): deliver(reason)\n";
            case JAVASCRIPT ->
                find("`(import \\{.*)`", page) + "import assert from 'node:assert'; import fs from 'node:fs';"
                        + "const post = Number, deliver = to => console.log('to', to);"
                        + "const markFailed = (id, reason) => deliver(reason);";
            default -> "";
        };
    }

    /** Starts the first worker in the background, as the page says, and waits for a file before the shutdown. */
    private static String program(final JobApplication language) throws IOException {
        final String[] parts = page().replace(".run(send", ".start(send").split("## Shut down", -1);
        return preamble(language) + blocks(language, parts[0]) + "deliver(\"started\");\n" + pause(language)
                + blocks(language, parts[1]) + "deliver(\"ended\");";
    }

    /** Returns the guide's client, and the lines of the page on tracked jobs before a heading. */
    private static String trackedProgram(final JobApplication language, final String heading) throws IOException {
        final String connection = blocks(language, page()).lines().findFirst().orElseThrow();
        final String tasks = Files.readString(Version.ROOT.resolve("docs/develop/tracked-jobs.md"));
        return preamble(language) + connection + "\n" + blocks(language, tasks.substring(0, tasks.indexOf(heading)));
    }

    private static String pause(final JobApplication language) {
        return switch (language) {
            case PYTHON -> "while not os.path.exists('stop'): time.sleep(0.1)\n";
            case JAVASCRIPT -> "while (!fs.existsSync('stop')) await new Promise(wake => setTimeout(wake, 100));";
            default -> "while (!new java.io.File(\"stop\").exists()) Thread.sleep(100);";
        };
    }

    static String blocks(final JobApplication language, final String text) {
        return find("(?si)```" + language + "\n(.*?)```", text);
    }

    private static String find(final String regex, final String text) {
        return Pattern.compile(regex)
                .matcher(text)
                .results()
                .map(found -> found.group(1))
                .collect(Collectors.joining());
    }

    private void assertReply(final String regex, final String command) {
        final String reply = call(command);
        assertTrue(Pattern.compile(regex).matcher(reply).find(), reply);
    }

    private void awaitReply(final String regex, final String command) {
        ProcessCluster.untilTrue(
                regex + " in the reply to " + command,
                () -> Pattern.compile(regex).matcher(call(command)).find());
    }

    private String call(final String command) {
        try (RespClient client = cluster.client(1)) {
            return String.valueOf(client.call((Object[]) command.split(" ", -1)));
        }
    }
}
