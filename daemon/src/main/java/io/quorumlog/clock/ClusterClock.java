package io.quorumlog.clock;

import io.quorumlog.codec.peer.ClockReading;
import io.quorumlog.membership.PeerTransport;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import org.agrona.MutableDirectBuffer;

/**
 * The time by which this member stamps entries: its own wall clock, unless two others agree with each other and not
 * with it. A clock is kept as its distance from this member's monotonic clock, so that it is known at any moment.
 *
 * <p>An election can't wait for clocks. So members ask each other when a connection is up, and then once a minute, in
 * turns that are taken anyway. The answer comes before any vote that is asked for later on the same connection.
 *
 * <p>A <em>leap</em> of the own wall clock against the monotonic one does not count until the others have been asked
 * again. Until they have answered, for at most {@link #ANSWER_NS}, time goes on as before the leap. What others said
 * before is forgotten then: after a machine was suspended, it is the monotonic clock that is behind.
 *
 * <p>What a comparison has shown holds until another one can be made: a member that restarts does not make a wrong
 * clock right. Allocates nothing after its construction. One thread.
 */
public final class ClusterClock {
    /** A wall clock that moves this much against the monotonic one between two turns has leapt. */
    static final long LEAP_MS = 1_000;
    /** An answer that took longer is not used: it may be wrong by as much. */
    static final long ANSWER_NS = TimeUnit.SECONDS.toNanos(5);

    /** Keep-alives have turns follow each other faster where anybody is connected, unless the process does not run. */
    private static final long STANDSTILL_NS = TimeUnit.SECONDS.toNanos(1);

    static final long RENEWAL_NS = TimeUnit.MINUTES.toNanos(1);
    private static final long NANOS_PER_MS = 1_000_000;
    /** Others that must agree to be right against this member. */
    private static final int ENOUGH = 2;

    private final int memberId;
    private Peer[] peers;
    private final PeerTransport transport;
    private final ClockReading message = new ClockReading();
    private ClockComparison comparison;
    private IntPredicate isVoter = id -> true;

    private boolean hasBegun;
    private long nowNs;
    private long renewedNs;
    /** The own wall clock's distance from the monotonic one. */
    private long ownOffsetMs;
    /** The same of the time that stamps entries. */
    private long countedOffsetMs;
    /** Whether the own clock waits for answers before it counts. */
    private boolean isPending;

    private long pendingSinceNs;
    /** Until the own clock has been compared for the first time, or could not be. */
    private boolean isStarting = true;

    private boolean isContradicted;
    private boolean isConfirmed;
    private int unconfirmedLeaps;
    private long unconfirmedLeapMs;

    /** Another member's clock, as far as it is known. */
    private static final class Peer {
        final int id;
        boolean isConnected;
        boolean isToBeAsked;
        /** Whether to say, with the next question, that the own clock has leapt. */
        boolean isToHearOfLeap;

        long askedNs;
        boolean isAnswerDue;
        boolean isKnown;
        long offsetMs;

        Peer(final int id) {
            this.id = id;
        }
    }

    /** @param peerIds the other members */
    public ClusterClock(final int memberId, final int[] peerIds, final PeerTransport transport) {
        this.memberId = memberId;
        this.transport = transport;
        peers = Arrays.stream(peerIds).mapToObj(Peer::new).toArray(Peer[]::new);
        comparison = new ClockComparison(peers.length);
    }

    /** Only voters can overrule this member's clock, because the time decides what expires. */
    public void setVoters(final IntPredicate voters) {
        isVoter = voters;
    }

    /** Follows a membership change. What is known about the members that stay is kept. */
    public void setPeers(final int[] peerIds) {
        final Peer[] old = peers;
        peers = Arrays.stream(peerIds)
                .mapToObj(id -> Arrays.stream(old)
                        .filter(peer -> peer.id == id)
                        .findFirst()
                        .orElseGet(() -> new Peer(id)))
                .toArray(Peer[]::new);
        comparison = new ClockComparison(peers.length);
        if (isPending && !canCompare()) {
            settle(true);
        } else if (old.length < ENOUGH && canCompare()) {
            // Nobody was asked while there were too few to compare with.
            Arrays.stream(peers).forEach(peer -> peer.isToBeAsked = true);
            waitForAnswers();
        }
    }

    // Time.

    /**
     * Moves the clocks, once a turn, before the replica's.
     *
     * @param now monotonic nanoseconds
     * @param wallMs this machine's wall clock, milliseconds since 1970
     */
    public void time(final long now, final long wallMs) {
        final long offsetMs = wallMs - now / NANOS_PER_MS;
        if (isPending && now - nowNs >= STANDSTILL_NS && isAnyConnected()) {
            // This process stood still, and has not read yet what others have answered meanwhile.
            pendingSinceNs += now - nowNs;
        }
        nowNs = now;
        if (!hasBegun) {
            hasBegun = true;
            ownOffsetMs = offsetMs;
            countedOffsetMs = offsetMs;
            renewedNs = now;
            waitForAnswers();
        } else if (Math.abs(offsetMs - ownOffsetMs) >= LEAP_MS) {
            ownOffsetMs = offsetMs;
            onLeap();
        }
        ownOffsetMs = offsetMs;
        if (!isPending && !isContradicted) {
            countedOffsetMs = offsetMs;
        }
    }

    /** Milliseconds since 1970, for the timestamps of entries. */
    public long stampMs() {
        return nowNs / NANOS_PER_MS + countedOffsetMs;
    }

    private void waitForAnswers() {
        isPending = true;
        pendingSinceNs = nowNs;
        if (!canCompare()) {
            settle(true);
        }
    }

    private void onLeap() {
        if (isStarting) {
            countedOffsetMs = Math.min(countedOffsetMs, ownOffsetMs);
        }
        for (final Peer peer : peers) {
            peer.isKnown = false;
            peer.isToBeAsked = true;
            peer.isToHearOfLeap = true;
        }
        waitForAnswers();
    }

    // Questions and answers.

    /** A connection to another member stands, or is gone. */
    public void onConnection(final int member, final boolean up) {
        final Peer peer = peer(member);
        peer.isConnected = up;
        peer.isKnown = false;
        peer.isAnswerDue = false;
        if (up && canCompare()) {
            ask(peer);
        }
    }

    /** Asks whom it is time to ask. Called once a turn. */
    public void fireTimers() {
        if (!canCompare()) {
            return;
        }
        if (isPending && nowNs - pendingSinceNs >= ANSWER_NS) {
            settle(true);
        }
        final boolean isRenewal = nowNs - renewedNs >= RENEWAL_NS;
        if (isRenewal) {
            renewedNs = nowNs;
        }
        for (final Peer peer : peers) {
            if (peer.isConnected && (isRenewal || peer.isToBeAsked)) {
                ask(peer);
            }
        }
    }

    /** Where there is no room for the question, the next turn tries again. */
    private void ask(final Peer peer) {
        peer.isToBeAsked = true;
        final MutableDirectBuffer buffer = transport.claim(peer.id, ClockReading.LENGTH);
        if (buffer != null) {
            message.wrapAndAsk(buffer, transport.claimedOffset(), memberId, nowNs)
                    .leapt(peer.isToHearOfLeap);
            transport.commit(ClockReading.LENGTH);
            peer.isToBeAsked = false;
            peer.isToHearOfLeap = false;
            peer.askedNs = nowNs;
            peer.isAnswerDue = true;
        }
    }

    /** Another member asks for this one's clock, or tells its own: then {@link #stampMs} may change. */
    public void onReading(final int from, final ClockReading reading) {
        final Peer peer = peer(from);
        if (reading.isAnswer()) {
            if (peer.isAnswerDue && reading.askedNs() == peer.askedNs) {
                onAnswer(peer, reading.wallMs());
            }
            return;
        }
        if (reading.hasLeapt()) {
            peer.isKnown = false;
            peer.isToBeAsked = true;
        }
        final long askedNs = reading.askedNs();
        final MutableDirectBuffer buffer = transport.claim(from, ClockReading.LENGTH);
        if (buffer != null) {
            // The clock as it is, wrong or not: the others are to judge it.
            message.wrapAndAnswer(
                    buffer, transport.claimedOffset(), memberId, askedNs, nowNs / NANOS_PER_MS + ownOffsetMs);
            transport.commit(ClockReading.LENGTH);
        }
    }

    private void onAnswer(final Peer peer, final long wallMs) {
        peer.isAnswerDue = false;
        if (nowNs - peer.askedNs >= ANSWER_NS) {
            peer.isToBeAsked = true;
            return;
        }
        peer.isKnown = true;
        peer.offsetMs = wallMs - nowNs / NANOS_PER_MS;
        if (!isPending || areAllAnswered()) {
            settle(false);
        }
        if (isPending && isStarting && isVoter.test(peer.id) && !agreesWithStamps(peer)) {
            // One of the two is wrong, and nobody knows yet which. A stamp that is too early does no harm.
            countedOffsetMs = Math.min(countedOffsetMs, peer.offsetMs);
        }
    }

    private boolean isAnyConnected() {
        for (final Peer peer : peers) {
            if (peer.isConnected) {
                return true;
            }
        }
        return false;
    }

    private boolean areAllAnswered() {
        int known = 0;
        for (final Peer peer : peers) {
            if (peer.isConnected && !peer.isKnown) {
                return false;
            }
            known += peer.isKnown ? 1 : 0;
        }
        return known >= ENOUGH;
    }

    // The decision.

    /** @param isLate whether nobody is waited for any more */
    private void settle(final boolean isLate) {
        comparison.clear();
        for (final Peer peer : peers) {
            if (peer.isKnown && isVoter.test(peer.id)) {
                comparison.add(peer.offsetMs);
            }
        }
        comparison.judge(ownOffsetMs, toleranceMs());
        if (comparison.isContradicted()) {
            decide(true, comparison.theirsMs());
        } else if (comparison.agreeing() > 0 && (comparison.count() >= ENOUGH || isLate)) {
            // Where only one member answers and agrees, nothing speaks against the two.
            isConfirmed = true;
            decide(false, ownOffsetMs);
        } else if (isLate || !isPending) {
            settleUndecided();
        }
    }

    /** Who was wrong must come nearer than others: clocks about a minute apart are not to be judged by turns. */
    private long toleranceMs() {
        return ClockComparison.TOLERANCE_MS / (isContradicted ? 2 : 1);
    }

    private void decide(final boolean isWrong, final long offsetMs) {
        isPending = false;
        isStarting = false;
        isContradicted = isWrong;
        countedOffsetMs = offsetMs;
    }

    /** Too few are there to compare with, or they all differ. Then the own clock counts, if nothing speaks against it. */
    private void settleUndecided() {
        if (ClockComparison.agree(ownOffsetMs, countedOffsetMs, toleranceMs())) {
            decide(false, ownOffsetMs);
        } else if (isContradicted || !isStarting && comparison.count() >= ENOUGH && isTimeSoFarConfirmed()) {
            decide(true, countedOffsetMs);
        } else {
            isConfirmed = false;
            if (!isStarting) {
                unconfirmedLeaps++;
                unconfirmedLeapMs = ownOffsetMs - countedOffsetMs;
            }
            decide(false, ownOffsetMs);
        }
    }

    private boolean isTimeSoFarConfirmed() {
        for (final Peer peer : peers) {
            if (isVoter.test(peer.id) && agreesWithStamps(peer)) {
                return true;
            }
        }
        return false;
    }

    private boolean agreesWithStamps(final Peer peer) {
        return peer.isKnown && ClockComparison.agree(peer.offsetMs, countedOffsetMs, ClockComparison.TOLERANCE_MS);
    }

    // What has been found.

    /** Whether answers are awaited before the own clock counts. */
    public boolean isPending() {
        return isPending;
    }

    /** Whether others agree with each other and not with the own clock, so that entries are stamped by theirs. */
    public boolean isContradicted() {
        return isContradicted;
    }

    /** Whether the own clock counts though nobody could tell that it is right. */
    public boolean isUnconfirmed() {
        return !isPending && !isConfirmed && !isContradicted;
    }

    /** Whether the clocks of two other voters agree with the time that stamps entries. */
    boolean isConfirmedByTwo() {
        int agreeing = 0;
        for (final Peer peer : peers) {
            agreeing += agreesWithStamps(peer) && isVoter.test(peer.id) ? 1 : 0;
        }
        return agreeing >= ENOUGH;
    }

    /** Whether a majority of the voters' clocks agree with the time that stamps entries. A cluster of one or two can't compare them. */
    boolean hasMajority() {
        int lead = isContradicted ? -1 : 1;
        for (final Peer peer : peers) {
            if (isVoter.test(peer.id)) {
                lead += agreesWithStamps(peer) ? 1 : -1;
            }
        }
        return !canCompare() || (!isPending && lead > 0);
    }

    /** How often the own clock has leapt by more than a minute and counted, as too few could be asked. */
    int unconfirmedLeaps() {
        return unconfirmedLeaps;
    }

    /** The last such leap. */
    long unconfirmedLeapMs() {
        return unconfirmedLeapMs;
    }

    /** Whether a member's clock is known, and agrees with the time that stamps entries. */
    public boolean isRight(final int member) {
        return Arrays.stream(peers).anyMatch(peer -> peer.id == member && agreesWithStamps(peer));
    }

    /** Whether there are members enough to compare with, be they there or not. */
    boolean canCompare() {
        return peers.length >= ENOUGH;
    }

    /** This machine's wall clock, milliseconds since 1970. */
    long ownMs() {
        return nowNs / NANOS_PER_MS + ownOffsetMs;
    }

    /** The other members. */
    int[] peerIds() {
        return Arrays.stream(peers).mapToInt(peer -> peer.id).toArray();
    }

    boolean isKnown(final int member) {
        return peer(member).isKnown;
    }

    /** What a member's clock shows now, by what it told last. */
    long clockMs(final int member) {
        return nowNs / NANOS_PER_MS + peer(member).offsetMs;
    }

    private Peer peer(final int member) {
        for (final Peer peer : peers) {
            if (peer.id == member) {
                return peer;
            }
        }
        throw new IllegalArgumentException("member " + member + " is not a peer");
    }
}
