package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Somebody changes {@code election-timeout-ms} on one member after the other, and nobody appends meanwhile. */
@Tag("slow")
class ChangedTimeoutIT {
    private static final int SHORT_MS = 1_000;
    /** A quarter of it, the heartbeat interval of an idle leader, is more than the others wait. */
    private static final int LONG_MS = 16_000;
    /** The members that are not changed yet campaign after two of their election timeouts at the latest. */
    private static final Duration REST = Duration.ofSeconds(3);

    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(3).setting("election-timeout-ms", SHORT_MS);

    /** The mistake: its heartbeats are as few as its own timeout bears, and the others depose it at rest. */
    @Test
    void aLeaderWithALongerTimeoutThanTheOthersStays() {
        final int other = cluster.startAll();
        cluster.append("before");
        final int changed = cluster.follower(other);
        cluster.terminate(changed);
        cluster.setting("election-timeout-ms", LONG_MS);
        cluster.start(changed);
        cluster.awaitCommit(changed, 2);
        cluster.lead(changed);
        final long term = cluster.term();

        ProcessCluster.pass(REST);
        assertEquals(term, cluster.term(), cluster.node(other)::output);

        assertSays(
                changed,
                "member " + other + " has election-timeout-ms=" + SHORT_MS + ", but this member has " + LONG_MS);
        assertSays(
                other,
                "member " + changed + " has election-timeout-ms=" + LONG_MS + ", but this member has " + SHORT_MS);
    }

    private void assertSays(final int id, final String text) {
        final List<String> warnings = cluster.node(id)
                .output()
                .lines()
                .filter(line -> line.contains(" WARN ") && line.contains(text))
                .toList();
        assertEquals(1, warnings.size(), cluster.node(id)::output);
        assertTrue(warnings.get(0).contains("set the same value on all members"), warnings::toString);
    }
}
