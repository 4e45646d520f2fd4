package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A member whose {@code max-entry-bytes} is smaller than the leader's: both say what is wrong, and what would mend it. */
@Tag("slow")
final class UnequalSizesIT {
    private static final int LARGE_BYTES = 3_000_000;
    private static final long LINE_INTERVAL_NS = 30_000_000_000L;

    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(3).setting("max-entry-bytes", 4_000_000);

    @Test
    void memberThatCannotTakeTheLeadersEntriesIsAnErrorOnBothSides() {
        final int leader = cluster.startAll();
        final int small = cluster.follower(leader);
        cluster.terminate(small);
        cluster.setting("max-entry-bytes", 1_000_000);
        cluster.start(small);
        cluster.awaitFollows(small, leader, 1);

        final long beganNs = System.nanoTime();
        final long index = cluster.append("x".repeat(LARGE_BYTES));

        final String said = "max-entry-bytes=1000000";
        ProcessCluster.untilTrue(
                "both to say it",
                () -> !errors(small).isEmpty() && !errors(leader).isEmpty());
        assertTrue(
                errors(small).get(0).contains("can't accept an entry of 3000000 bytes from member " + leader),
                errors(small)::toString);
        assertTrue(
                errors(small).get(0).contains(said + ", but member " + leader + " has 4000000"),
                errors(small)::toString);
        assertTrue(
                errors(leader).get(0).contains("member " + small + " can't accept an entry of 3000000 bytes"),
                errors(leader)::toString);
        assertTrue(errors(leader).get(0).contains(said + ", but this member has 4000000"), errors(leader)::toString);

        // The entry is sent anew with each connection; the lines are not.
        final long seen = newestEvent(small);
        ProcessCluster.untilTrue("more refusals", () -> newestEvent(small) >= seen + 10);
        final long mostLines = 1 + (System.nanoTime() - beganNs) / LINE_INTERVAL_NS;
        assertTrue(errors(small).size() <= mostLines, errors(small)::toString);
        assertTrue(errors(leader).size() <= mostLines, errors(leader)::toString);

        cluster.terminate(small);
        cluster.setting("max-entry-bytes", 4_000_000);
        cluster.start(small);
        cluster.awaitCommit(small, index);
    }

    private List<String> errors(final int id) {
        return cluster.node(id)
                .output()
                .lines()
                .filter(line -> line.contains(" ERROR "))
                .toList();
    }

    /** Each end of a connection is an event, and each new one. */
    private long newestEvent(final int id) {
        return MemberEvent.of(cluster, id).stream()
                .mapToLong(MemberEvent::number)
                .max()
                .orElse(0);
    }
}
