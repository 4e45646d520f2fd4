package io.quorumlog.space;

import io.quorumlog.codec.command.DiskUse;
import io.quorumlog.codec.peer.AppendReply;
import io.quorumlog.log.DiskSpace;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.membership.PeerDirectory;
import io.quorumlog.membership.PerMember;
import io.quorumlog.raft.Membership;
import io.quorumlog.request.RequestLimits;
import io.quorumlog.stream.Streams;
import io.quorumlog.table.TableLimits;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks how full each member's disk is, and the members' table limits. A write needs space on the leader and on a
 * majority of the voters. Only voters can ask for space. A learner with too little space is not promoted, because it
 * would then cause trims.
 */
final class MemberCapacity {
    private static final long UNLIMITED = Long.MAX_VALUE / 4;
    private static final long MAX_SPARE_BYTES = 4L << 30;
    /** A disk is nearly full with less than this fraction free, and less than {@link #NEARLY_FULL_BYTES}. */
    private static final int NEARLY_FULL_SHARE = 10;

    private static final long NEARLY_FULL_BYTES = 1L << 30;
    private static final long OFFER_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /**
     * A report is current for this many election timeouts. Each reply to a heartbeat is a report, so a healthy member
     * sends them more often.
     */
    private static final int CURRENT_TIMEOUTS = 2;

    private final ReplicaLog log;
    private final SpaceHost host;
    private final DiskSpace disk;
    private final PeerDirectory directory;
    private final PerMember<Capacity> reports = new PerMember<>(Capacity::new);
    private final Capacity own;
    /** This member, and if it leads, the voters whose state is not unknown. */
    private final List<Capacity> known = new ArrayList<>();
    /** How many connected followers may lack space without costing the majority. */
    private int spare;

    private long nowNs;
    private int voters;
    private int unknownVoter;
    private boolean isLeader;
    private boolean hasStreams;
    private boolean isTight;
    private long checkpointBytes;
    private long retainFreeBytes;

    MemberCapacity(final SpaceHost host, final ReplicaLog log, final TableLimits limits) {
        this.log = log;
        this.host = host;
        directory = host.directory();
        disk = host.diskSpace();
        own = new Capacity(host.memberId());
        own.state = Capacity.State.CURRENT;
        own.isLowOnMemory = !limits.allowsLargeRequests();
        own.tableBytes = limits.tableBytes();
    }

    void report(final AppendReply reply) {
        reply.diskNearlyFull(votes(own.member, reply) && isNearlyFull()).lowOnMemory(own.isLowOnMemory);
        if (own.diskBytes > 0) {
            reply.capacity(own.freeBytes, own.diskBytes, own.largestFileBytes, own.tableBytes, own.logBytes);
        }
    }

    boolean votes(final int member, final AppendReply reply) {
        return directory.members().isVoter(member) && !reply.isBlank();
    }

    void onReply(final int member, final AppendReply reply) {
        final Capacity report = reports.of(member);
        final boolean votes = votes(member, reply);
        report.belowFreeBytesAt = votes && reply.isDiskShort() ? reply.matchIndex() : Capacity.NO_REQUEST;
        report.overSizeLimitAt = votes && reply.isOverSizeLimit() ? reply.matchIndex() : Capacity.NO_REQUEST;
        report.isNearlyFull = votes && reply.isDiskNearlyFull();
        report.lacksSpace = !votes && (reply.lacksSpace() || reply.isDiskShort() || reply.isOverSizeLimit());
        report.isLowOnMemory = reply.isLowOnMemory();
        report.currentUntilNs = nowNs + CURRENT_TIMEOUTS * host.electionTimeoutNs();
        report.term = reply.hasCapacity() ? reply.term() : 0;
        if (reply.hasCapacity()) {
            report.matchIndex = Math.max(reply.matchIndex(), reply.conflictIndex());
            report.reportedFreeBytes = reply.freeBytes();
            report.diskBytes = reply.diskBytes();
            report.largestFileBytes = reply.fileBytes();
            report.tableBytes = reply.tableBytes();
            report.logBytes = reply.logBytes();
        }
    }

    /**
     * Whether entries may be sent to a member now. A full follower refuses them as fast as they come, so it gets them
     * slowly until it makes progress.
     */
    boolean maySendTo(final int member) {
        final Capacity report = reports.of(member);
        if (report.term == 0 || report.reportedFreeBytes > 0) {
            return true;
        }
        if (report.matchIndex == report.offeredAtIndex && nowNs - report.offeredNs < OFFER_PAUSE_NS) {
            return false;
        }
        report.offeredAtIndex = report.matchIndex;
        report.offeredNs = nowNs;
        return true;
    }

    /** Outdates a member's report. A lack of space is remembered until the member is back. */
    void onConnection(final int member, final boolean up) {
        final Capacity report = reports.of(member);
        report.currentUntilNs = Long.MIN_VALUE;
        report.forgetRequests();
        report.lacksSpace &= !up;
    }

    void onMembership() {
        reports.removeIf((id, report) -> !directory.members().contains(id));
    }

    /** To be called before an iteration's requests. {@code ledTerm} is 0 unless this member leads. */
    void update(final long ledTerm, final Streams streams, final long agreedRetainFreeBytes, final long now) {
        nowNs = now;
        isLeader = ledTerm > 0;
        own.diskBytes = disk.totalBytes();
        own.freeBytes = disk.isUsingReserve() ? 0 : usableBytes();
        own.logBytes = log.bytes();
        own.largestFileBytes = log.offsets().largestFile();
        own.matchIndex = log.lastIndex();
        if (own.diskBytes > 0) {
            log.limitFileBytes(own.fileBytes());
        }
        hasStreams = hasStreams || streams.count() > 0;
        for (int i = 0; !isLeader && i < reports.size(); i++) {
            reports.at(i).forgetRequests();
            reports.at(i).lacksSpace = false;
        }
        known.clear();
        known.add(own);
        spare = 0;
        unknownVoter = 0;
        checkpointBytes = streams.checkpointBytes();
        retainFreeBytes = agreedRetainFreeBytes;
        if (isLeader) {
            addFollowers(ledTerm);
        }
        isTight = leastRoom(DiskUse.MESSAGES, Long.MIN_VALUE) < 0;
        final Capacity limiting = limiting(null);
        streams.limitTable(
                limiting.tableBytes, limiting.member, limiting.member == own.member || limitsEveryMajority(limiting));
    }

    /**
     * This member's free space plus its unused preallocation. The free space alone falls one preallocation at a time,
     * and could pass the limits of several kinds of write at once. A disk without free space still counts as full.
     */
    private long usableBytes() {
        final long free = disk.freeBytes();
        return free + Math.min(free, disk.preallocatedBytes());
    }

    /** Whether a member's {@code table-bytes} would apply even if all voters were connected. */
    private boolean limitsEveryMajority(final Capacity member) {
        int atMost = 0;
        for (int i = 1; i < known.size(); i++) {
            atMost += known.get(i).tableBytes <= member.tableBytes ? 1 : 0;
        }
        return 2 * atMost >= voters;
    }

    private void addFollowers(final long term) {
        final Membership members = directory.members();
        voters = 1;
        int connected = 1;
        for (int slot = 0; slot < members.size(); slot++) {
            final int id = members.id(slot);
            if (id == own.member || !members.isVoter(id)) {
                continue;
            }
            voters++;
            unknownVoter = host.isConnected(id) && reports.of(id).term == term ? unknownVoter : id;
            connected += host.isConnected(id) ? 1 : 0;
        }
        spare = Math.max(0, connected - (voters / 2 + 1));
        // Without a majority, the members that were connected last still count, so that writes keep waiting for space.
        final boolean hasMajority = 2 * connected > voters;
        for (int slot = 0; slot < members.size(); slot++) {
            final int id = members.id(slot);
            if (id != own.member && members.isVoter(id)) {
                final Capacity report = reports.of(id);
                report.term = host.isConnected(id) || !hasMajority ? report.term : 0;
                addReport(report, term);
            }
        }
    }

    private void addReport(final Capacity report, final long term) {
        if (report.term != term) {
            report.state = Capacity.State.UNKNOWN;
            return;
        }
        final boolean isCurrent = host.isConnected(report.member) && nowNs <= report.currentUntilNs;
        report.state = isCurrent ? Capacity.State.CURRENT : Capacity.State.LAST_SEEN;
        report.freeBytes =
                report.reportedFreeBytes - (log.offsets().end() - log.offsets().near(report.matchIndex + 1));
        known.add(report);
    }

    /** Whether this process has seen a stream. A log of only plain entries has nothing to clean. */
    boolean hasStreams() {
        return hasStreams;
    }

    boolean lacksSpace(final int member) {
        return reports.of(member).lacksSpace;
    }

    /** Whether this member's disk is nearly full. */
    boolean isNearlyFull() {
        return disk.isUsingReserve() || disk.freeBytes() < nearlyFullBytes(disk.totalBytes());
    }

    private static long nearlyFullBytes(final long diskBytes) {
        return Math.min(NEARLY_FULL_BYTES, diskBytes / NEARLY_FULL_SHARE);
    }

    /**
     * How many of this member's files a voter must lose to meet {@code retain-free-bytes}, or to keep accepting appends if other files make
     * that value unreachable. The result is unlimited if the voter has not reported its disk.
     */
    long missingFiles(final int voter) {
        final Capacity member = voter == own.member ? own : reports.of(voter);
        if (member.state == Capacity.State.UNKNOWN) {
            return UNLIMITED;
        }
        final long wanted = member.freeBytes + log.bytes() >= retainFreeBytes
                ? retainFreeBytes
                : Math.max(nearlyFullBytes(member.diskBytes), neededBytes(member, DiskUse.DELIVERIES));
        return Math.ceilDiv(wanted - member.freeBytes, Math.max(1, own.largestFileBytes));
    }

    /** Whether this member's disk is too full for plain entries. */
    boolean isOwnDiskFull() {
        return room(own, DiskUse.DELIVERIES) < 0;
    }

    boolean isAnyNearlyFull() {
        for (int i = 0; i < reports.size(); i++) {
            if (reports.at(i).isNearlyFull) {
                return true;
            }
        }
        return isNearlyFull();
    }

    /** A voter that has asked for space although it had the newest {@code TRIM}; 0 if there is none. */
    int requester(final ToLongFunction<Capacity> askedAt, final boolean isOwnNeed) {
        for (int i = 0; i < reports.size(); i++) {
            if (askedAt.applyAsLong(reports.at(i)) >= log.trimming().trimIndex()) {
                return reports.id(i);
            }
        }
        return isOwnNeed && !log.trimming().isTrimPending() ? own.member : 0;
    }

    /** Whether any voter lacks the disk space for new messages. */
    boolean isTight() {
        return isTight;
    }

    long neededBytes(final Capacity member, final DiskUse use) {
        final long needed = member.neededBytes(use, checkpointBytes);
        // Retention must get the chance to free space first.
        final double share = retainFreeBytes / 2.0 / member.neededBytes(DiskUse.MESSAGES, checkpointBytes);
        return retainFreeBytes > 0 && share < 1 ? (long) (needed * share) : needed;
    }

    private long room(final Capacity member, final @Nullable DiskUse use) {
        return use == null
                ? member.tableBytes
                : !use.isLimited() ? UNLIMITED : member.freeBytes - neededBytes(member, use);
    }

    /** The bytes that this kind of write may still take; negative if such writes must stop. */
    long room(final DiskUse use) {
        return room(limiting(use), use);
    }

    /**
     * The member whose disk limits this kind of write. If {@code use} is null, the member whose {@code table-bytes}
     * limits the table.
     */
    Capacity limiting(final @Nullable DiskUse use) {
        Capacity limiting = own;
        for (int i = 1; i < known.size(); i++) {
            final long room = room(known.get(i), use);
            int atMost = 0;
            for (int k = 1; k < known.size(); k++) {
                atMost += room(known.get(k), use) <= room ? 1 : 0;
            }
            limiting = atMost > spare && room < room(limiting, use) ? known.get(i) : limiting;
        }
        return limiting;
    }

    /**
     * The smallest {@link #room} for a kind of write, among the voters that have at least {@code leastForCopies} for
     * the cleaner.
     */
    long leastRoom(final DiskUse use, final long leastForCopies) {
        long least = UNLIMITED;
        for (int i = 0; i < known.size(); i++) {
            if (room(known.get(i), DiskUse.COPIES) >= leastForCopies) {
                least = Math.min(least, room(known.get(i), use));
            }
        }
        return least;
    }

    /**
     * The smallest {@link #room} for new messages, among the voters whose report is current. Only this may justify a
     * deletion.
     */
    long leastCurrentRoom() {
        long least = UNLIMITED;
        for (int i = 0; i < known.size(); i++) {
            if (known.get(i).state == Capacity.State.CURRENT) {
                least = Math.min(least, room(known.get(i), DiskUse.MESSAGES));
            }
        }
        return least;
    }

    /**
     * What an operator must do first if no majority can store even a deletion; otherwise null. A full follower can
     * store one in its reserve, but not if it lacks entries, and the leader does not know how much of the reserve is
     * left. The advice therefore relies on a full follower only if it is up to date and all voters are connected.
     */
    @Nullable
    String repairAdvice() {
        final Membership members = directory.members();
        final int[] absent = members.voterIds()
                .filter(id -> id != own.member && !host.isConnected(id))
                .toArray();
        final int[] full = known.stream()
                .filter(each -> each != own && host.isConnected(each.member) && each.reportedFreeBytes == 0)
                .filter(each -> absent.length > 0 || each.matchIndex < log.lastIndex())
                .mapToInt(each -> each.member)
                .toArray();
        if (2 * (members.voters() - absent.length - full.length) > members.voters()) {
            return null;
        }
        return Stream.concat(
                                Arrays.stream(full).mapToObj(id -> "free some space on member " + id),
                                Arrays.stream(absent).mapToObj(id -> "bring member " + id + " back"))
                        .collect(Collectors.joining(", or "))
                + "; a deletion can't be committed before that";
    }

    /** The first entry that a follower with a full disk and at least this much log lacks; otherwise {@link Long#MAX_VALUE}. */
    long stuckIndex(final long leastLogBytes) {
        long index = Long.MAX_VALUE;
        for (int i = 1; i < known.size(); i++) {
            index = known.get(i).reportedFreeBytes == 0 && known.get(i).logBytes >= leastLogBytes
                    ? Math.min(index, known.get(i).matchIndex + 1)
                    : index;
        }
        return index;
    }

    /** A voter whose disk runs low; null if there is none. */
    @Nullable
    Capacity lowMember() {
        for (int i = 0; i < known.size(); i++) {
            final Capacity member = known.get(i);
            if (member.freeBytes < lowBytes(member)) {
                return member;
            }
        }
        return null;
    }

    private long lowBytes(final Capacity member) {
        return Math.max(
                Math.max(member.diskBytes / 4, retainFreeBytes),
                2 * member.neededBytes(DiskUse.MESSAGES, checkpointBytes));
    }

    /** A voter whose disk is low or nearly so, and has no space for optional copies; null if there is none. */
    @Nullable
    Capacity memberWithoutSpare() {
        for (int i = 0; i < known.size(); i++) {
            final Capacity member = known.get(i);
            if (member.freeBytes < lowBytes(member) + Math.min(MAX_SPARE_BYTES, member.diskBytes / 8)) {
                return member;
            }
        }
        return null;
    }

    /** A voter that can't store the copies of a whole file, so that cleaning may free no file; null if there is none. */
    @Nullable
    Capacity memberWithoutRoomForAFile() {
        return known.stream()
                .filter(each -> room(each, DiskUse.COPIES) < fileBytes())
                .findFirst()
                .orElse(null);
    }

    /** The voter with the smallest disk. */
    Capacity smallestDisk() {
        Capacity smallest = own;
        for (int i = 1; i < known.size(); i++) {
            smallest = known.get(i).diskBytes < smallest.diskBytes ? known.get(i) : smallest;
        }
        return smallest;
    }

    /** On a leader, a voter that is not connected, or has not reported its disk; otherwise 0. */
    int unknownVoter() {
        return unknownVoter;
    }

    /** The smallest file size among the voters. */
    long fileBytes() {
        long least = log.offsets().hasClosedFile() ? own.largestFileBytes : UNLIMITED;
        for (int i = 0; i < known.size(); i++) {
            least = Math.min(least, known.get(i).fileBytes());
        }
        return least;
    }

    /** Like {@link #fileBytes}, but a voter that has reported its disk to this member still counts while it is disconnected. */
    long lastKnownFileBytes() {
        long least = fileBytes();
        for (int i = 0; i < reports.size(); i++) {
            final Capacity report = reports.at(i);
            if (report.diskBytes > 0 && directory.members().isVoter(report.member)) {
                least = Math.min(least, report.fileBytes());
            }
        }
        return least;
    }

    /**
     * If this leader's disk is too full for plain entries, but a majority has ample room without it, the follower with the
     * most free space; otherwise 0.
     */
    int successorForAppends() {
        if (!isLeader || !isOwnDiskFull()) {
            return 0;
        }
        Capacity best = own;
        int able = 0;
        for (int i = 0; i < reports.size(); i++) {
            final Capacity report = reports.at(i);
            if (directory.members().isVoter(report.member) && hasAmpleRoom(report)) {
                able++;
                best = best == own || report.freeBytes > best.freeBytes ? report : best;
            }
        }
        return 2 * able > directory.members().voters() ? best.member : 0;
    }

    private boolean hasAmpleRoom(final Capacity follower) {
        return host.isConnected(follower.member)
                && nowNs <= follower.currentUntilNs
                && follower.state != Capacity.State.UNKNOWN
                && room(follower, DiskUse.MESSAGES) >= 0;
    }

    /** If only this leader's disk keeps the cleaner from copying, the follower with the most space for copies; otherwise 0. */
    int successorForCleaning() {
        Capacity best = own;
        int able = 0;
        for (int i = 1; i < known.size(); i++) {
            final long room = room(known.get(i), DiskUse.COPIES);
            able += room >= 0 ? 1 : 0;
            best = room > room(best, DiskUse.COPIES) ? known.get(i) : best;
        }
        return room(own, DiskUse.COPIES) < 0 && 2 * able > voters ? best.member : 0;
    }

    /** See {@code Consensus.largeBatchObstacle}. */
    @Nullable
    String largeBatchObstacle() {
        int small = own.isLowOnMemory ? own.member : 0;
        for (int i = 0; i < reports.size(); i++) {
            small = reports.at(i).isLowOnMemory ? reports.id(i) : small;
        }
        return small == 0
                ? null
                : "larger ones need more memory on member " + small + ": " + RequestLimits.LARGE_MEMORY;
    }
}
