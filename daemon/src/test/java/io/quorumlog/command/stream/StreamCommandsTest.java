package io.quorumlog.command.stream;

import static io.quorumlog.command.stream.StreamModel.bulk;
import static io.quorumlog.command.stream.StreamModel.message;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.MessageEntry;
import io.quorumlog.replica.ReplicaClient;
import io.quorumlog.replica.SingleMember;
import io.quorumlog.request.Errors;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The stream commands on a cluster of one. */
class StreamCommandsTest {
    private static final String MAX = "18446744073709551615";

    private final SingleMember member = new SingleMember(4 << 20, SingleMember.SMALL_LIMITS.withStreams(1 << 20, 4, 2));

    private void fill(final String name, final int count) {
        member.ask(IntStream.rangeClosed(1, count)
                .mapToObj(i -> "XADD " + name + " " + i + " f v")
                .toArray(String[]::new));
    }

    @Test
    void generatedIdsRiseFromTheClockOrTheLastId() {
        final long ms = member.wallMs() + 1;
        assertEquals(bulk(ms + "-0") + " " + bulk(ms + "-1"), member.ask("XADD a * f v", "XADD a * f v"));
        assertEquals("$3 0-1 $3 5-0 $3 5-1", member.ask("XADD b 0-* f v", "XADD b 5-* f v", "XADD b 5-* f v"));
        member.ask("XADD b 9000000000000-" + MAX + " f v");
        member.assertError("ERR The ID specified in XADD is equal or smaller", "XADD b 9000000000000-* f v");
        assertEquals(bulk("9000000000001-0"), member.ask("XADD b * f v"));
        assertEquals(bulk(MAX + "-" + MAX), member.ask("XADD b " + MAX + "-" + MAX + " f v"));
        member.assertError("ERR The stream has exhausted", "XADD b * f v");
        member.assertError("ERR Invalid stream ID", "XADD c 18446744073709551616 f v");
        assertEquals("$-1 :0", member.ask("XADD c NOMKSTREAM * f v", "EXISTS c"));
    }

    @Test
    void iflastLooksOnlyAtItsOwnStream() {
        assertEquals(
                "$3 1-0 $3 7-0 $3 2-0 -CONFLICT last is 2-0 -CONFLICT last is 0-0 :2 :0",
                member.ask(
                        "XADD a IFLAST 0-0 1 f v",
                        "XADD b IFLAST 0 7 f v",
                        "XADD a IFLAST 1-0 2 f v",
                        "XADD a IFLAST 1-0 3 f v",
                        "XADD c IFLAST 1-0 3 f v",
                        "XLEN a",
                        "EXISTS c"));
    }

    @Test
    void plainLogDoesNotSeeStreams() {
        final long first = member.number("APPEND one");
        fill("a", 200);
        assertEquals(first, member.number("LAST"));
        final long second = member.number("APPENDIF " + first + " two");
        fill("b", 200);
        member.restart();

        assertEquals(second, member.number("LAST"));
        assertTrue(member.ask("READ 1")
                .matches("\\*2 \\*4 :" + first + " \\S+ \\S+ \\$3 one \\*4 :" + second + " .* two"));
    }

    @Test
    void changesOfStreamsDoNotDisturbAWritersRun() {
        final String once = "APPENDONCE " + member.register("WRITER") + " ";
        fill("a", 3);
        final String[] replies = member.ask(
                        once + "1 x", "XTRIM a MAXLEN 2", once + "2 y", "XADD a 4 f v", once + "3 z")
                .split(" ", -1);
        member.restart();

        assertEquals(
                replies[0] + " " + replies[2] + " " + replies[5] + " :3",
                member.ask(once + "1 x", once + "2 y", once + "3 z", "XLEN a"));
    }

    @Test
    void allHasPlainEntriesAndMessagesInLogOrder() {
        member.ask("XADD a 1 f v", "APPEND plain", "XADD b 2 f w", "XDEL a 1");
        final long before = member.log.lastIndex();
        for (int i = 0; i < 100; i++) {
            member.number("EXPIRE b 1000");
        }
        member.ask("XADD a 3 f x");
        final String start = "*6 *2 $1 f $1 v $1 a $3 1-0 *4 $5 plain *6 *2 $1 f $1 w $1 b $3 2-0";
        final String end = "*6 *2 $1 f $1 x $1 a $3 3-0";

        assertEquals("*3 " + start, withoutNumbers(member.ask("READ 0 ALL")));
        assertEquals("*1 " + end, withoutNumbers(member.ask("READ " + before + " ALL")));
        assertEquals("*0", member.ask("READ " + member.log.lastIndex() + " ALL"));
        member.client.send("TAIL 0 ALL");
        member.idle(1);
        assertEquals("+OK " + start + " " + end, withoutNumbers(member.client.replies()));
        member.connect().ask("XADD a 4 f y");
        member.iterate();
        assertEquals("*6 *2 $1 f $1 y $1 a $3 4-0", withoutNumbers(member.client.replies()));
    }

    private static String withoutNumbers(final String replies) {
        return replies.replaceAll(" :\\d+", "");
    }

    @Test
    void blockedReadGetsOnlyNewMessagesOfItsStreams() {
        fill("a", 2);
        final ReplicaClient reader = member.connect();
        reader.send("XREAD BLOCK 0 STREAMS a b $ $");
        member.idle(1);
        member.ask("XADD other 9 f v", "APPEND x", "XDEL a 2");
        member.idle(1);
        assertEquals("", reader.replies());

        member.ask("XADD b 1 f new");
        reader.await();
        assertEquals("*1 *2 $1 b *1 " + message("1-0", "new"), reader.replies());
        reader.ask("HELLO 3");
        assertEquals("%1 $1 a *1 " + message("1-0", "v"), reader.ask("XREAD STREAMS a missing + +"));
    }

    @Test
    void blockedReadEndsAtItsTimeoutOrWithTheInput() {
        final long startMs = member.wallMs();
        assertEquals("*-1", member.ask("XREAD BLOCK 50 STREAMS a $"));
        assertEquals(startMs + 51, member.wallMs());

        member.client.send("XREAD BLOCK 0 STREAMS a $");
        member.idle(1);
        member.client.session.onEndOfInput();
        assertEquals("*-1", member.client.replies());
    }

    @ParameterizedTest
    @ValueSource(strings = {"XRANGE a - +", "XREVRANGE a + -", "READ 0 ALL"})
    void slowClientGetsTheReplyOfTheMomentOfItsRequest(final String request) {
        fill("a", 50);
        member.ask("XADD a 51 f " + "0123456789".repeat(10_000), "XADD a 52 f v");
        final String whole = member.ask(request);
        final ReplicaClient reader = member.connect();
        reader.acceptUpTo(1);
        reader.send(request);
        member.idle(1);
        member.ask("XDEL a 20 51", "XADD a MAXLEN 3 53 f v", "DEL a", "XADD a 1 f other");

        int rounds = 0;
        while (reader.session.isWaiting()) {
            reader.acceptUpTo(++rounds * 3000L);
            member.iterate();
        }
        assertTrue(rounds > 30);
        assertEquals(whole, reader.replies());
    }

    @Test
    void longDeletionsRunInParts() {
        fill("a", 1000);
        final String ids = IntStream.rangeClosed(2, 999).mapToObj(i -> " " + i).collect(Collectors.joining());
        assertEquals(":998 :0", member.ask("XDEL a" + ids, "XDEL a" + ids));
        assertEquals("*2 " + message("1-0", "v") + " " + message("1000-0", "v"), member.ask("XRANGE a - +"));

        final List<String> names =
                IntStream.range(0, 1000).mapToObj(i -> "n".repeat(250) + i).toList();
        member.ask(names.stream().map(name -> "XADD " + name + " 1 f v").toArray(String[]::new));
        assertEquals(":1001 :0", member.ask("DEL a a " + String.join(" ", names), "DBSIZE"));
        assertEquals(0, member.replica.table().rows().bytes());
    }

    @Test
    void xsetidMayGoDownToTheLastLiveMessage() {
        fill("a", 8);
        member.assertError("ERR The ID specified in XSETID is smaller than the target stream top item", "XSETID a 7");
        member.assertError("ERR no such key", "XSETID b 7");
        assertEquals(
                ":8 +OK $3 3-0",
                member.ask("XTRIM a MAXLEN 0", "XSETID a 2 ENTRIESADDED 20 MAXDELETEDID 1", "XADD a 3 f v"));
        assertEquals(
                "*20 $6 length :1 $15 radix-tree-keys :1 $16 radix-tree-nodes :2 $17 last-generated-id $3 3-0"
                        + " $20 max-deleted-entry-id $3 1-0 $13 entries-added :21 $23 recorded-first-entry-id $3 3-0"
                        + " $6 groups :0 $11 first-entry " + message("3-0", "v") + " $10 last-entry "
                        + message("3-0", "v"),
                member.ask("XINFO STREAM a"));
    }

    @Test
    void streamExpiresWhenItIsTouchedOrByItself() {
        fill("touched", 9);
        fill("quiet", 9);
        fill("kept", 1);
        member.idle(2);
        member.ask("PEXPIRE quiet 1", "PEXPIRE touched 100", "EXPIRE kept 1");
        assertEquals(":1 :1 :-1 :-2", member.ask("TTL kept", "PERSIST kept", "TTL kept", "TTL missing"));
        for (int ms = 0; ms < 100; ms++) {
            member.iterate();
        }
        assertEquals(2, member.number("DBSIZE"), "only the sweeper's pause keeps the second stream");
        assertEquals("$3 1-0 :-1", member.ask("XADD touched 1 f v", "TTL touched"));

        member.number("EXPIRE touched 3");
        member.restart();
        member.idle(4);
        assertEquals(1, member.number("DBSIZE"));
    }

    @Test
    void scanReturnsEveryStreamThatExistsThroughout() {
        final Set<String> expected = new TreeSet<>();
        for (int i = 0; i < 200; i++) {
            fill("keep" + i, 1);
            fill("drop" + i, 1);
            expected.add("keep" + i);
        }
        final List<String> found = new ArrayList<>();
        String cursor = "0";
        int pages = 0;
        do {
            final String[] words =
                    member.ask("SCAN " + cursor + " MATCH k*p* COUNT 7").split(" ", -1);
            cursor = words[2];
            Arrays.stream(words).filter(word -> word.matches("[a-z].*")).forEach(found::add);
            member.ask("DEL drop" + pages, "XADD new" + pages++ + " 1 f v");
        } while (!cursor.equals("0"));

        assertTrue(pages > 40);
        assertEquals(List.copyOf(expected), found.stream().sorted().toList());
    }

    @Test
    void flushDeletesStreamsButNotWritersOrEntries() {
        final long writer = member.register("WRITER");
        final long index = member.number("APPENDONCE " + writer + " 1 x");
        final long bytes = member.replica.table().rows().bytes();
        IntStream.range(0, 100).forEach(i -> fill("s" + i, 5));

        assertEquals("+OK :0 +none", member.ask("FLUSHALL", "DBSIZE", "TYPE s1"));
        member.restart();
        assertEquals(index, member.number("APPENDONCE " + writer + " 1 x"));
        assertEquals(bytes, member.replica.table().rows().bytes());
    }

    @Test
    void fullTableRefusesNewStreamsFirst() {
        final SingleMember small = new SingleMember(1 << 20, SingleMember.SMALL_LIMITS.withTableBytes(4000));
        int streams = 0;
        while (small.ask("XADD s" + streams + " 1 f v").equals("$3 1-0")) {
            assertTrue(++streams < 200);
        }
        small.assertError(Errors.REDIS_OOM + streams + " streams have filled table-bytes=4000", "XADD new 1 f v");
        assertEquals("$3 2-0", small.ask("XADD s0 2 f v"));
        small.number("APPEND x");
        assertEquals(":3 $3 1-0", small.ask("DEL s0 s1 s2", "XADD new 1 f v"));
    }

    @Test
    void oversizedNamesAndMessagesAreRefused() {
        final String name = "n".repeat(MessageEntry.MAX_NAME_LENGTH);
        assertEquals("$3 1-0", member.ask("XADD " + name + " 1 f " + "x".repeat(990 * 1024)));
        member.assertError("ERR the stream name has 257 bytes", "XADD n" + name + " 1 f v");
        assertEquals(0, member.number("XLEN n" + name));
        member.assertError("TOOBIG", "XADD a 1 f " + "x".repeat(SingleMember.MAX_ENTRY_BYTES));
        member.assertError("TOOBIG", "XADD a 1 f " + "x".repeat(2 * SingleMember.MAX_ENTRY_BYTES));
        assertEquals(1, member.number("DBSIZE"));
    }

    @Test
    void largeBlockedReadsShareABudget() {
        final String request = "XREAD BLOCK 0 STREAMS" + (" " + "n".repeat(256)).repeat(500) + " $".repeat(500);
        final List<ReplicaClient> readers =
                Stream.generate(member::connect).limit(25).toList();
        readers.forEach(reader -> reader.send(request));
        member.idle(1);
        member.assertError(Errors.REDIS_OOM + "too many reads", request);
        assertEquals("*-1", member.ask("XREAD STREAMS a $"));

        readers.forEach(reader -> reader.session.close());
        assertEquals("*-1", member.ask(request.replace("BLOCK 0", "BLOCK 1")));
    }

    /** XADD reuses the decoded row of the previous XADD. */
    @Test
    void scanBetweenTwoAddsDoesNotSplitTheStream() {
        member.ask("XADD b 7 f v", "XADD z 8 f v", "MULTI", "XADD a 1 f v", "SCAN 0", "XADD a 2 f v", "EXEC");
        assertEquals(":2 :3", member.ask("XLEN a", "DBSIZE"));
    }
}
