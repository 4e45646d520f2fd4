package io.quorumlog.jobs.internal.worker;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.codec.resp.Reply;
import io.quorumlog.jobs.internal.connection.Link;
import io.quorumlog.jobs.internal.values.Replies;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Keeps a worker's jobs from timing out, and finds those that it has lost. */
final class Renewer {
    static final long TICK_NS = TimeUnit.MILLISECONDS.toNanos(20);

    /** Most jobs end sooner, and so cost no request for the number of their attempt. */
    private static final Duration SHORT_RUN = Duration.ofMillis(50);

    private final Link link;
    private final Ledger ledger;
    private final Policies policies;
    private long renewedNs = System.nanoTime();

    Renewer(final Link link, final Ledger ledger, final Policies policies) {
        this.link = link;
        this.ledger = ledger;
        this.policies = policies;
    }

    void step() {
        // Waiting on the ledger would wake this thread for every job.
        LockSupport.parkNanos(TICK_NS);
        final long nowNs = System.nanoTime();
        final boolean isDue =
                nowNs + TICK_NS - renewedNs >= policies.renewalInterval().toNanos();
        if (isDue || ledger.has(HeldJob.State.WAITING)) {
            renew();
            renewedNs = nowNs;
        }
        learnAttempts();
    }

    private void renew() {
        final Collection<List<HeldJob.Renewal>> batches = ledger.renewals().stream()
                .collect(Collectors.groupingBy(
                        renewal -> List.of(renewal.job().id.queue(), renewal.consumer())))
                .values();
        sendEach(List.copyOf(batches), this::command, this::onRenewed);
    }

    private void onRenewed(final List<HeldJob.Renewal> batch, final List<Reply> ids) {
        final Set<String> owned = ids.stream().map(Replies::text).collect(Collectors.toSet());
        for (final HeldJob.Renewal renewal : batch) {
            ledger.onRenewal(renewal, owned.contains(renewal.job().id.id()));
        }
    }

    /** A job's timeout grows with its attempts, and the watchdog must know it before an outage begins. */
    private void learnAttempts() {
        final List<HeldJob> jobs = ledger.select(job -> job.attempt == 0 && needsTimeout(job));
        sendEach(jobs, job -> Attempts.command(job.id, policies.group()), (job, rows) -> {
            job.attempt = Math.max(1, Attempts.parse(rows));
        });
    }

    private boolean needsTimeout(final HeldJob job) {
        if (job.state == HeldJob.State.RUNNING) {
            return policies.of(job.id.queue()).isLimited()
                    && Link.since(job.startedNs).compareTo(SHORT_RUN) >= 0;
        }
        return job.mayFailAsHung();
    }

    private <T> void sendEach(
            final List<T> items, final Function<T, List<Object>> command, final BiConsumer<T, List<Reply>> onReply) {
        for (int start = 0; start < items.size(); start += QuorumLogClient.MAX_BATCH_ENTRIES) {
            final List<T> page =
                    items.subList(start, Math.min(items.size(), start + QuorumLogClient.MAX_BATCH_ENTRIES));
            final List<Reply> replies = link.pipeline(page.stream().map(command).toList());
            for (int i = 0; i < page.size(); i++) {
                onReply.accept(page.get(i), Replies.list(replies.get(i)));
            }
        }
    }

    private List<Object> command(final List<HeldJob.Renewal> batch) {
        final HeldJob.Renewal first = batch.get(0);
        final List<Object> words =
                new ArrayList<>(List.of("XCLAIM", first.job().id.queue(), policies.group(), first.consumer(), 0));
        batch.forEach(renewal -> words.add(renewal.job().id.id()));
        words.addAll(List.of("JUSTID", "IFOWNER", first.consumer()));
        return words;
    }
}
