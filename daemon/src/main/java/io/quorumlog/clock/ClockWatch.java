package io.quorumlog.clock;

import io.quorumlog.replica.ReplicaPort;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;

/**
 * Says what is wrong with this member's clock and with the log's timestamps, and has a leader with a wrong clock hand
 * over: once, as it may be the only one that can lead. Allocates only where there is something to say.
 */
public final class ClockWatch {
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(1);

    private final ClusterClock clock;
    private final ReplicaPort replica;
    private final ClockNews news;

    private boolean wasContradicted;
    private boolean hasHandedOver;
    private long triedNs;
    private boolean hasSaidUnconfirmed;
    private int saidLeaps;
    private boolean isLogAhead;
    private boolean hasMajority = true;

    public ClockWatch(final ClusterClock clock, final ReplicaPort replica, final ClockNews news) {
        this.clock = clock;
        this.replica = replica;
        this.news = news;
    }

    /** Looks once a turn, between the replica's timers and what it sends. */
    public void onIteration(final long nowNs) {
        if (clock.hasMajority() != hasMajority) {
            hasMajority = !hasMajority;
            replica.onClockMajority(hasMajority);
        }
        if (clock.isPending()) {
            return;
        }
        if (clock.isConfirmedByTwo()) {
            replica.onClockConfirmed(clock.stampMs());
        }
        if (clock.isContradicted() != wasContradicted) {
            onVerdict();
            triedNs = nowNs - RETRY_NS;
        }
        if (wasContradicted && !hasHandedOver && replica.isLeader() && nowNs - triedNs >= RETRY_NS) {
            triedNs = nowNs;
            hasHandedOver = replica.handOver(clock::isRight);
        }
        lookForUnconfirmed();
        lookAtLog();
    }

    private void onVerdict() {
        wasContradicted = clock.isContradicted();
        hasHandedOver = false;
        if (wasContradicted) {
            news.onTrouble("clock=wrong " + clocks() + " reason=\"other members' clocks disagree: as leader, this"
                    + " member uses their time for timestamps and transfers leadership once; correct this machine's"
                    + " clock\"");
        } else {
            news.onRelief("clock=right " + clocks());
        }
    }

    /** A cluster of one or two can never compare, and says only what happens to its clock. */
    private void lookForUnconfirmed() {
        if (clock.unconfirmedLeaps() != saidLeaps) {
            saidLeaps = clock.unconfirmedLeaps();
            hasSaidUnconfirmed = true;
            news.onTrouble("clock=unconfirmed " + clocks() + " reason=\"the clock jumped by "
                    + clock.unconfirmedLeapMs() / 1_000
                    + " s, and fewer than two other members' clocks are available to compare: timestamps use it\"");
        } else if (!clock.isUnconfirmed()) {
            hasSaidUnconfirmed = false;
        } else if (!hasSaidUnconfirmed && clock.canCompare() && replica.isLeader()) {
            hasSaidUnconfirmed = true;
            news.onTrouble("clock=unconfirmed " + clocks() + " reason=\"the leader's clock cannot be checked against"
                    + " two other members' clocks: timestamps use it\"");
        }
    }

    private void lookAtLog() {
        final long lastMs = replica.lastTimestampMs();
        final boolean isAhead = lastMs > clock.stampMs() + ClockComparison.TOLERANCE_MS;
        if (isAhead != isLogAhead) {
            isLogAhead = isAhead;
            if (isAhead) {
                news.onTrouble("log=ahead last-timestamp=" + text(lastMs) + " time=" + text(clock.stampMs())
                        + " reason=\"a leader's clock was wrong, or this machine's is: until that time, all entries"
                        + " get that timestamp\"");
            }
        }
    }

    private String clocks() {
        final StringJoiner others = new StringJoiner(" ", " others=\"", "\"");
        for (final int member : clock.peerIds()) {
            others.add(member + "=" + (clock.isKnown(member) ? text(clock.clockMs(member)) : "unknown"));
        }
        return "shows=" + text(clock.ownMs()) + others;
    }

    private static String text(final long ms) {
        return Instant.ofEpochMilli(ms).truncatedTo(ChronoUnit.SECONDS).toString();
    }
}
