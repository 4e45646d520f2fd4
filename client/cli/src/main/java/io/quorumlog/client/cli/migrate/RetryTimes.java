package io.quorumlog.client.cli.migrate;

import io.quorumlog.client.streams.JobRecord;
import io.quorumlog.codec.resp.Reply;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** Gives retrying and postponed jobs their times back. The copy of a group makes them due at once, because a delay needs a policy. */
final class RetryTimes {
    /** A job that is due at most this much too early keeps its time. */
    private static final long SLACK_MS = 1000;

    private static final long MAX_DELAY_MS = Duration.ofDays(366).toMillis();

    private RetryTimes() {}

    static void restore(final List<ListedJob> page, final Server target, final String queue, final String group)
            throws IOException {
        final long soonMs = System.currentTimeMillis() + SLACK_MS;
        final List<ListedJob> jobs =
                page.stream().filter(job -> job.retryMs() > soonMs).toList();
        final List<Reply> copies = JobPages.lookUp(
                target, queue, jobs.stream().map(ListedJob::position).toList());
        for (int i = 0; i < jobs.size(); i++) {
            final ListedJob job = jobs.get(i);
            if (isDueEarly(copies.get(i), job)) {
                final long delayMs = Math.min(MAX_DELAY_MS, Math.max(1, job.retryMs() - System.currentTimeMillis()));
                target.write(
                        "XNACK",
                        queue,
                        group,
                        "FAIL",
                        "IDS",
                        1,
                        job.messageId(),
                        "RETRYCOUNT",
                        job.attempts(),
                        "DELAY",
                        delayMs);
            }
        }
    }

    /** A job that a worker has received since the copy is left alone. */
    private static boolean isDueEarly(final Reply copy, final ListedJob original) {
        final JobRecord record = new JobRecord(copy);
        return List.of("ready", "retrying").contains(record.state())
                && ListedJob.attemptsIn(copy) == original.attempts()
                && record.nextRunMs() < original.retryMs() - SLACK_MS;
    }
}
