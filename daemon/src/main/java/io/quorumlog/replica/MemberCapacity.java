package io.quorumlog.replica;

import io.quorumlog.codec.peer.AppendReply;
import io.quorumlog.codec.record.Level;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.membership.PeerDirectory;
import io.quorumlog.membership.PerMember;
import io.quorumlog.table.TableLimits;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** What the members have room for, as they last told this leader. */
@NullMarked
final class MemberCapacity {
    private static final class Report {
        boolean isLowOnMemory;
    }

    private final int memberId;
    private final ReplicaLog log;
    private final TableLimits limits;
    private final PeerDirectory directory;
    private final PerMember<Report> reports = new PerMember<>(id -> new Report());

    MemberCapacity(final int memberId, final ReplicaLog log, final TableLimits limits, final PeerDirectory directory) {
        this.memberId = memberId;
        this.log = log;
        this.limits = limits;
        this.directory = directory;
    }

    void report(final AppendReply reply) {
        reply.lowOnMemory(!limits.allowsLargeRequests());
    }

    void onReply(final int member, final AppendReply reply) {
        reports.of(member).isLowOnMemory = reply.isLowOnMemory();
    }

    void onMembership() {
        reports.removeIf((id, report) -> !directory.members().contains(id));
    }

    /** See {@link io.quorumlog.command.Consensus#largeBatchObstacle}. */
    @Nullable
    String largeBatchObstacle() {
        if (log.level() < Level.VERSION_0_4) {
            return "larger ones need LEVEL " + Level.VERSION_0_4;
        }
        int small = limits.allowsLargeRequests() ? 0 : memberId;
        for (int i = 0; i < reports.size(); i++) {
            small = reports.at(i).isLowOnMemory ? reports.id(i) : small;
        }
        return small == 0 ? null : "larger ones need 512 MiB of memory on member " + small;
    }
}
