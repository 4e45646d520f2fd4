package io.quorumlog.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.fake.FakeNode;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Users and passwords. The clients have more time than the tests: what is refused must be told at once. */
@Timeout(20)
class LoginTest {
    private static final Duration LONG = Duration.ofMinutes(5);
    private static final String WRONG = "replied WRONGPASS invalid username-password pair or user is disabled.";

    private final FakeNode a = new FakeNode();
    private final FakeNode b = a.peer().follows(a);
    private final List<AutoCloseable> opened = new ArrayList<>(List.of(a, b));

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable closeable : opened) {
            closeable.close();
        }
    }

    private QuorumLogClient client(String password) {
        QuorumLogClient.Builder builder = QuorumLogClient.builder()
                .servers(a.address() + "," + b.address())
                .timeout(LONG);
        QuorumLogClient client = (password == null ? builder : builder.user("app", password)).build();
        opened.add(0, client);
        return client;
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    @Test
    void clientLogsInOnEachConnection() {
        a.serveOnly("app", "secret");
        b.serveOnly("app", "secret");
        QuorumLogClient client = client("secret");

        assertEquals(1, client.append(bytes("x")));
        assertEquals(1, client.last());
        assertEquals(1, client.read(1, 1).size());
        try (LogTail tail = client.tail(1)) {
            assertEquals(1, tail.next(LONG).index());
        }
        assertEquals(
                a.connections() + b.connections(),
                a.received().stream().filter("AUTH app secret"::equals).count()
                        + b.received().stream()
                                .filter("AUTH app secret"::equals)
                                .count());
    }

    @Test
    void refusalIsToldAtOnceInTheNodesWordsAndWithoutThePassword() {
        a.serveOnly("app", "secret");
        b.serveOnly("app", "secret");
        QuorumLogClient client = client("mistyped");

        for (Runnable call : List.<Runnable>of(
                () -> client.append(bytes("x")),
                client::last,
                client::status,
                () -> client.read(1, 1),
                () -> client.transfer(2),
                () -> client.command("LEADER"),
                () -> client.tail(1).next(LONG))) {
            AccessException e = assertThrows(AccessException.class, call::run);
            assertTrue(e.getMessage().endsWith(WRONG), e.getMessage());
            assertFalse(e.getMessage().contains("mistyped"), e.getMessage());
        }
        assertEquals(List.of(), a.log());
    }

    @Test
    void clientWithoutAUserIsToldThatItNeedsOne() {
        a.serveOnly("app", "secret");
        b.serveOnly("app", "secret");

        AccessException e =
                assertThrows(AccessException.class, () -> client(null).append(bytes("x")));

        assertEquals(a.address() + " replied NOAUTH Authentication required.", e.getMessage());
    }

    @ParameterizedTest
    @CsvSource({
        "STATUS, ERR unknown command 'STATUS'",
        "STATUS, ERR max number of clients reached",
        "AUTH, ERR max number of clients reached"
    })
    void foreignServerIsNotTakenForOneThatRefuses(String command, String error) {
        AtomicInteger foreignAnswers = new AtomicInteger(4);
        for (var node : List.of(a, b)) {
            node.script((words, session) -> {
                boolean isForeign = words.get(0).equals(command) && foreignAnswers.getAndDecrement() > 0;
                if (isForeign) {
                    session.reply("-" + error + "\r\n");
                }
                return isForeign;
            });
        }

        assertEquals(1, client("secret").append(bytes("x")));
    }

    @Test
    void othersAreAskedWhenOneNodeRefuses() {
        a.follows(b).serveOnly("app", "the one before");
        b.leads();
        QuorumLogClient client = client("secret");

        assertEquals(1, client.append(bytes("x")));
        assertEquals(1, client.last());
        assertEquals(1, client.read(1, 1).size());
        try (LogTail tail = client.tail(1)) {
            assertEquals(1, tail.next(LONG).index());
        }
    }

    @Test
    void refusalByTheLeaderIsToldThoughAnotherNodeServes() {
        a.serveOnly("app", "the one before");
        QuorumLogClient client = client("secret");

        for (int i = 0; i < 3; i++) {
            AccessException e = assertThrows(AccessException.class, () -> client.append(bytes("x")));
            assertEquals(a.address() + " " + WRONG, e.getMessage());
            assertThrows(AccessException.class, client::last);
        }
    }

    @Test
    void appendWaitsForAnElectionThoughOneNodeRefuses() {
        a.knowsNoLeader().serveOnly("app", "the one before");
        b.knowsNoLeader();
        AtomicInteger asked = new AtomicInteger();
        b.script((words, session) -> {
            if (asked.incrementAndGet() == 5) {
                b.leads();
            }
            return false;
        });

        assertEquals(1, client("secret").append(bytes("x")));
    }

    @Test
    void appendsThatWaitAreAllRefused() {
        a.serveOnly("app", "secret");
        b.serveOnly("app", "secret");
        QuorumLogClient client = client("mistyped");

        List<CompletableFuture<Long>> appends = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            appends.add(client.appendAsync(bytes("x")));
        }

        for (CompletableFuture<Long> append : appends) {
            CompletionException e = assertThrows(CompletionException.class, append::join);
            assertInstanceOf(AccessException.class, e.getCause());
        }
    }

    @Test
    void clientIsServedAgainWhenTheNodesKnowItsPassword() {
        a.serveOnly("app", "the one before");
        b.serveOnly("app", "the one before");
        QuorumLogClient client = client("secret");
        LogTail tail = client.tail(1);
        opened.add(0, tail);
        assertThrows(AccessException.class, () -> client.append(bytes("x")));
        assertThrows(AccessException.class, () -> tail.next(LONG));

        a.serveOnly("app", "secret");
        b.serveOnly("app", "secret");

        assertEquals(1, client.append(bytes("x")));
        assertEquals(1, tail.next(LONG).index());
    }

    /** A node forgets who a connection is when the user is taken out of its file, even if he is put back. */
    @Test
    void connectionThatIsLoggedOutIsReplaced() {
        QuorumLogClient client = client("secret");
        client.append(bytes("x"));
        client.last();
        AtomicInteger refusals = new AtomicInteger(2);
        a.script((words, session) -> {
            boolean isRefused = !List.of("AUTH", "STATUS").contains(words.get(0)) && refusals.getAndDecrement() > 0;
            if (isRefused) {
                session.reply("-NOAUTH Authentication required.\r\n");
            }
            return isRefused;
        });
        int before = a.connections();

        assertThrows(AccessException.class, () -> client.append(bytes("y")));
        assertThrows(AccessException.class, client::last);
        assertEquals(2, client.append(bytes("y")));
        assertEquals(2, client.last());
        assertEquals(before + 2, a.connections());
    }

    @Test
    void rankThatIsTooLowIsToldAtOnce() {
        a.script((words, session) -> {
            boolean isWriter = words.get(0).equals("WRITER");
            if (isWriter) {
                session.reply("-NOPERM this user has no permissions to run the 'writer' command\r\n");
            }
            return isWriter;
        });

        AccessException e =
                assertThrows(AccessException.class, () -> client("secret").append(bytes("x")));

        assertEquals("NOPERM this user has no permissions to run the 'writer' command", e.getMessage());
    }

    @Test
    void missingPasswordIsNamed() {
        QuorumLogClient.Builder builder = QuorumLogClient.builder();

        IllegalArgumentException e = assertThrows(
                IllegalArgumentException.class, () -> builder.user("app", System.getenv("NO_SUCH_VARIABLE")));
        assertEquals("the password of user 'app' is null", e.getMessage());
        assertThrows(IllegalArgumentException.class, () -> builder.user("app", ""));
        assertThrows(IllegalArgumentException.class, () -> builder.user(null, "secret"));
    }
}
