package io.quorumlog.transaction;

import static io.quorumlog.replica.GroupReplies.adds;
import static io.quorumlog.replica.GroupReplies.ids;
import static io.quorumlog.replica.GroupReplies.range;
import static io.quorumlog.replica.GroupReplies.words;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.quorumlog.auth.AccessPolicy;
import io.quorumlog.auth.Users;
import io.quorumlog.codec.command.Permission;
import io.quorumlog.replica.ReplicaClient;
import io.quorumlog.replica.SingleMember;
import io.quorumlog.table.TableLimits;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What idle watches and open transactions hold is not taken from other clients. */
class TransactionMemoryTest {
    private static final String WATCH_LONG_NAMES = IntStream.range(0, 1024)
            .mapToObj(i -> " " + "n".repeat(250) + i)
            .collect(Collectors.joining("", "WATCH", ""));

    private final SingleMember member = new SingleMember(4 << 20, TableLimits.DEFAULT);

    private void watchUntilRefused() {
        IntStream.range(0, 4)
                .forEach(unused -> assertEquals("+OK", member.connect().ask(WATCH_LONG_NAMES)));
        assertTrue(member.connect().ask(WATCH_LONG_NAMES).startsWith("-OOM"));
    }

    @Test
    void watchesDoNotStopTheRecoveryOfConsumers() {
        member.ask(adds("s", 1, 1000));
        member.ask("XGROUP CREATE s g 0", "XREADGROUP GROUP g c STREAMS s >");
        watchUntilRefused();
        final ReplicaClient last = member.connect();
        IntStream.range(0, 940).forEach(i -> last.ask("WATCH " + "n".repeat(250) + i));
        assertEquals(range(1, 1000), ids(member.ask("XREADGROUP GROUP g c STREAMS s 0")));
    }

    @Test
    void refusedWatchReleasesItsMemory() {
        watchUntilRefused();
        assertEquals("+OK", member.ask("WATCH " + words(range(1, 1000))));
    }

    @Test
    void transactionsOfReadersDoNotDelayABatch() {
        final List<String> passwords = List.of(Users.hash("secret".getBytes(UTF_8)));
        final Users users = new Users(Map.of(
                "reader", new Users.User("reader", Permission.READ, passwords, false),
                "writer", new Users.User("writer", Permission.APPEND, passwords, false)));
        // The policy lasts until the next iteration.
        member.replica.sessions().setPolicy(new AccessPolicy(AccessPolicy.Anonymous.NONE, users, false));
        final String read = "XLEN " + "k".repeat(1000);
        for (int i = 0; i < 40; i++) {
            final ReplicaClient reader = member.connect();
            reader.send("AUTH reader secret", "MULTI");
            IntStream.range(0, 240).forEach(unused -> reader.send(read));
            reader.offer();
        }
        member.client.send("AUTH writer secret", "MULTI", "APPEND " + "x".repeat(250_000));
        member.client.offer();
        assertEquals("+OK +OK +QUEUED", member.client.replies());
    }

    @Test
    void largeMessageIsNotCopiedToTheHeapAgain() {
        final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long least = Long.MAX_VALUE;
        for (int id = 1; id <= 3; id++) {
            final String value = Integer.toString(id).repeat(900_000);
            member.ask("MULTI", "XADD s " + id + " f " + value);
            final long before = threads.getCurrentThreadAllocatedBytes();
            member.ask("EXEC");
            least = Math.min(least, threads.getCurrentThreadAllocatedBytes() - before);
            assertTrue(member.ask("XRANGE s " + id + " +").endsWith(" " + value));
        }
        assertTrue(least < 900_000, least + " bytes");
    }
}
