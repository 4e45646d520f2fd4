package io.quorumlog.client.cli.admin;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.cli.backup.ClusterNodes;
import io.quorumlog.client.cli.text.CommandFailure;
import io.quorumlog.client.cli.text.ErrorLines;
import io.quorumlog.client.cli.text.Output;
import io.quorumlog.client.internal.Access;
import io.quorumlog.fake.FakeNode;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An erasure that gives up as soon as it makes no progress. The log ends at index 10, and only the follower still has that. */
@Timeout(90)
class EraseCommandTest {
    private static final String CLUSTER = "a".repeat(32);

    private final FakeNode leader = new FakeNode().ofCluster(CLUSTER).withStatus("first_stored_index:11");
    private final FakeNode follower =
            leader.peer().ofCluster(CLUSTER).withId(2).follows(leader).withStatus("first_stored_index:1");
    private final ByteArrayOutputStream said = new ByteArrayOutputStream();

    @AfterEach
    void close() {
        leader.close();
        follower.close();
    }

    /** The first check precedes the confirmation, and the second follows it. */
    @ParameterizedTest
    @CsvSource({"1, nothing was erased: member 2", "2, 'not erased: no file was deleted for 0 s, because member 2'"})
    void failsIfAMemberStopsAfterACheckAndStaysDown(final int check, final String error) {
        stopFollowerAfter(check);
        try (QuorumLogClient client = QuorumLogClient.connect(leader.address())) {
            final long timeoutNs = QuorumLogClient.DEFAULT_TIMEOUT.toNanos();
            final ClusterNodes nodes = new ClusterNodes(client, leader.address(), Access.ANONYMOUS, timeoutNs);
            final EraseCommand erase =
                    new EraseCommand(nodes, client, new Output(said), new ErrorLines(said), Duration.ZERO);

            final CommandFailure failure = assertThrows(CommandFailure.class, () -> erase.run(() -> true));
            assertTrue(failure.toString().contains(error), failure::toString);
        }
    }

    private void stopFollowerAfter(final int check) {
        final String members = "*2\r\n" + member(1, leader, "leader") + member(2, follower, "follower");
        final AtomicInteger checks = new AtomicInteger();
        leader.script((words, session) -> {
            switch (String.join(" ", words)) {
                case "MEMBERS" -> session.reply(members);
                case "SCAN 0 MATCH * COUNT 1000" -> session.reply("*2\r\n" + FakeNode.bulk("0") + "*0\r\n");
                case "ERASE CHECK DRYRUN", "ERASE CHECK" -> {
                    if (checks.incrementAndGet() == check) {
                        follower.close();
                    }
                    session.reply(":10\r\n");
                }
                default -> {
                    return false;
                }
            }
            return true;
        });
    }

    private static String member(final int id, final FakeNode node, final String role) {
        final String address = FakeNode.bulk(node.address());
        return "*4\r\n:" + id + "\r\n" + address + address + FakeNode.bulk(role);
    }
}
