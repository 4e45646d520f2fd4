package io.quorumlog.jobs.internal.worker;

import io.quorumlog.codec.resp.Reply;
import io.quorumlog.jobs.JobsException;
import io.quorumlog.jobs.internal.connection.Link;
import io.quorumlog.jobs.internal.values.Errors;
import io.quorumlog.jobs.internal.values.Replies;
import io.quorumlog.jobs.internal.worker.HeldJob.PendingReport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/** Sends a worker's acknowledgments and failures in batches, and repeats them until they are confirmed. */
final class Reporter {
    private static final int PIPELINE_BYTES = 256 * 1024;

    /** The reports that share a command. Its reply is only a count, so a report with a confirmation has its own. */
    private record Batch(
            String queue,
            String consumer,
            Report report,
            @Nullable Confirmation confirmation) {}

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
        final List<PendingReport> reports = ledger.reports();
        if (reports.isEmpty()) {
            return;
        }
        try {
            final Map<Batch, List<PendingReport>> batches = nextBatches(applyRetryPolicies(reports));
            if (!batches.isEmpty()) {
                send(batches);
            }
            ledger.setUnconfirmedReports(false);
        } catch (JobsException e) {
            // If the table is full, only reading on can empty it. A refused report is not repeated.
            ledger.setUnconfirmedReports(e.kind() == JobsException.Kind.UNAVAILABLE);
            if (e.kind() == JobsException.Kind.FULL) {
                ledger.onClusterFull();
            }
            throw e;
        }
    }

    /**
     * Returns the reports that may be sent afterwards. Asking here, and not in the run, keeps the worker from reading a failed job again
     * after an outage.
     */
    private List<PendingReport> applyRetryPolicies(final List<PendingReport> reports) {
        final List<PendingReport> failures = reports.stream()
                .filter(pending -> pending.report().needsAttempt())
                .toList();
        if (failures.isEmpty()) {
            return reports;
        }
        final List<List<Object>> commands = failures.stream()
                .map(pending -> Attempts.command(pending.job().id, policies.group()))
                .toList();
        final Iterator<Reply> replies = link.callAll(commands).iterator();
        failures.forEach(pending -> onAttempt(pending, replies.next()));
        return ledger.reports().stream()
                .filter(pending -> !pending.report().needsAttempt())
                .toList();
    }

    private void onAttempt(final PendingReport pending, final Reply reply) {
        final HeldJob job = pending.job();
        final Report report = pending.report();
        if (reply instanceof Reply.Failure) {
            // The report then meets this refusal too, without holding up the others.
            ledger.replaceReport(job, report.with(null));
            return;
        }
        final int attempt = Attempts.parse(Replies.list(reply));
        noteAttempt(pending, attempt);
        if (attempt == 0) {
            confirm(List.of(pending), /* hasEffect= */ false);
        } else {
            ledger.replaceReport(
                    job, report.at(attempt, ThreadLocalRandom.current().nextDouble()));
        }
    }

    private static void noteAttempt(final PendingReport pending, final int attempt) {
        final Confirmation confirmation = pending.confirmation();
        if (confirmation != null) {
            confirmation.attempt = attempt;
        }
    }

    private static Map<Batch, List<PendingReport>> nextBatches(final List<PendingReport> reports) {
        final Map<Batch, List<PendingReport>> batches = new LinkedHashMap<>();
        int bytes = 0;
        for (final PendingReport pending : reports) {
            bytes += pending.report().bytes();
            if (bytes > PIPELINE_BYTES) {
                break;
            }
            final Batch batch =
                    new Batch(pending.job().id.queue(), pending.consumer(), pending.report(), pending.confirmation());
            batches.computeIfAbsent(batch, _ -> new ArrayList<>()).add(pending);
        }
        return batches;
    }

    private void send(final Map<Batch, List<PendingReport>> batches) {
        final Iterator<Reply> replies = exchange(batches);
        final List<JobsException> errors = new ArrayList<>();
        batches.forEach((batch, reports) -> {
            final Reply reply = replies.next();
            if (reply instanceof Reply.Failure failure) {
                onError(batch, reports, Errors.of(failure.text())).ifPresent(errors::add);
            } else {
                confirm(reports, Replies.number(reply) > 0);
            }
        });
        if (!errors.isEmpty()) {
            throw errors.get(0);
        }
    }

    /** Returns the replies to the reports. The same pipeline first asks for the attempts that the log lines of failures name, and stores the last progress of the jobs that may run again. */
    private Iterator<Reply> exchange(final Map<Batch, List<PendingReport>> batches) {
        final List<PendingReport> all =
                batches.values().stream().flatMap(List::stream).toList();
        final List<PendingReport> failures =
                all.stream().filter(Reporter::logsAttempt).toList();
        final List<List<Object>> commands = new ArrayList<>();
        failures.forEach(pending -> commands.add(Attempts.command(pending.job().id, policies.group())));
        final List<List<Object>> checkpoints =
                all.stream().flatMap(pending -> checkpoint(pending).stream()).toList();
        commands.addAll(checkpoints);
        batches.forEach((batch, reports) -> commands.add(command(batch, reports)));
        final Iterator<Reply> replies;
        try {
            replies = link.pipeline(commands).iterator();
        } catch (OutOfMemoryError e) {
            all.forEach(ledger::onUncertain);
            throw e;
        }
        for (final PendingReport pending : failures) {
            if (replies.next() instanceof Reply.Array rows) {
                noteAttempt(pending, Attempts.parse(rows.values()));
            }
        }
        // No report depends on its progress.
        checkpoints.forEach(_ -> replies.next());
        return replies;
    }

    private Optional<List<Object>> checkpoint(final PendingReport pending) {
        final String progress = pending.job().finalProgress;
        return progress == null || pending.report().kind() == Report.Kind.COMPLETE
                ? Optional.empty()
                : Optional.of(
                        ProgressReporter.command(pending.job().id, policies.group(), pending.consumer(), progress));
    }

    private static boolean logsAttempt(final PendingReport pending) {
        final Confirmation confirmation = pending.confirmation();
        return confirmation != null && confirmation.needsAttempt();
    }

    private List<Object> command(final Batch batch, final List<PendingReport> reports) {
        final List<String> ids =
                reports.stream().map(pending -> pending.job().id.id()).toList();
        return batch.report().command(policies.of(batch.queue()), batch.consumer(), ids);
    }

    private void confirm(final List<PendingReport> reports, final boolean hasEffect) {
        ledger.onConfirmed(reports.stream().map(PendingReport::job).toList(), hasEffect);
    }

    /** Returns the error, unless the next step avoids it with another command. */
    private Optional<JobsException> onError(
            final Batch batch, final List<PendingReport> reports, final JobsException error) {
        final Completion completion = batch.report().completion();
        if (completion != null && completion.adaptTo(error)) {
            return Optional.empty();
        }
        if (!Errors.isRetriable(error)) {
            confirm(reports, /* hasEffect= */ false);
        } else if (Errors.isUncertain(error)) {
            reports.forEach(ledger::onUncertain);
        }
        return Optional.of(error);
    }
}
