package io.quorumlog.command.stream;

import static io.quorumlog.replica.GroupReplies.adds;
import static io.quorumlog.replica.GroupReplies.ids;
import static io.quorumlog.replica.GroupReplies.range;
import static io.quorumlog.replica.GroupReplies.words;
import static io.quorumlog.transaction.StreamTransactionTest.each;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.replica.ReplicaClient;
import io.quorumlog.replica.ScriptedCluster;
import io.quorumlog.replica.ScriptedCluster.Member;
import io.quorumlog.replica.SingleMember;
import io.quorumlog.table.TableLimits;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Group commands that run in parts, and what can happen between two parts. */
class LargeGroupRequestTest {
    private static final TableLimits LARGE = TableLimits.DEFAULT.withLargeRequests(true);
    private static final int PENDING = 5500;

    private SingleMember member = new SingleMember(4 << 20, LARGE);

    private static void deliver(final ReplicaClient client, final int count) {
        client.ask("XGROUP CREATE s g 0 MKSTREAM");
        for (int done = 0; done < count; done += 100) {
            client.send(adds("s", done + 1, done + 100));
            client.ask("XREADGROUP GROUP g a STREAMS s >");
        }
        assertTrue(client.ask("XPENDING s g").startsWith("*4 :" + count + " "));
    }

    private static String forAllPending(final String command) {
        return command.equals("XCLAIM")
                ? "XCLAIM s g b 0 " + words(range(1, PENDING))
                : "XREADGROUP GROUP g a STREAMS s 0";
    }

    private ReplicaClient runFirstPart(final String request) {
        final ReplicaClient client = member.connect();
        final long before = member.log.lastIndex();
        client.send(request);
        for (int i = 0; i < 10_000 && member.log.lastIndex() == before; i++) {
            member.iterate();
        }
        assertEquals("", client.replies());
        return client;
    }

    @ParameterizedTest
    @CsvSource({"XCLAIM, b, 16", "XCLAIM, b, 2", "XREADGROUP, a, 16", "XREADGROUP, a, 2"})
    void everyMessageIsReturnedAndCountedOnce(final String command, final String owner, final int fanOut) {
        member = new SingleMember(4 << 20, LARGE.withStreams(1 << 20, fanOut, 32));
        deliver(member.client, PENDING);

        assertEquals(range(1, PENDING), ids(member.ask(forAllPending(command))));
        member.restart();
        assertEquals(
                "*" + PENDING,
                member.ask("XPENDING s g - + 9999").replaceAll(" \\*4 \\S+ \\S+ \\$1 " + owner + " :\\d+ :2", ""));
    }

    @ParameterizedTest
    @ValueSource(ints = {999, 1000, 1001, 2000})
    void historyEndsAtItsCount(final int count) {
        deliver(member.client, 2100);
        assertEquals(range(8, 7 + count), ids(member.ask("XREADGROUP GROUP g a COUNT " + count + " STREAMS s 7")));
    }

    @Test
    void everyStreamIsServedInEachCall() {
        member.ask(each(3000, i -> "XADD " + (1 + (i - 1) % 1500) + " " + i + " f v"));
        member.ask(each(1500, i -> "XGROUP CREATE " + i + " g 0"));
        final String read = "XREADGROUP GROUP g a COUNT 1 STREAMS " + words(range(1, 1500));

        assertEquals(range(1, 1500), ids(member.ask(read + " >".repeat(1500))));
        assertEquals(range(1501, 3000), ids(member.ask(read + " >".repeat(1500))));
        assertEquals(range(1, 1500), ids(member.ask(read + " 0".repeat(1500))));
    }

    private String readOfEmptyStreams() {
        member = new SingleMember(4 << 20, LARGE.withStreams(1 << 20, 16, 2));
        member.ask(each(200, i -> "XGROUP CREATE " + i + " g 0 MKSTREAM"));
        return "XREADGROUP GROUP g a BLOCK 0 STREAMS " + words(range(1, 200)) + " >".repeat(200);
    }

    @Test
    void messageForAStreamThatWasPassedIsNotMissed() {
        final ReplicaClient reader = runFirstPart(readOfEmptyStreams());
        member.ask("XADD 1 7 f v");
        assertEquals(List.of(7), ids(reader.ask()));
    }

    @Test
    void deliveriesSurviveTheDeletionOfALaterGroup() {
        final String read = readOfEmptyStreams();
        member.ask(each(200, i -> "XADD " + i + " " + i + " f v"));
        final ReplicaClient reader = runFirstPart(read);
        member.ask("XGROUP DESTROY 199 g", "DEL 200");
        assertEquals(range(1, 198), ids(reader.ask()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"XGROUP DESTROY s g", "DEL s"})
    void claimFailsIfItsGroupIsDeleted(final String deletion) {
        deliver(member.client, PENDING);
        final ReplicaClient claimer = runFirstPart(forAllPending("XCLAIM"));
        member.ask(deletion);
        assertTrue(claimer.ask().startsWith("-NOGROUP "));
    }

    @ParameterizedTest
    @ValueSource(strings = {"XGROUP DESTROY s g", "DEL s", "XGROUP DELCONSUMER s g a"})
    void historyEndsWhenTheRestIsNoLongerPending(final String deletion) {
        deliver(member.client, PENDING);
        final ReplicaClient reader = runFirstPart(forAllPending("XREADGROUP"));
        member.ask(deletion);

        final String reply = reader.ask();
        final int count = ids(reply).size();
        assertTrue(count > 0 && count < PENDING && reply.startsWith("*1 *2 $1 s *" + count + " "));
        assertEquals(range(1, count), ids(reply));
    }

    @ParameterizedTest
    @ValueSource(strings = {"XCLAIM", "XREADGROUP"})
    void earlierPartsKeepTheFilesThatTheCleanerEmpties(final String command) {
        member = new SingleMember(256 * 1024, LARGE.withStreams(1 << 20, 4, 2));
        deliver(member.client, PENDING);
        final String messages = member.ask("XRANGE s - +");
        final long last = member.number("APPEND last");
        final ReplicaClient reader = runFirstPart(forAllPending(command));
        reader.mayHoldFiles = true;
        reader.acceptUpTo(1);
        member.number("TRIM " + (last + 1));
        for (int i = 0; i < 30_000; i++) {
            member.iterate();
        }
        assertEquals(PENDING, member.copies());

        reader.acceptUpTo(Long.MAX_VALUE);
        assertTrue(reader.ask().endsWith(messages));
        member.idle(10);
        assertTrue(member.log.baseIndex() >= last);
    }

    @ParameterizedTest
    @ValueSource(strings = {"XCLAIM", "XREADGROUP"})
    void failoverBetweenPartsIsUncertainAndARetryCompletes(final String command) {
        final ScriptedCluster cluster = new ScriptedCluster(3, 4 << 20, id -> LARGE);
        final Member old = cluster.leader(cluster.members);
        deliver(old.client, PENDING);
        final long before = old.log.lastIndex();
        old.client.send(forAllPending(command));
        cluster.await("the first part", () -> old.replica.commitIndex() > before);
        old.isPaused = true;
        cluster.cutOff(old);
        final Member next = cluster.leader(cluster.except(old));
        cluster.heal();
        cluster.run(100);
        old.isPaused = false;

        assertEquals("-UNCERTAIN", old.ask().split(" ", 2)[0]);
        assertEquals(range(1, PENDING), ids(next.ask(forAllPending(command))));
        assertEquals(next.ask("XPENDING s g"), old.ask("XPENDING s g"));
    }

    @Test
    void pipelinedReadsShareAFlush() {
        member.ask(adds("s", 1, 10));
        member.ask("XGROUP CREATE s g 0");
        member.client.send(each(10, i -> "XREADGROUP GROUP g a COUNT 1 STREAMS s >"));
        member.iterate();
        assertEquals(range(1, 10), ids(member.client.replies()));
    }

    @Test
    @Tag("slow")
    void thousandWorkersBlockOnSixtyFourStreams() {
        member.ask(each(64, i -> "XGROUP CREATE " + i + " g 0 MKSTREAM"));
        final String streams = " COUNT 1 BLOCK 0 STREAMS " + words(range(1, 64)) + " >".repeat(64);
        final List<ReplicaClient> workers =
                Stream.generate(member::connect).limit(1000).toList();
        IntStream.range(0, 1000).forEach(i -> workers.get(i).send("XREADGROUP GROUP g w" + i + streams));
        member.idle(20);
        assertTrue(member.ask("INFO clients").endsWith("blocked_clients:1000"));

        member.ask(adds("64", 1, 1000));
        assertEquals(
                range(1, 1000),
                workers.stream()
                        .flatMap(worker -> ids(worker.ask()).stream())
                        .sorted()
                        .toList());
    }

    @Test
    @Tag("slow")
    void groupHoldsAMillionPendingMessages() {
        deliver(member.client, 1_000_000);
        final List<Integer> scattered =
                range(1, 100_000).stream().map(i -> 10 * i).toList();

        assertEquals(scattered, ids(member.ask("XCLAIM s g b 0 " + words(scattered) + " JUSTID")));
        assertEquals(scattered, ids(member.ask("XPENDING s g - + 100000 b")));
        member.assertError("ERR the reply would exceed 150000 entries", "XPENDING s g - + 1000000");
        assertEquals(100_000, member.number("XACK s g " + words(scattered)));
        assertEquals(100_000, member.number("XDEL s " + words(scattered)));
    }
}
