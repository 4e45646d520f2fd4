package io.quorumlog.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** HELLO, and what it changes for the replies behind it. */
class ClientSessionHelloTest {
    private final FakeLog log = new FakeLog();
    private final FakeClient client = new FakeClient(FakeClient.sessions(log));

    /** The seven fields, one a line as {@code key:value}, as a map or, in RESP2, an array. */
    private static String greeting(final int version, final int id, final String role) {
        return (version == 3 ? "%7\r\n" : "*14\r\n") + bulks("server", "redis", "version", "7.0.0", "proto") + ":"
                + version + "\r\n" + bulks("id") + ":" + id + "00001\r\n"
                + bulks("mode", "standalone", "role", role, "modules")
                + "*0\r\n";
    }

    private static String bulks(final String... texts) {
        final StringBuilder all = new StringBuilder();
        for (final String text : texts) {
            all.append('$').append(text.length()).append("\r\n").append(text).append("\r\n");
        }
        return all.toString();
    }

    @Test
    void greetingIsAMapInTheThirdVersionAndAnArrayInTheSecond() {
        client.line("HELLO", "HELLO 3", "hello", "HELLO 2", "HELLO");

        assertEquals(
                greeting(2, 1, "master")
                        + greeting(3, 1, "master").repeat(2)
                        + greeting(2, 1, "master").repeat(2),
                client.replies());
    }

    @Test
    void eachConnectionHasAnIdOfItsOwnAndARoleAsItIsNow() {
        final Sessions sessions = FakeClient.sessions(log.follows(2, 3));
        new FakeClient(sessions).session.close();
        final FakeClient second = new FakeClient(sessions);

        second.line("HELLO 3", "CLIENT ID");

        assertEquals(greeting(3, 2, "replica") + ":200001\r\n", second.replies());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "HELLO 3 SETNAME me",
                "HELLO 3 AUTH default secret",
                "HELLO 3 auth default secret setname me",
                "HELLO 3 SETNAME me AUTH default secret"
            })
    void nameAndThePasswordOfTheDefaultUserAreTaken(final String line) {
        client.line(line);

        assertEquals(greeting(3, 1, "master"), client.replies());
    }

    /** Libraries look at the first word of these. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "HELLO 1                    | -NOPROTO the supported protocol versions are 2 and 3, not '1'",
                "HELLO 4                    | -NOPROTO the supported protocol versions are 2 and 3, not '4'",
                "HELLO 03                   | -NOPROTO the supported protocol versions are 2 and 3, not '03'",
                "HELLO SETNAME me           | -NOPROTO the supported protocol versions are 2 and 3, not 'SETNAME'",
                "HELLO 3 AUTH me secret     | -WRONGPASS the only user is 'default', which needs no password",
                "HELLO 3 AUTH default       | -ERR unknown option 'AUTH' for 'hello': expected AUTH user password or SETNAME name",
                "HELLO 3 SETNAME            | -ERR unknown option 'SETNAME' for 'hello': expected AUTH user password or SETNAME name",
                "HELLO 3 SETNAME me LIB x   | -ERR unknown option 'LIB' for 'hello': expected AUTH user password or SETNAME name",
            })
    void greetingThatIsRefusedChangesNothing(final String line, final String error) {
        log.follows(2, 0);

        client.line(line, "LEADER");

        assertEquals(error + "\r\n*-1\r\n", client.replies());
    }

    @Test
    void whatIsNotThereIsOneThingInTheThirdVersion() {
        log.follows(2, 0);

        client.line("HELLO 3").replies();
        client.line("LEADER", "HELLO 2").replies();

        client.line("HELLO 3", "LEADER");
        assertEquals(greeting(3, 1, "replica") + "_\r\n", client.replies());
        client.line("HELLO 2", "LEADER");
        assertEquals(greeting(2, 1, "replica") + "*-1\r\n", client.replies());
    }

    @Test
    void entriesNumbersTextsAndErrorsAreTheSameInBothVersions() {
        final String[] replies = new String[2];
        for (int i = 0; i < replies.length; i++) {
            final FakeLog each = new FakeLog().entry(1, "a").commit(1);
            final FakeClient one = new FakeClient(FakeClient.sessions(each));
            one.line("HELLO " + (2 + i)).replies();
            one.line("PING", "ECHO x", "READ 1", "READ 2", "STATUS", "MEMBERS", "LEADER", "NOSUCH", "SELECT 0");
            one.line("APPEND b", "APPENDIF 1 c", "LAST");
            replies[i] = one.replies() + FakeLogs.commitAll(each, one);
        }

        assertTrue(replies[0].endsWith(":2\r\n-CONFLICT last is 2\r\n:2\r\n"), replies[0]);
        assertEquals(replies[0], replies[1]);
    }

    /** Libraries take an array that answers nothing as ill as a push that they don't know; a tail reads one or the other. */
    @Test
    void tailShowsArraysInTheThirdVersionToo() {
        log.entry(1, "a").commit(1);
        client.line("HELLO 3").replies();

        client.line("TAIL 1").turn();

        assertEquals("+OK\r\n" + FakeClient.entry(1, 1, "a"), client.replies());
    }

    /** Whatever a library asks when it connects, its connection goes on. */
    @Test
    void whatTodaysLibrariesAskBesidesIsRefusedAndTheConnectionStays() {
        client.send(FakeClient.request("CLIENT", "MAINT_NOTIFICATIONS", "ON", "moving-endpoint-type", "internal-ip"));
        client.send(FakeClient.request("CLIENT", "TRACKING", "ON") + FakeClient.request("READONLY"));
        client.line("PING");

        assertEquals(
                "-ERR unknown subcommand 'MAINT_NOTIFICATIONS' for 'client'\r\n"
                        + "-ERR client-side caching is not supported, because no invalidations are sent; turn it off in the library\r\n"
                        + "-ERR unknown command 'READONLY'\r\n+PONG\r\n",
                client.replies());
        assertFalse(client.session.isFinished());
    }
}
