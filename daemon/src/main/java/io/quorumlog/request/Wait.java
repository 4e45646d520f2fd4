package io.quorumlog.request;

/**
 * What a connection's oldest request waits for. Every {@link Outcome}, {@link Await} and unfinished command names one, and the
 * {@code ReplyWatchdog} has a measure of progress for each. So no request can wait without a limit by accident.
 */
public enum Wait {
    /** Nothing: there is no request, or it continues in the next iteration. */
    NOTHING,
    /** What its client has asked for or must do: {@code BLOCK}, {@code TAIL}, or reading the output. There is no limit. */
    CLIENT,
    /** The commit of entries. The progress is that of their replication. */
    COMMIT,
    /** A majority's confirmation that this member still leads. Each answered heartbeat is progress, and so is replication. */
    CONFIRMATION,
    /** Room in the log. Requests get it in the order of their arrival, so replication is progress for all of them. */
    LOG,
    /** A read of the disk. The progress is that the oldest of its own reads finishes. */
    DISK,
    /** The table, which is being loaded or pruned. The progress is that of this work. */
    TABLE,
    /** A text that another thread produces. It has no steps. */
    THREAD,
    /** An election, another member's answer, or a change of the cluster. The request has a deadline and an error of its own. */
    LEADER,
    /** Disk space or memory. It has limits of its own, and a writer's append has none. But stalled commits free nothing. */
    SPACE,
    /** Another transaction, which is watched in turn. Stalled commits end this wait too. */
    TRANSACTION
}
