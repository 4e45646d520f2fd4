package io.quorumlog.libraries;

import static io.quorumlog.libraries.Installation.CURRENT;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The current libraries and those of each release continue each other's work, at the newest level. */
@Tag("slow")
@ParameterizedClass
@EnumSource(Release.class)
final class MixedVersionsIT extends VersionScenarios {
    @Parameter
    Release release;

    @ParameterizedTest
    @MethodSource(ReleasedFeatures.LANGUAGES)
    void eachVersionUsesTheQueuesKeysAndJobsOfTheOther(final Language language) {
        final Driver released = connect(language, Installation.released(release));
        final Driver current = connect(language, CURRENT);
        assertContinues(released, current, queue);
        assertContinues(current, released, other);
    }

    private void assertContinues(final Driver first, final Driver second, final String name) {
        first.call("declare", name);
        second.call("declare", name);
        first.call("yearly", name, "report UTC");
        assertEquals(first.call("scheduled", name), second.call("scheduled", name));
        assertEquals("CANCELED", second.call("cancel", name, "report"));

        final String job = "order-1 do=attempt,wait n=" + name;
        assertEquals(first.call("sendOnce", name, job), second.call("sendOnce", name, job));
        first.call("start", name);
        assertEquals("1", first.await("attempt " + name));
        first.call("stop");
        first.tell(name, "retry:20");
        first.call("close");
        second.call("start", name);
        assertEquals("2", second.await("attempt " + name));
        second.tell(name, "return");

        final long nowMs = System.currentTimeMillis();
        second.call("schedule", name, "k", nowMs + HOUR, "n=replaced");
        first.call("schedule", name, "k", nowMs, "n=moved do=show");
        assertEquals("do,n k " + nowMs, second.await("show"));
        second.call("close");
        assertEquals("", second.call("scheduled", name));
        assertEquals(List.of(), redis("XPENDING", name, "workers - + 10"));
    }

    @Test
    void celeryWorkersRunTheTasksOfTheOtherVersion() {
        // The first worker takes this many tasks, so the second gets the rest.
        final int taken = release == Release.V0_7 ? 4 : 1;
        celery(CURRENT).call("[late.delay(n, 'wait') for n in range(" + taken + ")]");
        celery(Installation.released(release)).call("[late.delay(n, 'retry') for n in range(4, 6)]");
        final Driver released = celeryWorker(Installation.released(release));
        released.await("start 0");
        awaitEquals(taken, () -> pending().size());
        final Driver current = celeryWorker(CURRENT);
        current.await("end", 4);
        numbers(taken).forEach(name -> released.tell(name, ""));
        awaitPending();
        assertEquals(numbers(taken), released.lines("end"));
        assertEquals(
                List.of("4", "4", "5", "5"),
                current.lines("end").stream().sorted().toList());
        assertEquals(0L, redis("XLEN", dead));
    }
}
