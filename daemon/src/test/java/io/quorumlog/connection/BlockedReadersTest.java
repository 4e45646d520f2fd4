package io.quorumlog.connection;

import static io.quorumlog.replica.GroupReplies.adds;
import static io.quorumlog.replica.GroupReplies.ids;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.replica.ReplicaClient;
import io.quorumlog.replica.SingleMember;
import io.quorumlog.table.TableLimits;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Blocked XREADGROUP and XREAD on a cluster of one, which commits in every iteration. */
class BlockedReadersTest {
    private final SingleMember member = new SingleMember(4 << 20, TableLimits.DEFAULT);

    @BeforeEach
    void createGroup() {
        member.ask("XGROUP CREATE s g $ MKSTREAM");
    }

    private ReplicaClient block(final String... requests) {
        final ReplicaClient reader = member.connect();
        reader.send(requests);
        member.iterate();
        member.iterate();
        assertTrue(reader.session.isWaiting());
        return reader;
    }

    private ReplicaClient consumer(final String name) {
        return block("XREADGROUP GROUP g " + name + " COUNT 1 BLOCK 0 STREAMS s >");
    }

    private int blocked() {
        return member.replica.sessions().blockedReaders();
    }

    @Test
    void consumersAreServedInTurnInTheIterationOfTheXadd() {
        member.ask("XGROUP CREATE s other $");
        final List<ReplicaClient> consumers = List.of(consumer("c"), consumer("a"), consumer("b"));
        final ReplicaClient ofOtherGroup = block("XREADGROUP GROUP other a BLOCK 0 STREAMS s >");
        final ReplicaClient plain = block("XREAD BLOCK 0 STREAMS s $");
        member.client.send(adds("s", 1, 2));
        member.iterate();
        assertEquals(List.of(1, 2), ids(member.client.replies()));
        assertEquals(
                List.of(List.of(1), List.of(2), List.of()),
                consumers.stream().map(each -> ids(each.replies())).toList());
        assertEquals(List.of(1, 2), ids(ofOtherGroup.replies()));
        assertEquals(List.of(1, 2), ids(plain.replies()));
        assertEquals(1, blocked());
    }

    @Test
    void acknowledgementAndNextReadShareAnIteration() {
        member.ask(adds("s", 1, 2));
        member.ask("XREADGROUP GROUP g a COUNT 1 STREAMS s >");
        member.client.send("XACK s g 1", "XREADGROUP GROUP g a COUNT 1 STREAMS s >");
        member.iterate();
        assertEquals(":1 *1 *2 $1 s *1 *2 $3 2-0 *2 $1 f $1 v", member.client.replies());
    }

    @Test
    void parkedReadersAreNotVisitedAndAllAreServedInTheEnd() {
        final List<ReplicaClient> readers =
                IntStream.range(0, 1000).mapToObj(i -> member.connect()).toList();
        for (int i = 0; i < readers.size(); i++) {
            readers.get(i)
                    .send(
                            i % 2 == 0
                                    ? "XREADGROUP GROUP g c" + i + " COUNT 1 BLOCK 0 STREAMS s >"
                                    : "XREAD COUNT 1 BLOCK 0 STREAMS s $");
        }
        member.idle(1);
        assertEquals(1000, blocked());
        assertEquals(0, member.replica.sessions().waitingCount());
        // A consumer that is woken after this long records itself as seen.
        member.idle(11);
        final long before = member.log.lastIndex();
        member.ask("XADD other 1 f v");
        assertEquals(before + 2, member.log.lastIndex());

        member.ask(adds("s", 1, 500));
        for (int i = 0; i < readers.size(); i++) {
            readers.get(i).await();
            assertEquals(List.of(i % 2 == 0 ? i / 2 + 1 : 1), ids(readers.get(i).replies()));
        }
        assertEquals(0, blocked());
    }

    @Test
    void readerOfSeveralStreamsPassesItsTurnOn() {
        member.ask("XGROUP CREATE t g $ MKSTREAM");
        final ReplicaClient ofBoth = block("XREADGROUP GROUP g a COUNT 1 BLOCK 0 STREAMS t s t > > >");
        final ReplicaClient gone = consumer("b");
        final ReplicaClient last = consumer("c");
        gone.session.close();
        member.ask("XADD t 7 f v", "XADD s 1 f v", "XADD s 2 f v");
        assertEquals(List.of(7, 1), ids(ofBoth.replies()));
        assertEquals(List.of(2), ids(last.replies()));
        assertEquals(0, blocked());
    }

    @Test
    void timeoutGivesNullAndSetsTheLoopsDeadline() {
        final ReplicaClient reader = block("XREADGROUP GROUP g a BLOCK 10 STREAMS s >", "PING");
        assertEquals(
                9_000_000, member.replica.sessions().deadlineNs() - (member.wallMs() - 1_700_000_000_000L) * 1_000_000);
        reader.await();
        assertEquals("*-1 +PONG", reader.replies());
    }

    @ParameterizedTest
    @ValueSource(strings = {"DEL s", "PEXPIRE s 20", "FLUSHALL", "XGROUP DESTROY s g"})
    void deletionEndsAllReadsOfTheGroup(final String deletion) {
        final List<ReplicaClient> consumers = List.of(consumer("a"), consumer("b"));
        final ReplicaClient plain = block("XREAD BLOCK 0 STREAMS s $");
        member.ask(deletion);
        for (final ReplicaClient consumer : consumers) {
            consumer.await();
            assertTrue(consumer.replies().startsWith("-NOGROUP No such key 's' or consumer group 'g'"));
        }
        member.ask("XADD s 1 f v");
        assertEquals(List.of(1), ids(plain.replies()));
    }

    @Test
    void clientThatHasHungUpGetsNoMessage() {
        final ReplicaClient gone = consumer("a");
        final ReplicaClient next = consumer("b");
        member.client.send("XADD s 1 f v");
        member.client.offer();
        gone.session.onEndOfInput();
        member.iterate();
        assertEquals("*-1", gone.replies());
        assertTrue(gone.session.isFinished());
        assertEquals(List.of(1), ids(next.replies()));
        assertFalse(next.session.isFinished());
    }
}
