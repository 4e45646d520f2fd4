package io.quorumlog.connection;

import static io.quorumlog.replica.GroupReplies.adds;
import static io.quorumlog.replica.GroupReplies.ids;
import static io.quorumlog.replica.GroupReplies.range;
import static io.quorumlog.replica.GroupReplies.words;
import static io.quorumlog.transaction.StreamTransactionTest.each;
import static io.quorumlog.transaction.StreamTransactionTest.exec;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.replica.ReplicaClient;
import io.quorumlog.replica.SingleMember;
import io.quorumlog.table.TableLimits;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No request holds the event loop for long. These tests count work instead of measuring time. */
class RequestWorkTest {
    private static final int RUNS = 4000;

    private SingleMember member = new SingleMember(8 << 20, TableLimits.DEFAULT);
    private int iterations;

    /** Gives each pending message a row of its own. The last one belongs to the consumer z. */
    private void deliverSingly() {
        member.ask(adds("s", 1, RUNS + 2));
        member.ask("XGROUP CREATE s g 0");
        member.ask(IntStream.rangeClosed(0, RUNS)
                .mapToObj(i -> "XREADGROUP GROUP g " + (i == RUNS ? "z" : "c" + i % 2) + " COUNT 1 STREAMS s >")
                .toArray(String[]::new));
    }

    private static String[] times(final int count, final String command) {
        return Collections.nCopies(count, command).toArray(String[]::new);
    }

    /** Returns the replies, and checks the work of each iteration until then. */
    private String askInSlices(final String... requests) {
        member.client.send(requests);
        for (iterations = 0; member.client.isBusy(); iterations++) {
            final long before = steps();
            member.iterate();
            assertTrue(steps() - before < 500_000 && iterations < 10_000, "iteration " + iterations);
        }
        return member.client.replies();
    }

    private String execInSlices(final String... commands) {
        member.client.send("MULTI");
        member.ask(commands);
        return askInSlices("EXEC");
    }

    private long steps() {
        return member.replica.table().rows().steps();
    }

    @ParameterizedTest
    @ValueSource(strings = {"XINFO STREAM s FULL COUNT 1", "XREADGROUP GROUP g z STREAMS s 0", "XPENDING s g - + 1 z"})
    @Tag("slow")
    void transactionThatSearchesMuchIsSpreadOverIterations(final String search) {
        deliverSingly();
        assertTrue(execInSlices(times(400, search)).startsWith("*400 "));
    }

    @Test
    void replyThatIsTooLargeAbortsATransaction() {
        member.ask(adds("s", 1, 15_000));
        member.ask("XGROUP CREATE s g 0");
        member.ask(times(15, "XREADGROUP GROUP g " + "c".repeat(256) + " STREAMS s >"));
        assertTrue(exec(member.client, "XPENDING s g - + 10000", "PING").matches("-EXECABORT .* 2048 KiB.*"));
        final String reply = exec(member.client, "XPENDING s g - + 15000", "XACK s g 1");
        assertTrue(reply.startsWith("-EXECABORT "), reply);
    }

    @Test
    void patternMatchingCounts() {
        IntStream.range(10, 70).forEach(i -> member.ask("XADD " + "n".repeat(250) + i + " 1 f v"));
        final String scan = "SCAN 0 COUNT 100 MATCH *" + "n".repeat(125) + "x";
        assertEquals("*20" + " *2 $1 0 *0".repeat(20), execInSlices(times(20, scan)));
        assertTrue(iterations >= 5, iterations + " iterations");
    }

    @Test
    void readOfManyHistoriesIsSpreadOverIterations() {
        deliverSingly();
        assertEquals(
                Collections.nCopies(400, RUNS + 1),
                ids(askInSlices("XREADGROUP GROUP g z STREAMS" + " s".repeat(400) + " 0".repeat(400))));
        // This consumer has no history until the request has delivered to it.
        assertEquals(
                Collections.nCopies(400, RUNS + 2),
                ids(askInSlices("XREADGROUP GROUP g new STREAMS" + " s".repeat(400) + " >" + " 0".repeat(399))));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"XPENDING s g - + 1 z", "XREADGROUP GROUP g z STREAMS s 0", "MULTI;XPENDING s g - + 1 z;EXEC"})
    @Tag("slow")
    void searchesOfManyClientsAreSpreadOverIterations(final String requests) {
        deliverSingly();
        final List<ReplicaClient> clients =
                IntStream.range(0, 200).mapToObj(unused -> member.connect()).toList();
        clients.forEach(client -> client.send(requests.split(";", -1)));
        for (int i = 0; i < 50; i++) {
            final long before = steps();
            member.iterate();
            assertTrue(steps() - before < 300_000, "iteration " + i);
        }
        clients.forEach(client -> assertEquals(List.of(RUNS + 1), ids(client.replies())));
    }

    @Test
    @Tag("slow")
    void consumersAreListedUpToALimit() {
        member = new SingleMember(8 << 20, TableLimits.DEFAULT.withLargeRequests(true));
        member.ask("XADD s 1 f v", "XGROUP CREATE s g 0", "XREADGROUP GROUP g z STREAMS s >");
        member.ask(each(149_999, i -> "XGROUP CREATECONSUMER s g " + i));
        assertEquals(1 + 150_000, member.ask("XINFO CONSUMERS s g").split(" name ", -1).length);

        member.ask("XGROUP CREATECONSUMER s g last");
        assertEquals("*4 :1 $3 1-0 $3 1-0 *1 *2 $1 z $1 1", member.ask("XPENDING s g"));
        for (final String report : List.of("XINFO CONSUMERS s g", "XINFO STREAM s FULL")) {
            member.assertError("ERR the reply would exceed 150000 entries", report);
        }
    }

    /** Each stream has one index node, which is not in the cache, and one message that its group has not read. */
    private void createGroupsWithUnreadNodes(final List<Integer> names) {
        names.forEach(name -> member.ask(adds(Integer.toString(name), 100 * name, 100 * name + 15)));
        // The first group starts a lag survey, which would read nodes. The next survey is a second later.
        member.ask("XGROUP CREATE empty g 0 MKSTREAM");
        member.ask(names.stream()

                // Unlike CREATE with an ID, this reads no index node.
                .flatMap(name -> Stream.of(
                        "XGROUP CREATE " + name + " g 0", "XCLAIM " + name + " g c 0 1 LASTID " + (100 * name + 14)))
                .toArray(String[]::new));
    }

    @Test
    void readOfManyShortHistoriesIsSpreadOverIterations() {
        final List<Integer> names = range(1, 300);
        createGroupsWithUnreadNodes(names);
        final String read = "XREADGROUP GROUP g c STREAMS " + words(names);
        member.ask(times(3, read + " >".repeat(names.size())));
        member.restart();

        member.client.send(read + " 0".repeat(names.size()));
        member.iterate();
        member.iterate();
        assertEquals("", member.client.replies());
        assertEquals(names.stream().map(name -> 100 * name + 15).toList(), ids(member.ask()));
    }

    @Test
    void readOfManyStreamsServesAllOverSeveralIterations() {
        final List<Integer> names = range(1, 300);
        createGroupsWithUnreadNodes(names);
        final String read = "XREADGROUP GROUP g c STREAMS " + words(names) + " >".repeat(names.size());
        member.client.send(read);
        member.iterate();
        assertEquals("", member.client.replies());
        assertEquals(names.stream().map(name -> 100 * name + 15).toList(), ids(member.ask()));
    }

    @Test
    void claimEndsEarlyIfItsNodesDoNotFitTheCache() {
        member = new SingleMember(8 << 20, TableLimits.DEFAULT.withStreams(1 << 20, 2, 32));
        member.ask(adds("s", 1, 2000));
        final List<Integer> even = range(1, 1000).stream().map(i -> 2 * i).toList();
        member.ask("XGROUP CREATE s g 0", "XCLAIM s g c 0 " + words(even) + " FORCE JUSTID");

        final List<Integer> reply = ids(member.ask("XAUTOCLAIM s g d 0 0 COUNT 1000 JUSTID"));
        final List<Integer> messages = reply.subList(1, reply.size());
        assertTrue(messages.size() > 50 && messages.size() < 1000, messages.size() + " messages");
        assertEquals(even.subList(0, messages.size()), messages);
        assertEquals(range(1, 1000), ids(member.ask("XREADGROUP GROUP g c STREAMS s >")));
    }
}
