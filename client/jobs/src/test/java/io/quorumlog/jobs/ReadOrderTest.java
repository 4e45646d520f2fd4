package io.quorumlog.jobs;

import static io.quorumlog.jobs.ScriptedLink.LOST_REPLY;
import static io.quorumlog.jobs.ScriptedLink.delivery;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The order in which a worker reads its queues. */
final class ReadOrderTest extends RetryingTest {
    private static final String BATCH_READ = "XREADGROUP .*BLOCK";

    private Worker.Builder workerOf(final String... queues) {
        return jobs.worker(Stream.of(queues).map(jobs::queue).toArray(JobQueue[]::new))
                .concurrency(8)
                .gracePeriod(Duration.ZERO);
    }

    private void scriptReads(final Object... replies) {
        for (int i = replies.length - 1; i >= 0; i--) {
            link.once(BATCH_READ, replies[i]);
        }
    }

    private void assertReads(final String kind, final List<String> expected) {
        link.awaitMore(kind, expected.size());
        final List<String> orders = link.requests(kind).stream()
                .map(read -> read.split("STREAMS ", -1)[1].replace(" >", ""))
                .toList();
        assertEquals(expected, orders.subList(0, expected.size()));
    }

    @Test
    void eachDeliveredJobCountsAndAnEmptyOrLostReplyDoesNot() {
        final List<String> fields = List.of("to", "ada");
        final Object twoJobs = List.of(List.of("bulk", List.of(List.of("1-0", fields), List.of("2-0", fields))));
        scriptReads(delivery("mail", "1-0"), List.of(), LOST_REPLY, twoJobs, delivery("mail", "2-0"));
        workerOf("mail", "bulk").weights(2, 3).start(WAIT);
        assertReads(BATCH_READ, List.of("mail bulk", "bulk mail", "bulk mail", "bulk mail", "mail bulk", "bulk mail"));
    }

    @Test
    void anIsolatedJobDoesNotCount() {
        link.once("XREADGROUP .* ISOLATED", delivery("mail", "1-0"));
        workerOf("mail", "bulk").weights(1, 1).start(WAIT);
        assertReads(BATCH_READ, List.of("mail bulk"));
    }

    @Test
    void deadLettersTakeTurns() {
        link.always("XQUEUE OPEN .* ONDEAD", RetryingTest.DEAD_POLICY);
        for (final String queue : List.of("mail:dead", "bulk:dead")) {
            link.once("XREADGROUP .*STREAMS " + queue, delivery(queue, "1-0"));
        }
        link.once("XREADGROUP .*STREAMS mail:dead", delivery("mail:dead", "2-0"));
        workerOf("mail", "bulk").weights(1000, 1).onDead(job -> {}).start(WAIT);
        final String mailFirst = "mail:dead bulk:dead";
        final String bulkFirst = "bulk:dead mail:dead";
        assertReads("XREADGROUP GROUP on-dead", List.of(mailFirst, bulkFirst, mailFirst, bulkFirst));
    }

    @Test
    void rotateRefusesARepeatedQueue() {
        final Exception error = assertThrows(IllegalArgumentException.class, workerOf("bulk", "mail", "mail")::rotate);
        assertTrue(error.toString().matches(".*'mail' only once.* use weights.*"), error::getMessage);
    }

    @Test
    void withoutRotateARepeatedQueueIsReadOnce() {
        scriptReads(delivery("mail", "1-0"));
        workerOf("mail", "mail", "bulk").start(WAIT);
        assertReads(BATCH_READ, List.of("mail bulk", "mail bulk"));
    }
}
