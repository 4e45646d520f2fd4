package io.quorumlog.jobs;

import io.quorumlog.codec.resp.Reply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Sends a worker's acknowledgments and failures in batches, and repeats them until they are confirmed. */
final class Reporter {
    /** The reports that share a command. */
    private record Batch(String queue, String consumer, Report report) {}

    private final Link link;
    private final Ledger ledger;
    private final Policies policies;

    Reporter(final Link link, final Ledger ledger, final Policies policies) {
        this.link = link;
        this.ledger = ledger;
        this.policies = policies;
    }

    void step() {
        if (!ledger.await(() -> !ledger.reports().isEmpty(), Duration.ofSeconds(1))) {
            return;
        }
        final Map<Batch, List<HeldJob>> batches = new LinkedHashMap<>();
        for (final HeldJob.PendingReport pending : ledger.reports()) {
            final Batch batch = new Batch(pending.job().id.queue(), pending.consumer(), pending.report());
            batches.computeIfAbsent(batch, unused -> new ArrayList<>()).add(pending.job());
        }
        if (batches.isEmpty()) {
            return;
        }
        try {
            send(batches);
            ledger.setUnconfirmedReports(false);
        } catch (JobsException e) {
            // If the table is full, only reading on can empty it.
            ledger.setUnconfirmedReports(e.kind() != JobsException.Kind.FULL);
            throw e;
        }
    }

    private void send(final Map<Batch, List<HeldJob>> batches) {
        final List<List<Object>> commands = new ArrayList<>();
        batches.forEach((batch, jobs) -> commands.add(command(batch, jobs)));
        final List<Reply> replies = link.pipeline(commands);
        final Iterator<Reply> remaining = replies.iterator();
        batches.forEach((batch, jobs) -> onReply(batch, jobs, remaining.next()));
        replies.forEach(Replies::checked);
    }

    private List<Object> command(final Batch batch, final List<HeldJob> jobs) {
        final List<String> ids = jobs.stream().map(job -> job.id.id()).toList();
        return batch.report().command(policies.of(batch.queue()), batch.consumer(), ids);
    }

    private void onReply(final Batch batch, final List<HeldJob> jobs, final Reply reply) {
        final JobsException error = reply instanceof Reply.Failure failure ? new JobsException(failure.text()) : null;
        if (error == null || !error.isRetriable()) {
            ledger.onConfirmed(jobs);
        } else if (error.isUncertain()) {
            ledger.retire(batch.consumer());
        }
    }
}
