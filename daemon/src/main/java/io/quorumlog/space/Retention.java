package io.quorumlog.space;

import io.quorumlog.codec.record.Level;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.codec.record.TrimEntry;
import io.quorumlog.log.DiskWait;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.log.Retained;
import io.quorumlog.metrics.TrimCause;
import io.quorumlog.raft.Raft;
import io.quorumlog.raft.RoleKind;
import io.quorumlog.stream.plain.CarriedEntries;
import io.quorumlog.stream.queue.PolicySweeper;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Decides, on a leader, which of the oldest entries to delete. The decision is an entry, so all members refuse the same
 * indexes. Each member deletes its own files ({@link TrimmedFiles}).
 *
 * <p>Deletion can't be undone, so it needs the consent of every member, connected or not: the most generous value of
 * each setting applies.
 */
final class Retention {
    /** Time between two checks. A disk that is low on space keeps filling meanwhile. */
    static final long EVERY_NS = TimeUnit.MILLISECONDS.toNanos(20);
    /** How long after its start a member waits for settings that it has never learned. */
    static final long UNKNOWN_MEMBER_WAIT_NS = TimeUnit.HOURS.toNanos(1);

    private static final long IDLE_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long CLEANUP_DELAY_NS = TimeUnit.SECONDS.toNanos(5);

    private static final long LONGEST_FILE_LIFE_MS = TimeUnit.DAYS.toMillis(1);

    private final SpaceHost host;
    private final ReplicaLog log;
    private final DiskWait disk;

    private final MemberCapacity capacity;
    private final CarriedEntries carried;
    private final SizeRetention sizes;
    private final TrimHistory history;
    private final Expiry expiry;
    private final LongSupplier heldForBackup;
    private final UnsafeBuffer payload = new UnsafeBuffer(new byte[TrimEntry.MAX_LENGTH]);
    private final long startedNs;

    private Retained limits = Retained.ALL;
    private boolean isWaiting;
    private boolean isHeldByRuns;
    private long commandedBefore;
    private long nextCheckNs;
    private long cleanedFirstIndex;
    private long unreadableBefore;
    private long cleanupNs;

    Retention(
            final SpaceHost host,
            final ReplicaLog log,
            final TrimHistory history,
            final MemberCapacity capacity,
            final CarriedEntries carried,
            final LongSupplier copiedBytes,
            final LongSupplier messageBytes,
            final LongSupplier heldForBackup,
            final long nowNs) {
        this.host = host;
        this.log = log;
        disk = new DiskWait(log.reader().reads());

        this.history = history;
        this.capacity = capacity;
        this.carried = carried;
        this.heldForBackup = heldForBackup;
        sizes = new SizeRetention(host, log, this, capacity, copiedBytes, messageBytes, nowNs);
        expiry = new Expiry(log, carried, nowNs);
        startedNs = nowNs;
        nextCheckNs = nowNs + EVERY_NS;
        updateLimits(nowNs);
    }

    SizeRetention sizes() {
        return sizes;
    }

    /** The limits to which all members have consented. */
    Retained limits() {
        return limits;
    }

    /** The member for whose settings retention waits; 0 if there is none. */
    int awaitedMember() {
        return isWaiting ? host.unknownMember() : 0;
    }

    /** Whether {@code retain-ms} ignores the wall clock, because that has jumped. */
    boolean isHeldByClock(final long nowNs) {
        return limits.ms() > 0 && expiry.isClockDistrusted(nowNs);
    }

    /** The trim index of the last TRIM or ERASE command that this member has accepted. */
    long commandedBefore() {
        return commandedBefore;
    }

    /**
     * Whether trimmed files must be deleted for the sake of erasing their content. That is so if a command or an age
     * limit has trimmed them, or if they hold plain entries.
     */
    boolean mustErase() {
        // Without a limit, every trim is a user's, including one that an earlier leader has accepted.
        // Released files may wait for a reader or a flush, but further copies would not delete them sooner.
        return !host.mostGenerous().isLimited()
                || erasesUnreleasedFiles()
                || log.trimming().hasUnreleasedTrimmedEntries();
    }

    private boolean erasesUnreleasedFiles() {
        return commandedBefore > log.releasedBefore()
                || (limits.ms() > 0 && log.mayHaveMessageFrom(log.releasedBefore()));
    }

    /**
     * Trims below an index without deleting plain entries, which must all be carried. Returns false if Raft accepts nothing now. It may
     * read the log.
     */
    boolean compact(final Raft raft, final long firstIndex) {
        // While there is nothing to keep, the plain trim point follows.
        return propose(raft, firstIndex, log.keepsPlainBelow(firstIndex)) != Raft.NOT_ACCEPTED;
    }

    /** Like {@link #compact}, for a command. */
    boolean compactOnRequest(final Raft raft, final long firstIndex) {
        final boolean isAccepted = compact(raft, firstIndex);
        commandedBefore = isAccepted ? firstIndex : commandedBefore;
        return isAccepted;
    }

    /** Whether a setting trims by size. Such a trim deletes all carried entries at once, so few may be carried. */
    boolean limitsCarrying() {
        return host.mostGenerous().bytes() > 0 || host.mostGenerous().freeBytes() > 0;
    }

    /** See {@link #limitsCarrying}. A small disk counts while it is away, because its return would otherwise stop retention. */
    long maxCarriedBytes() {
        return capacity.lastKnownFileBytes();
    }

    /** Whether the settings that trim by size wait for a TRIM command, because too much was carried before they were set. */
    boolean isHeldByRuns() {
        return isHeldByRuns;
    }

    /** Explains {@link #isHeldByRuns}, and how to end it. */
    String holdAdvice() {
        return "retention by size has stopped, because it would delete too many carried entries at once; delete the"
                + " oldest plain entries with TRIM. TRIM " + log.firstIndex() + " deletes all carried entries";
    }

    /** Whether this wall-clock time is trusted enough to expire streams. */
    boolean trustsClock(final long nowNs, final long wallMs) {
        return expiry.trusts(nowNs, wallMs);
    }

    /** When {@link #onIteration} is due at the latest, however long the heartbeat interval is. */
    long deadlineNs() {
        return expiry.isSearching() ? nextCheckNs : nextCheckNs + IDLE_NS;
    }

    /**
     * Lets a leader trim what need not be kept. The call is cheap if no check is due.
     *
     * @return whether a check was due
     */
    boolean onIteration(final Raft raft, final long nowNs, final long wallMs) {
        if (nowNs < nextCheckNs && !disk.isDue()) {
            return false;
        }
        nextCheckNs = nowNs + EVERY_NS;
        expiry.onTime(nowNs, wallMs);

        if (raft.role() != RoleKind.LEADER) {
            expiry.cancelSearch();
            isHeldByRuns = false;
        }
        updateLimits(nowNs);

        if (log.level() >= Level.RETENTION) {
            prepareFiles(wallMs);
        }
        disk.run(() -> trimIfDue(raft, nowNs));
        return true;
    }

    private void trimIfDue(final Raft raft, final long nowNs) {
        history.onIteration(raft.leaderId(), nowNs);
        if (log.level() >= Level.RETENTION && raft.role() == RoleKind.LEADER) {
            applyLimits(raft, nowNs);
            cleanUp(raft, nowNs);
        }
    }

    private void updateLimits(final long nowNs) {
        isWaiting = host.unknownMember() != 0
                && host.mostGenerous().isLimited()
                && nowNs - startedNs < UNKNOWN_MEMBER_WAIT_NS
                && !capacity.isAnyNearlyFull();
        limits = isWaiting ? Retained.ALL : host.mostGenerous();
    }

    /** Makes this member close its files early enough for the limits to delete them in time. */
    private void prepareFiles(final long wallMs) {
        final long ms = limits.ms();
        log.trimming().limitFileSpan(ms == 0 ? Long.MAX_VALUE : Math.min(ms, LONGEST_FILE_LIFE_MS) / 2, wallMs - ms);
        if (limits.isLimited()) {
            log.trimming().rollIfUnusable();
        }
    }

    private void applyLimits(final Raft raft, final long nowNs) {
        final boolean hasRuns = limits.isLimited() && carried.exist();
        if (hasRuns && !carried.isReady()) {
            return;
        }
        // Twice the limit, because another leader may have had larger files.
        isHeldByRuns = hasRuns && limitsCarrying() && carried.liveBytes() > 2 * maxCarriedBytes();
        if (!isHeldByRuns) {
            sizes.applyLimit(raft);
        }
        final long unexpired = expiry.poll(limits.ms(), raft.commitIndex(), nowNs);
        if (hasRuns ? unexpired > log.nextPlainTrimPoint() : isNew(raft, unexpired)) {
            trim(raft, unexpired, TrimCause.RETAIN_MS, host.memberThatSets(Retained::ms));
        }
        if (!isHeldByRuns) {
            sizes.serveRequests(raft, nowNs);
        }
    }

    /** Whether a trim to this index would delete anything. */
    boolean isNew(final Raft raft, final long first) {
        return Math.min(first, raft.commitIndex() + 1) > Math.max(log.firstIndex(), log.nextFirstIndex());
    }

    /**
     * Shortly after a trim, also trims the internal entries before the first client entry, because a file can be
     * deleted only when all its entries are trimmed. That deletes nothing that a client can read.
     */
    private void cleanUp(final Raft raft, final long nowNs) {
        final long first = log.nextFirstIndex();
        if (first != cleanedFirstIndex) {
            cleanedFirstIndex = first;
            unreadableBefore = first;
            cleanupNs = nowNs + CLEANUP_DELAY_NS;
        }
        if (nowNs < cleanupNs || first <= 1 || first != log.firstIndex()) {
            return;
        }
        // After compaction, the next backup needs the internal entries too.
        final long held = erasesUnreleasedFiles() || log.trimming().hasTrimmedEntries()
                ? BackupHold.NONE
                : Math.max(first, heldForBackup.getAsLong());
        final long next = Math.min(held, log.nextReadableIndex(unreadableBefore));
        if (next > unreadableBefore && next <= raft.commitIndex()) {
            // The search may have stopped early, so it continues at the next check. A trim into the middle of a
            // checkpoint would cause another checkpoint, again and again.
            unreadableBefore = next;
            return;
        }
        cleanupNs = nowNs + CLEANUP_DELAY_NS;
        // A TRIM entry can't trim itself. If it is the first entry, another one would change nothing.
        if (next > first
                && next <= raft.commitIndex() + 1
                && (log.trimming().trimIndex() > first || log.trimming().needsNewFile(next))) {
            compact(raft, next);
        }
    }

    /**
     * Appends the entry that trims all committed entries below an index, and deletes the plain ones.
     *
     * @param member the member whose setting or disk is the cause
     * @return its index, or {@link Raft#NOT_ACCEPTED}
     */
    long trim(final Raft raft, final long firstIndex, final TrimCause cause, final int member) {
        final long first = Math.min(firstIndex, raft.commitIndex() + 1);
        final long index = propose(raft, first, false);
        if (index != Raft.NOT_ACCEPTED) {
            history.onProposed(first, cause, member);
            commandedBefore = cause == TrimCause.COMMAND ? Math.max(first, commandedBefore) : commandedBefore;
        }
        return index;
    }

    private long propose(final Raft raft, final long firstIndex, final boolean keepsPlain) {
        return raft.proposeControl(RecordKind.TRIM, payload, 0, TrimEntry.encode(payload, firstIndex, keepsPlain));
    }

    PolicySweeper.AgeLimit ageLimit() {
        return expiry::cutoffMs;
    }
}
