package io.quorumlog.space;

import io.quorumlog.codec.peer.AppendReply;
import io.quorumlog.log.DiskSpace;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.log.Retained;
import io.quorumlog.membership.PeerDirectory;
import io.quorumlog.membership.PerMember;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;

/**
 * Tracks which members are low on disk space, and how many files must be deleted for them.
 *
 * <p>A member asks for space only when it has deleted all that it may. Its request counts only if it had the newest
 * {@code TRIM} by then, so a member that deletes slowly causes no more trimming than a quick one.
 *
 * <p>Only voters can ask for space. A learner with too little space is not promoted, because it would then cause trims.
 */
final class DiskPressure {
    /** A disk is nearly full with less than this fraction free, and less than {@link #NEARLY_FULL_BYTES}. */
    private static final int NEARLY_FULL_SHARE = 10;

    private static final long NEARLY_FULL_BYTES = 1L << 30;
    /**
     * If a nearly full disk has less free space than this, a log that exceeds {@code retain-bytes} is trimmed even if
     * that deletes entries within the limit.
     */
    private static final long LAST_MOMENT_BYTES = 128L << 20;
    /** Two trims that are at most this far apart are attributed to the same load. */
    private static final long ONE_LOAD_NS = TimeUnit.SECONDS.toNanos(10);
    /** A trim that follows another this soon shows that the earlier one has freed too little. */
    private static final long SOON_NS = TimeUnit.SECONDS.toNanos(1);

    private static final long NO_REQUEST = -1;

    /** A follower's last report, with the match index at which it asked for space because of either setting. */
    private static final class Report {
        long belowFreeBytesAt = NO_REQUEST;
        long overSizeLimitAt = NO_REQUEST;
        boolean isNearlyFull;
        boolean lacksSpace;
    }

    private final int self;
    private final ReplicaLog log;
    private final DiskSpace disk;
    private final PeerDirectory directory;
    private final PerMember<Report> reports = new PerMember<>(id -> new Report());
    private Retained limits = Retained.ALL;
    private Retained knownLimits = Retained.ALL;
    private boolean isTooSmall;
    private long stepNs;
    private int newestFileAtStep;

    DiskPressure(
            final int self,
            final ReplicaLog log,
            final DiskSpace disk,
            final PeerDirectory directory,
            final long nowNs) {
        this.directory = directory;
        this.self = self;
        this.log = log;
        this.disk = disk;
        stepNs = nowNs - ONE_LOAD_NS;
    }

    /** Sets the limits to which all members have consented. */
    void limits(final Retained agreed) {
        limits = agreed;
    }

    /** Sets the limits that follow from the settings that this member knows. The leader may know more of them. */
    void knownLimits(final Retained known) {
        knownLimits = known;
    }

    // This member's disk.

    boolean isNearlyFull() {
        return disk.isUsingReserve()
                || disk.freeBytes() < Math.min(NEARLY_FULL_BYTES, disk.totalBytes() / NEARLY_FULL_SHARE);
    }

    /** Whether not even the deletion of the whole log would leave this much free. */
    boolean isUnreachable(final long freeBytes) {
        return freeBytes > 0
                && (freeBytes >= disk.totalBytes()
                        || (!disk.isDeleting() && disk.freeBytes() + log.bytes() < freeBytes));
    }

    /** Whether the disk has less free space than {@code retain-free-bytes}, and deleting entries is the remedy. */
    boolean isBelowFreeBytes() {
        return isBelow(limits.freeBytes());
    }

    private boolean isBelow(final long wanted) {
        if (wanted <= 0 || wanted >= disk.totalBytes() || disk.isDeleting()) {
            return false;
        }
        // If other files make the value unreachable, entries are deleted only to keep the disk from filling.
        return disk.isUsingReserve() || (disk.freeBytes() < wanted && (!isUnreachable(wanted) || isNearlyFull()));
    }

    /**
     * Whether the log exceeds {@code retain-bytes} on a disk that is about to fill. A log stays above that limit if its
     * oldest files can be deleted only together with newer ones.
     */
    private boolean isOverSizeLimit() {
        return isOver(limits.bytes());
    }

    private boolean isOver(final long maxBytes) {
        return maxBytes > 0
                && !disk.isDeleting()
                && isNearlyFull()
                && disk.freeBytes() < LAST_MOMENT_BYTES
                && log.bytes() > maxBytes;
    }

    /** Tells the leader about this member's disk. */
    void report(final AppendReply reply) {
        final boolean votes = votes(self, reply);
        // A deletion hides a lack of space, so the last result is kept until the deletion is over.
        isTooSmall = !votes
                && ((isTooSmall && disk.isDeleting())
                        || isBelow(knownLimits.freeBytes())
                        || isOver(knownLimits.bytes())
                        || disk.isAboutToFill());
        reply.diskShort(votes && isBelowFreeBytes() && !log.trimming().isTrimPending())
                .overSizeLimit(votes && isOverSizeLimit() && !log.trimming().isTrimPending())
                .diskNearlyFull(votes && isNearlyFull())
                .lacksSpace(isTooSmall);
    }

    private boolean votes(final int member, final AppendReply reply) {
        return directory.members().isVoter(member) && !reply.isBlank();
    }

    // All disks, as a leader knows them.

    void onReply(final int member, final AppendReply reply) {
        final Report report = reports.of(member);
        final boolean votes = votes(member, reply);
        report.belowFreeBytesAt = votes && reply.isDiskShort() ? reply.matchIndex() : NO_REQUEST;
        report.overSizeLimitAt = votes && reply.isOverSizeLimit() ? reply.matchIndex() : NO_REQUEST;
        report.isNearlyFull = votes && reply.isDiskNearlyFull();
        report.lacksSpace = !votes && (reply.lacksSpace() || reply.isDiskShort() || reply.isOverSizeLimit());
    }

    /**
     * Forgets a member's report when its connection changes. A lack of space is remembered until the member is back,
     * because a full disk stops its node.
     */
    void onConnection(final int member, final boolean up) {
        if (up || !lacksSpace(member)) {
            reports.remove(member);
        }
    }

    void onMembership() {
        reports.removeIf((id, report) -> !directory.members().contains(id));
    }

    /** Whether a member without a vote has reported that its disk is too small for the log. */
    boolean lacksSpace(final int member) {
        return reports.of(member).lacksSpace;
    }

    /** Only a leader receives reports, so those of an earlier term are stale. */
    void forgetReports() {
        reports.clear();
    }

    boolean isAnyNearlyFull() {
        for (int i = 0; i < reports.size(); i++) {
            if (reports.at(i).isNearlyFull) {
                return true;
            }
        }
        return isNearlyFull();
    }

    /** A member that needs space now because of {@code retain-free-bytes}; 0 if there is none. */
    int memberBelowFreeBytes() {
        return limits.freeBytes() > 0 ? requester(report -> report.belowFreeBytesAt, isBelowFreeBytes()) : 0;
    }

    /** A member whose nearly full disk needs space now because of {@code retain-bytes}; 0 if there is none. */
    int memberOverSizeLimit() {
        return limits.bytes() > 0 ? requester(report -> report.overSizeLimitAt, isOverSizeLimit()) : 0;
    }

    private int requester(final ToLongFunction<Report> askedAt, final boolean isOwnNeed) {
        if (log.nextFirstIndex() > Math.max(1, log.firstIndex())) {
            return 0;
        }
        for (int i = 0; i < reports.size(); i++) {
            if (askedAt.applyAsLong(reports.at(i)) >= log.trimming().trimIndex()) {
                return reports.id(i);
            }
        }
        return isOwnNeed && !log.trimming().isTrimPending() ? self : 0;
    }

    /**
     * Decides how far the next trim for {@code retain-free-bytes} goes. A heavy load fills several files before a trim
     * has freed space, so a trim frees as many files as were created since the previous one, and at least one.
     *
     * @return the index below which the log is to be trimmed
     */
    long step(final long nowNs) {
        final long sinceNs = nowNs - stepNs;
        final int begun = sinceNs < ONE_LOAD_NS ? log.newestFile() - newestFileAtStep : 0;
        stepNs = nowNs;
        newestFileAtStep = log.newestFile();
        return log.trimming().trimIndexToFree(sinceNs < SOON_NS ? begun + 1 : Math.max(1, begun), isAnyNearlyFull());
    }
}
