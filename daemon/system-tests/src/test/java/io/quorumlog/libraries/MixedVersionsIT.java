package io.quorumlog.libraries;

import static io.quorumlog.libraries.Installation.CURRENT;
import static io.quorumlog.libraries.Installation.RELEASED;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.codec.record.Level;
import io.quorumlog.process.ProcessCluster;
import io.quorumlog.process.SharedCluster;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The current libraries and those of release 0.7 continue each other's work, at the newest level. */
@Tag("slow")
final class MixedVersionsIT extends VersionScenarios {
    @RegisterExtension
    static final SharedCluster SHARED = new SharedCluster(1, cluster -> {
        cluster.startAll();
        cluster.awaitLevel(Level.NEWEST);
    });

    @Override
    ProcessCluster cluster() {
        return SHARED.get();
    }

    @ParameterizedTest
    @MethodSource(ReleasedFeatures.LANGUAGES)
    void eachVersionUsesTheQueuesKeysAndJobsOfTheOther(final Language language) {
        final Driver released = connect(language, RELEASED);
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
        // The first worker prefetches four tasks, so the second gets the rest.
        celery(CURRENT).call("[late.delay(n, 'wait') for n in range(4)]");
        celery(RELEASED).call("[late.delay(n, 'retry') for n in range(4, 6)]");
        final Driver released = celeryWorker(RELEASED);
        released.await("start 0");
        awaitEquals(4, () -> pending().size());
        final Driver current = celeryWorker(CURRENT);
        current.await("end", 4);
        numbers(4).forEach(name -> released.tell(name, ""));
        awaitPending();
        assertEquals(numbers(4), released.lines("end"));
        assertEquals(
                List.of("4", "4", "5", "5"),
                current.lines("end").stream().sorted().toList());
        assertEquals(0L, redis("XLEN", dead));
    }
}
