package io.quorumlog.client.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.fake.FakeNode;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What erase does and says, with two scripted members whose logs end at index 10. */
@Timeout(90)
class EraseTest {
    private static final String CLUSTER = "a".repeat(32);
    private static final String UNTRIMMED = "first_stored_index:1";

    private final FakeNode leader = new FakeNode().ofCluster(CLUSTER).withStatus(UNTRIMMED);
    private final FakeNode follower =
            leader.peer().ofCluster(CLUSTER).withId(2).follows(leader).withStatus(UNTRIMMED);
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private final AtomicInteger trims = new AtomicInteger();
    private volatile String followersRemnants = "*0\r\n";

    @BeforeEach
    void script() {
        for (final FakeNode node : List.of(leader, follower)) {
            node.script((words, session) -> {
                switch (String.join(" ", words)) {
                    case "MEMBERS" ->
                        session.reply("*2\r\n" + member(1, leader, "leader") + member(2, follower, "follower"));
                    case "SCAN 0 MATCH * COUNT 1000" -> session.reply("*2\r\n" + FakeNode.bulk("0") + "*0\r\n");
                    case "ERASE CHECK DRYRUN", "ERASE CHECK" -> session.reply(":10\r\n");
                    case "ERASE CLOSE 10" -> session.reply(node.equals(leader) ? ":11\r\n" : ":14\r\n");
                    case "ERASE REMNANTS" -> session.reply(node.equals(leader) ? "*0\r\n" : followersRemnants);
                    case "ERASE TRIM 14" -> {
                        // The follower keeps the last entry for one more round.
                        leader.withStatus("first_stored_index:11", "first_index:14");
                        follower.withStatus("first_stored_index:" + (9 + trims.incrementAndGet()), "first_index:12");
                        session.reply(":14\r\n");
                    }
                    default -> {
                        return false;
                    }
                }
                return true;
            });
        }
    }

    @AfterEach
    void close() {
        leader.close();
        follower.close();
    }

    private static String member(final int id, final FakeNode node, final String role) {
        return "*4\r\n:" + id + "\r\n" + FakeNode.bulk("127.0.0.1:1") + FakeNode.bulk(node.address())
                + FakeNode.bulk(role);
    }

    private String expect(final String command, final int status, final String... texts) {
        final int actual = new ClientMain(InputStream.nullInputStream(), output, output, false, Map.of(), user -> null)
                .run(("--servers " + leader.address() + " " + command).split(" ", -1));
        final String said = output.toString(UTF_8);
        assertEquals(status, actual, said);
        assertTrue(Arrays.stream(texts).allMatch(said::contains), said);
        assertEquals(said.contains("nothing was erased") ? 0 : 2, trims.get());
        return said;
    }

    @Test
    void waitsForEveryMemberAndAdvisesReadersAndBackups() {
        final String said =
                expect("erase --yes", 0, "deleted before index 11", "continue from index 14", "backup --full");
        assertFalse(said.contains("is a full one"), said);
    }

    @Test
    void failsWhileAMemberKeepsDamagedFiles() {
        followersRemnants = "*2\r\n" + FakeNode.bulk("/data/damaged-1") + FakeNode.bulk("/data/damaged-2");

        final String said = expect(
                "erase --yes",
                1,
                "member 2 keeps /data/damaged-1, /data/damaged-2, so salvage",
                "continue from index 14");
        assertFalse(said.contains("member 1"), said);
    }

    @Test
    void failsIfAMemberCannotListItsDamagedFiles() {
        followersRemnants = "-ERR no listing\r\n";

        expect("erase --yes", 1, "member 2 can't list its damaged-N directories (ERR no listing)");
    }

    @Test
    void needsConfirmation() {
        expect("erase", 1, "copies all live messages and plain entries", "nothing was erased");
    }

    @ParameterizedTest
    @ValueSource(strings = {"yes", "no"})
    void advisesRemovalOnlyIfTheLeaderCannotReachTheMemberEither(final String connected) {
        leader.withStatus(UNTRIMMED, follower.memberLine("").replace("yes", connected));
        follower.close();
        final String said = expect("erase --yes", 1, "nothing was erased: member 2");
        assertEquals(connected.equals("no"), said.contains("remove it"), said);
    }
}
