package io.quorumlog.node.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.codec.record.Level;
import io.quorumlog.metrics.Figures;
import io.quorumlog.metrics.ReplicaFigures;
import io.quorumlog.net.HttpPort;
import io.quorumlog.status.NodeStatus;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HttpEndpointsTest {
    private static final long ELECTION_TIMEOUT_MS = 300;

    /** A follower knows the name of its leader for longer than that lives. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            2 |   0 | false | 200 ready
            2 | 900 | false | 200 ready
            2 | 901 | false | 503 no leader
            2 |  -1 | false | 503 no leader
            0 |  10 | false | 503 no leader
            2 |   0 | true  | 503 blank: being brought up to date
            """)
    void memberIsReadyWhileItHearsALeaderAndCounts(
            final int leaderId, final long contactMs, final boolean isBlank, final String expected) {
        assertEquals(expected, ready(leaderId, contactMs, isBlank, true, Level.OLDEST));
    }

    @Test
    void learnerIsReadyOnceItHasCaughtUp() {
        assertEquals("503 catching up", ready(2, 0, false, false, Level.OLDEST));
        assertEquals("200 ready", ready(2, 0, false, true, Level.OLDEST));
    }

    @Test
    void followerOfALeaderBelowTheOldestLevelIsNotReady() {
        assertEquals(
                "503 the cluster is at feature level 12, but this node needs level 13: run the command 'level 13'",
                ready(2, 0, false, true, 12));
        assertEquals("503 catching up", ready(2, 0, false, false, 12), "the raise may be among the missing entries");
    }

    private static String ready(
            final int leaderId,
            final long contactMs,
            final boolean isBlank,
            final boolean isCaughtUp,
            final int level) {
        final NodeStatus status = new NodeStatus(
                "1",
                1,
                "follower",
                7,
                1,
                leaderId,
                "",
                contactMs,
                5,
                "fsync",
                300,
                "",
                new NodeStatus.ClusterLevel(level, 1, level, Level.NEWEST),
                1,
                1,
                2,
                2,
                2,
                2,
                1,
                null,
                null,
                null,
                0,
                0,
                0,
                0,
                0,
                0,
                List.of(new NodeStatus.Member(1, "", "", "learner", true, 0, 0, 0, 0, false, 0, "")),
                NodeStatus.UsersFile.NONE,
                isBlank,
                "");
        final Figures figures = new Figures(
                new ReplicaFigures(
                        status, isCaughtUp, new long[0], 0, new long[0], 0, 0, 0, null, null, null, null, null, null),
                null,
                0);

        final HttpPort.Reply reply = new HttpEndpoints(null, ELECTION_TIMEOUT_MS).ready(figures);

        return reply.status() + " " + new String(reply.body(), StandardCharsets.UTF_8).strip();
    }
}
