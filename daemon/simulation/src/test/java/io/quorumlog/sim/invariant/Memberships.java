package io.quorumlog.sim.invariant;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Every membership that any node has written, committed or not. */
public final class Memberships {
    private final CommittedLog log;
    private final ObservedMembership founders;
    private final List<ObservedMembership> written = new ArrayList<>();

    Memberships(final CommittedLog log, final List<Integer> founders) {
        this.log = log;
        this.founders = ObservedMembership.founders(founders);
    }

    void onWritten(final ObservedEntry entry) {
        if (written.stream().noneMatch(each -> each.index() == entry.index() && each.term() == entry.term())) {
            written.add(ObservedMembership.of(entry));
        }
    }

    

    /** The newest committed one. */
    public ObservedMembership committed() {
        return committedAt(log.lastIndex());
    }

    /** The newest committed one up to an index. */
    public ObservedMembership committedAt(final long index) {
        ObservedMembership newest = founders;
        for (final ObservedMembership each : written) {
            if (each.index() <= index && each.index() > newest.index() && isCommitted(each)) {
                newest = each;
            }
        }
        return newest;
    }

    private boolean isCommitted(final ObservedMembership membership) {
        return membership.index() <= log.lastIndex()
                && log.entry(membership.index()).term() == membership.term();
    }

    /** The newest committed one, and all that may still be committed. */
    public Stream<ObservedMembership> thatMayCount() {
        final long term = log.lastIndex() == 0 ? 0 : log.entry(log.lastIndex()).term();
        return Stream.concat(
                Stream.of(committed()),
                written.stream().filter(each -> each.index() > log.lastIndex() && each.term() >= term));
    }

    /** The newest one in a node's log. It applies whether it is committed or not (thesis 4.1). */
    public ObservedMembership of(final ObservedMember member) {
        ObservedMembership newest = committedAt(member.baseIndex());
        for (final ObservedMembership each : written) {
            if (each.index() <= member.lastIndex() && each.index() > Math.max(newest.index(), member.baseIndex())
                    && member.termAt(each.index()) == each.term()) {
                newest = each;
            }
        }
        return newest;
    }
}
