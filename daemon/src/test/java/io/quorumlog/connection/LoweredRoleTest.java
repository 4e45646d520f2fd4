package io.quorumlog.connection;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.auth.AccessPolicy;
import io.quorumlog.auth.Users;
import io.quorumlog.codec.command.Permission;
import io.quorumlog.replica.ReplicaClient;
import io.quorumlog.replica.ScriptedCluster;
import io.quorumlog.replica.ScriptedCluster.Member;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A command that has waited checks its user's role again before it changes anything. */
class LoweredRoleTest {
    private final ScriptedCluster cluster = new ScriptedCluster(3);
    private final Member leader = cluster.leader(cluster.members);

    private static Users.User user(final String name, final Permission role) {
        return new Users.User(name, role, List.of(Users.hash("secret".getBytes(UTF_8))), false);
    }

    private void giveAlice(final Permission role) {
        final Users users = new Users(Map.of("alice", user("alice", role), "ops", user("ops", Permission.ADMIN)));
        leader.environment.policy().set(new AccessPolicy(AccessPolicy.Anonymous.NONE, users, false));
    }

    @BeforeEach
    void logIn() {
        giveAlice(Permission.ADMIN);
        assertEquals("+OK +OK", leader.ask("AUTH ops secret", "XGROUP CREATE s g $ MKSTREAM"));
    }

    private ReplicaClient block(final String user, final String request) {
        final ReplicaClient client = new ReplicaClient(leader.replica, () -> cluster.run(1));
        client.send("AUTH " + user + " secret", request);
        for (int i = 0; i < 20; i++) {
            client.offer();
            cluster.run(1);
        }
        assertEquals("+OK", client.replies());
        assertTrue(client.session.isWaiting());
        return client;
    }

    private static void assertAnswer(final String part, final ReplicaClient client) {
        client.offerAndAwait();
        final String reply = client.replies();
        assertTrue(reply.contains(part), reply);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "NOACK "})
    void messageGoesToTheNextConsumer(final String option) {
        final ReplicaClient lowered = block("alice", "XREADGROUP GROUP g a " + option + "BLOCK 0 STREAMS s >");
        final ReplicaClient next = block("ops", "XREADGROUP GROUP g b BLOCK 0 STREAMS s >");

        giveAlice(Permission.READ);
        leader.ask("XADD s 1-0 f v");

        assertAnswer("-NOPERM", lowered);
        assertAnswer("1-0", next);
    }

    @ParameterizedTest
    @CsvSource({"READ,XREAD BLOCK 0 STREAMS s $", "APPEND,XREADGROUP GROUP g a BLOCK 0 STREAMS s >"})
    void roleThatStillSufficesIsServed(final Permission role, final String request) {
        final ReplicaClient reader = block("alice", request);

        giveAlice(role);
        leader.ask("XADD s 1-0 f v");

        assertAnswer("1-0", reader);
    }

    @Test
    void delayedRemovalIsRefused() {
        final List<Member> followers = cluster.except(leader);
        cluster.cutOff(followers.get(0));
        cluster.run(1000);
        final ReplicaClient admin = block("alice", "REMOVE " + followers.get(1).id);

        giveAlice(Permission.APPEND);
        cluster.connect(List.of(leader, followers.get(0)));

        assertAnswer("-NOPERM", admin);
        assertEquals(3, leader.log.membership().voters());
    }

    @Test
    void onlyAnAdminListsAndUnblocksOtherUsers() {
        giveAlice(Permission.APPEND);
        final ReplicaClient blocked = block("ops", "XREAD BLOCK 0 STREAMS s $");
        assertEquals("+OK :0", leader.ask("AUTH alice secret", "CLIENT UNBLOCK " + (200_000 + leader.id)));
        assertFalse(leader.ask("CLIENT LIST").contains("user=ops"));

        giveAlice(Permission.ADMIN);
        cluster.run(1);
        assertTrue(leader.ask("CLIENT LIST").contains("user=ops"));
        assertEquals(":1", leader.ask("CLIENT UNBLOCK " + (200_000 + leader.id)));
        assertAnswer("*-1", blocked);
    }
}
