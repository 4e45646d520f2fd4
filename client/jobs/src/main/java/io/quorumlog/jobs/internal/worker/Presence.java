package io.quorumlog.jobs.internal.worker;

import io.quorumlog.jobs.JobQueue;
import io.quorumlog.jobs.JobsException;
import io.quorumlog.jobs.internal.connection.Link;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Keeps a worker in {@link JobQueue#workers} while it reads a queue rarely or never. Only the {@link Fetcher} uses it. */
public final class Presence {
    /** A worker is listed for this long after the cluster has last seen it. */
    public static final Duration LISTED_FOR = Duration.ofSeconds(30);

    private static final Duration INTERVAL = Duration.ofSeconds(10);

    /** A consumer has no history after this ID, so reading it delivers nothing, and uses no attempt. */
    private static final String LAST_ID = "18446744073709551615-0";

    private final Link link;
    private final Ledger ledger;
    private final Policies policies;
    private long shownNs;

    Presence(final Link link, final Ledger ledger, final Policies policies) {
        this.link = link;
        this.ledger = ledger;
        this.policies = policies;
        shownNs = link.nowNs();
    }

    /** It names all queues, because a read that has found enough jobs does not tell which queues it has reached. */
    void showIfDue() {
        if (link.nowNs() - shownNs < INTERVAL.toNanos()) {
            return;
        }
        ledger.nameUnlessClosing().ifPresent(this::show);
        shownNs = link.nowNs();
    }

    private void show(final String consumer) {
        final List<String> queues = policies.queues();
        final List<Object> command =
                new ArrayList<>(List.of("XREADGROUP", "GROUP", policies.group(), consumer, "STREAMS"));
        command.addAll(queues);
        command.addAll(Collections.nCopies(queues.size(), LAST_ID));
        try {
            link.call(command.toArray());
        } catch (JobsException e) {
            // The worker's reads meet any lasting error, and decide what it means.
        }
    }
}
