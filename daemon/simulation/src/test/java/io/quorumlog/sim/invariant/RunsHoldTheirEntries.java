package io.quorumlog.sim.invariant;

import io.quorumlog.codec.record.Level;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.raft.RoleKind;
import io.quorumlog.sim.invariant.ObservedStream.Message;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * In the committed log, the live runs hold every plain entry that a trim has kept, whole and without a gap. So no state depends on a
 * reader to reveal a loss. A leader copies no entry that it knows to be deleted, and carries nothing below its feature level.
 */
@NullMarked
public final class RunsHoldTheirEntries extends SimulationInvariant {
    private final CommittedLog committed;
    private final TableIsReplay tables;

    /** The live runs after the last committed batch. */
    private List<Message> runs = List.of();

    private int runCount;

    RunsHoldTheirEntries(final CommittedLog committed, final TableIsReplay tables) {
        this.committed = committed;
        this.tables = tables;
    }

    /** How many runs and copies of runs are committed. */
    public int count() {
        return runCount;
    }

    /** Whether a live run has only deleted entries. */
    public boolean hasDeadRun() {
        return !runs.isEmpty() && runAt(0).lastIndex() < committed.plainTrimmedBefore(committed.lastIndex());
    }

    @Override
    void onEntry(final ObservedMember member, final ObservedEntry entry) {
        final boolean isRun = ObservedRun.isRun(entry);
        final boolean keepsPlain = Agreement.plainTrimmedBefore(entry) < Agreement.trimmedBefore(entry);
        if (member.role() != RoleKind.LEADER || !(isRun || keepsPlain)) {
            return;
        }
        if (committed.nextLevel(member) < Level.PLAIN_RUNS) {
            throw broken(member + " writes " + entry + ", before the raise to its level");
        }
        if (isRun && ObservedRun.of(entry).firstIndex() < committed.plainTrimmedBefore(member.commitIndex())) {
            throw broken(member + " copies a deleted entry into " + entry);
        }
    }

    @Override
    void onCommitted(final ObservedEntry entry) {
        if (ObservedRun.isRun(entry)) {
            runCount++;
            final ObservedRun run = ObservedRun.of(entry);
            if (run.previousIndex() != committed.previousClientIndex(run.firstIndex())) {
                throw broken(entry + " says that entry " + run.firstIndex() + " follows " + run.previousIndex());
            }
        }
        final long last = committed.lastIndex();
        final boolean changesRows = entry.kind() == RecordKind.TABLE || entry.kind() == RecordKind.CHECKPOINT;
        if (changesRows && runCount > 0) {
            final List<Message> before = runs;
            runs = ObservedStream.all(tables.rowsAfter(entry.index(), entry.term()), committed::entry)
                    .getOrDefault(ObservedRun.STREAM, ObservedStream.MISSING)
                    .messages();
            if (!runs.equals(before)) {
                checkRuns(entry, committed.plainTrimmedBefore(last), committed.trimmedBefore(last));
            }
        } else if (entry.kind() == RecordKind.TRIM) {
            checkRuns(
                    entry,
                    Math.max(committed.plainTrimmedBefore(last), Agreement.plainTrimmedBefore(entry)),
                    Agreement.trimmedBefore(entry));
        }
    }

    /** Follows the runs from the first entry that is not deleted, and checks that they reach the trim point. */
    private void checkRuns(final ObservedEntry cause, final long from, final long end) {
        ObservedEntry next = committed.clientEntryFrom(from);
        long carriedBytes = 0;
        for (int i = 0; i < runs.size() && next != null; i++) {
            final ObservedRun run = runAt(i);
            if (run.lastIndex() < next.index()) {
                continue;
            }
            if (run.previousIndex() >= next.index() || (run.piece() == 0) != (carriedBytes == 0)) {
                throw broken("after " + cause + ", run " + run.id() + " does not continue with entry " + next);
            }
            carriedBytes += run.records().capacity();
            if (carriedBytes
                    >= LogRecord.HEADER_LENGTH
                            + committed.entry(run.lastIndex()).payload().length) {
                next = committed.clientEntryFrom(run.lastIndex() + 1);
                carriedBytes = 0;
            }
        }
        if (next != null && next.index() < end) {
            throw broken("after " + cause + ", entry " + next + " is neither in the log nor in a run");
        }
    }

    private ObservedRun runAt(final int position) {
        return ObservedRun.of(committed.entry(runs.get(position).index()));
    }
}
