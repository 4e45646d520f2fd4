package io.quorumlog.session;

import static io.quorumlog.session.FakeClient.SOMEBODY;
import static io.quorumlog.session.FakeClient.request;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.auth.AccessPolicy;
import io.quorumlog.auth.ClientInfo;
import io.quorumlog.auth.Users;
import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.command.Permission;
import io.quorumlog.status.ErrorCounts;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Who may do what, before and after AUTH; the reply texts are those of Redis, for which libraries look. */
class ClientSessionAuthTest {
    private static final String NOAUTH = "-NOAUTH Authentication required.\r\n";
    private static final String NOAUTH_HELLO =
            "-NOAUTH HELLO must be called with the client already authenticated, otherwise the HELLO AUTH <user> <pass>"
                    + " option can be used to authenticate the client and select the RESP protocol version at the same"
                    + " time\r\n";
    private static final String WRONGPASS = "-WRONGPASS invalid username-password pair or user is disabled.\r\n";

    private static final Set<Command> FOR_STRANGERS =
            EnumSet.of(Command.AUTH, Command.HELLO, Command.QUIT, Command.RESET);
    /** What changes nothing. */
    private static final Set<Command> FOR_READERS = EnumSet.of(
            Command.READ,
            Command.TAIL,
            Command.LAST,
            Command.WRITERS,
            Command.PING,
            Command.ECHO,
            Command.STATUS,
            Command.INFO,
            Command.METRICS,
            Command.LEADER,
            Command.MEMBERS,
            Command.EVENTS,
            Command.COMPACTION,
            Command.LEVEL,
            Command.HELP,
            Command.COMMAND,
            Command.CLIENT,
            Command.SELECT,
            Command.MULTI,
            Command.EXEC,
            Command.DISCARD,
            Command.WATCH,
            Command.UNWATCH,
            Command.WAIT,
            Command.WAITAOF,
            Command.SENTINEL,
            Command.ROLE,
            Command.SUBSCRIBE,
            Command.PSUBSCRIBE,
            Command.UNSUBSCRIBE,
            Command.PUNSUBSCRIBE,
            Command.XRANGE,
            Command.XREVRANGE,
            Command.XREAD,
            Command.XLEN,
            Command.XREQUIRE,
            Command.XQUEUE,
            Command.ZCOUNT,
            Command.XINFO,
            Command.XPENDING,
            Command.SCAN,
            Command.KEYS,
            Command.TIME,
            Command.EXISTS,
            Command.XJOBGET,
            Command.XJOBLIST,
            Command.TYPE,
            Command.DBSIZE,
            Command.TTL,
            Command.PTTL);

    private static final Set<Command> FOR_APPENDERS = EnumSet.of(
            Command.APPEND,
            Command.APPENDIF,
            Command.WRITER,
            Command.APPENDONCE,
            Command.APPENDIFONCE,
            Command.OUTCOME,
            Command.WRITEREND,
            Command.XADD,
            Command.ZADD,
            Command.XTRIM,
            Command.XDEL,
            Command.XCANCEL,
            Command.XJOBADD,
            Command.XJOBDONE,
            Command.XJOBPROGRESS,
            Command.XJOBCANCEL,
            Command.XJOBRETRY,
            Command.XJOBTRACK,
            Command.XSETID,
            Command.XOWN,
            Command.XPROTECT,
            Command.XCFGSET,
            Command.XGROUP,
            Command.XREADGROUP,
            Command.XACK,
            Command.XNACK,
            Command.XACKDEL,
            Command.XDELEX,
            Command.XCLAIM,
            Command.XAUTOCLAIM,
            Command.DEL,
            Command.UNLINK,
            Command.EXPIRE,
            Command.PEXPIRE,
            Command.EXPIREAT,
            Command.PEXPIREAT,
            Command.PERSIST);
    private static final Set<Command> FOR_ADMINS = EnumSet.of(
            Command.TRANSFER,
            Command.ADD,
            Command.REMOVE,
            Command.REPLACE,
            Command.TRIM,
            Command.FLUSHDB,
            Command.RECORDS,
            Command.BACKUP,
            Command.ERASE,
            Command.FLUSHALL);

    private final FakeLog log = new FakeLog().entry(1, "a").commit(1);
    private final Sessions sessions = FakeClient.sessions(log);
    private final Map<String, Users.User> users = new HashMap<>();

    ClientSessionAuthTest() {
        user("reader", Permission.READ);
        user("appender", Permission.APPEND);
        user("admin", Permission.ADMIN);
        guard(AccessPolicy.Anonymous.NONE);
    }

    /** A user whose password is his name backwards. */
    private void user(final String name, final Permission rank) {
        users.put(
                name,
                new Users.User(name, rank, List.of(Users.hash(password(name).getBytes(UTF_8))), false));
    }

    private static String password(final String name) {
        return new StringBuilder(name).reverse().toString();
    }

    private void guard(final AccessPolicy.Anonymous anonymous) {
        sessions.setPolicy(new AccessPolicy(anonymous, new Users(users), false));
    }

    @Test
    void selectThatIsRefusedBeforeTheLoginStillCounts() {
        final FakeClient other = client();
        final FakeClient zero = client();
        other.line("SELECT 1", "AUTH admin nimda", "READ 2");
        zero.line("SELECT 0", "AUTH admin nimda", "READ 2");

        assertTrue(other.replies().contains("+OK\r\n-ERR this connection has sent SELECT '1'"));
        assertTrue(zero.replies().endsWith("+OK\r\n*0\r\n"));
    }

    private FakeClient client() {
        return new FakeClient(sessions);
    }

    private FakeClient client(final String user) {
        final FakeClient client = client().line("AUTH " + user + " " + password(user));
        assertEquals("+OK\r\n", client.replies());
        return client;
    }

    // Each command.

    /** A new command must be put into one of the lists above: whoever adds it says who may use it. */
    @Test
    void everyCommandIsForSomebody() {
        final List<Command> all = new ArrayList<>();
        List.of(FOR_STRANGERS, FOR_READERS, FOR_APPENDERS, FOR_ADMINS).forEach(all::addAll);
        Collections.sort(all);

        assertEquals(List.of(Command.values()), all);
    }

    private static Permission needed(final Command command, final int arguments) {
        if (FOR_STRANGERS.contains(command)) {
            return Permission.NONE;
        }
        if (FOR_ADMINS.contains(command)
                || (command == Command.LEVEL || command == Command.COMPACTION) && arguments == 1) {
            return Permission.ADMIN;
        }
        return FOR_APPENDERS.contains(command) ? Permission.APPEND : Permission.READ;
    }

    /** Requests with the command, of each number of arguments up to six that it takes. */
    private static List<String> requests(final Command command) {
        final List<String> requests = new ArrayList<>();
        for (int arguments = 0; arguments <= 6; arguments++) {
            if (command.takes(1 + arguments)) {
                requests.add(command + " 1".repeat(arguments));
            }
        }
        assertFalse(requests.isEmpty(), command + " takes more arguments than are tried here");
        return requests;
    }

    @ParameterizedTest
    @EnumSource(Command.class)
    void commandIsRefusedToWhomItIsNotForAndServedToTheOthers(final Command command) {
        for (final String line : requests(command)) {
            final Permission needed = needed(command, line.split(" ").length - 1);
            for (final Permission rank : Permission.values()) {
                final FakeClient client = rank == Permission.NONE ? client() : client(nameOf(rank));
                final long last = log.lastIndex();
                // Most changes need a real replica. A follower checks the permission too, and then redirects them.
                if (rank.compareTo(needed) >= 0) {
                    log.follows(log.term() + 1, 2);
                } else {
                    log.leads(log.term() + 1);
                }

                final String reply = client.line(line).turn().replies();

                final String what = line + " of " + rank;
                if (rank.compareTo(needed) >= 0) {
                    final boolean isGreeting = line.equals("HELLO") && rank == Permission.NONE;
                    assertEquals(isGreeting, reply.startsWith("-NOAUTH"), what + ": " + reply);
                    assertFalse(reply.startsWith("-NOPERM"), what + ": " + reply);
                } else {
                    assertEquals(refusal(command, rank), reply, what);
                    assertEquals(last, log.lastIndex(), what);
                }
                client.session.close();
            }
        }
    }

    private static String nameOf(final Permission rank) {
        return List.of("", "reader", "appender", "admin").get(rank.ordinal());
    }

    private static String refusal(final Command command, final Permission rank) {
        return rank == Permission.NONE
                ? NOAUTH
                : "-NOPERM this user has no permissions to run the '" + command.lowerCaseName() + "' command\r\n";
    }

    /** Who was a user and is none any more is a stranger, whatever he had asked for. */
    @ParameterizedTest
    @EnumSource(Command.class)
    void commandIsRefusedToWhomItWasForBefore(final Command command) {
        for (final String line : requests(command)) {
            final FakeClient client = client("admin").line("APPEND in flight"); // keeps the connection open
            final String index = ":" + log.lastIndex() + "\r\n";
            final Users.User gone = users.remove("admin");
            guard(AccessPolicy.Anonymous.NONE);

            final String reply = FakeLogs.commitAll(log, client.line(line));

            if (needed(command, 0) != Permission.NONE) {
                assertEquals(index + NOAUTH, reply, line);
            }
            users.put("admin", gone);
            guard(AccessPolicy.Anonymous.NONE);
        }
    }

    @Test
    void resetLogsOut() {
        assertEquals(
                "+RESET\r\n" + NOAUTH, client("admin").line("RESET", "PING").replies());
    }

    // What a stranger learns.

    @Test
    void strangerIsToldOfUnknownCommandsAndWrongNumbersOfArgumentsFirst() {
        final FakeClient client = client().line("NOSUCH", "APPEND", "READ 1");

        assertEquals(
                "-ERR unknown command 'NOSUCH'\r\n-ERR wrong number of arguments for 'append'\r\n" + NOAUTH,
                client.replies());
    }

    /** The texts for who may append name the node's limits. */
    @Test
    void requestThatIsTooLargeTellsNothingToWhoMayNotSendIt() {
        final String tooLarge = request("APPEND", "x".repeat(1_100_000)) + request("READ", "1".repeat(1_200_000));

        assertEquals(NOAUTH + NOAUTH, client().send(tooLarge).allReplies());
        assertTrue(client("reader").send(tooLarge).allReplies().startsWith("-NOPERM "));
        assertTrue(client("appender").send(tooLarge).allReplies().startsWith("-TOOBIG a payload of 1100000 bytes"));
    }

    @Test
    void onlyWhoMayAppendTakesMemoryForALargeRequest() {
        final String begun = "*2\r\n$6\r\nAPPEND\r\n$500000\r\n" + "x".repeat(400_000);
        final FakeClient stranger = client().send(begun);
        final FakeClient appender = client("appender").send(begun);

        assertEquals(0, stranger.unconsumedBytes());
        assertTrue(appender.unconsumedBytes() > 400_000);
        assertTrue(appender.session.bytesNeeded() > 500_000);
        assertEquals(NOAUTH, stranger.send("x".repeat(100_000) + "\r\n").allReplies());
    }

    @ParameterizedTest
    @ValueSource(strings = {"PING", "ECHO"})
    void longTextIsSwallowedAndTheConnectionGoesOn(final String command) {
        final String text = "x".repeat(50_000);
        final FakeClient client = client().send(request(command, text)).line(command + " " + text, "QUIT");

        assertEquals(NOAUTH + NOAUTH + "+OK\r\n", client.allReplies());
        assertEquals(
                "$50000\r\n" + text + "\r\n",
                client("reader").send(request(command, text)).allReplies());
    }

    @Test
    void protocolErrorsAreTheSameForEverybody() {
        final FakeClient client = client().send("*1\r\n:1\r\n");

        assertEquals("-ERR Protocol error: expected '$', got ':'\r\n", client.replies());
        assertTrue(client.session.isFinished());
    }

    // AUTH and HELLO.

    @Test
    void passwordAloneIsThatOfTheDefaultUser() {
        assertEquals(WRONGPASS, client().line("AUTH tluafed").replies());
        user("default", Permission.READ);
        guard(AccessPolicy.Anonymous.NONE);

        final FakeClient client = client().line("AUTH tluafed", "ECHO x");

        assertEquals("+OK\r\n$1\r\nx\r\n", client.replies());
    }

    @Test
    void wrongNameAndWrongPasswordAreToldAlikeAndChangeNothing() {
        final FakeClient client = client().line("AUTH nobody x", "AUTH reader x", "AUTH reader reader", "PING");
        assertEquals(WRONGPASS.repeat(3) + NOAUTH, client.replies());

        final FakeClient reader = client("reader").line("AUTH admin x", "PING", "TRIM 1");
        assertEquals(WRONGPASS + "+PONG\r\n" + refusal(Command.TRIM, Permission.READ), reader.replies());
    }

    @Test
    void whoLogsInAnewIsWhoHeSaidLast() {
        final FakeClient client = client("admin").line("AUTH reader redaer", "LEVEL 14");

        assertEquals("+OK\r\n" + refusal(Command.LEVEL, Permission.READ), client.replies());
    }

    /** As clients do it that don't wait for an answer. */
    @Test
    void requestsBehindAnAuthInOnePieceAreThoseOfTheUser() {
        final FakeClient client = client().send(
                        request("AUTH", "appender", password("appender")) + request("APPEND", "x") + request("LAST"));

        assertEquals("+OK\r\n:2\r\n:2\r\n", client.replies() + FakeLogs.commitAll(log, client));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "HELLO 3 AUTH reader redaer",
                "HELLO 3 SETNAME me AUTH reader redaer",
                "HELLO 2 auth reader redaer SETNAME me"
            })
    void helloLogsInAndGreets(final String line) {
        final FakeClient client = client().line(line, "PING");

        final String replies = client.replies();

        assertTrue(replies.startsWith(line.contains("3") ? "%7\r\n" : "*14\r\n"), replies);
        assertTrue(replies.endsWith("+PONG\r\n"), replies);
    }

    @Test
    void helloWithoutALoginOrWithAWrongOneChangesNothing() {
        final FakeClient client = client().line(
                        "HELLO",
                        "HELLO 3",
                        "HELLO 3 SETNAME me",
                        "HELLO 3 AUTH reader x",
                        "HELLO 4 AUTH reader x",
                        "PING");

        assertEquals(
                NOAUTH_HELLO.repeat(3)
                        + WRONGPASS
                        + "-NOPROTO the supported protocol versions are 2 and 3, not '4'\r\n"
                        + NOAUTH,
                client.replies());
        assertTrue(client("reader").line("HELLO 3").replies().startsWith("%7\r\n"));
    }

    @Test
    void nodeWithoutUsersHasADefaultUserWithAnyPassword() {
        sessions.setPolicy(AccessPolicy.OPEN);
        final FakeClient client = client().line("AUTH x", "AUTH default x", "AUTH me x", "PING");

        assertEquals(
                "-ERR AUTH <password> called without any password configured for the default user. Are you sure your"
                        + " configuration is correct?\r\n+OK\r\n"
                        + "-WRONGPASS the only user is 'default', which needs no password\r\n+PONG\r\n",
                client.replies());
    }

    // Without a password.

    @Test
    void anonymousClientsMayDoAllWhereTheyAreServed() {
        final ClientInfo neighbour = new ClientInfo("127.0.0.1:40000", true, null);
        for (final AccessPolicy.Anonymous anonymous : AccessPolicy.Anonymous.values()) {
            guard(anonymous);
            final FakeClient near = new FakeClient(sessions, neighbour).line("LEVEL 14");
            final FakeClient far = client().line("LEVEL 14");

            assertEquals(anonymous == AccessPolicy.Anonymous.NONE ? NOAUTH : ":3\r\n", near.replies(), anonymous::name);
            assertEquals(anonymous == AccessPolicy.Anonymous.ANY ? ":3\r\n" : NOAUTH, far.replies(), anonymous::name);
        }
    }

    @Test
    void whoCanNotBeKnownIsToldWhyAndDisconnected() {
        sessions.setPolicy(new AccessPolicy(AccessPolicy.Anonymous.LOCAL, null, false));
        final FakeClient far = client();
        final FakeClient near = new FakeClient(sessions, new ClientInfo("[::1]:40000", true, null));

        assertTrue(far.session.isFinished());
        assertEquals(
                "-DENIED this node serves only local clients, because it has anonymous=local, and no client can log in;"
                        + " set users, or tls-ca with tls-clients\r\n",
                far.line("APPEND x").replies());
        assertEquals("+PONG\r\n", near.line("PING").replies());
        assertEquals(1, log.lastIndex());
    }

    @Test
    void certificateIsAUserByItsName() {
        users.put("ops", new Users.User("ops", Permission.APPEND, List.of(), true));
        sessions.setPolicy(new AccessPolicy(AccessPolicy.Anonymous.NONE, new Users(users), true));

        assertEquals(
                refusal(Command.TRIM, Permission.APPEND),
                certified("ops").line("TRIM 1").replies());
        assertEquals(NOAUTH, certified("admin").line("TRIM 1").replies(), "he is known by a password only");
        assertEquals(NOAUTH, certified("stranger").line("TRIM 1").replies());
        assertEquals(WRONGPASS, client().line("AUTH ops ops").replies());
        assertEquals(
                "+OK\r\n:1\r\n",
                certified("ops")
                        .line("AUTH admin " + password("admin"), "TRIM 1")
                        .replies());
    }

    @Test
    void anyValidCertificateWillDoWhereThereAreNoUsers() {
        sessions.setPolicy(new AccessPolicy(AccessPolicy.Anonymous.NONE, null, true));

        assertEquals(":1\r\n", certified("whoever").line("TRIM 1").replies());
        assertEquals(NOAUTH + WRONGPASS, client().line("PING", "AUTH default x").replies());
    }

    private FakeClient certified(final String name) {
        return new FakeClient(sessions, new ClientInfo("10.0.0.8:40000", false, name));
    }

    // Users that change.

    @Test
    void rankThatHasChangedCountsFromTheNextCommandOn() {
        final FakeClient client = client("appender").line("APPEND x");
        user("appender", Permission.READ);
        guard(AccessPolicy.Anonymous.NONE);

        client.line("APPEND y", "PING");

        assertEquals(
                ":2\r\n" + refusal(Command.APPEND, Permission.READ) + "+PONG\r\n", FakeLogs.commitAll(log, client));
        user("appender", Permission.ADMIN);
        guard(AccessPolicy.Anonymous.NONE);
        assertEquals(":1\r\n", client.line("TRIM 1").replies());
    }

    @Test
    void connectionOutlivesTheChangeOfItsPassword() {
        final FakeClient client = client("reader");
        users.put("reader", new Users.User("reader", Permission.READ, List.of(Users.hash(new byte[] {1})), false));
        guard(AccessPolicy.Anonymous.NONE);

        assertEquals("+PONG\r\n", client.line("PING").replies());
        assertEquals(
                WRONGPASS, client().line("AUTH reader " + password("reader")).replies());
    }

    /** Those who don't say who they are may do all. */
    @Test
    void removedUserDoesNotBecomeAnonymous() {
        final FakeClient client = client("appender").line("APPEND in flight");
        users.remove("appender");

        guard(AccessPolicy.Anonymous.ANY);
        guard(AccessPolicy.Anonymous.ANY);

        assertEquals(":2\r\n" + NOAUTH, FakeLogs.commitAll(log, client.line("TRIM 1")));
    }

    /** Libraries log in only when they connect, so an open connection would get NOAUTH forever. */
    @Test
    void connectionsOfARemovedUserAreClosedOnceTheirAppendsAreAnswered() {
        final FakeClient idle = client("appender");
        final FakeClient busy = client("appender").line("APPEND x");
        final FakeClient other = client("reader");
        final FakeClient stranger = client();
        final List<String> woken = new ArrayList<>();
        idle.output.whenReady = () -> woken.add("idle");

        users.remove("appender");
        guard(AccessPolicy.Anonymous.NONE);

        assertEquals(List.of("idle"), woken);
        assertTrue(idle.session.isFinished());
        assertFalse(busy.session.isFinished());
        assertEquals(":2\r\n", FakeLogs.commitAll(log, busy));
        assertTrue(busy.session.isFinished());
        assertFalse(other.session.isFinished() || stranger.session.isFinished());
    }

    @Test
    void removedUserDoesNotBecomeTheUserOfItsCertificate() {
        users.put("ops", new Users.User("ops", Permission.ADMIN, List.of(), true));
        guard(AccessPolicy.Anonymous.NONE);
        final FakeClient client = certified("ops").line("AUTH reader redaer");
        client.replies();

        users.remove("reader");
        guard(AccessPolicy.Anonymous.NONE);

        assertTrue(client.session.isFinished());
        assertTrue(client.session.isUnauthenticated());
    }

    /** Else a removed user would read all that is ever appended. */
    @ParameterizedTest
    @ValueSource(strings = {"TAIL 1", "READ 2 BLOCK 0", "EVENTS 1 BLOCK 0", "SUBSCRIBE +switch-master"})
    void whatGoesOnByItselfEndsWithTheUser(final String line) {
        final FakeClient client = client("reader").line(line).turn();
        client.replies();
        assertFalse(client.session.isFinished());

        users.remove("reader");
        guard(AccessPolicy.Anonymous.NONE);
        log.entry(1, "secret").commit(2).follows(2, 3);

        assertEquals(line.contains("BLOCK") ? "*0\r\n" : "", client.turn().allReplies());
        assertTrue(client.session.isFinished());
    }

    // The node's log.

    @Test
    void whoChangesTheClusterIsNamed() {
        log.level = 13;
        log.nextLevel = 13;
        client("admin").line("LEVEL 14").turn();
        log.level = 14;
        final FakeClient admin = client("admin").line("TRIM 2", "LEVEL", "LEVEL 14", "TRANSFER 1", "TRANSFER 3");
        FakeLogs.commitAll(log, admin);
        guard(AccessPolicy.Anonymous.ANY);
        client().line("TRIM 3").turn();

        final String place = " from " + SOMEBODY.address();
        assertEquals(
                List.of(
                        "LEVEL 14 by admin" + place,
                        "TRIM 2 by admin" + place,
                        "TRANSFER 3 by admin" + place,
                        "TRIM 3 by null" + place),
                log.deeds);
    }

    @Test
    void refusalsAreCounted() {
        client().line("PING", "AUTH x");
        client("reader").line("TRIM 1");

        for (final String code : Arrays.asList("NOAUTH", "WRONGPASS", "NOPERM")) {
            assertEquals(1, sessions.errorsTotal()[ErrorCounts.CODES.indexOf(code)], code);
        }
    }

    @Test
    void certificateOfNoUserIsReportedUnlessAPasswordFollows() {
        assertFalse(
                certified("nobody").line("AUTH reader redaer", "PING").session.isUnidentified());
        assertTrue(certified("nobody").line("HELLO 3").session.isUnidentified());

        guard(AccessPolicy.Anonymous.ANY);

        assertTrue(certified("nobody").session.isUnidentified());
    }
}
