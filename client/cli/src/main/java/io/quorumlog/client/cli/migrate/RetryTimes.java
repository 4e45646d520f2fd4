package io.quorumlog.client.cli.migrate;

import io.quorumlog.client.streams.JobRecord;
import io.quorumlog.client.streams.StreamReplies;
import io.quorumlog.codec.resp.Reply;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** Keeps retrying and postponed jobs from running before their time. */
final class RetryTimes {
    /** A job that is due at most this much too early keeps its time. */
    private static final long SLACK_MS = 1000;

    static final long MAX_DELAY_MS = Duration.ofDays(366).toMillis();

    private static final List<String> WAITING_STATES = List.of("delayed", "retrying");

    // Positions in a row of XINFO PENDING.
    private static final int STATE = 4;
    private static final int NEXT_ATTEMPT = 5;

    private RetryTimes() {}

    /** How long a row of {@link RemoteStream#pendingWithTimes} still waits. It is 0 for a message with a consumer, which keeps its idle time. */
    static long delayMs(final List<Reply> row) {
        final boolean isReleased = StreamReplies.number(row.get(2)) < 0;
        return isReleased
                        && row.size() > NEXT_ATTEMPT
                        && row.get(NEXT_ATTEMPT) instanceof Reply.Number time
                        && WAITING_STATES.contains(Server.text(row.get(STATE)))
                ? Math.min(MAX_DELAY_MS, Math.max(0, time.value() - System.currentTimeMillis()))
                : 0;
    }

    /** Repairs the jobs of a stream that release 0.10 has finished, because that copied groups without their delays. */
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
