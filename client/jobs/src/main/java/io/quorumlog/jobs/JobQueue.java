package io.quorumlog.jobs;

import io.quorumlog.codec.resp.Reply;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Sends jobs to one queue. It is thread-safe.
 *
 * <p>A job is a map of fields. Text is stored as UTF-8, a {@code byte[]} as it is, and a number or a boolean as its text; other values
 * are refused. A method that sends returns the ID once a majority of the nodes has the job. It retries through a failover without
 * adding the job twice, and throws a {@link SendException} after the timeout.
 */
public final class JobQueue {
    /** The result of {@link #cancel}. */
    public enum Cancellation {
        /** The job will not run. */
        CANCELED,
        /** No scheduled job had the key. It may be in the queue already, or have run. */
        NOT_FOUND,
        /** No job has the key now, but a reply was lost, so it is unknown whether this call has stopped one. */
        UNKNOWN
    }

    private static final int PAGE = 100;

    final @Nullable String group;

    private final Jobs jobs;
    private final String name;

    JobQueue(final Jobs jobs, final String name, final @Nullable String group) {
        this.jobs = jobs;
        this.name = Objects.requireNonNull(name, "name");
        this.group = group;
    }

    /** Returns its name. */
    public String name() {
        return name;
    }

    /** Adds a job. */
    public String send(final Map<String, ?> fields) {
        return add(fields, null, null);
    }

    /** Adds jobs in their order, which is much faster than one by one. After a failure, the exception tells which were added. */
    public List<String> sendAll(final List<? extends Map<String, ?>> all) {
        return store(
                all.stream()
                        .map(fields -> new NewJob(name, Fields.encode(fields), null, null))
                        .toList(),
                null);
    }

    /**
     * Adds a job, unless any process has recently sent one with this ID, and returns the ID of the first. The queue remembers it for
     * its {@code IDMP-DURATION}, by default 100 seconds, at a cost of 137 bytes of the nodes' {@code table-bytes}.
     */
    public String sendOnce(final String deduplicationId, final Map<String, ?> fields) {
        if (deduplicationId.isEmpty()) {
            throw new IllegalArgumentException("the deduplication ID is empty, so all such jobs would count as one");
        }
        final NewJob job = new NewJob(name, Fields.encode(fields), null, null);
        return store(List.of(job), deduplicationId).get(0);
    }

    /** Adds a job after a delay, by the cluster's clock. It gets another ID then. */
    public String sendIn(final Duration delay, final Map<String, ?> fields) {
        return add(fields, Fields.time(delay), null);
    }

    /** Adds a job at a time. It gets another ID then. */
    public String sendAt(final Instant time, final Map<String, ?> fields) {
        return add(fields, Fields.time(time), null);
    }

    /** Like {@link #sendAt}, but replaces the job with this key if that still waits for its time. */
    public void schedule(final String key, final Instant time, final Map<String, ?> fields) {
        add(fields, Fields.time(time), Objects.requireNonNull(key));
    }

    /** Does the same with a delay. Repeated calls thus debounce a job. */
    public void schedule(final String key, final Duration delay, final Map<String, ?> fields) {
        add(fields, Fields.time(delay), Objects.requireNonNull(key));
    }

    /** Makes a job recur until it is canceled. Calling this at every start, in every process, neither adds nor postpones a run. */
    public void repeat(final String key, final Rule rule, final Map<String, ?> fields) {
        Objects.requireNonNull(key);
        jobs.calls.track(() -> add(fields, rule + overlapOf(rule).suffix, key));
    }

    private Overlap overlapOf(final Rule rule) {
        try {
            return jobs.link.retry(() -> jobs.setup.overlap(rule.overlap));
        } catch (JobsException e) {
            throw new SendException(e, List.of(), 0);
        }
    }

    private String add(final Map<String, ?> fields, final @Nullable String time, final @Nullable String key) {
        final NewJob job = new NewJob(name, Fields.encode(fields), time, key);
        return store(List.of(job), null).get(0);
    }

    private List<String> store(final List<NewJob> all, final @Nullable String deduplicationId) {
        final List<String> ids = jobs.calls.track(() -> jobs.producer.send(all, deduplicationId));
        jobs.warnings.onAdded(all);
        return ids;
    }

    /** Cancels the scheduled or recurring job with this key. After a {@link JobsException}, the job may or may not be canceled. */
    public Cancellation cancel(final String key) {
        return jobs.calls.track(() -> cancelKey(key));
    }

    private Cancellation cancelKey(final String key) {
        final boolean[] isUncertain = {false};
        jobs.link.retry(() -> jobs.setup.checked(name, true));
        final Reply count =
                jobs.link.retry(() -> jobs.link.call("XCANCEL", NewJob.scheduledStream(name), key), failure -> {
                    isUncertain[0] |= failure.isUncertain();
                    return true;
                });
        if (Replies.number(count) > 0) {
            return Cancellation.CANCELED;
        }
        jobs.warnings.onNothingCanceled(name, key);
        return isUncertain[0] ? Cancellation.UNKNOWN : Cancellation.NOT_FOUND;
    }

    /** Lists at most this many scheduled jobs, in the order of their times. */
    public List<ScheduledJob> scheduled(final int most) {
        jobs.link.retry(() -> jobs.setup.checked(name, true));
        final String stream = NewJob.scheduledStream(name);
        final Map<String, ScheduledJob> found = new LinkedHashMap<>();
        String cursor = "0";
        do {
            final int count = Math.min(PAGE, most - found.size());
            final List<Object> command =
                    new ArrayList<>(List.of("XINFO", "SCHEDULED", stream, count, "CURSOR", cursor));
            if (jobs.setup.knownLevel() >= QueueSetup.LEVEL_0_8) {
                command.add("FULL");
            }
            final List<Reply> page = read(command.toArray());
            for (final Reply entry : Replies.list(page.get(1))) {
                final String id = Replies.text(Replies.list(entry).get(0));
                for (final Reply message : read("XRANGE", stream, id, id)) {
                    final Job job = new Job(
                            name, id, Fields.decode(Replies.list(message).get(1)), () -> 0);
                    found.put(id, describe(job, Replies.list(entry)));
                }
            }
            cursor = Replies.text(page.get(0));
        } while (!cursor.equals("0") && found.size() < most);
        return List.copyOf(found.values());
    }

    private static ScheduledJob describe(final Job job, final List<Reply> entry) {
        job.skippedRuns = entry.size() > 2 ? Replies.number(entry.get(2)) : 0;
        final Optional<Instant> next = entry.get(1) instanceof Reply.Number time
                ? Optional.of(Instant.ofEpochMilli(time.value()))
                : Optional.empty();
        final Optional<String> rule = job.reserved(Fields.TIME)
                .filter(time -> time.matches("(?is)\\s*(cron|every).*"))
                .map(time -> time.replaceFirst(" skip-if-\\w+$", ""));
        return new ScheduledJob(job, next, rule);
    }

    private List<Reply> read(final Object... command) {
        return Replies.list(jobs.link.retry(() -> jobs.link.call(command)));
    }
}
