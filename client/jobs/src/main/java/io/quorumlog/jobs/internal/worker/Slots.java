package io.quorumlog.jobs.internal.worker;

import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Limits the handlers and listener calls that are active at once. A run passes its slot to the confirmation of its report, so the next
 * read can overlap that report, but its job waits for the listener. The {@link Ledger}'s lock guards it.
 */
final class Slots {
    final int count;

    /** Jobs and confirmations. */
    private final Set<Object> holders = new HashSet<>();

    private final Set<HeldJob> line = new LinkedHashSet<>();

    Slots(final int count) {
        this.count = count;
    }

    void request(final HeldJob job) {
        line.add(job);
    }

    /** Gives a free slot to the ready job that has waited longest, if there are both. */
    @Nullable
    HeldJob grantNext() {
        for (final Iterator<HeldJob> jobs = line.iterator(); jobs.hasNext() && holders.size() < count; ) {
            final HeldJob job = jobs.next();
            jobs.remove();
            if (job.state == HeldJob.State.READY) {
                holders.add(job);
                return job;
            }
        }
        return null;
    }

    /** Does nothing if the job has no slot. */
    void pass(final HeldJob job, final Confirmation confirmation) {
        if (holders.remove(job)) {
            holders.add(confirmation);
        }
    }

    void free(final HeldJob job) {
        holders.remove(job);
        line.remove(job);
    }

    void free(final Confirmation confirmation) {
        holders.remove(confirmation);
    }
}
