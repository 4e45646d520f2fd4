package io.quorumlog.libraries;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.codec.record.Level;
import io.quorumlog.process.ProcessCluster;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Concurrent sends move to a new leader. */
@NullMarked
@Tag("slow")
final class ConcurrentSendsFailoverIT extends SenderScenarios {
    private static final ProxiedCluster CLUSTER = new ProxiedCluster(3);

    @BeforeAll
    static void startNodes() throws IOException {
        CLUSTER.open();
        CLUSTER.withShortElectionTimeout().startAll();
        CLUSTER.awaitLevel(Level.NEWEST);
    }

    @AfterAll
    static void endNodes() throws IOException {
        CLUSTER.close();
    }

    @Override
    ProxiedCluster cluster() {
        return CLUSTER;
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 3})
    void aStalledLeaderAddsEachJobOnce(final int rememberedIds) {
        redis("XCFGSET", queue, "IDMP-MAXSIZE", rememberedIds);
        proxy.allowReplies(SENDERS / 2);
        final Driver app = startSenders(3, NO_PADDING);
        ProcessCluster.untilTrue("committed jobs whose senders have no reply", proxy::isWithholding);

        final int stalled = CLUSTER.awaitLeader();
        CLUSTER.pause(stalled);
        try {
            final int answered = (int) proxy.passedReplies();
            proxy.loseWithheldReplies();
            // Each sender has at most one job at the stalled leader, so any more prove that the next one serves.
            app.await("job", answered + SENDERS + 1);
        } finally {
            CLUSTER.resume(stalled);
        }

        final List<String> results = app.await("job", 3 * SENDERS);
        assertEquals(0, app.exit());
        CLUSTER.awaitCommit(stalled, CLUSTER.figure(CLUSTER.awaitLeader(), "commit_index"));
        assertStoredOnce(results);
    }
}
