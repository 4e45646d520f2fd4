package io.quorumlog.command.compat;

import static io.quorumlog.replica.GroupReplies.ids;
import static io.quorumlog.replica.GroupReplies.range;
import static io.quorumlog.transaction.StreamTransactionTest.each;
import static io.quorumlog.transaction.StreamTransactionTest.exec;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.command.Command;
import io.quorumlog.replica.GroupReplies;
import io.quorumlog.replica.ReplicaClient;
import io.quorumlog.replica.SingleMember;
import io.quorumlog.table.TableLimits;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What Redis libraries and tools ask about connections, keys and time. */
class ToolCommandsTest {
    private final SingleMember member = new SingleMember(4 << 20, TableLimits.DEFAULT);

    @Test
    void clientListDescribesTheOpenConnections() {
        final ReplicaClient other = member.connect();
        assertEquals("$-1 +OK $1 a", other.ask("CLIENT GETNAME", "CLIENT SETNAME a", "CLIENT GETNAME"));
        member.idle(2);
        other.send("HELLO 3 SETNAME worker", "XREAD BLOCK 0 STREAMS s $");
        member.idle(1);
        member.idle(1);

        final String line =
                "id=200001 addr=client name=worker age=4 idle=1 flags=b db=0 cmd=xread user=default resp=3 sub=0 psub=0 multi=-1 qbuf=0 qbuf-free=0 argv-mem=0 obl=0 oll=0 omem=0 tot-mem=0 password=none";
        assertEquals("$" + (line.length() + 1) + " " + line, member.ask("CLIENT LIST ID 200001"));
        assertEquals(2, member.ask("CLIENT LIST TYPE normal").lines().count());
        assertEquals("$0", member.ask("CLIENT LIST TYPE pubsub"));
        member.assertError("ERR Unknown client type", "CLIENT LIST TYPE x");
        other.session.close();
        assertEquals(member.ask("CLIENT INFO"), member.ask("CLIENT LIST"));
    }

    @ParameterizedTest
    @CsvSource({
        "XREAD BLOCK 0 STREAMS s $, 200001, *-1",
        "XREAD BLOCK 0 STREAMS s $, 200001 ERROR, -UNBLOCKED client unblocked via CLIENT UNBLOCK",
        "XREADGROUP GROUP g c BLOCK 0 STREAMS s >, 200001 TIMEOUT, *-1",
        "XREADGROUP GROUP g c BLOCK 0 STREAMS s >, 200001 ERROR, -UNBLOCKED client unblocked via CLIENT UNBLOCK"
    })
    void unblockEndsABlockedRead(final String read, final String arguments, final String expected) {
        member.ask("XGROUP CREATE s g 0 MKSTREAM");
        final ReplicaClient reader = member.connect();
        reader.send(read, "PING");
        member.idle(1);
        member.assertError("ERR CLIENT UNBLOCK reason", "CLIENT UNBLOCK 2 x");
        assertTrue(member.ask("INFO clients").endsWith("blocked_clients:1"));

        assertEquals(
                ":1 :0 :0", member.ask("CLIENT UNBLOCK " + arguments, "CLIENT UNBLOCK 200001", "CLIENT UNBLOCK 99"));
        assertEquals(expected + " +PONG", reader.ask());
        assertTrue(member.ask("INFO clients").endsWith("blocked_clients:0"));
    }

    @Test
    void commandCountAndTimeAreTrue() {
        assertEquals(Command.values().length, member.number("COMMAND COUNT"));
        member.clockJumpMs = 1_800_000_000_122L - member.wallMs();
        assertEquals("*2 $10 1800000000 $6 123000", member.ask("TIME"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"MULTI;XADD s 5 f v", "WATCH s", "SUBSCRIBE c;PSUBSCRIBE *", "HELLO 3 SETNAME a"})
    void resetRestoresANewConnection(final String requests) {
        member.ask(requests.split(";", -1));
        assertEquals("+RESET $-1 $3 1-0", member.ask("RESET", "CLIENT GETNAME", "XADD s 1 f v"));
        assertEquals("*1 :1", exec(member.client, "XLEN s"));
    }

    @Test
    void keysListsTheMatchesOfAllPages() {
        member.ask(each(6000, i -> "XADD " + (i <= 5000 ? "a" : "b") + i + "-0 1 f v"));
        final String reply = member.ask("KEYS a*");
        assertTrue(reply.startsWith("*5000 "));
        assertEquals(range(1, 5000), ids(reply).stream().sorted().toList());
        assertEquals("*2 " + reply + " *0", exec(member.client, "KEYS a*", "KEYS c*"));
    }

    @ParameterizedTest
    @CsvSource({"EXPIREAT, 1000", "PEXPIREAT, 1"})
    void streamExpiresAtAnAbsoluteTime(final String command, final int unitMs) {
        member.ask("XADD s 1 f v", "XADD t 1 f v");
        final long time = (member.wallMs() + 3000) / unitMs;
        assertEquals(":1 :0 :0", member.ask(command + " s " + time, command + " s 1 GT", command + " none " + time));
        member.idle(1);
        assertTrue(member.ask("INFO keyspace").endsWith("db0:keys=2,expires=1,avg_ttl=0"));

        member.idle(3);
        assertEquals(":0 :1 :0", member.ask("EXISTS s", command + " t 0", "EXISTS t"));
        assertTrue(member.ask("INFO keyspace").endsWith("# Keyspace"));
        member.assertError("ERR invalid expire time", "EXPIREAT s " + Long.MAX_VALUE);
    }

    @ParameterizedTest
    @CsvSource({
        "TRACKING ON OPTIN, +OK",
        "TRACKING on optin noloop redirect 5, +OK",
        "TRACKING OFF, +OK",
        "TRACKING ON, -ERR client-side caching",
        "TRACKING ON OPTOUT, -ERR client-side caching",
        "TRACKING ON OPTIN BCAST, -ERR client-side caching",
        "TRACKING, -ERR syntax",
        "CACHING YES, -ERR client-side caching",
        "NO-EVICT ON, +OK",
        "NO-TOUCH off, +OK",
        "NO-TOUCH, -ERR syntax",
        "KILL nowhere:1, -ERR No such client",
        "KILL ID 0, -ERR client-id",
        "KILL ID 200001 COLOR red, -ERR syntax"
    })
    void clientAcceptsWhatLibrariesSendUnlessTheyWouldCache(final String arguments, final String start) {
        final String reply = member.ask("CLIENT " + arguments);
        assertTrue(reply.startsWith(start), reply);
    }

    @ParameterizedTest
    @CsvSource({
        "ID 200001, 1",
        "TYPE normal USER default, 1",
        "ADDR client MAXAGE 1, 1",
        "MAXAGE 99, 0",
        "TYPE pubsub, 0",
        "USER other, 0"
    })
    void killedConsumerGetsNoMessage(final String filters, final int killed) {
        member.ask("XGROUP CREATE s g 0 MKSTREAM");
        final ReplicaClient reader = member.connect();
        reader.send("XREADGROUP GROUP g c BLOCK 0 STREAMS s >");
        member.idle(2);

        assertEquals(killed, member.number("CLIENT KILL " + filters));

        assertEquals(killed == 1, reader.session.isFinished());
        assertTrue(member.ask("XADD s 1 f v", "XPENDING s g").startsWith("$3 1-0 *4 :" + (1 - killed)));
        assertEquals(":1", member.ask("CLIENT KILL ID 100001 SKIPME no"));
        assertTrue(member.client.session.isFinished());
    }

    @ParameterizedTest
    @CsvSource({
        "XTRIM s MAXLEN ~ 0 LIMIT 3, 2997",
        "XTRIM s MINID ~ 9999 LIMIT 3, 2997",
        "XTRIM s MAXLEN ~ 2999 LIMIT 3, 2999",
        "XTRIM s MAXLEN ~ 0 LIMIT 0, 0",
        "XTRIM s MAXLEN ~ 0 LIMIT 2500 DELREF, 500",
        "XTRIM s MINID ~ 9999 LIMIT 7 ACKED, 2993",
        "XADD s MAXLEN ~ 0 LIMIT 3 5000 f v, 2998",
        "XADD s MINID ~ 9999 LIMIT 3 5000 f v, 2998",
        "XADD s MAXLEN ~ 0 LIMIT 2500 DELREF 5000 f v, 501"
    })
    void trimRemovesNoMoreThanItsLimit(final String request, final long length) {
        member.ask(GroupReplies.adds("s", 1, 3000));
        final String read = "XREADGROUP GROUP g c STREAMS s >";
        member.ask("XGROUP CREATE s g 10", read, read, read, request);
        assertEquals(length, member.number("XLEN s"));
    }
}
