package io.quorumlog.replica;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.quorumlog.codec.peer.AppendReply;
import io.quorumlog.codec.record.Level;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.raft.Raft;
import io.quorumlog.raft.RoleKind;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Decides, on a leader, which of the oldest entries may go: whole files of them, by the settings {@code retain-…}. What
 * it decides is an entry, so that all members refuse the same indexes. Each member deletes its files by itself
 * ({@link TrimmedFiles}).
 *
 * <p>Where members have different settings, the most generous one counts among those that are connected. Otherwise a
 * member that was forgotten at <em>a day</em> would delete everybody's month once it leads.
 *
 * <p>Age goes by the clock, and clocks leap. So by age at most one file a minute goes, and none while the wall clock and
 * the monotonic one disagree on how much time has passed.
 */
final class Retention {
    /** Time between two looks. A short disk goes on filling meanwhile. */
    static final long EVERY_NS = TimeUnit.MILLISECONDS.toNanos(20);
    /** Time between two files that go by age. */
    private static final long AGE_PACE_NS = TimeUnit.MINUTES.toNanos(1);
    /** The clocks may be this far apart. */
    private static final long MOST_DRIFT_MS = TimeUnit.MINUTES.toMillis(1);
    /** The clocks must agree for so long after a leap. */
    private static final long CALM_NS = TimeUnit.HOURS.toNanos(1);

    private static final long NEVER = Long.MIN_VALUE;

    private final ReplicaConfig config;
    private final ReplicaLog log;
    private final ShortDisks shortDisks;
    private final boolean[] connected;
    private final long[] retainBytes;
    private final long[] retainMs;
    private final UnsafeBuffer payload = new UnsafeBuffer(new byte[Long.BYTES]);

    private long nextLookNs;
    private long agedAtNs = NEVER;
    private long clockOffsetMs = NEVER;
    private long leaptAtNs = NEVER;

    Retention(final ReplicaConfig config, final ReplicaLog log, final Surroundings surroundings, final long nowNs) {
        this.config = config;
        this.log = log;
        shortDisks = new ShortDisks(config, log, surroundings, nowNs);
        connected = new boolean[config.members().size()];
        retainBytes = new long[connected.length];
        retainMs = new long[connected.length];
        nextLookNs = nowNs + EVERY_NS;
    }

    void onGreeting(final int member, final MemberSettings settings) {
        retainBytes[config.slotOf(member)] = settings.retainBytes();
        retainMs[config.slotOf(member)] = settings.retainMs();
    }

    void onConnection(final int member, final boolean up) {
        connected[config.slotOf(member)] = up;
        shortDisks.onWord(member, false, 0);
    }

    void onReply(final int member, final AppendReply reply) {
        shortDisks.onWord(member, reply.isDiskShort(), reply.matchIndex());
    }

    /** Lets a leader trim what need not be kept. Costs next to nothing where nothing is due. */
    void onTurn(final Raft raft, final long nowNs, final long wallMs) {
        if (nowNs < nextLookNs) {
            return;
        }
        nextLookNs = nowNs + EVERY_NS;
        watchClock(nowNs, wallMs);
        if (raft.role() != RoleKind.LEADER || log.level() < Level.RETENTION) {
            return;
        }
        long first = log.firstIndex();
        final long bytes = mostGenerous(config.retention().bytes(), retainBytes);
        if (bytes > 0) {
            first = Math.max(first, log.beginWithin(bytes));
        }
        final long ms = mostGenerous(config.retention().ms(), retainMs);
        if (ms > 0 && !isClockInDoubt(nowNs) && (agedAtNs == NEVER || nowNs - agedAtNs >= AGE_PACE_NS)) {
            final long begin = log.beginOfNextFile(wallMs - ms);
            if (begin > first) {
                first = begin;
                agedAtNs = nowNs;
            }
        }
        if (shortDisks.isStepDue()) {
            first = Math.max(first, shortDisks.step(nowNs));
        }
        final long trimmed = Math.min(first, raft.commitIndex() + 1);
        if (trimmed > Math.max(log.firstIndex(), log.nextFirstIndex())) {
            trim(raft, trimmed);
        }
    }

    /**
     * Appends the entry that lets all below an index go.
     *
     * @return its index, or {@link Raft#NOT_ACCEPTED}
     */
    long trim(final Raft raft, final long firstIndex) {
        payload.putLong(0, firstIndex, LITTLE_ENDIAN);
        return raft.proposeOwn(RecordKind.TRIM, payload, 0, Long.BYTES);
    }

    /** Whether files don't go by age, because the wall clock has leapt. */
    boolean isClockInDoubt(final long nowNs) {
        return leaptAtNs != NEVER && nowNs - leaptAtNs < CALM_NS;
    }

    /** Whether a leader would let files go by age, but for its clock. */
    boolean isHeldByClock(final long nowNs) {
        return isClockInDoubt(nowNs) && mostGenerous(config.retention().ms(), retainMs) > 0;
    }

    private void watchClock(final long nowNs, final long wallMs) {
        final long offsetMs = wallMs - TimeUnit.NANOSECONDS.toMillis(nowNs);
        if (clockOffsetMs != NEVER && Math.abs(offsetMs - clockOffsetMs) > MOST_DRIFT_MS) {
            leaptAtNs = nowNs;
        }
        if (clockOffsetMs == NEVER || leaptAtNs == nowNs) {
            clockOffsetMs = offsetMs;
        }
    }

    /** 0 keeps all, so it is the most generous. */
    private long mostGenerous(final long own, final long[] others) {
        long most = own;
        for (int slot = 0; slot < connected.length; slot++) {
            if (connected[slot]) {
                most = most == 0 || others[slot] == 0 ? 0 : Math.max(most, others[slot]);
            }
        }
        return most;
    }
}
