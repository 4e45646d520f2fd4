package io.quorumlog.raft;

import static io.quorumlog.raft.CoreFixture.ELECTION_TIMEOUT_MS;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Some links are gone, whichever, from whatever moment on: as long as one member reaches a majority, one that does so
 * leads soon, and goes on leading. Without random delays this found members that met in each election, and each left it
 * to another.
 */
@Tag("slow")
class PartlyConnectedTest {
    private static final int SEEDS = 3000;
    private static final int ONE_WAY_SEEDS = 200;

    @Test
    void whoReachesAMajorityLeadsSoonAndForGood() {
        for (int seed = 0; seed < SEEDS; seed++) {
            final Random random = new Random(seed);
            final int size = 3 + 2 * random.nextInt(3);
            final boolean[][] links = links(size, random);
            if (links == null) {
                continue;
            }
            final CoreFixture fixture = CoreFixture.cluster(size);
            fixture.elect(1 + random.nextInt(size));
            fixture.run(random.nextInt((int) ELECTION_TIMEOUT_MS));
            breakLinks(fixture, links, random.nextBoolean());

            fixture.run(10 * ELECTION_TIMEOUT_MS);
            final int leader = leaderOfAMajority(fixture, links);
            fixture.run(10 * ELECTION_TIMEOUT_MS);

            final String which = "seed " + seed + ", links " + Arrays.deepToString(links);
            assertTrue(leader > 0, which);
            assertTrue(leader == leaderOfAMajority(fixture, links), which);
        }
    }

    /**
     * The same where links carry messages in one direction alone. The mistake: who hears of no vote asks again and
     * again, and each time the others leave the election to it.
     */
    @Test
    void whoReachesAMajorityBothWaysLeadsThoughOtherLinksAreOneWay() {
        for (int seed = 0; seed < ONE_WAY_SEEDS; seed++) {
            final Random random = new Random(seed);
            final int size = 7;
            final boolean[][] ways = ways(size, random);
            final boolean[][] links = new boolean[size + 1][size + 1];
            boolean isMajorityReached = false;
            for (int one = 1; one <= size; one++) {
                for (int other = 1; other <= size; other++) {
                    links[one][other] = ways[one][other] && ways[other][one];
                }
                isMajorityReached |= reachesMajority(links[one]);
            }
            if (!isMajorityReached) {
                continue;
            }
            final CoreFixture fixture = CoreFixture.cluster(size);
            fixture.elect(1 + random.nextInt(size));
            breakLinks(fixture, ways, false);

            fixture.run(10 * ELECTION_TIMEOUT_MS);

            assertTrue(leaderOfAMajority(fixture, links) > 0, "seed " + seed + ", ways " + Arrays.deepToString(ways));
        }
    }

    /** By sender and receiver, somewhat more than half of them. */
    private static boolean[][] ways(final int size, final Random random) {
        final boolean[][] ways = new boolean[size + 1][size + 1];
        for (int one = 1; one <= size; one++) {
            for (int other = 1; other <= size; other++) {
                ways[one][other] = one == other || random.nextInt(100) < 55;
            }
        }
        return ways;
    }

    /** By ids, both ways, half of them; null if nobody reaches a majority. */
    private static boolean[][] links(final int size, final Random random) {
        final boolean[][] links = new boolean[size + 1][size + 1];
        boolean isMajorityReached = false;
        for (int one = 1; one <= size; one++) {
            links[one][one] = true;
            for (int other = one + 1; other <= size; other++) {
                links[one][other] = random.nextBoolean();
                links[other][one] = links[one][other];
            }
            isMajorityReached |= reachesMajority(links[one]);
        }
        return isMajorityReached ? links : null;
    }

    private static boolean reachesMajority(final boolean[] links) {
        int reached = 0;
        for (final boolean link : links) {
            reached += link ? 1 : 0;
        }
        return reached >= Quorum.majority(links.length - 1);
    }

    /** @param isNoticed whether the connections end, or just carry nothing any more */
    private static void breakLinks(final CoreFixture fixture, final boolean[][] links, final boolean isNoticed) {
        for (int one = 1; one < links.length; one++) {
            for (int other = 1; other < links.length; other++) {
                if (links[one][other]) {
                    continue;
                }
                if (!isNoticed) {
                    fixture.mute(one, other);
                } else if (one < other) {
                    fixture.cut(one, other);
                }
            }
        }
    }

    private static int leaderOfAMajority(final CoreFixture fixture, final boolean[][] links) {
        for (int id = 1; id < links.length; id++) {
            if (fixture.role(id) == RoleKind.LEADER && reachesMajority(links[id])) {
                return id;
            }
        }
        return 0;
    }
}
