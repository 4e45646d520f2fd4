package io.quorumlog.command.queue;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.auth.AccessPolicy;
import io.quorumlog.auth.Users;
import io.quorumlog.codec.command.Permission;
import io.quorumlog.codec.command.StreamRule;
import io.quorumlog.command.queue.QueueClient.Answer;
import io.quorumlog.replica.ScriptedCluster;
import io.quorumlog.replica.ScriptedCluster.Member;
import io.quorumlog.table.TableLimits;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The rights that XQUEUE needs, at the leader and through a follower. A user has either a role or stream rights. */
@NullMarked
final class QueueRightsTest {
    private static final List<String> PASSWORDS = List.of(Users.hash("secret".getBytes(UTF_8)));
    private static final String DENIED = "NOPERM this user has no permissions to run the 'xqueue' command";
    private static final String EXISTING = "DECLARE q SCHEDULED 1 ORDERBY k KEEPLAST 9";

    private final ScriptedCluster cluster = new ScriptedCluster(3, 1 << 20, id -> TableLimits.DEFAULT).forwarding();
    private final Member leader = cluster.awaitAllFollow();
    private final Member follower = cluster.except(leader).get(0);

    /** Anonymous clients keep all permissions. */
    private static void give(final Member member, final String rights) {
        final Users.User user = rights.contains("=")
                ? Users.User.withRights(
                        "app",
                        PASSWORDS,
                        false,
                        Stream.of(rights.split(" ", -1)).map(StreamRule::parse).toList())
                : new Users.User("app", Permission.valueOf(rights.toUpperCase(Locale.ROOT)), PASSWORDS, false);
        member.environment
                .policy()
                .set(new AccessPolicy(AccessPolicy.Anonymous.ANY, new Users(Map.of("app", user)), false));
    }

    private QueueClient logIn(final Member member, final String rightsThere, final String rightsAtLeader) {
        give(member, rightsThere);
        give(leader, rightsAtLeader);
        cluster.run(1);
        final QueueClient client = new QueueClient(member.connect());
        client.given("AUTH app secret");
        return client;
    }

    private void reset() {
        new QueueClient(leader.client).given("FLUSHALL; XQUEUE " + EXISTING);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            add=q                                           | DECLARE q SCHEDULED 1 KEEPLAST 5 | false
            add=q add=q:scheduled                           | DECLARE q SCHEDULED 1 ORDERBY k  | false
            add=q                                           | DECLARE q GROUP other            | false
            consume=q                                       | DECLARE q SCHEDULED 1 KEEPLAST 5 | false
            consume=q                                       | OPEN q MINDELIVER 5              | false
            read=q                                          | UPDATE q MAXDELIVER 5            | false
            read                                            | DECLARE q SCHEDULED 1 ORDERBY k  | false
            manage=q add=q:dead                             | OPEN q MINDELIVER 9              | true
            manage=q add=q:dead                             | UPDATE q SCHEDULED 1 REDELIVER 7 | true
            manage=q                                        | DECLARE q RATE 1 RATE-MS 100     | true
            consume=q manage=q:dead                         | OPEN q ONDEAD $                  | true
            manage=new add=new:dead                         | DECLARE new SCHEDULED 1          | true
            manage=new manage=new:scheduled add=new:dead    | DECLARE new SCHEDULED 1          | true
            manage=new manage=new:*                         | SET new TRACKED 1 KEEPLAST 1     | true
            append                                          | DECLARE new TRACKED 1            | true
            """)
    void theseRightsSuffice(final String rights, final String request, final boolean changes) {
        for (final Member member : List.of(leader, follower)) {
            reset();

            final Answer answer = logIn(member, rights, rights).exec(request);

            assertEquals("", answer.error());
            assertEquals(changes, !answer.commands().isEmpty(), answer.commands());
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            add=q                   | OPEN q                       | read=q
            add=q                   | DECLARE q RATE 1 RATE-MS 100 | manage=q; the queue 'q' needs a change for RATE, so grant that right, or run queue create q with --rate
            add=q                   | DECLARE q MAXPENDING 1       | manage=q; the queue 'q' needs a change for MAXPENDING
            consume=q               | OPEN q MINDELIVER 9          | manage=q; the queue 'q' needs a change for MAXDELIVER
            manage=q                | OPEN q MINDELIVER 9          | add=q:dead; the queue 'q' needs a change for MAXDELIVER
            consume=q               | OPEN q ONDEAD $              | consume=q:dead; the queue 'q' needs a change for ONDEAD
            consume=q consume=q:*   | OPEN q ONDEAD $              | manage=q:dead; the queue 'q' needs a change for ONDEAD
            manage=q                | UPDATE q KEEPLAST 9          | manage=q:dead; the queue 'q' needs a change for KEEPLAST
            manage=q                | SET q SCHEDULED 1            | manage=q:scheduled; the queue 'q' needs a change for SCHEDULED
            manage=q                | SET q DELAYSTREAM later      | manage=later; the queue 'q' needs a change for DELAYSTREAM
            manage=q manage=q:s*    | DECLARE q TRACKED 1          | manage=q:outcomes; the queue 'q' needs a change for TRACKED
            add=new                 | DECLARE new                  | consume=new; the queue 'new' or its group must be created, so grant manage=new manage=new:*, or run queue create new
            consume=new             | DECLARE new SCHEDULED 1      | or run queue create new --scheduled
            add=q                   | DECLARE q SCHEDULED 1 TRACKED 1 | manage=q:scheduled; the queue 'q' needs a change for TRACKED
            read                    | DECLARE q RATE 1 RATE-MS 100 | command; the queue 'q' needs a change for RATE
            """)
    void refusalNamesTheRightAndTheOption(final String rights, final String request, final String text) {
        reset();
        final String[] state = {"KEYS *", "XINFO CONFIG q workers", "XINFO WAITING q workers FULL"};
        final String before = leader.ask(state);
        for (final Member member : List.of(leader, follower)) {
            final String error = logIn(member, rights, rights).exec(request).error();

            assertTrue(error.startsWith(DENIED) && error.contains(text), error);
            assertEquals(before, leader.ask(state));
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            add=q add=new                        | append
            manage=q manage=new                  | append
            manage=q* manage=new manage=new:dead | append
            read                                 | append
            add=q add=new                        | manage=*
            read                                 | manage=*
            append                               | add=q add=new
            append                               | read
            """)
    void changeNeedsItsRightsInBothUsersFiles(final String atFollower, final String atLeader) {
        reset();
        final QueueClient client = logIn(follower, atFollower, atLeader);

        assertEquals("", client.exec(EXISTING).error());
        final String error = client.exec("DECLARE new SCHEDULED 1").error();
        assertTrue(error.startsWith(DENIED), error);
        assertEquals(":0", leader.ask("EXISTS new"));
    }

    @Test
    void plannedChangeIsAudited() {
        reset();

        logIn(follower, "append", "append").given("XQUEUE DECLARE q RATE 1 RATE-MS 100");

        final List<String> audits = leader.environment.audits();
        assertTrue(audits.stream().anyMatch(line -> line.contains("RATE q workers 1 100")), audits::toString);
    }
}
