package io.quorumlog.jobs;

import io.quorumlog.codec.resp.Reply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/** Sends a worker's acknowledgments and failures in batches, and repeats them until they are confirmed. */
final class Reporter {
    private static final int PIPELINE_BYTES = 256 * 1024;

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
        final List<HeldJob.PendingReport> reports = ledger.reports();
        if (reports.isEmpty()) {
            return;
        }
        try {
            final Map<Batch, List<HeldJob>> batches = nextBatches(applyRetryPolicies(reports));
            if (!batches.isEmpty()) {
                send(batches);
            }
            ledger.setUnconfirmedReports(false);
        } catch (JobsException e) {
            // If the table is full, only reading on can empty it. A refused report is not repeated.
            ledger.setUnconfirmedReports(e.kind() == JobsException.Kind.UNAVAILABLE);
            throw e;
        }
    }

    /**
     * Returns the reports that may be sent afterwards. Asking here, and not in the run, keeps the worker from reading a failed job again
     * after an outage.
     */
    private List<HeldJob.PendingReport> applyRetryPolicies(final List<HeldJob.PendingReport> reports) {
        final List<HeldJob.PendingReport> failures = reports.stream()
                .filter(pending -> pending.report().needsAttempt())
                .toList();
        if (failures.isEmpty()) {
            return reports;
        }
        final List<List<Object>> commands = failures.stream()
                .map(pending -> Attempts.command(pending.job().id, policies.group()))
                .toList();
        final Iterator<Reply> replies = link.callAll(commands).iterator();
        failures.forEach(pending -> onAttempt(pending.job(), pending.report(), replies.next()));
        return ledger.reports().stream()
                .filter(pending -> !pending.report().needsAttempt())
                .toList();
    }

    private void onAttempt(final HeldJob job, final Report report, final Reply reply) {
        if (reply instanceof Reply.Failure) {
            // The report then meets this refusal too, without holding up the others.
            ledger.replaceReport(job, report.with(null));
            return;
        }
        final int attempt = Attempts.parse(Replies.list(reply));
        if (attempt == 0) {
            ledger.onConfirmed(List.of(job));
        } else {
            ledger.replaceReport(
                    job, report.at(attempt, ThreadLocalRandom.current().nextDouble()));
        }
    }

    private static Map<Batch, List<HeldJob>> nextBatches(final List<HeldJob.PendingReport> reports) {
        final Map<Batch, List<HeldJob>> batches = new LinkedHashMap<>();
        int bytes = 0;
        for (final HeldJob.PendingReport pending : reports) {
            bytes += pending.report().bytes();
            if (bytes > PIPELINE_BYTES) {
                break;
            }
            final Batch batch = new Batch(pending.job().id.queue(), pending.consumer(), pending.report());
            batches.computeIfAbsent(batch, unused -> new ArrayList<>()).add(pending.job());
        }
        return batches;
    }

    private void send(final Map<Batch, List<HeldJob>> batches) {
        final List<List<Object>> commands = new ArrayList<>();
        batches.forEach((batch, jobs) -> commands.add(command(batch, jobs)));
        final Iterator<Reply> replies = link.pipeline(commands).iterator();
        final List<HeldJob> confirmed = new ArrayList<>();
        final List<JobsException> errors = new ArrayList<>();
        batches.forEach((batch, jobs) -> {
            if (replies.next() instanceof Reply.Failure failure) {
                onError(batch, jobs, new JobsException(failure.text())).ifPresent(errors::add);
            } else {
                confirmed.addAll(jobs);
            }
        });
        ledger.onConfirmed(confirmed);
        if (!errors.isEmpty()) {
            throw errors.get(0);
        }
    }

    private List<Object> command(final Batch batch, final List<HeldJob> jobs) {
        final List<String> ids = jobs.stream().map(job -> job.id.id()).toList();
        return batch.report().command(policies.of(batch.queue()), batch.consumer(), ids);
    }

    /** Returns the error, unless the next step avoids it with another command. */
    private Optional<JobsException> onError(final Batch batch, final List<HeldJob> jobs, final JobsException error) {
        final Completion completion = batch.report().completion();
        if (completion != null && completion.adaptTo(error)) {
            return Optional.empty();
        }
        if (!error.isRetriable()) {
            ledger.onConfirmed(jobs);
        } else if (error.isUncertain()) {
            ledger.retire(batch.consumer());
        }
        return Optional.of(error);
    }
}
