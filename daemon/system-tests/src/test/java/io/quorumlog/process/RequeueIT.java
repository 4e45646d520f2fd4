package io.quorumlog.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.streams.Requeue;
import io.quorumlog.codec.record.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each dead letter returns once, or stays. The steps of other clients run between two batches, so nothing depends on timing. */
final class RequeueIT {
    @RegisterExtension
    static final SharedCluster CLUSTER = new SharedCluster(1, cluster -> {
        cluster.startAll();
        cluster.awaitLevel(Level.NEWEST);
    });

    private static final int JOBS = Requeue.BATCH_LETTERS + 5;
    private static final long HOUR_MS = 3_600_000;

    private final RespClient worker = CLUSTER.get().client(1);
    private final QuorumLogClient operator = QuorumLogClient.builder()
            .servers(CLUSTER.get().servers())
            .timeout(ProcessCluster.PATIENCE)
            .build();
    private final List<Requeue.Returned> returned = new ArrayList<>();
    private final List<String> refusals = new ArrayList<>();

    @BeforeEach
    void createQueue() {
        call("FLUSHALL");
        call("XGROUP CREATE q g 0 MKSTREAM");
        call("XGROUP POLICY q g REDELIVER 3600000 MAXDELIVER 5 DEADLETTER dead");
        call("XCFGSET q IDMP-MAXSIZE 1 MAXAGE " + 100 * HOUR_MS);
    }

    @AfterEach
    void close() {
        worker.close();
        operator.close();
    }

    private Object call(final String request) {
        final Object reply = worker.call((Object[]) request.split(" ", -1));
        assertFalse(reply instanceof RespClient.Failure, () -> String.valueOf(reply));
        return reply;
    }

    /** With a second group, the originals return instead of copies. */
    private void addSecondGroup() {
        call("XGROUP CREATE q other 0");
    }

    private void addDeadLetters(final int count, final int ageHours, final String value) {
        final long ms = System.currentTimeMillis() - ageHours * HOUR_MS;
        IntStream.range(0, count).forEach(i -> worker.send("XADD", "q", ms + "-" + i, "f", value));
        final String ids = IntStream.range(0, count)
                .mapToObj(i -> worker.receive())
                .map(id -> assertInstanceOf(String.class, id, id::toString))
                .collect(Collectors.joining(" "));
        assertEquals(count, receive());
        call("XNACK q g FATAL IDS " + count + " " + ids);
    }

    /** Returns the number of jobs that a worker gets now. */
    private int receive() {
        final Object reply = call("XREADGROUP GROUP g c STREAMS q >");
        return reply == null
                ? 0
                : Requests.ids(Requests.element(Requests.element(reply, 0), 1)).size() + receive();
    }

    /** Returns the number of dead letters that it reports as left. */
    private long requeue(final Requeue.Options options, final Runnable afterFirstBatch) {
        return new Requeue(operator, "dead".getBytes(UTF_8), options)
                .all(
                        job -> {
                            returned.add(job);
                            if (returned.size() == 1) {
                                afterFirstBatch.run();
                            }
                        },
                        refusals::add);
    }

    private long requeue() {
        return requeue(Requeue.Options.NONE, () -> {});
    }

    @ParameterizedTest
    @CsvSource({"false, PING", "true, PING", "true, XTRIM q MAXLEN 0"})
    void overtakenRunNeitherRepeatsNorReportsTheOtherRunsLetters(final boolean hasTwoGroups, final String afterWork) {
        if (hasTwoGroups) {
            addSecondGroup();
        }
        addDeadLetters(JOBS, 1, "v");
        final long left = requeue(Requeue.Options.NONE, () -> {
            assertEquals(5L, call("XLEN dead"));
            assertEquals(0, requeue());
            assertEquals(JOBS, receive());
            call(afterWork);
        });
        assertEquals(0, receive());
        assertEquals(JOBS, returned.size());
        assertEquals(0L, call("XLEN dead"));
        assertEquals(0, left, refusals::toString);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void letterAmongCountersStaysAndSaysThatItsOriginalIsGone(final boolean hasTwoGroups) {
        call("XCFGSET q MAXAGE 0");
        if (hasTwoGroups) {
            addSecondGroup();
        }
        call("XADD q 7 f v");
        assertEquals(1, receive());
        call("XNACK q g FATAL IDS 1 7");
        call("XDEL q 7");

        assertEquals(1, requeue());

        assertEquals(1L, call("XLEN dead"));
        final String refusal = refusals.getFirst();
        assertTrue(refusal.contains("the original 7-0 is no longer in the stream"), refusal);
        assertTrue(refusal.contains("are counters") && refusal.contains("requeue --to"), refusal);
    }

    @Test
    void letterStaysIfItsOriginalIsRemovedBetweenThePlanAndTheTransaction() {
        addSecondGroup();
        addDeadLetters(2, 1, "v");
        call("XADD dead * no letter");
        // The refusal of the last message comes after the others are planned.
        assertEquals(
                2,
                new Requeue(operator, "dead".getBytes(UTF_8), Requeue.Options.NONE)
                        .all(returned::add, refusal -> call("XTRIM q MAXLEN 1")));
        assertEquals(1, receive());
        assertEquals(2L, call("XLEN dead"));
    }

    @Test
    void letterStaysIfItsOriginalIsAboutToExpire() {
        addSecondGroup();
        addDeadLetters(1, 91, "old");
        addDeadLetters(1, 89, "younger");
        assertEquals(1, requeue());
        assertTrue(refusals.get(0).matches(".*a tenth of its MAXAGE.*requeue --to.*"), refusals::toString);
        assertEquals(10, (returned.get(0).expiresInMs() - 1000) / HOUR_MS);
        assertEquals(1, receive());
        call("XGROUP CREATE retry g 0 MKSTREAM");
        assertEquals(0, requeue(new Requeue.Options("retry".getBytes(UTF_8), null, false), () -> {}));
        assertEquals(List.of(1L, 0L), List.of(call("XLEN retry"), call("XLEN dead")));
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void lettersOfAMegabyteReturnOnce(final boolean hasTwoGroups) {
        if (hasTwoGroups) {
            addSecondGroup();
        }
        addDeadLetters(4, 1, "v".repeat(1_000_000));
        assertEquals(0, requeue(Requeue.Options.NONE, () -> {
            assertEquals(0, requeue());
            assertEquals(4, receive());
        }));
        assertEquals(0, receive());
        assertEquals(0L, call("XLEN dead"));
    }
}
