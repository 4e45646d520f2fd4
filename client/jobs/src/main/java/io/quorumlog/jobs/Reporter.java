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
    private record Kind(String queue, String consumer, List<Object> options) {}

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
        final Map<Kind, List<HeldJob.Report>> batches = new LinkedHashMap<>();
        for (final HeldJob.Report report : ledger.reports()) {
            batches.computeIfAbsent(
                            new Kind(report.job().queue(), report.consumer(), report.options()),
                            unused -> new ArrayList<>())
                    .add(report);
        }
        if (batches.isEmpty()) {
            return;
        }
        try {
            send(batches);
            ledger.setUnconfirmedReports(false);
        } catch (JobsException e) {
            // If the table is full, only reading on can empty it.
            ledger.setUnconfirmedReports(!e.has("OOM"));
            throw e;
        }
    }

    private void send(final Map<Kind, List<HeldJob.Report>> batches) {
        final List<List<Object>> commands = new ArrayList<>();
        batches.forEach((kind, reports) -> commands.add(
                command(kind, reports.stream().map(report -> report.job().id()).toList())));
        final Iterator<Reply> replies = link.pipeline(commands).iterator();
        final List<JobsException> errors = new ArrayList<>();
        batches.forEach((kind, reports) -> {
            final JobsException error =
                    replies.next() instanceof Reply.Failure failure ? new JobsException(failure.text()) : null;
            if (error == null || !error.isOutage()) {
                ledger.onConfirmed(reports);
            } else if (error.isUncertain()) {
                ledger.retire(kind.consumer());
            }
            if (error != null) {
                errors.add(error);
            }
        });
        if (!errors.isEmpty()) {
            throw errors.get(0);
        }
    }

    private List<Object> command(final Kind kind, final List<String> ids) {
        if (!kind.options().isEmpty()) {
            return release(kind.queue(), policies.group(), kind.consumer(), kind.options(), ids);
        }
        final List<Object> words = new ArrayList<>(List.of("XACK", kind.queue(), policies.group()));
        // Elsewhere, a late success should count, or a slow job would run until it is a dead letter.
        if (policies.isLimited(kind.queue())) {
            words.addAll(List.of("IFOWNER", kind.consumer()));
        }
        words.addAll(ids);
        return words;
    }

    static List<Object> release(
            final String queue,
            final String group,
            final String consumer,
            final List<Object> options,
            final List<String> ids) {
        final List<Object> words = new ArrayList<>(List.of("XNACK", queue, group));
        words.addAll(options);
        words.addAll(List.of("IFOWNER", consumer, "IDS", ids.size()));
        words.addAll(ids);
        return words;
    }
}
