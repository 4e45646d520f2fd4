package io.quorumlog.session;

import static io.quorumlog.session.FakeClient.request;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** SENTINEL and ROLE, with a leader and without. The second of three members is away. */
class ClientSessionSentinelTest {
    private static final String RUN_ID = "00112233445566778899aabbccddeeff0000000";
    private static final String LEADER = "*2\r\n" + bulks("::1", "6501");

    private final FakeLog log = new FakeLog();
    private final FakeClient client = new FakeClient(FakeClient.sessions(log));

    /** Words, of which {@code ''} is an empty one, as bulk strings. */
    private static String bulks(final String... texts) {
        final StringBuilder all = new StringBuilder();
        for (final String text : texts) {
            all.append('$').append(text.length()).append("\r\n").append(text).append("\r\n");
        }
        return all.toString();
    }

    /** A member's fields; in RESP2 a flat array. */
    private static String fields(final boolean resp3, final String text) {
        final String[] words = text.strip().split("\\s+");
        final String header = resp3 ? "%" + words.length / 2 : "*" + words.length;
        return header + "\r\n"
                + bulks(Arrays.stream(words)
                        .map(word -> word.equals("''") ? "" : word)
                        .toArray(String[]::new));
    }

    private static String master(final boolean resp3) {
        return fields(
                resp3,
                "name quorumlog ip ::1 port 6501 runid " + RUN_ID + "1 flags master role-reported master config-epoch 1"
                        + " num-slaves 2 num-other-sentinels 2 quorum 2");
    }

    private static String slave(final boolean resp3, final int id, final String flags, final String link) {
        return fields(
                resp3,
                "name ::1:650" + id + " ip ::1 port 650" + id + " runid " + RUN_ID + id + " flags " + flags
                        + " role-reported slave master-link-status " + link + " master-host ::1 master-port 6501"
                        + " slave-priority 100");
    }

    private static String sentinel(final boolean resp3, final int id, final String flags) {
        return fields(
                resp3, "name ::1:650" + id + " ip ::1 port 650" + id + " runid " + RUN_ID + id + " flags " + flags);
    }

    @Test
    void addressOfTheLeaderIsItsClientAddress() {
        client.line("SENTINEL get-master-addr-by-name quorumlog");
        log.follows(2, 3);
        client.line("sentinel GET-MASTER-ADDR-BY-NAME quorumlog");

        assertEquals(LEADER + "*2\r\n" + bulks("::1", "6503"), client.replies());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void membersAreDescribedAsASentinelDoes(final boolean resp3) {
        client.line("HELLO " + (resp3 ? 3 : 2)).replies();

        client.line("SENTINEL MASTER quorumlog", "SENTINEL masters", "SENTINEL REPLICAS quorumlog");
        client.line("SENTINEL slaves quorumlog", "SENTINEL SENTINELS quorumlog");

        final String slaves =
                "*2\r\n" + slave(resp3, 2, "s_down,slave,disconnected", "err") + slave(resp3, 3, "slave", "ok");
        assertEquals(
                master(resp3)
                        + "*1\r\n"
                        + master(resp3)
                        + slaves.repeat(2)
                        + "*2\r\n"
                        + sentinel(resp3, 2, "s_down,sentinel,disconnected")
                        + sentinel(resp3, 3, "sentinel"),
                client.replies());
    }

    @Test
    void otherServicesAreNotKnown() {
        client.line("SENTINEL get-master-addr-by-name mymaster", "SENTINEL MASTER mymaster", "SENTINEL SLAVES x");
        client.line("SENTINEL SENTINELS x", "HELLO 3").replies();

        client.line("SENTINEL get-master-addr-by-name mymaster", "SENTINEL MASTER mymaster", "SENTINEL SLAVES x");

        assertEquals("_\r\n" + "-ERR No such master with that name\r\n".repeat(2), client.replies());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "SENTINEL                           | wrong number of arguments for 'sentinel'",
                "SENTINEL MASTER                    | wrong number of arguments for 'sentinel'",
                "SENTINEL MASTERS quorumlog         | wrong number of arguments for 'sentinel'",
                "SENTINEL SLAVES quorumlog x        | wrong number of arguments for 'sentinel'",
                "SENTINEL get-master-addr-by-name   | wrong number of arguments for 'sentinel'",
                "SENTINEL FAILOVER quorumlog        | unknown subcommand 'FAILOVER' for 'sentinel'",
                "ROLE x                             | wrong number of arguments for 'role'",
            })
    void wrongOnesAreErrors(final String line, final String error) {
        client.line(line);

        assertEquals("-ERR " + error + "\r\n", client.replies());
    }

    /** The mistake: libraries that ask during an election hear of no leader, or of the dead one, and wait for a second. */
    @ParameterizedTest
    @ValueSource(strings = {"get-master-addr-by-name quorumlog", "MASTER quorumlog", "MASTERS"})
    void questionForTheLeaderWaitsUntilThereIsOne(final String question) {
        log.follows(2, 2); // whose connection has broken, and the election has not begun
        client.line("SENTINEL " + question, "PING").turn();
        assertEquals("", client.replies());
        log.follows(3, 0).afterMs(100);
        client.turn();
        assertEquals("", client.replies());

        log.follows(3, 3);
        client.turn();

        final String replies = client.replies();
        assertTrue(replies.contains("$4\r\n6503\r\n"), replies);
        assertTrue(replies.endsWith("\r\n+PONG\r\n"), replies);
    }

    @Test
    void withoutALeaderForLongTheNextSentinelIsAsked() {
        final String[] questions = {"get-master-addr-by-name quorumlog", "MASTERS", "MASTER quorumlog"};
        final String[] answers = {"*-1", "*0", "-IDONTKNOW no leader is currently known; ask another member"};
        log.follows(2, 0);
        for (int i = 0; i < questions.length; i++) {
            client.line("SENTINEL " + questions[i]).turn();
            log.afterMs(899);
            assertEquals("", client.turn().replies());

            log.afterMs(1);

            assertEquals(answers[i] + "\r\n", client.turn().replies());
            assertEquals(Long.MAX_VALUE, client.session.deadlineNs());
        }
    }

    /** Its place in the order of replies is kept, and its time runs from when it came. */
    @Test
    void questionForTheLeaderWaitsBehindWhatWasAppendedBefore() {
        client.line("APPEND a", "SENTINEL MASTERS", "PING").turn();
        log.follows(2, 0);
        client.turn();

        log.afterMs(900);
        client.turn();

        final String replies = client.replies();
        assertTrue(replies.matches("-UNCERTAIN .*\r\n\\*0\r\n\\+PONG\r\n"), replies);
    }

    @Test
    void whoReadsOnlyNeedsNoLeader() {
        log.follows(2, 0);

        client.line("SENTINEL SENTINELS quorumlog", "SENTINEL REPLICAS quorumlog");

        final String replies = client.replies();
        assertTrue(replies.startsWith("*2\r\n" + sentinel(false, 2, "s_down,sentinel,disconnected")), replies);
        assertTrue(replies.contains("*3\r\n*20\r\n" + bulks("name", "::1:6501")), replies);
    }

    @Test
    void runIdOfAMemberThatDoesNotKnowItsClusterIsAsLong() {
        log.clusterId = "";

        client.send(request("SENTINEL", "SENTINELS", "quorumlog"));

        assertTrue(client.replies().contains(bulks("runid", "0".repeat(39) + "3")));
    }

    @Test
    void roleIsThatOfRedis() {
        log.entry(1, "a").entry(1, "b").commit(2);
        client.line("ROLE");
        log.follows(2, 3);
        client.line("ROLE");
        log.follows(2, 2);
        client.line("ROLE");

        assertEquals(
                "*3\r\n" + bulks("master") + ":2\r\n*1\r\n*3\r\n" + bulks("::1", "6503", "4") + "*5\r\n"
                        + bulks("slave", "::1") + ":6503\r\n" + bulks("connected") + ":2\r\n*5\r\n" + bulks("slave", "")
                        + ":0\r\n" + bulks("connect") + ":2\r\n",
                client.replies());
    }

    @Test
    void learnerIsNeitherOfferedNorCounted() {
        final String[] questions = {
            "SENTINEL MASTER quorumlog", "SENTINEL REPLICAS quorumlog", "SENTINEL SENTINELS quorumlog", "ROLE"
        };
        final String withoutLearner = client.line(questions).replies();

        log.members = List.of(1, 2, 3, 4);
        log.connectedMembers = 0b1101;
        log.learner = 4;

        assertEquals(withoutLearner, client.line(questions).replies());
    }

    @Test
    void memberWithUnknownAddressIsNotOffered() {
        log.follows(2, 3);
        log.withoutAddress = 3;

        client.line("SENTINEL SENTINELS quorumlog", "ROLE");

        assertEquals(
                "*1\r\n" + sentinel(false, 2, "s_down,sentinel,disconnected") + "*5\r\n" + bulks("slave", "") + ":0\r\n"
                        + bulks("connect") + ":0\r\n",
                client.replies());
    }
}
