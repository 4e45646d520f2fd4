package io.quorumlog.space;

import io.quorumlog.log.DiskSpace;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.raft.Raft;
import io.quorumlog.raft.RoleKind;
import java.util.concurrent.TimeUnit;

/**
 * Stops a node if its disk stays full and nothing can be deleted. Such a member accepts no appends, so it must give way
 * to members with space. It keeps running if the others could not accept writes without it.
 */
final class FullDiskWatch {
    /** How long a member on a full disk waits for a leader to free space before it stops. */
    private static final long WAIT_NS = TimeUnit.SECONDS.toNanos(10);

    private final SpaceHost host;
    private final Raft raft;
    private final ReplicaLog log;
    private final MemberCapacity capacity;
    private long deadlineNs;
    private long watchedFirstIndex;

    FullDiskWatch(
            final SpaceHost host,
            final Raft raft,
            final ReplicaLog log,
            final MemberCapacity capacity,
            final long nowNs) {
        this.host = host;
        this.raft = raft;
        this.log = log;
        this.capacity = capacity;
        deadlineNs = nowNs + WAIT_NS;
    }

    void onCheck(final boolean hasExpiredEntries, final long nowNs) {
        final DiskSpace disk = host.diskSpace();
        // A full leader blocks all appends, so routine trims that free no file do not extend its deadline.
        final boolean isTrimming =
                log.firstIndex() > watchedFirstIndex && (raft.role() != RoleKind.LEADER || hasExpiredEntries);
        watchedFirstIndex = log.firstIndex();
        if (isTrimming
                || disk.isDeleting()
                || !disk.isUsingReserve()
                || raft.leaderId() == Raft.NONE
                || (capacity.hasStreams() && !capacity.haveOthersRoom())) {
            deadlineNs = nowNs + WAIT_NS;
        } else if (nowNs >= deadlineNs) {
            deadlineNs = Long.MAX_VALUE;
            if (raft.role() != RoleKind.LEADER && log.refusesClientData()) {
                host.onWarning("this member has no space for the entries that precede the next trim. Free"
                        + " some space; or, if all other members are running and up to date, wipe this member");
            }
            host.onDiskFull();
        }
    }
}
