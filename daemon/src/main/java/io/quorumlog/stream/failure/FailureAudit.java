package io.quorumlog.stream.failure;

import io.quorumlog.raft.Invariant;
import io.quorumlog.stream.group.JobKey;
import io.quorumlog.table.Row;
import io.quorumlog.table.RowMap;
import org.agrona.collections.Long2LongCounterMap;
import org.agrona.collections.LongHashSet;
import org.jspecify.annotations.Nullable;

/** Checks offline that failure records and their texts agree. All failures are {@link Invariant.Violation}s. */
public final class FailureAudit {
    private final LongHashSet groups;

    /** By hash, how many records of the current group use each text that has not been visited yet. Texts come after the records. */
    private final Long2LongCounterMap uses = new Long2LongCounterMap(0);

    private long group;
    private @Nullable JobKey job;
    private int recordsOfJob;

    /** The bytes of the current text that have not been visited yet. */
    private int missingBytes;

    private FailureAudit(final LongHashSet groups) {
        this.groups = groups;
    }

    /** Takes the numbers of the groups that exist. */
    public static void check(final RowMap rows, final LongHashSet groups) {
        final FailureAudit audit = new FailureAudit(groups);
        rows.forEach(FailureKey.TYPE, audit::visit);
        audit.endGroup();
    }

    private void visit(final Row row) {
        if (FailureKey.group(row) != group) {
            endGroup();
            group = FailureKey.group(row);
            check(groups.contains(group), "outlive it");
        }
        if (FailureKey.isRecord(row)) {
            visitRecord(FailureRow.decode(row));
        } else if (FailureKey.partNumber(row) == 0) {
            check(missingBytes == 0, "have an incomplete text");
            final long records = uses.remove(FailureKey.hash(row));
            check(records > 0 && records == FailureTexts.uses(row), "have a text with a wrong count");
            missingBytes = FailureTexts.length(row);
        } else {
            missingBytes -= row.valueLength();
        }
    }

    private void visitRecord(final Failure failure) {
        recordsOfJob = failure.job().equals(job) ? recordsOfJob + 1 : 1;
        job = failure.job();
        check(recordsOfJob <= FailureRecords.MAX_PER_JOB, "are too many for one job");
        uses.incrementAndGet(failure.reason());
        uses.incrementAndGet(failure.stack());
    }

    private void endGroup() {
        uses.remove(Failure.NO_TEXT);
        check(uses.isEmpty(), "lack a text");
        check(missingBytes == 0, "have an incomplete text");
    }

    private void check(final boolean holds, final String finding) {
        if (!holds) {
            throw Invariant.impossible("the failure records of consumer group " + group + " " + finding);
        }
    }
}
