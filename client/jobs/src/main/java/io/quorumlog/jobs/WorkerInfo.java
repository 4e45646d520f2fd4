package io.quorumlog.jobs;

import io.quorumlog.jobs.internal.worker.ConsumerNames;
import io.quorumlog.jobs.internal.worker.Presence;

/**
 * A live worker, from {@link JobQueue#workers}.
 *
 * @param name its host, its process ID and a random part, which changes after a lost reply
 * @param running how many of the queue's jobs it has
 */
public record WorkerInfo(String name, long running) {
    /** Returns whether a consumer counts as a live worker if {@code XINFO CONSUMERS} reports this idle time. */
    public static boolean isLive(final long idleMs) {
        return idleMs < Presence.LISTED_FOR.toMillis();
    }

    /** Returns whether its name has the host and the ID of this process. */
    public boolean isInThisProcess() {
        return name.startsWith(ConsumerNames.PROCESS);
    }
}
