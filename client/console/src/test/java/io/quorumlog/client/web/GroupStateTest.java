package io.quorumlog.client.web;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.client.streams.GroupCounts;
import io.quorumlog.client.streams.GroupReader;
import io.quorumlog.client.streams.MessageId;
import io.quorumlog.client.streams.PendingJob;
import io.quorumlog.client.streams.Rate;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GroupStateTest {
    @ParameterizedTest
    @CsvSource({
        "in-flight, 1, 0, 0, ''",
        "retrying, 1, 0, 0, stuck",
        "retrying, 3, 1, 0, ''",
        "in-flight, 3, 1, 0, stuck",
        "retrying, 1, 0, 1, paused"
    })
    void groupIsStuckByTheServersStateUnlessItWaitsOnPurpose(
            final String jobState,
            final int deliveries,
            final long limitedUntilMs,
            final long pausedSinceMs,
            final String troubles) {
        final byte[] name = {'q'};
        final GroupState state = new GroupState(name, new GroupReader.Group(name, 1, 1, 0, MessageId.ZERO));
        state.policy = new GroupReader.Policy(1000, 0, 5, null, 0, null, false);
        state.counts = new GroupCounts(0, 0, 1, 0, 0, pausedSinceMs, new Rate(1, 1000, limitedUntilMs));
        state.onOldestPending(List.of(
                new PendingJob(new GroupReader.Pending(MessageId.ZERO, name, 3_600_000, deliveries), jobState, 0)));
        assertEquals(troubles, String.join(" ", state.troubles()));
    }
}
