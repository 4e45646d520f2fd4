package io.quorumlog.jobs.internal.producer;

import io.quorumlog.codec.resp.Reply;
import io.quorumlog.jobs.Job;
import io.quorumlog.jobs.JobsException;
import io.quorumlog.jobs.internal.connection.Link;
import io.quorumlog.jobs.internal.setup.QueueSetup;
import io.quorumlog.jobs.internal.values.JobReference;
import io.quorumlog.jobs.internal.values.Log;
import io.quorumlog.jobs.internal.values.NewJob;
import io.quorumlog.jobs.internal.values.Replies;
import io.quorumlog.jobs.internal.values.RunningJob;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/** Warns once of calls that succeed, but probably don't do what was meant. Thread-safe. */
public final class Warnings {
    private static final int MAX_QUEUES = 10_000;
    private static final int MAX_GROUPS = 10;

    private final Link link;
    private final QueueSetup setup;

    /** For each queue, the ORDERBY fields that no job has lacked yet. */
    private final Map<String, Set<String>> orderFields = new ConcurrentHashMap<>();

    public final AtomicBoolean hasWarnedOfId = new AtomicBoolean();
    public final AtomicBoolean hasWarnedOfOwnKey = new AtomicBoolean();

    public Warnings(final Link link, final QueueSetup setup) {
        this.link = link;
        this.setup = setup;
    }

    /** This never fails, because the jobs are stored. */
    public void onAdded(final List<NewJob> jobs) {
        try {
            jobs.forEach(this::checkOrder);
        } catch (JobsException e) {
            // The user may not see the policy, or the cluster is away.
        }
    }

    private void checkOrder(final NewJob job) {
        final Set<String> fields = orderFieldsOf(job.queue());
        for (final String field : List.copyOf(fields)) {
            if (!job.has(field) && fields.remove(field)) {
                Log.warn("a job for '" + job.queue() + "' lacks the field '" + field
                        + "', by which the queue is ordered; all such jobs run one at a time");
            }
        }
    }

    /** Only a queue's first send asks the cluster. */
    private Set<String> orderFieldsOf(final String queue) {
        if (orderFields.containsKey(queue) || orderFields.size() >= MAX_QUEUES) {
            return orderFields.getOrDefault(queue, Set.of());
        }
        final Set<String> fields = ConcurrentHashMap.newKeySet();
        if (orderFields.putIfAbsent(queue, fields) != null) {
            return Set.of();
        }
        final List<String> groups = QueueSetup.unless(JobsException.Kind.FORBIDDEN, () -> setup.groups(queue))
                .orElse(List.of("workers"));
        for (final String group : groups.subList(0, Math.min(groups.size(), MAX_GROUPS))) {
            final Reply field =
                    Replies.map(link.call("XINFO", "CONFIG", queue, group)).get("orderby");
            if (field instanceof Reply.Bulk name) {
                fields.add(name.text());
            }
        }
        return fields;
    }

    public void onLookedUp(final String queue, final JobReference job) {
        final String key = job.id() == null ? job.key() : null;
        if (key != null && JobReference.isPlainId(key) && !hasWarnedOfId.getAndSet(true)) {
            Log.warn("found no job of '" + queue + "' with the key " + key
                    + ", which looks like a job's ID; only a job from submit can be found by its ID");
        }
    }

    public void onSubmitted(final NewJob job, final String id) {
        final Job own = RunningJob.of(job.queue()).orElse(null);
        final boolean isForNow = job.time() == null && job.predecessor() == null;
        if (isForNow && own != null && own.id().equals(id) && !hasWarnedOfOwnKey.getAndSet(true)) {
            Log.warn("the handler of " + own + " has submitted its own key for now, which adds nothing;"
                    + " for another run, submit with a delay, or with until(Until.STARTED)");
        }
    }
}
