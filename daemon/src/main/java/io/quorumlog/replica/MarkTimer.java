package io.quorumlog.replica;

import io.quorumlog.log.ReplicaLog;
import org.jspecify.annotations.NullMarked;

/** Decides when the log records what it has flushed and committed, if no entry does that for it. */
@NullMarked
final class MarkTimer {
    /** This is long compared with the gaps in a burst of records. */
    private static final long MARK_AFTER_NS = 50_000_000;

    private final ReplicaLog log;
    private long seenSeq;

    /** When the files must show what was flushed last. Each new record postpones it. */
    private long markDeadlineNs = Long.MAX_VALUE;

    /** When the files must show the commit index, for tailers. New records do not postpone it. */
    private long commitMarkDeadlineNs = Long.MAX_VALUE;

    MarkTimer(final ReplicaLog log) {
        this.log = log;
    }

    /** Runs at the end of each iteration. */
    void schedule(final long nowNs) {
        if (log.lastRecordSeq() != seenSeq) {
            seenSeq = log.lastRecordSeq();
            markDeadlineNs = nowNs + MARK_AFTER_NS;
        } else if (markDeadlineNs == Long.MAX_VALUE && log.isMarkDue()) {
            markDeadlineNs = nowNs + MARK_AFTER_NS;
        }
        if (!log.isCommitUnmarked()) {
            commitMarkDeadlineNs = Long.MAX_VALUE;
        } else if (commitMarkDeadlineNs == Long.MAX_VALUE) {
            commitMarkDeadlineNs = nowNs + MARK_AFTER_NS;
        }
    }

    void fire(final long nowNs) {
        if (nowNs >= markDeadlineNs) {
            markDeadlineNs = Long.MAX_VALUE;
            if (log.isMarkDue()) {
                log.mark();
            }
        }
        if (nowNs >= commitMarkDeadlineNs) {
            commitMarkDeadlineNs = Long.MAX_VALUE;
            if (log.isCommitUnmarked()) {
                log.markIfRoom();
            }
        }
    }

    long deadlineNs() {
        return Math.min(markDeadlineNs, commitMarkDeadlineNs);
    }
}
