package io.quorumlog.auth;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.command.CommandFlag;
import io.quorumlog.codec.command.Permission;
import io.quorumlog.codec.command.StreamRight;
import io.quorumlog.codec.command.StreamRule;
import io.quorumlog.replica.ReplicaClient;
import io.quorumlog.replica.ScriptedCluster;
import io.quorumlog.replica.ScriptedCluster.Member;
import io.quorumlog.table.TableLimits;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The role {@code streams}: every row of the command table, with every right, directly, in a transaction and through a follower. */
class StreamRightsTest {
    /** The rights on S that allow a request, by their first letters. */
    private static final String REQUESTS = """
        AM  XADD S * f v
        AM  XADD S NOMKSTREAM IDMP MAXLEN 1 ACKED * MAXLEN 0
        M   XADD S IDMP p 1 MAXLEN ~ 9 * f v
        M   XADD S IFLAST 0 minid 0 * f v
        RCM XRANGE S - +
        RCM XREVRANGE S + -
        RCM XREAD COUNT 1 STREAMS S 0
        RCM XREAD STREAMS own S 0 0
        RCM XLEN S
        RCM XREQUIRE S
        TM  XTRIM S MAXLEN 9
        TM  XDEL S 1
        M   XSETID S 1
        AM  XCANCEL S key
        AM  XJOBADD S k REPLACE AT +1h FIELDS f v
        CM  XJOBDONE S g 1-0 RESULT r
        CM  XJOBPROGRESS S g c 1-0 half
        RCM XJOBGET S FULL key:k
        RCM XJOBLIST S 0 9 done
        AM  XJOBCANCEL S key:k
        AM  XJOBCANCEL S 17:k scheduled ready retrying
        M   XJOBCANCEL S key:k ready running
        M   XJOBCANCEL S key:k NOFIELDS dead
        M   XJOBCANCEL S 17:k done
        M   XJOBCANCEL S 17:k canceled
        M   XJOBCANCEL S queue:1-0
        M   XJOBCANCEL S scheduled:1-0
        M   XJOBRETRY S key:k
        M   XJOBTRACK S 17:k queue:1-0
        CM  XGROUP CREATE S g 0 MKSTREAM
        CM  XGROUP CREATECONSUMER S g c
        CM  XGROUP DELCONSUMER S g c
        M   XGROUP SETID S g 0
        M   XGROUP DESTROY S h
        M   XGROUP PAUSE S g
        M   XGROUP RESUME S g
        M   XGROUP RATE S g 1000 1000
        RCM XGROUP POLICY S g
        M   XGROUP POLICY S g REDELIVER 77
        AM  XGROUP POLICY own g MAXDELIVER 3 DEADLETTER S
        CM  XREADGROUP GROUP STREAMS STREAMS NOACK CLAIM 5 STREAMS own S > >
        CM  XREADGROUP GROUP g c STREAMS S 0
        CM  XACK S g 1
        CM  XNACK S g FAIL IDS 1 1
        M   XACKDEL S g IDS 1 1
        M   XACKDEL S g ACKED IFSTATE unread 0 IDS 1 1
        TM  XDELEX S IDS 1 1
        RCM XPENDING S g
        CM  XCLAIM S g c 0 1 FORCE
        M   XCLAIM S g c 0 1 LASTID 0
        CM  XAUTOCLAIM S g c 0 0
        RCM XINFO STREAM S
        RCM XINFO GROUPS S
        RCM XINFO CONSUMERS S g
        ARCM XINFO CONFIG S g
        RCM XINFO WAITING S g
        RCM XINFO PENDING S g - 1
        RCM XINFO JOBS S g - 1
        RCM XINFO REASONS S g 1
        RCM XINFO FAILURES S g
        RCM XINFO ACTIVITY S g
        RCM XINFO SCHEDULED S 1
        RCM XINFO LAG S 0
        RCM XQUEUE OPEN S GROUP g
        ARCM XQUEUE DECLARE S GROUP g
        ARCM XQUEUE UPDATE S GROUP g
        ARCM XQUEUE SET S GROUP g
        M   XCFGSET S IDMP-DURATION 5
        AM  XCFGSET own2 MAXAGE 0 SCHEDULE at S
        AM  ZADD S NX 1900000000000 job
        RCM ZCOUNT S 0 1900000000000
        RCM EXISTS own S
        RCM WATCH own S
        RCM TYPE S
        RCM TTL S
        RCM PTTL S
        M   EXPIRE S 999
        M   PEXPIRE S 999999
        M   EXPIREAT S 9999999999
        M   PEXPIREAT S 9999999999999
        M   PERSIST S
        M   XOWN own S
        M   XPROTECT S OFF
        M   DEL own3 S
        M   UNLINK S own3
        """;

    private static final String ALLOWED_WITHOUT_STREAMS =
            "AUTH CLIENT COMMAND COMPACTION DBSIZE DISCARD ECHO EXEC HELLO HELP INFO KEYS LEADER LEVEL MEMBERS MULTI PING"
                    + " PSUBSCRIBE PUNSUBSCRIBE QUIT RESET ROLE SCAN SELECT SENTINEL STATUS SUBSCRIBE TIME UNSUBSCRIBE UNWATCH WAIT WAITAOF";
    private static final List<String> PASSWORDS = List.of(Users.hash("secret".getBytes(UTF_8)));

    private final ScriptedCluster cluster = new ScriptedCluster(3, 1 << 20, id -> TableLimits.DEFAULT).forwarding();
    private final Member leader = cluster.awaitAllFollow();
    private final Member follower = cluster.except(leader).get(0);

    /** Anonymous clients keep all permissions. */
    private static void give(final Member member, final String rights) {
        final Users.User user = rights.equals("append")
                ? new Users.User("app", Permission.APPEND, PASSWORDS, false)
                : Users.User.withRights(
                        "app",
                        PASSWORDS,
                        false,
                        Stream.of(rights.split(" ")).map(StreamRule::parse).toList());
        member.environment
                .policy()
                .set(new AccessPolicy(AccessPolicy.Anonymous.ANY, new Users(Map.of("app", user)), false));
    }

    private ReplicaClient logIn(final Member member, final String rights) {
        cluster.members.forEach(each -> give(each, rights));
        cluster.run(1);
        final ReplicaClient client = member.connect();
        assertEquals("+OK", client.ask("AUTH app secret"));
        return client;
    }

    private enum Path {
        DIRECT,
        FOLLOWER_CHECKS,
        LEADER_CHECKS_FOR_FOLLOWER
    }

    static Stream<Arguments> cases() {
        return Stream.of(StreamRight.values())
                .flatMap(right -> Stream.of(Path.values()).map(path -> Arguments.of(right, path)));
    }

    @ParameterizedTest
    @MethodSource("cases")
    void everyCommandNeedsItsRightOnEveryStream(final StreamRight right, final Path path) {
        final ReplicaClient client =
                logIn(path == Path.DIRECT ? leader : follower, "manage=own* " + right.text() + "=ours:*");
        if (path != Path.DIRECT) {
            give(path == Path.FOLLOWER_CHECKS ? leader : follower, "append");
        }
        leader.ask(
                "XGROUP CREATE own g 0 MKSTREAM",
                "XGROUP CREATE ours:1 g 0 MKSTREAM",
                "XCFGSET ours:later SCHEDULE at own REPLACEBY k",
                "XGROUP CREATE theirs g 0 MKSTREAM",
                "XADD theirs 1 f v");
        assertEquals("+OK", leader.ask(prepareTracking("ours:jobs")));
        final String theirs = leader.ask("XINFO STREAM theirs FULL", "XINFO CONFIG theirs", "PTTL theirs");
        for (final String line : REQUESTS.lines().toList()) {
            final String request = line.substring(4).strip();
            final Command command = commandOf(line);
            final String ours = switch (command) {
                case ZADD, ZCOUNT, XCANCEL -> "ours:later";
                case XQUEUE -> "ours:jobs";
                default -> command.name().startsWith("XJOB") ? "ours:jobs" : "ours:1";
            };
            for (final String stream : List.of(ours, "theirs", "missing")) {
                final boolean isAllowed = stream.equals(ours)
                        && line.substring(0, 4).contains(right.name().substring(0, 1));
                final String sent = request.replaceAll("\\bS\\b", stream);
                // A follower serves reads and WATCH by itself.
                final boolean isChecked =
                        path != Path.LEADER_CHECKS_FOR_FOLLOWER || command.permission(2) == Permission.APPEND;
                if (isChecked && command != Command.XOWN) {
                    check(isAllowed, stream, sent, client.ask(sent));
                }
                client.ask("UNWATCH");
                if (command.is(CommandFlag.QUEUED_IN_MULTI)) {
                    check(isAllowed, stream, "MULTI " + sent, client.ask("MULTI", sent, "EXEC"));
                }
            }
        }
        assertEquals(theirs, leader.ask("XINFO STREAM theirs FULL", "XINFO CONFIG theirs", "PTTL theirs"));
        assertEquals(0, Integer.parseInt(leader.ask("EXISTS missing").substring(1)));
    }

    /** Creates a queue with the streams later and dead, and returns the request that makes it tracked. */
    private String prepareTracking(final String queue) {
        leader.ask(
                "XGROUP CREATE " + queue + " g 0 MKSTREAM",
                "XGROUP POLICY " + queue + " g MAXDELIVER 3 DEADLETTER dead",
                "XCFGSET later SCHEDULE job-at " + queue + " REPLACEBY job-key");
        return "XCFGSET " + queue + " JOBS g later out";
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void trackingNeedsManageOnAllThreeStreams(final boolean isAtLeader) {
        final Member member = isAtLeader ? leader : follower;
        final String setting = prepareTracking("q");
        final String rights = "manage=q manage=later manage=out";
        for (final String stream : List.of("q", "later", "out")) {
            final ReplicaClient client = logIn(member, rights.replace("manage=" + stream, "add=* consume=* trim=*"));
            assertTrue(client.ask(setting).startsWith("-NOPERM"), stream);
            assertTrue(client.ask("MULTI", setting, "EXEC").contains("NOPERM"), stream);
        }
        assertEquals(":0", leader.ask("EXISTS out"));
        assertEquals("+OK", logIn(member, rights).ask(setting));

        final ReplicaClient producer = logIn(member, "add=*");
        assertEquals("+OK", producer.ask(setting));
        assertTrue(producer.ask("XCFGSET q JOBS OFF").startsWith("-NOPERM"));
    }

    private static Command commandOf(final String line) {
        return Command.valueOf(line.substring(4).strip().split(" ", 2)[0]);
    }

    private static void check(final boolean isAllowed, final String stream, final String request, final String reply) {
        assertEquals(
                !isAllowed,
                // The leader does not learn which right the follower has missed for a change.
                reply.matches(".*NOPERM .* without the right ([a-z]+=" + stream + "\\b|manage=own).*"),
                request + ": " + reply);
        assertFalse(isAllowed && reply.matches(".*(NOPERM|syntax|wrong number|EXECABORT).*"), request + ": " + reply);
    }

    @Test
    void everyRowIsTriedOrRefused() {
        final ReplicaClient client = logIn(leader, "manage=*");
        for (final Command command : Command.values()) {
            if (command.streamNames().areGiven()) {
                assertTrue(REQUESTS.lines().anyMatch(line -> commandOf(line) == command), command.name());
                command.subcommands()
                        .forEach(name ->
                                assertTrue(name.equals("HELP") || REQUESTS.contains(command + " " + name + " "), name));
            } else if (List.of(ALLOWED_WITHOUT_STREAMS.split(" ")).contains(command.name())) {
                assertTrue(
                        command.is(CommandFlag.ALLOWED_FOR_STREAM_USERS) || command.permission(1) == Permission.NONE,
                        command.name());
            } else {
                final int words =
                        IntStream.range(1, 9).filter(command::takes).findFirst().orElseThrow();
                final String request = command + " 1".repeat(words - 1);
                assertTrue(client.ask(request).startsWith("-NOPERM"), request);
                assertTrue(client.ask("MULTI", request, "EXEC").contains("-EXECABORT"), request);
            }
        }
        assertTrue(client.ask("LEVEL 7").startsWith("-NOPERM"));
    }

    @ParameterizedTest
    @CsvSource({"add=s trim=s,XADD s MAXLEN ~ 1 * f v", "consume=s trim=s,XACKDEL s g IDS 1 1"})
    void trimCompletesAnotherRightButDeletesNoStream(final String rights, final String request) {
        leader.ask("XGROUP CREATE s g 0 MKSTREAM");
        final ReplicaClient client = logIn(follower, rights);
        assertFalse(client.ask(request).startsWith("-"));
        for (final String refused :
                List.of("DEL s", "EXPIRE s 1", "XGROUP DESTROY s g", "XCFGSET s MAXAGE 1", "XSETID s 9999999999999")) {
            assertTrue(client.ask(refused).startsWith("-NOPERM"), refused);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void readAndTrimDoNotAllowAcknowledgingWithXackdel(final boolean isAtLeader) {
        leader.ask("XADD s 1 f v", "XGROUP CREATE s g 0", "XREADGROUP GROUP g c STREAMS s >");
        final String before = leader.ask("XLEN s", "XPENDING s g");
        final ReplicaClient client = logIn(isAtLeader ? leader : follower, "read=s trim=s consume=other");
        final String request = "XACKDEL s g IDS 1 1";

        final String reply = client.ask(request);
        assertTrue(reply.startsWith("-NOPERM"), reply);
        assertTrue(client.ask("MULTI", request, "EXEC").contains("-EXECABORT"));
        assertEquals(before, leader.ask("XLEN s", "XPENDING s g"));
    }

    @ParameterizedTest
    @CsvSource({"add=s,true", "consume=s,true", "consume=s,false", "read=s,false"})
    void policyAndSettingsMayBeRepeatedButNotChanged(final String rights, final boolean isAtLeader) {
        final String[] setup = {
            "XGROUP POLICY s g REDELIVER 5000 MAXDELIVER 3 DEADLETTER dead", "XCFGSET s TRIMACKED 0 MAXAGE 9000"
        };
        leader.ask("XGROUP CREATE s g 0 MKSTREAM");
        leader.ask(setup);
        final String before = leader.ask("XINFO CONFIG s", "XINFO CONFIG s g", "XLEN s");
        final ReplicaClient client = logIn(isAtLeader ? leader : follower, rights + " add=other");

        assertEquals(!rights.equals("read=s"), client.ask(setup).equals("+OK +OK"));
        for (final String change : List.of(
                "XGROUP POLICY s g REDELIVER 5000",
                "XGROUP POLICY s g OFF",
                "XGROUP POLICY s g REDELIVER 5000 MAXDELIVER 3 DEADLETTER other",
                "XGROUP POLICY s h OFF",
                "XCFGSET s TRIMACKED 1",
                "XCFGSET s MAXAGE 9000 IDMP-DURATION 5",
                "XCFGSET other SCHEDULE at s")) {
            assertTrue(client.ask(change).startsWith("-NOPERM"), change);
            assertTrue(client.ask("MULTI", "XADD other * f v", change, "EXEC").contains("NOPERM"), change);
        }
        assertEquals(before, leader.ask("XINFO CONFIG s", "XINFO CONFIG s g", "XLEN s"));
        assertEquals(":0", leader.ask("EXISTS other"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void transactionMayRepeatOneSettingAndChangeAnother(final boolean isAtLeader) {
        leader.ask("XGROUP CREATE s g 0 MKSTREAM", "XGROUP POLICY s g REDELIVER 5000", "XADD own 1 f v");
        final ReplicaClient client = logIn(isAtLeader ? leader : follower, "consume=s manage=own");

        assertTrue(client.ask("MULTI", "XGROUP POLICY s g REDELIVER 5000", "XCFGSET own TRIMACKED 7", "EXEC")
                .endsWith("*2 +OK +OK"));
    }

    @ParameterizedTest
    @CsvSource({
        "add=s, *1 $3 add",
        "consume=s trim=s manage=t, *3 $4 read $7 consume $4 trim",
        "read=t, *0",
        "append, *5 $4 read $3 add $7 consume $4 trim $6 manage"
    })
    void connectionIsToldItsRightsOnAStream(final String rights, final String reply) {
        assertEquals(reply, logIn(follower, rights).ask("CLIENT RIGHTS s"));
    }

    @Test
    void listsHaveOnlyWhatTheUserMayRead() {
        leader.ask("XADD a 1 f v", "XADD b 1 f v", "XADD c 1 f v");
        final ReplicaClient client = logIn(follower, "add=a consume=b");
        assertEquals("*1 $1 b *2 $1 0 *1 $1 b", client.ask("KEYS *", "SCAN 0"));
        assertEquals("+OK +QUEUED *1 *1 $1 b", client.ask("MULTI", "KEYS *", "EXEC"));
        assertEquals(1, client.ask("CLIENT LIST").split("addr=", -1).length - 1);
    }

    @ParameterizedTest
    @CsvSource({
        "true,XREAD,append",
        "false,XREAD,read=s",
        "true,XREADGROUP,consume=s",
        "false,XREADGROUP,append",
        "false,XREADGROUP,consume=s"
    })
    void blockedReadGetsNothingAfterItsRightIsGone(
            final boolean isAtLeader, final String command, final String rights) {
        leader.ask("XGROUP CREATE s g 0 MKSTREAM");
        final Member member = isAtLeader ? leader : follower;
        final ReplicaClient client = logIn(member, rights);
        client.send(command.equals("XREAD") ? "XREAD BLOCK 0 STREAMS s $" : "XREADGROUP GROUP g c BLOCK 0 STREAMS s >");
        cluster.run(30);
        give(member, "consume=t");
        cluster.run(30);
        leader.ask("XADD s 1 f v");
        final String reply = client.ask();
        assertTrue(reply.startsWith("-NOPERM") || (!isAtLeader && reply.equals("*-1")), reply);
        assertEquals("*0", leader.ask("XPENDING s g - + 9"));
    }

    @Test
    void rightsAreCheckedAgainByExecAndEndATail() {
        final ReplicaClient tail = logIn(leader, "append");
        tail.send("TAIL 0 ALL");
        cluster.run(30);
        final ReplicaClient client = logIn(leader, "add=s");
        assertEquals("+OK +QUEUED", client.ask("MULTI", "XADD s 1 f v"));
        give(leader, "add=t");
        assertTrue(client.ask("EXEC").startsWith("-NOPERM"));
        assertEquals("$3 1-0", leader.ask("XADD s 1 f hidden"));
        cluster.run(30);
        assertFalse(tail.replies().contains("hidden"));
    }

    @Test
    void routineDeletionsDoNotHideOneThatEmptiesAStream() {
        final ReplicaClient client = logIn(leader, "manage=*");
        client.ask("XADD orders 1 f v", "XADD orders 2 f v");
        IntStream.rangeClosed(1, 30).forEach(id -> client.ask("XADD s " + id + " f v", "XDEL s " + id));
        client.ask("XDEL orders 1 2");
        assertTrue(leader.environment.audits().toString().contains("XDEL orders 1 2"));
    }

    @Test
    void destructionAndRefusalsAreLogged() {
        final ReplicaClient client = logIn(follower, "manage=s*");
        client.ask(
                "XGROUP CREATE s g 0 MKSTREAM",
                "XADD s3 1 f v",
                "XGROUP SETID s g $",
                "XGROUP POLICY s g REDELIVER 5",
                "XGROUP POLICY s g REDELIVER 5",
                "XCFGSET s MAXAGE 9");
        client.ask(
                "MULTI",
                "XGROUP DESTROY s g",
                "EXEC",
                "MULTI",
                "DEL s",
                "DISCARD",
                "UNLINK s1 s s2",
                "PEXPIRE s3 0",
                "DEL t");
        assertEquals(
                List.of(
                        "XGROUP SETID s g $",
                        "XGROUP POLICY s g REDELIVER 5",
                        "XCFGSET s MAXAGE 9",
                        "XGROUP DESTROY s g",
                        "UNLINK s",
                        "PEXPIRE s3 0"),
                leader.environment.audits());
        assertEquals(
                List.of("NOPERM this user has no permissions to run the 'del' command without the right manage=t"),
                follower.environment.audits());
    }

    @Test
    void removalsOfMessagesAndEarlierExpiryAreLoggedWithoutFields() {
        leader.ask("XGROUP CREATE s g 0 MKSTREAM");
        IntStream.rangeClosed(1, 20).forEach(id -> leader.ask("XADD s " + id + " f v"));
        final List<String> logged = List.of(
                "XTRIM s MAXLEN 19",
                "XDEL s 2",
                "XDELEX s IDS 1 3",
                "XACKDEL s g IDS 1 4",
                "XTRIM s MINID 7 DELREF",
                "XTRIM s MAXLEN 5",
                "EXPIRE s 900",
                "EXPIRE s 800");
        final ReplicaClient client = logIn(follower, "manage=s");
        logged.forEach(client::ask);
        client.ask(
                "XTRIM s MAXLEN 99",
                "XDEL s 1",
                "EXPIRE s 999",
                "XADD s MAXLEN 5 21 f v",
                "MULTI",
                "XDEL s 21",
                "DISCARD");
        client.ask("XADD s MAXLEN 1 22 card secret");

        assertEquals(
                Stream.concat(logged.stream(), Stream.of("XADD s MAXLEN 1 22")).toList(), leader.environment.audits());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void warningOfUnreadMessagesNamesTheUserWhoSkippedThem(final boolean isAtLeader) {
        final ReplicaClient client =
                logIn(isAtLeader ? leader : cluster.except(leader).get(0), "manage=jobs");
        leader.ask("XADD jobs 1 f v", "XCFGSET jobs TRIMACKED 0");

        assertEquals("+OK", client.ask("XGROUP CREATE jobs g $"));
        cluster.run(1000);

        final String notices = leader.environment.notices().toString();
        assertTrue(notices.contains("that no group received, because user 'app' at"), notices);
    }

    @Test
    void failedLoginIsLoggedWithoutWhatMayBeAPassword() {
        final ReplicaClient client = logIn(leader, "add=s");
        client.ask(
                "AUTH app hunter2", "AUTH hunter2 app", "AUTH hunter2", "HELLO 2 AUTH app hunter2", "AUTH app secret");

        assertEquals(
                List.of(
                        "failed, wrong password for app",
                        "failed, unknown user",
                        "failed, unknown user",
                        "failed, wrong password for app"),
                leader.environment.audits());
    }

    @Test
    void clientListShowsWhichPasswordAConnectionUsed() {
        final ReplicaClient client = logIn(leader, "add=s");
        final String next = Users.hash("next".getBytes(UTF_8));
        final Map<List<String>, String> expected = new LinkedHashMap<>();
        expected.put(List.of(PASSWORDS.get(0), next), "1");
        expected.put(List.of(next, PASSWORDS.get(0)), "2");
        expected.put(List.of(next), "removed");
        expected.forEach((passwords, shown) -> {
            final Users users = new Users(Map.of("app", new Users.User("app", Permission.APPEND, passwords, false)));
            leader.environment.policy().set(new AccessPolicy(AccessPolicy.Anonymous.ANY, users, false));
            assertTrue(client.ask("CLIENT LIST").contains(" password=" + shown), shown);
        });
        assertTrue(leader.ask("CLIENT INFO").contains(" password=none"));
    }

    @Test
    void producerReplacesAndCancelsButOnlyRepeatsTheSetting() {
        final ReplicaClient client = logIn(follower, "add=later add=jobs");
        final String setting = "XCFGSET later SCHEDULE at jobs REPLACEBY k";
        assertEquals("+OK", leader.ask(setting));
        assertEquals(
                "+OK $3 1-0 $3 2-0 :1",
                client.ask(setting, "XADD later 1 k a at +1h", "XADD later EARLIEST 2 k a at +1h", "XCANCEL later a"));
        assertTrue(client.ask("XINFO CONFIG later").endsWith("replaceby $1 k"));
        assertTrue(client.ask("XINFO HELP").startsWith("*"));
        for (final String request : List.of(
                "XCFGSET later REPLACEBY OFF",
                "XCFGSET later REPLACEBY n",
                "XCFGSET later SCHEDULE OFF REPLACEBY k",
                "XINFO SCHEDULED later KEY a",
                "XCANCEL theirs a")) {
            assertTrue(client.ask(request).startsWith("-NOPERM"), request);
        }
        assertTrue(
                logIn(leader, "consume=later trim=later").ask("XCANCEL later a").startsWith("-NOPERM"));
    }
}
