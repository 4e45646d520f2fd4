package io.quorumlog.client.cli.migrate;

import static io.quorumlog.client.streams.StreamReplies.array;

import io.quorumlog.client.streams.JobRecord;
import io.quorumlog.client.streams.TrackedJobs;
import io.quorumlog.codec.resp.Reply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/** Lists the tracked and plain jobs of a queue that are in some states. */
final class JobPages {
    private static final String START = "0";

    private final Server server;
    private final String queue;
    private final List<String> states;
    private String cursor = START;
    private boolean hasNext = true;

    JobPages(final Server server, final String queue, final String... states) {
        this.server = server;
        this.queue = queue;
        this.states = List.of(states);
    }

    boolean hasNext() {
        return hasNext;
    }

    /** A page may be empty. */
    List<ListedJob> next() throws IOException {
        final List<Object> request = new ArrayList<>(List.of("XJOBLIST", queue, cursor, TrackedJobs.MAX_LOOKUPS));
        request.addAll(states);
        final List<Reply> reply = array(server.call(request.toArray()), 2);
        cursor = Server.text(reply.get(0));
        hasNext = !cursor.equals(START);
        return markLatest(array(reply.get(1), 0).stream().map(ListedJob::of).toList());
    }

    /** Serials do not tell which job a key names, because a requeued job takes its key back. */
    private List<ListedJob> markLatest(final List<ListedJob> jobs) throws IOException {
        final List<String> keys = jobs.stream()
                .filter(ListedJob::isTracked)
                .map(job -> "key:" + job.key())
                .toList();
        final Iterator<Reply> latest = lookUp(server, queue, keys).iterator();
        final List<ListedJob> marked = new ArrayList<>();
        for (final ListedJob job : jobs) {
            marked.add(job.isTracked() ? job.withLatestSerial(new JobRecord(latest.next()).serial()) : job);
        }
        return marked;
    }

    /** Returns a record for each reference of at most one page. */
    private static List<Reply> lookUp(final Server server, final String queue, final List<String> references)
            throws IOException {
        if (references.isEmpty()) {
            return List.of();
        }
        final List<Object> request = new ArrayList<>(List.of("XJOBGET", queue));
        request.addAll(references);
        return array(server.call(request.toArray()), references.size());
    }
}
