package io.quorumlog.net;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.processes.FreePorts;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Three loops ask each other for their clocks over real connections. */
final class MembersClocksTest {
    private static final long YEARS_MS = 73L * 365 * 24 * 3_600_000;
    private static final long MINUTE_MS = 60_000;

    @Test
    void replicaIsNeverHandedAClockThatTheOthersContradict() throws IOException {
        final int port = FreePorts.next();
        final TestNode.Peer first = new TestNode.Peer(1, "127.0.0.1", port);
        final int secondPort = FreePorts.next();
        final TestNode.Peer second = new TestNode.Peer(2, "127.0.0.1", secondPort);
        try (TestNode three = new TestNode(3, first, second);
                TestNode two = new TestNode(2, secondPort, first, three.asPeer());
                TestNode one = new TestNode(1, port, two.asPeer(), three.asPeer())) {
            one.awaitEvents("up 2", "up 3");
            two.awaitEvents("up 1", "up 3");

            one.lieMs = YEARS_MS;
            one.awaitEvents("hands over to one of [2, 3]");
            one.lieMs = 0;
            final long turns = one.call(() -> one.replica.turns);
            await().atMost(TestNode.PATIENCE).until(() -> one.call(() -> one.replica.turns) > turns + 10);

            assertTrue(one.replica.latestWallMs < System.currentTimeMillis() + MINUTE_MS);
            assertEquals(
                    List.of(),
                    two.events().stream()
                            .filter(event -> event.startsWith("hands over"))
                            .toList());
        }
    }
}
