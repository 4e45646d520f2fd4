package io.quorumlog.writer;

import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.codec.record.TableEntry;
import io.quorumlog.log.EntryCursor;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.raft.Invariant;
import io.quorumlog.table.WorkBudget;
import org.agrona.concurrent.UnsafeBuffer;

/** Reads earlier runs from the log, and limits how many all searches together read per iteration. */
final class RunReader {

    private final ReplicaLog log;
    private final WorkBudget budget;

    private final TableEntry effects = new TableEntry();
    private final WriterRow run = new WriterRow(new UnsafeBuffer(0, 0));
    private long iterationNs;

    RunReader(final ReplicaLog log, final WorkBudget budget) {
        this.log = log;

        this.budget = budget;
    }

    void time(final long nowNs) {
        if (nowNs != iterationNs) {
            iterationNs = nowNs;
            budget.onIteration();
        }
    }

    boolean mayRead() {
        return budget.mayRead();
    }

    /** Whether the run that starts at this index is still in the files. */
    boolean has(final long firstIndex) {
        return firstIndex > log.baseIndex();
    }

    /**
     * The patch that describes the run starting at an index. It is in the entry that ends the run's batch.
     *
     * @param cursor within that batch
     */
    WriterRow read(final long firstIndex, final EntryCursor cursor) {
        budget.addReads(1);
        LogRecord entry = log.reader().next(cursor);
        while (entry.hasMore()) {
            entry = log.reader().next(cursor);
        }
        Invariant.check(
                entry.kind() == RecordKind.TABLE, "a run has no table entry (run, end)", firstIndex, entry.index());
        for (effects.wrap(entry); effects.next(); ) {
            if (effects.operation() == TableEntry.PATCH
                    && effects.buffer().getByte(effects.keyOffset()) == WriterRow.TYPE
                    && effects.valueLength() >= WriterRow.FIRST_LINK
                    && run.wrap(effects.buffer(), effects.valueOffset(), effects.valueLength())
                                    .runFirstIndex()
                            == firstIndex) {
                return run;
            }
        }
        throw Invariant.impossible("a table entry lacks the run at index " + firstIndex);
    }
}
