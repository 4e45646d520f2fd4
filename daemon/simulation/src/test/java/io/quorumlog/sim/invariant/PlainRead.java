package io.quorumlog.sim.invariant;

import io.quorumlog.codec.record.RecordKind;
import org.jspecify.annotations.NullMarked;

/** One READ or TAIL, and how far it has got. */
@NullMarked
public final class PlainRead {
    /** Where a read starts, and what it shows. */
    public record Start(long from, boolean isTime, boolean isAll) {
        boolean shows(final ObservedEntry entry) {
            return (entry.kind() == RecordKind.CLIENT || (isAll && entry.kind() == RecordKind.MESSAGE))
                    && (!isTime || entry.timestampMs() >= from);
        }

        @Override
        public String toString() {
            return (isTime ? "@" : "") + from + (isAll ? " ALL" : "");
        }
    }

    final Start start;
    final int member;
    /** The member's commit index when the request was sent. */
    final long knownIndex;

    long nextIndex;
    /** Whether it has yet to find the oldest remaining entry. Only then may it pass trimmed ones. */
    boolean startsAtOldest;

    public PlainRead(final Start start, final ObservedMember member) {
        this.start = start;
        this.member = member.id();
        knownIndex = member.commitIndex();
        nextIndex = start.isTime() ? 1 : Math.max(1, start.from());
        startsAtOldest = !start.isAll() && (start.isTime() || start.from() == 0);
    }

    /** The index from which the reader would continue. */
    public long nextIndex() {
        return nextIndex;
    }

    /** Whether it has ALL, starts at 0 or at a time, and has returned nothing. */
    public boolean isReplayFromTheStart() {
        return start.isAll() && (start.isTime() || start.from() == 0) && nextIndex == 1;
    }

    @Override
    public String toString() {
        return "the read of member " + member + " from " + start + ", now at " + nextIndex + ",";
    }
}
