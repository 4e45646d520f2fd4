package io.quorumlog.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.quorumlog.log.ForwardingRecordStream;
import io.quorumlog.log.format.RecordStream;
import io.quorumlog.replica.ReplicaClient;
import io.quorumlog.replica.SingleMember;
import io.quorumlog.table.TableLimits;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The order in which waiting writes are answered while the log has room for only one write at a time. */
final class BackPressureOrderTest {
    private static final int CLIENTS = 4;

    private final SingleMember member = new SingleMember(1 << 20, TableLimits.DEFAULT);
    private final List<ReplicaClient> clients = new ArrayList<>();
    private final Set<ReplicaClient> woken = new LinkedHashSet<>();
    private long fullAtIndex = Long.MAX_VALUE;

    @BeforeEach
    void connectAndFillTheLog() {
        member.restartOn(new ForwardingRecordStream() {
            @Override
            protected RecordStream stream() {
                return member.stream;
            }

            @Override
            public boolean isSpaceReserved() {
                return member.log.lastIndex() < fullAtIndex;
            }
        });
        member.ask("XADD s * f v", "XADD s * f v", "XGROUP CREATE s g 0");
        member.idle(1);
        fullAtIndex = member.log.lastIndex();
        for (int i = 0; i < CLIENTS; i++) {
            final ReplicaClient client = new ReplicaClient(member.replica, this::iterate);
            client.onReady = () -> woken.add(client);
            clients.add(client);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"APPEND x", "XADD s * f v"})
    void oldestWaitingWriteIsServedFirst(final String write) {
        final List<Integer> arrivals = List.of(2, 0, 3, 1);
        arrivals.forEach(client -> send(client, write));

        final List<Integer> served = new ArrayList<>();
        for (int i = 0; i < CLIENTS; i++) {
            served.add(serveOne());
        }

        assertEquals(arrivals, served);
    }

    @Test
    void clientThatWritesAgainAfterEachReplyDoesNotStarveTheOthers() {
        for (int client = 0; client < CLIENTS; client++) {
            send(client, "APPEND x");
        }

        final List<Integer> served = new ArrayList<>();
        for (int i = 0; i < 2 * CLIENTS; i++) {
            final int client = serveOne();
            served.add(client);
            send(client, "APPEND x");
        }

        assertEquals(List.of(0, 1, 2, 3, 0, 1, 2, 3), served);
    }

    @ParameterizedTest
    @ValueSource(strings = {"APPEND x", "XADD s * f v", "XREADGROUP GROUP g c COUNT 1 STREAMS s >"})
    void writeThatArrivesJustAsRoomReturnsDoesNotOvertake(final String oldest) {
        send(0, oldest);

        fullAtIndex = member.log.lastIndex() + 1;
        clients.get(1).send("XADD s * f v");
        clients.get(1).offer();

        assertEquals(0, serveOne());
        assertEquals(1, serveOne());
    }

    @Test
    void readersAndWritersShareOneQueue() {
        send(3, "APPEND x");
        send(1, "XREADGROUP GROUP g c COUNT 1 BLOCK 0 STREAMS s >");
        send(2, "APPEND x");
        send(0, "XREADGROUP GROUP g d COUNT 1 STREAMS s >");

        assertEquals(List.of(3, 1, 2, 0), List.of(serveOne(), serveOne(), serveOne(), serveOne()));
    }

    @Test
    void closedConnectionLeavesTheQueue() {
        send(0, "APPEND x");
        send(1, "APPEND x");

        clients.get(0).session.close();

        assertEquals(1, serveOne());
    }

    /** Each commit is progress for the last in the queue, which waits for 24 election timeouts. */
    @Test
    void queueThatMovesSlowlyEndsNoRequestAndKeepsItsOrder() {
        for (int client = CLIENTS - 1; client >= 0; client--) {
            send(client, "APPEND x");
        }

        for (int client = CLIENTS - 1; client >= 0; client--) {
            for (int ms = 0; ms < 1800; ms++) {
                iterate();
            }
            assertEquals(client, serveOne());
        }
    }

    private void send(final int client, final String write) {
        clients.get(client).send(write);
        clients.get(client).offer();
        iterate();
    }

    /** Makes room for one write, and returns the client that has got it. */
    private int serveOne() {
        fullAtIndex = member.log.lastIndex() + 1;
        for (int i = 0; i < 10; i++) {
            iterate();
        }
        final List<Integer> answered = new ArrayList<>();
        for (int client = 0; client < CLIENTS; client++) {
            final String reply = clients.get(client).replies();
            assertFalse(reply.startsWith("-"), reply);
            if (!reply.isEmpty()) {
                answered.add(client);
            }
        }
        assertEquals(1, answered.size(), "the clients with a reply are " + answered);
        return answered.get(0);
    }

    /** As in a node's event loop, connections continue in the next iteration, in the order in which they were woken. */
    private void iterate() {
        final List<ReplicaClient> due = List.copyOf(woken);
        woken.clear();
        due.forEach(ReplicaClient::offer);
        member.iterate();
    }
}
