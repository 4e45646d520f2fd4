package io.quorumlog.client;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.fake.FakeNode;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients of a cluster that is re-created from the survivor {@code a}, while the old member {@code b} still runs. */
class SurvivorTest extends WriterFixture {
    private static final String OLD = "1".repeat(16) + "a".repeat(16);
    private static final String NEW = "2".repeat(16) + "a".repeat(16);

    @BeforeEach
    void startOldCluster() {
        a.ofCluster(OLD).withStatus("term:1");
        b.ofCluster(OLD).withStatus("term:1").knowsNoLeader();
    }

    private void recreate() {
        a.withStatus("term:1000", "cluster_id:" + NEW).expireWriters();
        a.leads().breakConnections();
    }

    private QuorumLogClient clientOf(FakeNode first, FakeNode second) {
        return build(builder().servers(first.address() + "," + second.address()));
    }

    private static void assertExplains(Throwable e) {
        for (String part : List.of("re-created from a survivor", OLD, NEW, "may be lost", "restart this program")) {
            assertTrue(e.getMessage().contains(part), e.getMessage());
        }
    }

    private static void assertStops(Executable call) {
        assertExplains(assertThrows(HistoryChangedException.class, call));
    }

    /** A call that is sent on the old connection before its end is noticed is uncertain. */
    private static void assertFails(Executable append) {
        assertExplains(assertThrows(QuorumLogException.class, append));
        assertStops(append);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void idleWriterAndReaderStop(boolean knowsOnlyTheSurvivor) {
        QuorumLogClient.Builder builder = knowsOnlyTheSurvivor ? builder().servers(a.address()) : builder();
        QuorumLogClient writer = build(builder);
        QuorumLogClient reader = build(builder.servers(a.address()));
        writer.append(bytes("old"));
        reader.read(1, 1);

        recreate();

        assertFails(() -> writer.append(bytes("new")));
        assertStops(writer::last);
        assertStops(() -> Election.join(writer, "name", "candidate", Lease::awaitLoss));
        assertStops(() -> reader.read(1, 1));
        assertEquals(List.of("old"), a.log());
    }

    @Test
    void namedWriterStops() {
        QuorumLogClient writer = build(builder().writer("w"));
        writer.append(1, bytes("old"));

        recreate();

        assertFails(() -> writer.append(2, bytes("new")));
        assertStops(writer::lastAppended);
        assertExplains(assertThrows(UncertainException.class, () -> writer.outcome(2)));
        assertEquals(List.of("old"), a.log());
    }

    @Test
    void expiredWriterDoesNotRegisterAgain() {
        QuorumLogClient writer = client();
        writer.append(bytes("old"));
        a.script((words, session) -> {
            if (words.contains("new")) {
                a.withStatus("term:1000", "cluster_id:" + NEW).expireWriters();
            }
            return false;
        });

        assertFails(() -> writer.append(bytes("new")));
        assertEquals(List.of("old"), a.log());
    }

    @Test
    void plainWriterWaitsUntilTheLeaderNamesItsCluster() {
        QuorumLogClient writer = build(builder().plain());
        writer.last();
        a.withStatus("cluster_id:");
        CompletableFuture<Long> append = writer.appendAsync(bytes("new"));
        await().atMost(PATIENCE).until(() -> writer.cluster().because().contains("has not committed"));

        recreate();

        assertExplains(failure(HistoryChangedException.class, append));
        assertEquals(List.of(), a.log());
    }

    @Test
    void appendInFlightStaysUncertain() {
        QuorumLogClient writer = client();
        CompletableFuture<Long> append = loseLeaderAt("x", true, () -> writer.appendAsync(bytes("x")));

        recreate();

        UncertainException e = failure(UncertainException.class, append);
        assertExplains(e);
        assertInstanceOf(HistoryChangedException.class, e.getCause());
        assertExplains(assertThrows(UncertainException.class, () -> writer.outcome(e)));
        assertEquals(List.of("x"), a.log());
    }

    @Test
    void tailsStopEvenIfTheirLastEntrySurvived() {
        a.log().add("old");
        try (LogTail tail = client().tail(0);
                Subscription subscription = client().tail(0, entry -> {})) {
            tail.next(PATIENCE);
            await().atMost(PATIENCE).until(() -> subscription.position() == 2);

            recreate();

            assertStops(() -> tail.next(PATIENCE));
            assertStops(() -> tail.next(PATIENCE));
            assertExplains(failure(HistoryChangedException.class, subscription.ended()));
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1})
    void savedPositionIsRefused(long index) {
        a.log().addAll(List.of("old", "new"));
        recreate();

        try (LogTail tail = build(builder().servers(a.address())).tailAfter(new Position(OLD, index, index, 1000))) {
            assertStops(() -> tail.next(PATIENCE));
        }
    }

    /** A wiped node names no cluster, and may get the new cluster's entries while the connection lasts. */
    @Test
    void blankNodeDoesNotServeAReaderOfTheOldCluster() {
        a.log().addAll(List.of("old", "new"));
        b.withStatus("cluster_id:");
        QuorumLogClient reader = clientOf(b, a);
        reader.last();
        reader.cluster().leaderIs(null); // so that b is asked first
        recreate();

        assertStops(() -> reader.read(2, 1));
        try (LogTail tail = clientOf(b, a).tailAfter(new Position(OLD, 1, 1, 1000))) {
            assertStops(() -> tail.next(PATIENCE));
        }
    }

    @Test
    void oldMemberDoesNotStopARestartedProgram() {
        recreate();
        QuorumLogClient writer = clientOf(b, a);
        assertEquals(1, writer.append(bytes("new")));

        a.knowsNoLeader();
        CompletableFuture<Long> append = writer.appendAsync(bytes("later"));
        await().atMost(PATIENCE).until(() -> writer.cluster().because().contains("is an old member"));
        a.leads();
        assertEquals(2, append.join());
    }

    @Test
    void oldMemberDoesNotStopATailOfTheNewCluster() {
        recreate();
        a.script((words, session) -> {
            if (words.get(0).equals("READ")) {
                session.reply("*2\r\n*4\r\n:1\r\n:1000\r\n:5\r\n$0\r\n\r\n*4\r\n:2\r\n:1000\r\n:5\r\n$0\r\n\r\n");
            }
            return words.get(0).equals("READ");
        });

        try (LogTail tail = clientOf(b, a).tailAfter(new Position(NEW, 1, 1000, 5))) {
            assertEquals(2, tail.next(PATIENCE).index());
        }
    }
}
