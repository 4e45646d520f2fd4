package io.quorumlog.stream;

import static io.quorumlog.replica.GroupReplies.ids;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.replica.ReplicaClient;
import java.util.Iterator;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The table's steps for a job grow with neither the retries nor the workers. */
class DeliveryCostTest extends QueueFixture {
    private static final int JOBS = 50;

    private long stepsPerJob(final Runnable job) {
        job.run();
        final long before = member.replica.table().rows().steps();
        for (int i = 0; i < JOBS; i++) {
            job.run();
        }
        return (member.replica.table().rows().steps() - before) / JOBS;
    }

    private long stepsBesideRetries(final int retries, final String options, final String claim) {
        member.ask("DEL s");
        startDistinct(retries, "REDELIVER 20000 MAXPENDING 100000" + options);
        askEach(retries / 2, READ_ONE, READ_ONE.replace(" c ", " d "));
        member.ask("XGROUP POLICY s g REDELIVER 20000 MAXPENDING 10" + options);
        member.idle(21);
        askEach(9, READ_ONE);
        return stepsPerJob(() -> {
            final int id = read(READ_ONE).get(0);
            assertEquals(List.of(), read("XREADGROUP GROUP g e" + claim + " STREAMS s >"));
            member.ask("XACK s g " + id);
        });
    }

    @ParameterizedTest
    @CsvSource({"'', ''", "' ORDERBY k', ''", "'', ' CLAIM 10000'"})
    void dueRetriesCostNothingAtMaxPending(final String options, final String claim) {
        final long few = stepsBesideRetries(200, options, claim);
        final long many = stepsBesideRetries(2000, options, claim);
        assertTrue(many < 1.5 * few, few + " steps became " + many);
    }

    private ReplicaClient block(final String name, final String rest) {
        final ReplicaClient worker = member.connect();
        worker.send("XREADGROUP GROUP g " + name + " COUNT 1 BLOCK " + rest);
        member.iterate();
        return worker;
    }

    private long stepsBesideWorkers(final int count, final String options) {
        member.ask("DEL s");
        startDistinct(JOBS + 1, "REDELIVER 60000" + options);
        final long firstMs = member.wallMs() + 2000;
        for (final int id : read()) {
            member.ask("XNACK s g FAIL IDS 1 " + id + " DELAY " + (firstMs + 10L * id - member.wallMs()));
        }
        final List<ReplicaClient> workers = IntStream.range(0, count)
                .mapToObj(i -> block("w" + i, "0 STREAMS s >"))
                .toList();
        final Iterator<ReplicaClient> next = workers.iterator();
        final long steps = stepsPerJob(() -> next.next().await());
        assertEquals(
                range(1, JOBS + 1),
                workers.stream()
                        .flatMap(worker -> ids(worker.replies()).stream())
                        .toList());
        return steps;
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " MAXPENDING 100", " ORDERBY k"})
    void dueRetryWakesOneWorker(final String options) {
        final long few = stepsBesideWorkers(60, options);
        final long many = stepsBesideWorkers(300, options);
        assertTrue(many < 1.5 * few, few + " steps became " + many);
    }

    @ParameterizedTest
    @ValueSource(strings = {"500 STREAMS s >", "0 STREAMS t s > >", "0 STREAMS u >"})
    void retryReachesAWorkerThatWasNotFirst(final String first) {
        start("a", "REDELIVER 2500");
        member.ask(READ, "XGROUP CREATE t g 0 MKSTREAM", "XGROUP CREATE u g 0 MKSTREAM");
        block("first", first);
        final ReplicaClient second = block("second", "0 STREAMS u s > >");
        member.ask("XADD t 7 f v");
        member.idle(2);
        assertEquals("", second.replies());
        member.idle(1);
        assertEquals(List.of(1), ids(second.replies()));
    }
}
