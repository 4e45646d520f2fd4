package io.quorumlog.jobs;

import io.quorumlog.codec.resp.Reply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Keeps a worker's jobs from timing out, finds those that it has lost, and enforces the time limit. */
final class Renewer {
    private static final long TICK_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private final Link link;
    private final Ledger ledger;
    private final Policies policies;
    private final @Nullable Duration timeLimit;
    private long renewedNs = System.nanoTime();

    Renewer(final Link link, final Ledger ledger, final Policies policies, final @Nullable Duration timeLimit) {
        this.link = link;
        this.ledger = ledger;
        this.policies = policies;
        this.timeLimit = timeLimit;
    }

    void step() {
        // Waiting on the ledger would wake this thread for every job.
        LockSupport.parkNanos(TICK_NS);
        if (timeLimit != null) {
            ledger.enforce(timeLimit);
        }
        if (Link.since(renewedNs - TICK_NS).compareTo(policies.renewalInterval()) < 0
                && !ledger.has(HeldJob.State.WAITING)) {
            return;
        }
        final long startNs = System.nanoTime();
        final List<List<HeldJob.Renewal>> batches = List.copyOf(ledger.renewals().stream()
                .collect(Collectors.groupingBy(
                        renewal -> List.of(renewal.job().id.queue(), renewal.consumer())))
                .values());
        final List<Reply> replies = batches.isEmpty()
                ? List.of()
                : link.pipeline(batches.stream().map(this::command).toList());
        for (int i = 0; i < batches.size(); i++) {
            final Set<String> owned =
                    Replies.list(replies.get(i)).stream().map(Replies::text).collect(Collectors.toSet());
            batches.get(i)
                    .forEach(renewal -> ledger.onRenewal(
                            renewal, owned.contains(renewal.job().id.id())));
        }
        renewedNs = startNs;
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
