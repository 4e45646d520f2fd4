package io.quorumlog.replica;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.auth.AccessPolicy;
import io.quorumlog.auth.Users;
import io.quorumlog.codec.command.Permission;
import io.quorumlog.replica.ScriptedCluster.Member;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class UsersComparisonTest {
    private final ScriptedCluster cluster = new ScriptedCluster(3).forwarding();
    private final Member leader = cluster.awaitAllFollow();
    private final Member follower = cluster.except(leader).get(0);

    private static void give(final Member member, final String password) {
        final Users.User user =
                new Users.User("app", Permission.APPEND, List.of(Users.hash(password.getBytes(UTF_8))), false);
        member.environment
                .policy()
                .set(new AccessPolicy(AccessPolicy.Anonymous.NONE, new Users(Map.of("app", user)), false));
    }

    private static List<Integer> differing(final Member member) {
        return member.replica.figures().status().users().differingMembers();
    }

    @Test
    void differenceIsReportedOnBothSidesAfterAMinuteAndUntilItEnds() {
        cluster.members.forEach(each -> give(each, each == follower ? "new" : "old"));
        cluster.run(55_000);
        assertTrue(cluster.members.stream().allMatch(each -> differing(each).isEmpty()));

        cluster.run(10_000);
        assertEquals(List.of(follower.id), differing(leader));
        assertEquals(2, differing(follower).size());
        assertEquals(List.of("USERS " + follower.id), leader.environment.notices());

        cluster.members.forEach(each -> give(each, "new"));
        cluster.run(3000);
        assertTrue(cluster.members.stream().allMatch(each -> differing(each).isEmpty()));
    }

    @Test
    void memberWithoutUsersDiffersAndOneThatReconnectsDoesNot() {
        cluster.except(follower).forEach(each -> give(each, "old"));
        cluster.run(3000);
        cluster.connect(cluster.except(follower));
        cluster.run(63_000);

        assertEquals(List.of(follower.id), differing(leader));
    }

    @Test
    void loginThatOnlyAFollowerAcceptsIsToldSo() {
        cluster.members.forEach(each -> give(each, each == follower ? "new" : "old"));

        assertEquals(
                "+OK -NOAUTH the leader does not accept this login; install the same users file on all members",
                follower.ask("AUTH app new", "XADD s * f v"));
        assertEquals("-NOAUTH Authentication required.", follower.connect().ask("XADD s * f v"));
    }
}
