package io.quorumlog.jobs.internal.setup;

import io.quorumlog.codec.resp.Reply;
import io.quorumlog.jobs.JobQueue.Cancellation;
import io.quorumlog.jobs.JobsException;
import io.quorumlog.jobs.internal.connection.Link;
import io.quorumlog.jobs.internal.values.Errors;
import io.quorumlog.jobs.internal.values.JobReference;
import io.quorumlog.jobs.internal.values.NewJob;
import io.quorumlog.jobs.internal.values.Replies;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** Cancels a key's scheduled job and, if the queue tracks jobs, its latest tracked one. Thread-safe. */
public final class KeyCancellations {
    /** Another process may turn tracking on, and XCANCEL alone makes a scheduled tracked job unknown. */
    private static final Duration TRUST_UNTRACKED = Duration.ofSeconds(1);

    private static final int MAX_REMEMBERED = 10_000;

    private record Setting(boolean isTracked, long readNs) {}

    private final Link link;
    private final QueueSetup setup;
    private final Map<String, Setting> settings = new ConcurrentHashMap<>();

    public KeyCancellations(final Link link, final QueueSetup setup) {
        this.link = link;
        this.setup = setup;
    }

    public Cancellation cancel(final String queue, final String key) {
        link.retry(() -> setup.checked(queue, true));
        if (!JobReference.isWellFormed(key) && isTracked(queue)) {
            // Once encoded, it could equal the key of a tracked job, which XCANCEL would delete.
            JobReference.checkedKey(key);
        }
        if (!JobReference.isKey(key) || !isTracked(queue)) {
            return repeat(() -> cancelPlain(queue, key));
        }
        return repeat(() -> cancelBoth(queue, key));
    }

    private Cancellation repeat(final Supplier<Boolean> attempt) {
        final boolean[] isUncertain = {false};
        final boolean isCanceled = link.retry(attempt, failure -> {
            isUncertain[0] |= Errors.isUncertain(failure);
            return true;
        });
        if (isCanceled) {
            return Cancellation.CANCELED;
        }
        return isUncertain[0] ? Cancellation.UNKNOWN : Cancellation.NOT_FOUND;
    }

    private boolean cancelPlain(final String queue, final String key) {
        return Replies.number(link.call("XCANCEL", NewJob.scheduledStream(queue), key)) > 0;
    }

    /** Returns the commands that cancel the key's tracked jobs, and then its plain one. */
    public static List<List<Object>> commandsForBoth(final String queue, final String key) {
        return List.of(
                List.of("XJOBCANCEL", queue, JobReference.ofKey(key).text(), "EARLIER"),
                List.of("XCANCEL", NewJob.scheduledStream(queue), key));
    }

    private boolean cancelBoth(final String queue, final String key) {
        try {
            final List<Reply> replies = link.transaction(commandsForBoth(queue, key));
            return Replies.number(Replies.list(replies.get(0)).get(0)) > 0 || Replies.number(replies.get(1)) > 0;
        } catch (JobsException e) {
            // A right on the schedule alone is enough for a plain job.
            if (!Errors.hasCode(e, "NOGROUP") && !Errors.hasCode(e, "NOPERM")) {
                throw e;
            }
            settings.remove(queue);
            return cancelPlain(queue, key);
        }
    }

    private boolean isTracked(final String queue) {
        final Setting known = settings.get(queue);
        if (known != null && (known.isTracked() || Link.since(known.readNs()).compareTo(TRUST_UNTRACKED) < 0)) {
            return known.isTracked();
        }
        final long startNs = System.nanoTime();
        final boolean isTracked = link.retry(() -> setup.isTracked(queue));
        remember(queue, new Setting(isTracked, startNs));
        return isTracked;
    }

    /** A wrong assumption costs only one request. */
    public void assumeTracked(final String queue) {
        remember(queue, new Setting(true, System.nanoTime()));
    }

    private void remember(final String queue, final Setting setting) {
        if (settings.size() >= MAX_REMEMBERED) {
            settings.clear();
        }
        // A slow read must not undo what a submission has shown meanwhile.
        settings.merge(queue, setting, (old, next) -> old.isTracked() ? old : next);
    }
}
