package io.quorumlog.libraries;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.codec.record.Level;
import io.quorumlog.process.ProcessCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Concurrent sends share pipelines, but each keeps its own result. */
@NullMarked
@Tag("slow")
final class ConcurrentSendsIT extends SenderScenarios {
    private static final int MAX_ENTRY_BYTES = 8 * 1024;
    private static final ProxiedCluster CLUSTER = new ProxiedCluster(1);

    @BeforeAll
    static void startNode() throws IOException {
        CLUSTER.open();
        CLUSTER.setting("max-entry-bytes", MAX_ENTRY_BYTES).startAll();
        CLUSTER.awaitLevel(Level.NEWEST);
    }

    @AfterAll
    static void endNode() throws IOException {
        CLUSTER.close();
    }

    @Override
    ProxiedCluster cluster() {
        return CLUSTER;
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 3})
    void cutConnectionsAddEachJobOnce(final int rememberedIds) {
        redis("XCFGSET", queue, "IDMP-MAXSIZE", rememberedIds);
        proxy.requestCuts.plan(6, 311);
        proxy.replyCuts.plan(8, 211);

        final Driver app = startSenders(2, NO_PADDING);

        assertStoredOnce(app.await("job", 2 * SENDERS));
        assertEquals(0, proxy.requestCuts.left());
        assertEquals(0, proxy.replyCuts.left());
        assertEquals(0, app.exit());
    }

    @Test
    void waitingSendsShareFewConnectionsAndClosingWaitsForThem() {
        proxy.allowReplies(0);
        final Driver app = startSenders(1, NO_PADDING, "CLOSE_EARLY");
        app.await("closing");

        ProcessCluster.untilTrue("more than 64 jobs in flight on few connections", () -> {
            final long passed = proxy.passedReplies();
            final boolean isWithholding = proxy.isWithholding();
            final long inFlight = (Long) redis("XLEN", queue) - proxy.passedReplies();
            if (inFlight > 64 && proxy.openConnections() <= 41) {
                return true;
            }
            // The first sends may each have left alone, so the others wait for a reply to one of those.
            // Only a reply whose jobs were counted above may pass, or all the others could pass unseen.
            if (isWithholding) {
                proxy.allowReplies(passed + 1);
            }
            return false;
        });
        assertEquals(List.of(), app.lines("closed"));
        proxy.allowReplies(Long.MAX_VALUE);

        assertStoredOnce(app.await("job", SENDERS));
        assertEquals(0, app.exit());
    }

    @Test
    void jobsThatAreTooLargeFailAlone() {
        final List<Integer> paddings = new ArrayList<>(NO_PADDING.subList(0, 300));
        paddings.set(100, MAX_ENTRY_BYTES - 20); // Only its framing exceeds the limit.
        paddings.set(130, 2 * MAX_ENTRY_BYTES); // It fits a shared pipeline.
        paddings.set(160, 300_000); // It fits none.
        paddings.set(190, 9 << 20); // The node skips it while it reads.

        final Driver app = startSenders(1, paddings);

        final List<String> results = new ArrayList<>(app.await("job", paddings.size()));
        for (final String name : List.of("100.0", "130.0", "160.0", "190.0")) {
            assertFinds("^failed uncertain=0 .*TOOBIG", app.await("job " + name));
            results.removeIf(result -> result.startsWith(name));
        }
        assertStoredOnce(results);
    }

    @Test
    void aJobForWhichTheNodeClosesTheConnectionFailsAlone() {
        final List<Integer> paddings = new ArrayList<>(NO_PADDING.subList(0, 300));
        paddings.set(150, 65 << 20);

        final Driver app = startSenders(1, paddings);

        final List<String> results = new ArrayList<>(app.await("job", paddings.size()));
        // The job is uncertain if a busy machine takes longer to write it than the node waits.
        assertFinds("^failed .*Protocol error", app.await("job 150.0"));
        results.removeIf(result -> result.startsWith("150.0"));
        assertStoredOnce(results);
    }
}
