package io.quorumlog.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.replica.ScriptedCluster.Member;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** During a partition, a majority that can communicate serves appends. A member that returns deposes nobody. */
final class PartitionTest {
    private static final int SETTLING_MS = 5 * ScriptedCluster.ELECTION_TIMEOUT_MS;

    enum Partition {
        LEADER_AND_A_FOLLOWER(3, 0),
        LEADER_HEARS_NOBODY(3, 2),
        NOBODY_HEARS_LEADER(3, 2),
        FOLLOWER_HEARS_NOBODY(3, 0),
        FOLLOWER_HEARS_NO_LEADER(3, 0),
        LEADER_ALONE(3, 2),
        FOLLOWER_ALONE(3, 0),
        LEADER_IN_A_MINORITY_OF_TWO(5, 2),
        /** Each member reaches two neighbors, with which it forms a majority. */
        RING(5, 2),
        /** One follower reaches all members, and they reach only that follower. */
        STAR(5, 2);

        private final int size;
        private final int maxNewTerms;

        Partition(final int size, final int maxNewTerms) {
            this.size = size;
            this.maxNewTerms = maxNewTerms;
        }

        boolean drops(final int from, final int to, final int leader) {
            final int follower = next(leader);
            final Set<Integer> both = Set.of(leader, follower);
            return switch (this) {
                case LEADER_AND_A_FOLLOWER -> both.contains(from) && both.contains(to);
                case LEADER_HEARS_NOBODY -> to == leader;
                case NOBODY_HEARS_LEADER -> from == leader;
                case FOLLOWER_HEARS_NOBODY -> to == follower;
                case FOLLOWER_HEARS_NO_LEADER -> from == leader && to == follower;
                case LEADER_ALONE -> from == leader || to == leader;
                case FOLLOWER_ALONE -> from == follower || to == follower;
                case LEADER_IN_A_MINORITY_OF_TWO -> both.contains(from) != both.contains(to);
                case RING -> to != next(from) && from != next(to);
                case STAR -> from != follower && to != follower;
            };
        }

        private int next(final int id) {
            return id % size + 1;
        }
    }

    @ParameterizedTest
    @EnumSource
    void majorityServesAndAReturningMemberDeposesNobody(final Partition partition) {
        final ScriptedCluster cluster = new ScriptedCluster(partition.size);
        final Member leader = cluster.awaitAllFollow();
        final ScriptedLoad load = new ScriptedLoad(cluster);
        load.awaitMore(50);
        final long before = cluster.term();

        for (final Member from : cluster.members) {
            cluster.except(from).stream()
                    .filter(to -> partition.drops(from.id, to.id, leader.id))
                    .forEach(to -> cluster.drop(from, to));
        }
        load.run(SETTLING_MS);
        final long settled = cluster.term();
        assertTrue(settled - before <= partition.maxNewTerms, "from term " + before + " to " + settled);

        cluster.closeBrokenConnections();
        load.run(SETTLING_MS);
        assertTrue(load.longestPauseMs() < SETTLING_MS, "no append for " + load.longestPauseMs() + " ms");
        assertEquals(settled, cluster.term(), "the term during the partition");

        cluster.heal();
        load.awaitMore(50);
        cluster.awaitAllFollow();
        load.run(SETTLING_MS);
        assertEquals(settled, cluster.term(), "the term after the partition");
        load.assertLogsMatchReplies();
    }
}
