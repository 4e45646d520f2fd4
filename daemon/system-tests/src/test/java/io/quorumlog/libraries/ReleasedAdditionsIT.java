package io.quorumlog.libraries;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Uses what release 0.8 added to {@link ReleasedFeatures}. */
@Tag("slow")
@ParameterizedClass
@MethodSource("combinations")
final class ReleasedAdditionsIT extends CombinationScenarios {
    static Stream<Arguments> combinations() {
        return Stream.of(Release.V0_8, Release.V0_9).flatMap(CombinationScenarios::combinationsOf);
    }

    @ParameterizedTest
    @MethodSource(ReleasedFeatures.LANGUAGES)
    void typedJobsOfALazyQueueAreCountedAndRoutedByTheOtherVersion(final Language language) {
        final Driver app = connect(language, installation);
        app.call("declare", queue, "lazy=yes orderBy=account");
        assertEquals(0L, redis("EXISTS", queue));
        app.call("sendTyped", queue, "ada");
        assertEquals("scheduled=0 ready=1 running=0 retrying=0 dead=0", app.call("counts", queue));

        final Driver worker = connect(language, otherVersion());
        worker.call("route", queue);
        assertEquals("ada", worker.await("welcome"));
        awaitPending();
    }

    @ParameterizedTest
    @MethodSource(ReleasedFeatures.LANGUAGES)
    void runsAreSkippedAndIsolatedJobsRunAndPostponedOnesAreOvertaken(final Language language) {
        final Driver app = connect(language, installation);
        app.call("declare", other);
        app.call("every", other, "tick 1000 n=tick");

        app.call("declare", queue, "timeout=" + HOUR, "attempts=2 maxInFlight=1 strictOrder=no");
        final String id = add("isolated", "attempt");
        redis("XREADGROUP GROUP workers crashed STREAMS", queue, ">");
        redis("XCLAIM", queue, "workers crashed 0", id, "IDLE", 2 * HOUR, "JUSTID");
        add("postponed", "postpone:" + HOUR);
        add("later", "return");
        app.call("start", queue);
        assertEquals("2", app.await("attempt isolated"));
        app.await("result later DONE");

        awaitEquals(true, () -> app.call("skipped", other).matches("every 1s [1-9]\\d*"));
        assertEquals(1L, redis("XLEN", other));
    }

    @Test
    void celeryWorkerObeysTheRemoteControlOfTheOtherVersion() {
        final Driver worker = celeryWorker(installation);
        final Driver app = celery(otherVersion());
        worker.await("ready");
        assertFinds("pong", app.call("app.control.ping(timeout=60, limit=1)"));
        app.call("app.control.shutdown()");
        assertEquals(0, worker.exit());
    }
}
