package io.quorumlog.bench.stream;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.quorumlog.bench.cluster.LocalCluster;
import io.quorumlog.bench.cluster.NodeQuery;
import io.quorumlog.client.internal.Access;
import io.quorumlog.codec.resp.Reply;
import java.io.IOException;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A connection to a single node with one tracked queue. The keys of its jobs are numbered from 0. */
final class TrackedQueue implements AutoCloseable {
    /** The most that XJOBGET takes. */
    static final int KEYS_PER_LOOKUP = 100;

    private static final int PIPELINE = 1000;
    private static final Reply READY = new Reply.Bulk("ready".getBytes(US_ASCII));

    private final NodeQuery query;

    TrackedQueue(LocalCluster node) throws IOException {
        query = new NodeQuery(node.address(1), Access.ANONYMOUS, GroupClient.PATIENCE_NS);
    }

    /** Creates the queue with this many ready jobs. */
    void create(int jobs) throws IOException {
        createPlain(0);
        query.ask("XCFGSET q JOBS workers q:scheduled q:outcomes");
        add(jobs, TrackedQueue::submission);
    }

    /** The same without tracking, for comparison. */
    void createPlain(int jobs) throws IOException {
        query.ask(List.of(
                "XGROUP CREATE q workers 0 MKSTREAM",
                "XGROUP POLICY q workers REDELIVER 60000 MAXDELIVER 5 DEADLETTER q:dead",
                "XCFGSET q:scheduled SCHEDULE job-at q REPLACEBY job-key"));
        add(jobs, _ -> "XADD q * p " + StreamLoad.PAYLOAD);
    }

    private void add(int jobs, IntFunction<String> request) throws IOException {
        for (int first = 0; first < jobs; first += PIPELINE) {
            query.ask(IntStream.range(first, Math.min(jobs, first + PIPELINE))
                    .mapToObj(request)
                    .toList());
        }
    }

    /** Creates the queue with as many jobs as the table takes, and returns their number. */
    int createFull() throws IOException {
        create(0);
        int accepted = 0;
        for (int sent = 0; accepted == sent; sent += PIPELINE) {
            for (int i = 0; i < PIPELINE; i++) {
                query.send(submission(sent + i));
            }
            for (int i = 0; i < PIPELINE; i++) {
                if (!(query.receive() instanceof Reply.Failure failure)) {
                    accepted++;
                } else if (!failure.text().contains("table-bytes")) {
                    throw new IOException("XJOBADD failed: " + failure.text());
                }
            }
        }
        return accepted;
    }

    private static String submission(int key) {
        return "XJOBADD q job-" + key + " FIELDS p " + StreamLoad.PAYLOAD;
    }

    /** Looks jobs up with one request, checks that they are ready, and returns their records. */
    List<Reply> lookUp(IntStream keys) throws IOException {
        String references = keys.mapToObj(key -> " key:job-" + key).collect(Collectors.joining());
        List<Reply> records = ((Reply.Array) query.ask("XJOBGET q" + references)).values();
        for (Reply job : records) {
            if (!((Reply.Array) job).values().contains(READY)) {
                throw new IOException("one of these jobs is not ready:" + references);
            }
        }
        return records;
    }

    /** Returns a hash of the records of this many jobs, which include their serials and positions. */
    long hashRecords(int jobs) throws IOException {
        long hash = 0;
        for (int first = 0; first < jobs; first += KEYS_PER_LOOKUP) {
            List<Reply> records = lookUp(IntStream.range(first, Math.min(jobs, first + KEYS_PER_LOOKUP)));
            hash = 31 * hash + records.hashCode();
        }
        return hash;
    }

    @Override
    public void close() {
        query.close();
    }
}
