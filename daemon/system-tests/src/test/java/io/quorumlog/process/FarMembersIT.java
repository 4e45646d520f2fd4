package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Members on two continents: a message and its answer take 150 ms, half an election timeout as it comes, or longer than one. */
@Tag("faults")
@Tag("timing")
final class FarMembersIT {
    /** Of each machine to the middle of the network. */
    private static final int WAY_MS = 37;

    private static final int ROUND_TRIP_MS = 4 * WAY_MS;
    private static final int ELECTION_TIMEOUT_MS = 300;
    private static final int DEATHS = 3;
    /** One timeout and a few round trips, and as much again for a machine that has other things to do. */
    private static final int MOST_MS = 2 * (ELECTION_TIMEOUT_MS + 4 * ROUND_TRIP_MS);

    private static final Pattern ADVICE = Pattern.compile(
            "the round trip to member (\\d) takes (\\d+) ms, .* set election-timeout-ms=(\\d+) on all members");

    @RegisterExtension
    final NetworkCluster cluster = new NetworkCluster(3);

    @Test
    void deadLeadersAreSoonSucceededAndTransfersSucceed() {
        cluster.setting("election-timeout-ms", ELECTION_TIMEOUT_MS);
        cluster.network().badWires(WAY_MS, 0, 0);
        cluster.startAll();

        for (int i = 0; i < DEATHS; i++) {
            final int leader = cluster.awaitAllFollow();
            final long term = cluster.term();
            final long diedNs = System.nanoTime();
            cluster.kill(leader);
            ProcessCluster.untilTrue("a successor", () -> leaderBehind(term) != 0);
            final long tookMs = (System.nanoTime() - diedNs) / 1_000_000;
            System.out.println("far members: a successor after " + tookMs + " ms");
            assertTrue(tookMs < MOST_MS, "a successor after " + tookMs + " ms");
            cluster.start(leader);
        }

        final int leader = cluster.awaitAllFollow();
        final int target = leader % 3 + 1;
        try (RespClient client = cluster.client(leader)) {
            assertEquals("OK", client.call("TRANSFER", target));
        }
        assertEquals(target, cluster.awaitLeader());
    }

    /** The member whose log says that it leads a later term; 0 if none does. It is told sooner than over the network. */
    private int leaderBehind(final long term) {
        return IntStream.rangeClosed(1, 3)
                .filter(id -> cluster.node(id).isAlive())
                .filter(id -> Pattern.compile("role=leader term=(\\d+)")
                        .matcher(cluster.node(id).output())
                        .results()
                        .anyMatch(role -> Long.parseLong(role.group(1)) > term))
                .findFirst()
                .orElse(0);
    }

    @Test
    void memberThatIsTooFarAwayIsNamedOnceWithTheTimeoutThatFits() {
        cluster.setting("heartbeat-ms", 25).setting("election-timeout-ms", 100);
        cluster.network().badWires(WAY_MS, 0, 0);
        for (int id = 1; id <= 3; id++) {
            cluster.start(id);
        }

        ProcessCluster.untilTrue("the advice", () -> ADVICE.matcher(outputs()).find());

        final Matcher advice = ADVICE.matcher(outputs());
        assertTrue(advice.find());
        final int measuredMs = Integer.parseInt(advice.group(2));
        assertTrue(measuredMs >= ROUND_TRIP_MS, measuredMs + " ms measured");
        assertTrue(Integer.parseInt(advice.group(3)) >= 2 * measuredMs, advice::group);
    }

    private String outputs() {
        return IntStream.rangeClosed(1, 3)
                .mapToObj(id -> cluster.node(id).output())
                .reduce("", String::concat);
    }
}
