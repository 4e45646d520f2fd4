package io.quorumlog.libraries;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Uses what release 0.9 added: tracked jobs, retry policies, onDead, pauses and concurrent sends. */
@Tag("slow")
@ParameterizedClass
@MethodSource("combinations")
final class ReleasedTrackingIT extends CombinationScenarios {
    static Stream<Arguments> combinations() {
        return combinationsOf(Release.V0_9);
    }

    private Driver declareTracked(final Language language, final Installation version) {
        final Driver app = connect(language, version);
        app.call("declare", queue, "tracked=yes timeout=" + HOUR);
        return app;
    }

    @ParameterizedTest
    @MethodSource(ReleasedFeatures.LANGUAGES)
    void eachVersionGetsTheProgressAndTheResultOfTheOther(final Language language) {
        final Driver app = declareTracked(language, installation);
        final Driver partner = declareTracked(language, otherVersion());
        assertCooperate(app, partner, "first");
        assertCooperate(partner, app, "second");
    }

    private void assertCooperate(final Driver producer, final Driver worker, final String key) {
        final String reply = producer.call("submit", queue, key, "n=" + key, "do=id,progress:half,wait");
        worker.call("start", queue);
        final String id = worker.await("id " + key);
        assertEquals("added " + id, reply);
        assertEquals("joined " + id, worker.call("submit", queue, key));
        awaitEquals("half", () -> producer.call("progress", queue, key));
        awaitEquals("timeout running", () -> producer.call("wait", queue, key, 200));

        producer.call("watch", queue, key);
        worker.tell(key, "result:whole");
        assertEquals("whole", producer.await("waited " + key));
        assertEquals("whole", producer.call("waitById", queue, id, HOUR));
        worker.call("close");
    }

    @ParameterizedTest
    @MethodSource(ReleasedFeatures.LANGUAGES)
    void jobsAreReplacedListedRetriedAndCanceled(final Language language) {
        final Driver app = declareTracked(language, installation);
        final String id = app.call("submitLater", queue, "a n=old").replace("added ", "");
        assertEquals("scheduled", app.call("status", queue, "a"));
        assertEquals("joined " + id, app.call("replace", queue, "a n=new"));
        assertFinds("^joined " + id + " added \\d+:b$", app.call("submitAll", queue, "a,b"));
        assertEquals(List.of("new", "b"), values(queue, "n"));

        app.call("submitLater", queue, "c");
        assertEquals("RETRIED", app.call("retryJob", queue, "c"));
        awaitEquals("ready", () -> state("c"));
        app.call("submitLater", queue, "d");
        assertEquals("changed=1", app.call("retryAll", queue, "scheduled"));
        awaitEquals("a b c d", () -> app.call("list", queue, "ready"));

        assertEquals("CANCELED", app.call("cancelById", queue, id));
        assertEquals("CANCELED", app.call("cancelJob", queue, "b"));
        assertEquals("changed=2", app.call("cancelAll", queue, "ready"));
        assertEquals(List.of("a", "b", "c", "d"), values(outcomes, "job-key"));
        app.call("watch", queue, "a");
        assertEquals("not-done canceled", app.await("waited a"));
    }

    @ParameterizedTest
    @MethodSource(ReleasedFeatures.LANGUAGES)
    void jobsDieByARetryPolicyAndTheOtherVersionHandlesOnlyLaterDeaths(final Language language) {
        final Driver app = declareTracked(language, installation);
        final String id = submit("a", "last,throw") + ":a";
        app.call("start", queue, "retry=2:1 onDead=return");
        assertFinds("^a " + id + " 2 .*boom", app.await("dead"));
        assertEquals(List.of("no", "yes"), app.lines("last"));
        app.call("close");
        assertEquals("dead", app.call("status", queue, "a"));

        final Driver successor = declareTracked(language, otherVersion());
        assertFinds("pending, 0,.*lag, 0", redis("XINFO GROUPS", dead));
        final String later = add("later", "return");
        redis("XREADGROUP GROUP workers gone STREAMS", queue, ">");
        redis("XNACK", queue, "workers FATAL IDS 1", later, "REASON never");
        successor.call("start", queue, "onDead=return");
        assertEquals("later " + later + " 1 never", successor.await("dead"));
    }

    @ParameterizedTest
    @MethodSource(ReleasedFeatures.LANGUAGES)
    void concurrentSendsWaitInAPausedQueue(final Language language) {
        final Driver app = declareTracked(language, installation);
        app.call("pause", queue);
        assertEquals("yes", app.call("paused", queue));
        app.call("start", queue);
        app.call("burst", queue, 20);
        assertEquals("scheduled=0 ready=20 running=0 retrying=0 dead=0", app.call("counts", queue));

        app.call("resume", queue);
        assertEquals(
                numbers(20).stream().sorted().toList(),
                app.await("end", 20).stream().sorted().toList());
    }

    @Test
    void javaExampleAwaitsItsExport() {
        final Installation example = new Installation(Optional.of(release), installation.hasCurrentLibraries());
        final ProcessBuilder builder = Language.JAVA.program(example, "example.Exports");
        builder.command().add("ada");
        final Driver exports =
                launch("exports", builder, Map.of("QUORUMLOG_SERVERS", cluster().servers()));
        assertEquals("ada.zip", exports.await("Exported"));
        assertEquals(0, exports.exit());
    }
}
