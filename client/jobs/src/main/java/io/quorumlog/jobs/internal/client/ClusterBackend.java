package io.quorumlog.jobs.internal.client;

import io.quorumlog.codec.resp.Reply;
import io.quorumlog.jobs.FailedAttempt;
import io.quorumlog.jobs.Job;
import io.quorumlog.jobs.JobCounts;
import io.quorumlog.jobs.JobQueue.Cancellation;
import io.quorumlog.jobs.JobsException;
import io.quorumlog.jobs.ScheduledJob;
import io.quorumlog.jobs.WorkerInfo;
import io.quorumlog.jobs.internal.connection.Link;
import io.quorumlog.jobs.internal.producer.Calls;
import io.quorumlog.jobs.internal.producer.Producer;
import io.quorumlog.jobs.internal.producer.Receipt;
import io.quorumlog.jobs.internal.producer.Warnings;
import io.quorumlog.jobs.internal.setup.Declaration;
import io.quorumlog.jobs.internal.setup.KeyCancellations;
import io.quorumlog.jobs.internal.setup.QueueSetup;
import io.quorumlog.jobs.internal.setup.Remedies;
import io.quorumlog.jobs.internal.tracked.ClusterStore;
import io.quorumlog.jobs.internal.tracked.History;
import io.quorumlog.jobs.internal.tracked.JobStore;
import io.quorumlog.jobs.internal.values.Fields;
import io.quorumlog.jobs.internal.values.NewJob;
import io.quorumlog.jobs.internal.values.Replies;
import io.quorumlog.jobs.internal.values.RunState;
import io.quorumlog.jobs.internal.worker.ClientParts;
import java.time.Instant;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Runs a client's calls on the cluster, and retries them through an outage. */
public final class ClusterBackend implements Backend {
    private static final int PAGE = 100;

    private final Link link;
    private final QueueSetup setup;
    private final Warnings warnings;
    private final Calls calls;
    private final Producer producer;
    private final KeyCancellations cancellations;

    public ClusterBackend(final ClientParts client, final Calls calls) {
        link = client.link();
        setup = client.setup();
        warnings = client.warnings();
        this.calls = calls;
        producer = new Producer(link, setup);
        cancellations = new KeyCancellations(link, setup);
    }

    @Override
    public void declare(final String queue, final Declaration options) {
        if (options.isTracked()) {
            cancellations.assumeTracked(queue);
        }
        if (options.isLazy()) {
            setup.declareLater(queue, options.values());
            return;
        }
        link.retry(() -> {
            final List<Map<String, String>> applied = setup.declareIfLazy(queue);
            if (applied.isEmpty() || !applied.get(applied.size() - 1).equals(options.values())) {
                setup.declare(queue, options.values());
            }
            return true;
        });
    }

    @Override
    public void raiseDefaultAttempts(final String queue, final int attempts) {
        setup.raiseDefaultAttempts(queue, attempts);
    }

    @Override
    public void declareNow(final List<String> lazyQueues) {
        link.retry(() -> {
            setup.declareAllIfLazy(lazyQueues);
            return true;
        });
    }

    @Override
    public List<Receipt> add(final List<NewJob> all, final @Nullable String deduplicationId) {
        if (!all.isEmpty() && all.get(0).isTracked()) {
            cancellations.assumeTracked(all.get(0).queue());
        }
        final List<Receipt> receipts = calls.track(() -> producer.send(all, deduplicationId));
        warnings.onAdded(all);
        return receipts;
    }

    @Override
    public Cancellation cancel(final String queue, final String key) {
        return cancellations.cancel(queue, key);
    }

    @Override
    public List<ScheduledJob> scheduled(final String queue, final int most) {
        link.retry(() -> setup.checked(queue, true));
        final String stream = NewJob.scheduledStream(queue);
        final Map<String, ScheduledJob> found = new LinkedHashMap<>();
        String cursor = "0";
        do {
            final int count = Math.min(PAGE, most - found.size());
            final List<Reply> page = read("XINFO", "SCHEDULED", stream, count, "CURSOR", cursor, "FULL");
            final Iterator<Reply> messages =
                    readMessages(stream, Replies.list(page.get(1))).iterator();
            for (final Reply entry : Replies.list(page.get(1))) {
                final String id = Replies.text(Replies.list(entry).get(0));
                for (final Reply message : Replies.list(messages.next())) {
                    final Reply fields = Replies.list(message).get(1);
                    final Job job = new RunState(queue, Fields.jobId(id, fields), Fields.decode(fields), () -> 0).job;
                    found.put(id, describe(job, Replies.list(entry)));
                }
            }
            cursor = Replies.text(page.get(0));
        } while (!cursor.equals("0") && found.size() < most);
        return List.copyOf(found.values());
    }

    private List<Reply> readMessages(final String stream, final List<Reply> entries) {
        final List<List<Object>> commands = entries.stream()
                .map(entry -> Replies.text(Replies.list(entry).get(0)))
                .map(id -> List.<Object>of("XRANGE", stream, id, id))
                .toList();
        return link.retry(() -> link.callAll(commands));
    }

    private static ScheduledJob describe(final Job job, final List<Reply> entry) {
        RunState.of(job).skippedRuns = Replies.number(entry.get(2));
        final Optional<Instant> next = entry.get(1) instanceof Reply.Number time
                ? Optional.of(Instant.ofEpochMilli(time.value()))
                : Optional.empty();
        final Optional<String> rule =
                RunState.of(job).reserved(Fields.TIME).filter(Fields::isRule).map(Fields::withoutOverlap);
        return new ScheduledJob(job, next, rule);
    }

    private List<Reply> read(final Object... command) {
        return Replies.list(link.retry(() -> link.call(command)));
    }

    @Override
    public JobCounts counts(final String queue, final @Nullable String group) {
        return link.retry(() -> readCounts(queue, setup.group(queue, group)));
    }

    private JobCounts readCounts(final String queue, final String group) {
        final Map<String, Reply> states = Replies.map(link.call("XINFO", "WAITING", queue, group, "FULL"));
        final Map<String, Reply> policy = Replies.map(link.call("XINFO", "CONFIG", queue, group));
        final String deadLetters = Replies.text(policy.get("deadletter"));
        final long moved = deadLetters.isEmpty() ? 0 : length(deadLetters);
        return new JobCounts(
                length(NewJob.scheduledStream(queue)),
                Replies.number(states.get("ready")),
                Replies.number(states.get("in-flight")),
                Replies.number(states.get("retrying")),
                Replies.number(states.get("exhausted")) + moved);
    }

    private long length(final String stream) {
        return Replies.number(link.call("XLEN", stream));
    }

    @Override
    public List<FailedAttempt> failures(final String queue, final @Nullable String group, final String messageId) {
        return new History(link, setup, queue).ofMessage(messageId, group);
    }

    @Override
    public List<WorkerInfo> workers(final String queue, final @Nullable String group) {
        final Reply consumers = link.retry(() -> link.call("XINFO", "CONSUMERS", queue, setup.group(queue, group)));
        return Replies.list(consumers).stream()
                .map(Replies::map)
                .filter(consumer -> WorkerInfo.isLive(Replies.number(consumer.get("idle"))))
                .map(consumer ->
                        new WorkerInfo(Replies.text(consumer.get("name")), Replies.number(consumer.get("pending"))))
                .sorted(Comparator.comparing(WorkerInfo::name))
                .toList();
    }

    @Override
    public JobStore store(final String queue) {
        return new ClusterStore(link, setup, queue);
    }

    @Override
    public void setPaused(final String queue, final @Nullable String group, final boolean isPaused) {
        final String action = isPaused ? "PAUSE" : "RESUME";
        try {
            link.retry(() -> link.call("XGROUP", action, queue, setup.group(queue, group)));
        } catch (JobsException e) {
            throw Remedies.ifForbidden(e, "grant the right manage=" + queue + ", or the role append");
        }
    }

    @Override
    public boolean isPaused(final String queue, final @Nullable String group) {
        final Reply states = link.retry(() -> link.call("XINFO", "WAITING", queue, setup.group(queue, group), "FULL"));
        return Replies.number(Replies.map(states).get("paused-since")) != 0;
    }

    @Override
    public void ping() {
        link.call("DBSIZE");
    }

    @Override
    public boolean runsWorkers() {
        return true;
    }

    @Override
    public void close() {
        link.close();
    }
}
