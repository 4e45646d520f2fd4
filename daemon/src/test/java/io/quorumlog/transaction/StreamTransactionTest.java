package io.quorumlog.transaction;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.replica.ReplicaClient;
import io.quorumlog.replica.SingleMember;
import io.quorumlog.table.TableLimits;
import java.util.Collections;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Stream commands between MULTI and EXEC, and WATCH. */
public class StreamTransactionTest {
    private static final int FILE_BYTES = 3 * SingleMember.MAX_ENTRY_BYTES;

    private SingleMember member = new SingleMember(FILE_BYTES, TableLimits.DEFAULT);

    /** Returns the reply to EXEC. All commands must be queued. */
    public static String exec(final ReplicaClient client, final String... commands) {
        client.send("MULTI");
        client.send(commands);
        final String replies = client.ask("EXEC");
        final String queued = "+OK " + "+QUEUED ".repeat(commands.length);
        assertTrue(replies.startsWith(queued), replies);
        return replies.substring(queued.length());
    }

    private String exec(final String... commands) {
        return exec(member.client, commands);
    }

    public static String[] each(final int count, final IntFunction<String> command) {
        return IntStream.rangeClosed(1, count).mapToObj(command).toArray(String[]::new);
    }

    private static String message(final int ms) {
        return "*2 $" + (ms + "-0").length() + " " + ms + "-0 *2 $1 f $1 v";
    }

    private void assertAborted(final String reason, final String... commands) {
        final String before = member.ask("DBSIZE", "XINFO STREAM a FULL");
        final long last = member.log.lastIndex();
        final String reply = exec(commands);
        assertTrue(reply.startsWith("-EXECABORT ") && reply.contains(reason), reply);
        assertEquals(last, member.log.lastIndex());
        assertEquals(before, member.ask("DBSIZE", "XINFO STREAM a FULL"));
    }

    @Test
    void commandsSeeThoseBeforeThemAndFailAlone() {
        assertEquals(
                "*8 :0 $3 1-0 -ERR The ID specified in XADD is equal or smaller than the target stream top item"
                        + " -ERR syntax error *1 " + message(1) + " :1 $3 1-0 +PONG",
                exec(
                        "XLEN a",
                        "XADD a 1 f v",
                        "XADD a 1 f v",
                        "XTRIM a x y",
                        "XRANGE a - +",
                        "DEL a",
                        "XADD a 1 f w",
                        "PING"));
        assertEquals(1, member.count(RecordKind.TABLE));
        member.restart();
        assertEquals("*1 *2 $3 1-0 *2 $1 f $1 w", member.ask("XRANGE a - +"));
    }

    @Test
    void wrongArgumentCountAborts() {
        assertEquals(
                "+OK +QUEUED -ERR wrong number of arguments for 'xlen' command"
                        + " -EXECABORT Transaction discarded because of previous errors. :0",
                member.ask("MULTI", "XADD a 1 f v", "XLEN", "EXEC", "DBSIZE"));
    }

    @Test
    void laterCommandsUseIndexNodesThatAreNotInTheLogYet() {
        final String[] commands = each(
                303,
                i -> i <= 300
                        ? "XADD a " + i + " f v"
                        : List.of("XDEL a 7 100", "XTRIM a MINID 99", "XRANGE a - 101")
                                .get(i - 301));
        final String range = "*2 " + message(99) + " " + message(101);
        assertTrue(exec(commands).endsWith(" :2 :97 " + range));
        member.restart();
        assertEquals(range, member.ask("XRANGE a - 101"));
    }

    @Test
    void blockDoesNotBlockAndABlockedReaderGetsAllMessages() {
        final ReplicaClient reader = member.connect();
        reader.send("XREAD BLOCK 0 STREAMS a $");
        member.idle(1);
        assertEquals("*3 *-1 $3 1-0 $3 2-0", exec("XREAD BLOCK 0 STREAMS a $", "XADD a 1 f v", "XADD a 2 f v"));
        assertEquals("*1 *2 $1 a *2 " + message(1) + " " + message(2), reader.ask());
    }

    @Test
    void appendsAreConsecutiveAndMakeATransactionExactlyOnce() {
        final long writer = member.register("WRITER");
        final long first = member.log.lastIndex() + 1;
        final String[] commands = {"XADD a * f v", "APPENDONCE " + writer + " 1 x", "XLEN a", "APPEND y"};
        assertTrue(exec(commands).endsWith(" :" + first + " :1 :" + (first + 1)));
        member.number("APPENDONCE " + writer + " 2 z");
        member.restart();

        assertAborted("number 1 of this writer is used", commands);
        assertEquals(first, member.number("OUTCOME " + writer + " 1"));
        assertTrue(member.ask("READ 0").matches("\\*3 .* x .* y .* z"));
    }

    @Test
    void firstTransactionOfAClusterNamesTheIndexOfItsAppend() {
        final String reply = exec("APPEND x", "XADD a 1 f v");
        assertEquals("*2 :" + member.number("LAST") + " $3 1-0", reply);
    }

    @Test
    void conditionsAreCheckedAgainstTheStateBeforeTheTransaction() {
        assertEquals("*2 $3 1-0 $3 2-0", exec("XADD a IFLAST 0 1 f v", "XADD a IFLAST 0 2 f v"));
        assertEquals("-CONFLICT last is 2-0", exec("APPEND x", "XADD a 3 f v", "XADD a IFLAST 3 4 f v"));
        assertEquals("-CONFLICT last is 0", exec("XADD a 3 f v", "APPENDIF 7 x"));
        assertEquals(":2 :0", member.ask("XLEN a", "LAST"));
    }

    @Test
    void thousandMessagesFitAndAreCounted() {
        final String reply = exec(each(1000, i -> "XADD stream" + i % 500 + " * field " + "v".repeat(150)));
        assertTrue(reply.matches("\\*1000( \\$\\d+ \\d+-\\d){1000}+"), reply);
        assertEquals(1000, member.replica.sessions().appendsTotal());
        member.restart();
        assertEquals(500, member.number("DBSIZE"));
    }

    @Test
    void transactionBeyondALimitChangesNothing() {
        member.ask(each(5000, i -> "XADD a " + i + " f v"));
        final String large = "x".repeat(200_000);

        assertAborted("1000 commands", each(1001, i -> "XADD a * f v"));
        assertAborted("256 KiB", "XADD a * f " + large, "XADD a * f " + large);
        assertAborted("128 KiB", each(600, i -> i == 1 ? "DEL a" : "XADD " + "n".repeat(200) + i + " * f v"));
        member.ask(each(1100, i -> "XADD b IDMP " + i + " 1 * f v")); // More rows than a staged batch keeps.
        assertAborted("128 KiB", each(600, i -> i == 1 ? "FLUSHALL" : "XADD " + "n".repeat(200) + i + " * f v"));
        // Each read makes the transaction write the index nodes that it has changed.
        assertAborted(
                "400 KiB",
                each(
                        1000,
                        i -> i % 2 == 0
                                ? "XRANGE a 1 1"
                                : "XDEL a " + i + " " + (i + 1000) + " " + (i + 2000) + " " + (i + 3000) + " "
                                        + (i + 4000)));
        assertAborted("2048 KiB", each(10, i -> "XREAD STREAMS" + " a".repeat(500) + " 0".repeat(500)));
        assertEquals(6100, member.replica.sessions().appendsTotal());
    }

    @Test
    void singleMessageMayBeLargerThanABatch() {
        assertEquals("*1 $3 1-0", exec("XADD a 1 f " + "x".repeat(900_000)));
        assertAborted("TOOBIG", "XADD a 2 f " + "x".repeat(SingleMember.MAX_ENTRY_BYTES));
    }

    @Test
    void fullTableOrDiskAbortsTheWholeTransaction() {
        member = new SingleMember(FILE_BYTES, TableLimits.DEFAULT.withTableBytes(1000));
        member.ask("XADD a 1 f v");
        assertAborted("OOM", each(50, i -> i == 1 ? "XDEL a 1" : "XADD s" + i + " * f v"));

        member.disk.free = 100 << 20;
        member.idle(1);
        assertAborted("disk is nearly full", "XDEL a 1", "XADD a 2 f v");
    }

    @Test
    void transactionThatReadsMuchCompletes() {
        member = new SingleMember(FILE_BYTES, TableLimits.DEFAULT.withStreams(1 << 20, 2, 4));
        member.ask(each(8000, i -> "XADD a " + i + " f v"));
        final IntFunction<String> absent = i -> " " + 2 * i + "-1";

        assertEquals("*2 $6 8001-0 :0", exec("XADD a 8001 f v", "XDEL a" + String.join("", each(500, absent))));
        assertEquals("*2 $6 8002-0 :0", exec("XADD a 8002 f v", "XDEL a" + String.join("", each(3500, absent))));
    }

    @Test
    void longReplyShowsItsSnapshotAndHoldsUpLaterReplies() {
        final String value = "x".repeat(50_000);
        member.ask("XADD a 1 f " + value);
        member.client.acceptUpTo(2000);
        member.client.send("MULTI", "XRANGE a - +", "DEL a", "EXEC", "XADD b 1 f v");
        member.idle(1);
        assertEquals(":0 :1", member.connect().ask("EXISTS a", "EXISTS b"));

        member.client.acceptUpTo(Long.MAX_VALUE);
        assertEquals("+OK +QUEUED +QUEUED *2 *1 *2 $3 1-0 *2 $1 f $50000 " + value + " :1 $3 1-0", member.ask());
    }

    @Test
    void transactionsWithShortRepliesShareACommit() {
        IntStream.rangeClosed(1, 3).forEach(i -> member.client.send("MULTI", "XADD a " + i + " f v", "EXEC"));
        member.iterate();
        assertEquals(String.join(" ", each(3, i -> "+OK +QUEUED *1 $3 " + i + "-0")), member.client.replies());
    }

    @ParameterizedTest
    @CsvSource({
        "a, XADD a MAXLEN 1 2 f v",
        "a, XDEL a 1",
        "a, XTRIM a MAXLEN 0",
        "a, XSETID a 5;XSETID a 1",
        "a, EXPIRE a 100;PERSIST a",
        "a, XCFGSET a IDMP-MAXSIZE 5",
        "a, DEL a;XADD a 1 f v",
        "a, FLUSHALL",
        "b, XADD b 1 f v",
        "b, XADD b 1 f v;DEL b",
        "b, XADD b 1 f v;FLUSHALL",
        "b, MULTI;XADD b 1 f v;DEL b;EXEC"
    })
    void changeOfAWatchedKeyFailsOneExec(final String key, final String changes) {
        member.ask("XADD a 1 f v", "WATCH other " + key);
        member.connect().ask(changes.split(";", -1));
        member.ask("WATCH " + key);
        assertEquals("*-1", exec("APPEND x", "XADD c 1 f v"));
        assertEquals(":0 :0", member.ask("LAST", "EXISTS c"));
        assertEquals("*1 $3 1-0", exec("XADD c 1 f v"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"XADD c 1 f v", "XADD a 1 f v", "XDEL a 7", "XTRIM a MAXLEN 5", "DEL b", "XRANGE a - +"})
    void otherCommandsDoNotFailAnExec(final String command) {
        member.ask("XADD a 1 f v", "WATCH a b");
        member.connect().ask(command);
        assertEquals("*2 :1 +OK", exec("DEL a", "UNWATCH"));
    }

    @Test
    void expiryFailsAnExec() {
        member.ask("XADD a 1 f v", "PEXPIRE a 50", "WATCH a");
        IntStream.range(0, 60).forEach(unused -> member.iterate());
        assertEquals("*-1", exec());
    }

    @ParameterizedTest
    @ValueSource(strings = {"UNWATCH", "MULTI;DISCARD", "MULTI;EXEC", "MULTI;XLEN;EXEC"})
    void watchesEnd(final String end) {
        member.ask("WATCH a");
        member.ask(end.split(";", -1));
        member.ask("XADD a 1 f v");
        assertEquals("*0", exec());
    }

    @Test
    void watchesAreBoundedAndARefusedOneFailsTheExec() {
        final String watchAll = "WATCH" + String.join("", each(1024, i -> " k" + i));
        assertEquals("+OK +OK", member.ask(watchAll, "WATCH k1"));
        member.assertError("ERR a connection can watch at most 1024 keys", "WATCH a");
        assertEquals("*-1", exec("APPEND x"));

        final List<ReplicaClient> others = Collections.nCopies(12, 0).stream()
                .map(unused -> member.connect())
                .toList();
        others.forEach(other -> assertEquals("+OK", other.ask(watchAll)));
        member.assertError("OOM", watchAll);
        others.get(0).session.close();
        assertEquals("+OK", member.ask(watchAll));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 150_000})
    void watchThatIsRefusedBeforeItRunsFailsTheExec(final int keys) {
        member.assertError("", "WATCH" + " a".repeat(keys));
        assertEquals("*-1", exec("XADD a 1 f v"));
        assertEquals("*1 $3 1-0", exec("XADD a 1 f v"));
    }

    @Test
    void transactionThatCannotBeUndoneMayPause() {
        member = new SingleMember(FILE_BYTES, TableLimits.DEFAULT.withStreams(1 << 20, 2, 4));
        member.ask(each(2000, i -> "XADD a " + i + " f v"));
        member.ask(each(1100, i -> "XADD b IDMP " + i + " 1 * f v")); // More rows than a staged batch keeps.
        assertEquals("*2 :1 :0", exec("DEL b", "XDEL a" + String.join("", each(500, i -> " " + 2 * i + "-1"))));
        assertEquals(0, member.number("XLEN b"));
    }

    @Test
    void transactionThatPausesDoesNotFailItsOwnWatch() {
        member = new SingleMember(FILE_BYTES, TableLimits.DEFAULT.withStreams(1 << 20, 2, 4));
        member.ask(each(2000, i -> "XADD a " + i + " f v"));
        member.ask("XADD b 1 f v", "WATCH b");
        assertEquals("*2 :1 :0", exec("DEL b", "XDEL a" + String.join("", each(500, i -> " " + 2 * i + "-1"))));
    }

    @ParameterizedTest
    @ValueSource(strings = {"DEL a", "FLUSHALL", "EXPIRE a 100", "XSETID a 5", "XCFGSET a IDMP-MAXSIZE 5"})
    void abortedTransactionFailsNoWatch(final String change) {
        member.ask("XADD a 1 f v", "WATCH a");
        assertTrue(exec(member.connect(), tooManyRows(change)).startsWith("-EXECABORT "));
        assertEquals("*1 :1", exec("XLEN a"));
    }

    @Test
    void onlyATransactionThatIsAppendedIsAudited() {
        member.ask("XADD a 1 f v");
        assertAborted("128 KiB", tooManyRows("FLUSHALL"));
        assertEquals(List.of(), member.audits);
        exec("FLUSHALL");
        assertEquals(List.of("FLUSHALL"), member.audits);
    }

    @Test
    void onlyCommittedMessagesAreCounted() {
        exec("XADD a 1 f v", "APPEND x", "XADD a 2 f v");
        assertAborted("128 KiB", tooManyRows("PING"));
        assertEquals(2, member.replica.sessions().messagesTotal());
        assertEquals(3, member.replica.sessions().appendsTotal());
    }

    private static String[] tooManyRows(final String first) {
        return each(600, i -> i == 1 ? first : "XADD " + "n".repeat(200) + i + " * f v");
    }

    @Test
    void xrequireNamesTheFirstMissingMessage() {
        member.ask(each(100, id -> "XADD a " + id + " f v"));
        final String all = "XREQUIRE a " + String.join(" ", each(100, Integer::toString));
        assertEquals("+OK", member.ask(all));
        member.assertError("CONFLICT there is no message 1-0 in 'none'", "XREQUIRE none 1");
        member.assertError("ERR XREQUIRE takes at most 100", all + " 1");
        member.assertError("ERR Invalid stream ID", "XREQUIRE a 1 x");
        member.ask("XDEL a 7 100");
        member.assertError("CONFLICT there is no message 7-0 in 'a'", all);
    }

    @Test
    void xrequireMakesEveryFailureAbortTheTransaction() {
        member.ask("XADD a 1 f v", "XADD a 2 f v");
        assertAborted("CONFLICT", "XREQUIRE a 1 3", "XDEL a 1");
        assertAborted("CONFLICT", "XADD b 1 f v", "XDEL a 1", "XREQUIRE a 1");
        assertAborted("NOGROUP", "XDEL a 1", "XNACK a none FAIL IDS 1 2 FORCE", "XREQUIRE a 2");
        assertAborted("NOMKSTREAM", "XREQUIRE a 1", "XADD b NOMKSTREAM * f v", "XDEL a 1");
        assertAborted("equal or smaller", "XREQUIRE a 1", "XADD a 2 f v", "XDEL a 1");
        assertAborted("Invalid stream ID", "XREQUIRE a x", "XDEL a 1");
        assertEquals("*3 +OK $3 1-0 :1", exec("XREQUIRE a 1", "XADD b 1 f v", "XDEL a 1"));
        assertEquals("*2 $-1 :1", exec("XADD c NOMKSTREAM * f v", "XDEL a 2"));
    }
}
