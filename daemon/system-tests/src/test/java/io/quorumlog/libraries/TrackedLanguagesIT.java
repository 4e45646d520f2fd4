package io.quorumlog.libraries;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.codec.record.Level;
import io.quorumlog.process.ProcessCluster;
import io.quorumlog.process.SharedCluster;
import io.quorumlog.process.Version;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Programs in all languages use tracked jobs together, so that each failover serves all of them. */
@Tag("slow")
final class TrackedLanguagesIT extends Scenarios {
    private static final Path CLIENT = Version.ROOT.toAbsolutePath().resolve("client");
    private static final int SMALL_ENTRY_BYTES = 4096;

    @RegisterExtension
    static final SharedCluster THREE = new SharedCluster(3, TrackedLanguagesIT::start);

    @RegisterExtension
    static final SharedCluster SMALL =
            new SharedCluster(1, cluster -> start(cluster.setting("max-entry-bytes", SMALL_ENTRY_BYTES)));

    private final Map<Language, Driver> apps = new EnumMap<>(Language.class);
    private SharedCluster used = THREE;

    private static void start(final ProcessCluster cluster) {
        cluster.startAll();
        cluster.awaitLevel(Level.NEWEST);
    }

    @Override
    ProcessCluster cluster() {
        return used.get();
    }

    private void declareInAll(final String options) {
        Language.selected()
                .forEach(language ->
                        apps.put(language, launch(language, cluster().servers())));
        callAll("declare", queue, "timeout=" + HOUR, options);
    }

    /** The programs make the call concurrently. */
    private void callAll(final Object... words) {
        apps.values().forEach(app -> app.begin(words));
        apps.values().forEach(app -> app.reply("ok"));
    }

    private void assertWaitsEnd(final Object key, final String expected) {
        apps.forEach((language, app) -> assertEquals(expected, app.await("waited " + key), language.name()));
    }

    /** Java's interpreter runs in its own module. */
    @ParameterizedTest
    @CsvSource({"PYTHON, python/tests/tracked_cases.py", "JAVASCRIPT, javascript/test-support/tracked-cases.js"})
    void theClusterPassesTheCasesOfTheTestClients(final Language language, final String file) throws IOException {
        final String program = CLIENT.resolve(file).toString();
        final ProcessBuilder builder =
                language == Language.PYTHON ? language.installed("python/bin/python", program) : Language.node(program);
        builder.command().add(cluster().servers());
        final Path installed = Installation.CURRENT.directory(language);
        final Driver interpreter = launch("cases", builder, Map.of("PYTHONPATH", installed.toString()));
        interpreter.await(countCases("tracked.txt") + countCases("history.txt") + " cases passed");
        assertEquals(0, interpreter.exit());
    }

    private static long countCases(final String file) throws IOException {
        return Files.readAllLines(CLIENT.resolve("testing/cases").resolve(file)).stream()
                .filter(line -> line.startsWith("case "))
                .count();
    }

    @Test
    void eachLanguageGetsTheProgressAndTheResultOfEach() {
        declareInAll("tracked=yes");
        apps.forEach((workerLanguage, worker) -> {
            worker.call("start", queue);
            apps.forEach((language, producer) -> assertCooperate(producer, worker, language + "-" + workerLanguage));
            worker.call("close");
        });
    }

    private void assertCooperate(final Driver producer, final Driver worker, final String name) {
        final String text = "\"é\\😀";
        final String key = name + ":" + text;
        final String reply = utf8(producer.call("submit", queue, key, "n=" + name, "do=id,progress:" + text + ",wait"));
        final String id = utf8(worker.await("id " + name));
        assertEquals("added " + id, reply);
        assertEquals("joined " + id, utf8(worker.call("submit", queue, key)));
        awaitEquals(text, () -> utf8(producer.call("progress", queue, key)));

        producer.begin("waitById", queue, id, HOUR);
        worker.tell(name, "result:" + name + text);
        assertEquals(name + text, utf8(producer.reply("ok")));
    }

    /** A driver returns each byte as one character. */
    private static String utf8(final String bytes) {
        return new String(bytes.getBytes(ISO_8859_1), UTF_8);
    }

    @Test
    void waitsAndResultsOutlastTheLeader() {
        declareInAll("tracked=yes");
        apps.forEach((language, app) -> {
            submit(language.name(), "wait");
            callAll("watch", queue, language);
            app.call("start", queue, "concurrency=1");
            app.await("start " + language);
        });
        apps.forEach((language, app) -> awaitPoll(app, language.name(), "running"));

        final int leader = cluster().awaitLeader();
        cluster().kill(leader);
        apps.forEach((language, app) -> app.tell(language.name(), "result:of-" + language));
        apps.keySet().forEach(language -> assertWaitsEnd(language, "of-" + language));
        cluster().start(leader);
        cluster().awaitAllCount();
    }

    /** Once a later wait has had an answer, the program's earlier ones are polling too. */
    private void awaitPoll(final Driver app, final String key, final String state) {
        awaitEquals("timeout " + state, () -> app.call("wait", queue, key, 20));
    }

    @Test
    void waitsEndAfterACrashInTheLastAttemptAndAfterAPurge() {
        declareInAll("tracked=yes attempts=1 timeout=500");
        submit("crashed", "crash");
        submit("purged", "return");
        callAll("watch", queue, "crashed purged");
        apps.values().forEach(app -> awaitPoll(app, "purged", "ready"));

        launch(Language.selected().get(0), cluster().servers()).begin("run", queue, "concurrency=1");
        assertWaitsEnd("crashed", "not-done dead");
        apps.values().forEach(app -> assertEquals(List.of(), app.lines("waited purged")));

        final List<String> purge = List.of("--servers", cluster().servers(), "queue", "purge", queue, "--yes");
        assertEquals(
                0,
                launch("cli", Version.TODAY.script("client", purge), Map.of()).exit());
        assertWaitsEnd("purged", "not-done unknown");
    }

    @Test
    void aResultThatExceedsASmallEntryIsDroppedAlsoBesideFollowUps() {
        used = SMALL;
        declareInAll("tracked=yes attempts=1");
        callAll("declare", other);
        apps.forEach((language, app) -> {
            app.call("start", queue);
            assertResultIsDropped(app, language + "-alone", "return");
            assertResultIsDropped(app, language + "-chained", "follow:" + other);
            submit("small", "result:kept,follow:" + other);
            assertEquals("kept", app.call("wait", queue, "small", HOUR));
            app.call("close");
            assertEquals(List.of(language + "-chained", "small"), values(other, "n"));
            redis("XTRIM", other, "MAXLEN 0");
        });
    }

    private void assertResultIsDropped(final Driver worker, final String key, final String step) {
        worker.tell(key, "result:" + "x".repeat(15 * SMALL_ENTRY_BYTES) + "," + step);
        submit(key, "wait");
        worker.fails("dropped", "wait", queue, key, HOUR);
        assertEquals("done", state(key));
        worker.await("result " + key + " DONE");
    }

    /** An import can bring messages that look tracked to a queue that is not. */
    @Test
    void importedJobsEndAndWorkersNeedNoRestartWhenTheirQueueBecomesTracked() {
        declareInAll("");
        apps.forEach((language, app) -> {
            final String name = queue + "-" + language;
            app.call("declare", name, "timeout=" + HOUR);
            app.call("start", name);
            assertImportedJobsEnd(app, name);

            app.call("declare", name, "tracked=yes");
            app.call("submit", name, "a do=result:stored");
            assertEquals("stored", app.call("wait", name, "a", HOUR));
        });
    }

    private void assertImportedJobsEnd(final Driver app, final String name) {
        final long followUps = (Long) redis("XLEN", queue);
        for (final String step : List.of("return", "follow:" + queue)) {
            redis("XADD", name, "* job-serial 1000 job-key a n imported do progress:half,result:whole," + step);
        }
        app.await("result imported DONE", 2);
        awaitEquals(List.of(), () -> redis("XPENDING", name, "workers - + 1"));
        assertEquals(followUps + 1, redis("XLEN", queue));
    }
}
