package io.quorumlog.libraries;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.codec.record.Level;
import io.quorumlog.process.ProcessCluster;
import io.quorumlog.process.SharedCluster;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Large reads and many follow-ups. */
@Tag("slow")
final class SizeRulesIT extends Scenarios {
    @RegisterExtension
    static final SharedCluster SHARED = new SharedCluster(1, cluster -> {
        cluster.startAll();
        cluster.awaitLevel(Level.NEWEST);
    });

    @RegisterExtension
    static final SharedCluster SMALL = new SharedCluster(1, cluster -> {
        cluster.setting("table-bytes", 1 << 20).start(1, Map.of("JAVA_OPTS", "-Xmx80m -XX:TieredStopAtLevel=1"));
        cluster.awaitLeader();
        cluster.awaitLevel(Level.NEWEST);
    });

    private SharedCluster used = SHARED;

    @Override
    ProcessCluster cluster() {
        return used.get();
    }

    private Driver declare(final Language language) {
        final Driver app = launch(language, cluster().servers());
        app.call("declare", queue, "timeout=" + HOUR, "attempts=1");
        return app;
    }

    @ParameterizedTest
    @MethodSource("io.quorumlog.libraries.Language#selected")
    void oneReadMayExceed64MiB(final Language language) {
        final Driver app = declare(language);
        app.call("sendAll", queue, 80, 900_000);
        app.call("start", queue, "concurrency=80");
        app.await("result", 80);
        awaitPending();
        assertEquals(0L, redis("XLEN", dead));
    }

    @Test
    void javaTakesFewerJobsIfAReadExceedsItsHeap() {
        declare(Language.JAVA).call("sendAll", queue, 80, 900_000);
        final Driver app = launch(
                Language.JAVA, Map.of("QUORUMLOG_SERVERS", cluster().servers(), "JAVA_TOOL_OPTIONS", "-Xmx128m"));
        app.call("start", queue, "concurrency=80");
        app.await("result", 80);
        awaitPending();
        assertEquals(0L, redis("XLEN", dead));
    }

    @ParameterizedTest
    @MethodSource("io.quorumlog.libraries.Language#selected")
    void aJobMayHaveAsManyFollowUpsAsANodeAccepts(final Language language) {
        final Driver app = declare(language);
        app.call("declare", other);
        add("most", ("follow:" + other + ",").repeat(19_999) + "return");
        add("more", ("follow:" + other + ",").repeat(20_000) + "return");
        app.call("start", queue);
        assertFinds("most DONE.*more FAILED", app.await("result", 2));
        awaitPending();
        assertEquals(19_999L, redis("XLEN", other));
        assertFinds("20,000 commands", values(dead, "dead-letter-reason"));
    }

    @ParameterizedTest
    @MethodSource("io.quorumlog.libraries.Language#selected")
    void aSmallerNodeFailsTheJobAndNamesItsLimit(final Language language) {
        used = SMALL;
        final Driver app = declare(language);
        app.call("declare", other);
        add("a", ("follow:" + other + ",").repeat(2000) + "return");
        app.call("start", queue);
        app.await("result a FAILED");
        awaitPending();
        assertEquals(0L, redis("XLEN", other));
        assertFinds("limited to 1000 commands.*more memory", values(dead, "dead-letter-reason"));
    }
}
