package io.quorumlog.libraries;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The libraries of the releases before tracked jobs, on a current node's tracked queue. */
@Tag("slow")
@ParameterizedClass
@EnumSource(value = Release.class, to = "V0_8")
final class ReleasedPlainWorkersIT extends VersionScenarios {
    private final Installation installation;

    ReleasedPlainWorkersIT(final Release release) {
        installation = Installation.released(release);
    }

    @ParameterizedTest
    @MethodSource(ReleasedFeatures.LANGUAGES)
    void trackedJobsRunAndBecomeUnknownAndTheirCopiesArePlain(final Language language) {
        final Driver app = connect(language, installation);
        app.call("declare", queue, "timeout=" + HOUR);
        track();
        app.call("declare", queue, "timeout=" + HOUR);
        final String serial = submit("a", "show,wait");
        app.call("start", queue, "concurrency=2");
        assertEquals("do,job-serial,n a 0", app.await("show"));

        // A handler that forwards its job's fields makes these calls.
        app.call("send", queue, "job-serial=" + serial, "n=copy");
        app.call("schedule", queue, "a", System.currentTimeMillis(), "job-serial=" + serial, "n=keyed");
        app.await("result copy DONE");
        app.await("result keyed DONE");
        awaitEquals(1, () -> pending().size());
        assertEquals("running", state("a"));

        app.tell("a", "return");
        awaitPending();
        assertEquals("unknown", state("a"));
        assertEquals(List.of(), values(outcomes, "job-key"));

        submit("a", "reject");
        awaitEquals("dead", () -> state("a"));
    }
}
