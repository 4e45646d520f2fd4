package io.quorumlog.client.web;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NullMarked
final class OutageTest {
    /** Each word is the leader that one voter names, or a dash if the console does not reach that voter. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0 - - | failed; the cluster has no majority, with only 1 of 3 voters responding
            0 0 - | failed; the nodes that respond reach no leader, which needs a majority of the members
            1 1 - | failed
            1 - - | failed
            - 1 - | failed
            - - - | failed
            """)
    void majorityIsMissingOnlyIfNoNodeNamesALeader(final String voters, final String text) {
        final Outage outage = new Outage(
                () -> Stream.of(voters.split(" ")).map(OutageTest::voter).toList());

        assertEquals(text, outage.addTo("failed"));
    }

    private static ClusterWatch.Row voter(final String leader) {
        final Status status = new Status(Map.of("leader_id", leader));
        return new ClusterWatch.Row(
                0, "", false, leader.equals("-") ? null : new MemberWatch.State(null, 0, status, null));
    }
}
