package io.quorumlog.stream;

import static io.quorumlog.replica.GroupReplies.adds;
import static io.quorumlog.replica.GroupReplies.ids;
import static io.quorumlog.replica.GroupReplies.words;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.auth.AccessPolicy;
import io.quorumlog.auth.Users;
import io.quorumlog.codec.command.StreamRight;
import io.quorumlog.codec.command.StreamRule;
import io.quorumlog.replica.GroupReplies;
import io.quorumlog.replica.ReplicaClient;
import io.quorumlog.replica.ScriptedCluster;
import io.quorumlog.replica.ScriptedCluster.Member;
import io.quorumlog.table.TableLimits;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** IFOWNER, MAXCOUNT and XGROUP RATE with a failover, an older feature level and limited rights. */
class WorkerOptionsTest {
    private static final String READ = "XREADGROUP GROUP g c MAXCOUNT 3 STREAMS s t > >";
    private static final String ACK = "XACK s g IFOWNER c 1";
    private static final String ACK_AND_DELETE = "XACKDEL s g IFOWNER c IDS 1 1";
    private static final String NACK = "XNACK s g FAIL IDS 1 1 IFOWNER c";
    private static final String RENEW = "XCLAIM s g c 0 1 IFOWNER c";
    private static final String RATE = "XGROUP RATE t g 2 60000";

    private static ScriptedCluster newCluster() {
        final ScriptedCluster cluster = new ScriptedCluster(3, 1 << 20, id -> TableLimits.DEFAULT).forwarding();
        addJobs(cluster.awaitAllFollow().client);
        return cluster;
    }

    private static void addJobs(final ReplicaClient client) {
        client.ask(adds("s", 1, 2));
        client.ask(adds("t", 11, 19));
        client.ask("XGROUP CREATE s g 0", "XGROUP CREATE t g 0");
    }

    /** Sends requests through a follower, and kills the leader after some time. Returns the follower's client. */
    private static ReplicaClient failOver(final ScriptedCluster cluster, final int afterMs, final String... requests) {
        final Member leader = cluster.awaitAllFollow();
        final ReplicaClient client = cluster.except(leader).get(1).client;
        client.ask("DEL none");
        client.send(requests);
        cluster.run(afterMs);
        cluster.kill(leader);
        return client;
    }

    @Test
    void forwardedPipelineKeepsItsLimitsThroughAFailover() {
        final String[] requests = {
            RATE,
            READ,
            READ,
            "MULTI",
            "XADD results 99 f v",
            ACK,
            "EXEC",
            "MULTI",
            "XADD results * f v",
            ACK,
            "EXEC",
            NACK,
            RENEW
        };
        for (int ms = 0; ms < 12; ms++) {
            final ReplicaClient client = failOver(newCluster(), ms, requests);
            final String replies = client.ask();
            assertEquals(List.of(1, 2, 11, 12, 99, 1), ids(replies), replies);
            assertTrue(replies.matches(".* 99-0 :1 .*-CONFLICT .* :0 \\*0"), replies);
            assertEquals("*-1 :1", client.ask(READ, "XLEN results"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {" >", " 0"})
    @Tag("slow")
    void resumedReadCountsItsCommittedParts(final String start) {
        final List<Integer> streams = GroupReplies.range(1, 400);
        final String names = " STREAMS " + words(streams);
        for (int ms = 1; ms < 9; ms++) {
            final ScriptedCluster cluster = newCluster();
            final Member leader = cluster.awaitAllFollow();
            leader.ask(streams.stream()
                    .flatMap(i -> Stream.of("XADD " + i + " " + i + " f v", "XGROUP CREATE " + i + " g 0"))
                    .toArray(String[]::new));
            if (start.equals(" 0")) {
                leader.ask("XREADGROUP GROUP g c" + names + " >".repeat(400));
            }
            final ReplicaClient client =
                    failOver(cluster, ms, "XREADGROUP GROUP g c MAXCOUNT 300" + names + start.repeat(400));
            final List<Integer> got = ids(client.ask());
            assertTrue(!got.isEmpty() && got.size() <= 300, got::toString);
            assertEquals(streams.subList(0, got.size()), got);
            assertEquals(
                    start.equals(" 0") ? streams : got,
                    ids(client.ask("XREADGROUP GROUP g c" + names + " 0".repeat(400))));
        }
    }

    @Test
    @Tag("slow")
    void resumedAcknowledgmentStillChecksTheOwner() {
        final String all = words(GroupReplies.range(1, 2100));
        for (int ms = 1; ms < 7; ms++) {
            final ScriptedCluster cluster = newCluster();
            final Member leader = cluster.awaitAllFollow();
            leader.ask(adds("s", 3, 2100));
            leader.ask(GroupReplies.range(1, 2100).stream()
                    .map(id -> "XREADGROUP GROUP g " + (id % 2 == 0 ? "c" : "x") + " COUNT 1 STREAMS s >")
                    .toArray(String[]::new));
            final ReplicaClient client =
                    failOver(cluster, ms, "XACK s g IFOWNER c " + all, "XNACK s g FAIL IDS 2100 " + all + " IFOWNER x");
            assertEquals(":1050 :1050", client.ask());
        }
    }

    @Test
    @Tag("slow")
    void forwardedIsolatedReadTakesOneJobThroughAFailover() {
        final String take = "XREADGROUP GROUP g x ISOLATED STREAMS s t > >";
        final String policy = " g REDELIVER 60000 MAXDELIVER 3 DEADLETTER dead";
        for (int ms = 0; ms < 7; ms++) {
            final ScriptedCluster cluster = newCluster();
            final Member leader = cluster.awaitAllFollow();
            final Member follower = cluster.except(leader).get(0);
            follower.ask("XGROUP POLICY s" + policy, "XGROUP POLICY t" + policy, READ);
            final long lastIndex = leader.log.lastIndex();
            assertEquals("*-1", follower.ask(take));
            assertEquals(lastIndex, leader.log.lastIndex());
            leader.ask("XCLAIM s g c 0 1 2 IDLE 99000 JUSTID", "XCLAIM t g c 0 11 IDLE 99000 JUSTID");
            final ReplicaClient client = failOver(cluster, ms, take);
            assertEquals(List.of(1), ids(client.ask()));
            assertEquals(List.of(2, 11), ids(client.ask(take, take, take)));
        }
    }

    @Test
    void eachPairOfRightsAllowsOnlyItsCommands() {
        final ScriptedCluster cluster = newCluster();
        final Member leader = cluster.awaitAllFollow();
        final List<String> passwords = List.of(Users.hash("secret".getBytes(UTF_8)));
        for (final StreamRight one : StreamRight.values()) {
            for (final StreamRight other : StreamRight.values()) {
                final Set<StreamRight> rights = EnumSet.of(one, other);
                final Users.User user = Users.User.withRights(
                        "app",
                        passwords,
                        false,
                        rights.stream()
                                .map(right -> StreamRule.parse(right.text() + "=*"))
                                .toList());
                cluster.members.forEach(each -> each.environment
                        .policy()
                        .set(new AccessPolicy(AccessPolicy.Anonymous.ANY, new Users(Map.of("app", user)), false)));
                for (final Member member : cluster.members) {
                    leader.ask(RATE);
                    assertRights(member.connect(), rights);
                }
            }
        }
    }

    private static void assertRights(final ReplicaClient client, final Set<StreamRight> rights) {
        assertEquals("+OK", client.ask("AUTH app secret"));
        final boolean manages = rights.contains(StreamRight.MANAGE);
        final boolean consumes = manages || rights.contains(StreamRight.CONSUME);
        final BiConsumer<String, Boolean> expect = (request, isAllowed) -> {
            assertEquals(!isAllowed, client.ask(request).startsWith("-NOPERM"), rights + ": " + request);
            assertEquals(!isAllowed, client.ask("MULTI", request, "EXEC").contains("NOPERM"), rights + ": " + request);
        };
        List.of(READ, RENEW, NACK, ACK).forEach(request -> expect.accept(request, consumes));
        expect.accept(ACK_AND_DELETE, manages || (consumes && rights.contains(StreamRight.TRIM)));
        expect.accept(RATE, consumes || rights.contains(StreamRight.ADD));
        List.of("t g 3 60000", "t g 2 1000", "t g OFF", "s g 2 60000").forEach(change -> {
            expect.accept("XGROUP RATE " + change, manages);
            client.ask("XGROUP RATE s g OFF");
        });
    }
}
