package io.quorumlog.raft;

/**
 * A follower as its leader sees it. Probing (one message at a time, until the logs are known to agree somewhere) or
 * streaming (pipelined: {@code nextIndex} runs ahead of what is acknowledged). A new connection and a refusal return to
 * probing.
 *
 * <p>Invariants: {@code matchIndex < nextIndex <= lastIndex + 1}; matchIndex rises within a connection.
 */
final class Progress {
    private final InflightWindow window = new InflightWindow();
    private long matchIndex;
    private long nextIndex;
    private boolean connected;
    private boolean streaming;
    private boolean probeOut;
    private long probedIndex;
    private boolean blank;
    private long lastHeardNs;
    private long lastCountedNs;
    private long round;
    private long roundAnsweredNs = Raft.NEVER;
    private long commitTold;
    private long messagesSent;
    private long lastSentNs; // a message with entries
    private int catchUpMessages = RaftLimits.CATCH_UP_MESSAGES;
    private long lagAtHeartbeat = Long.MAX_VALUE;
    /** The leader's last index at {@link #sampledNs}. A new sample is taken when the follower has reached it. */
    private long sampledIndex;

    private long sampledNs;
    private long caughtUpAsOfNs = Raft.NEVER;

    Progress(final long nextIndex, final boolean connected, final boolean blank, final long nowNs) {
        this.nextIndex = nextIndex;
        this.connected = connected;
        this.blank = blank;
        lastHeardNs = nowNs;
        lastCountedNs = nowNs;
        sampledIndex = nextIndex - 1;
        sampledNs = nowNs;
    }

    /** Up to here the follower's log is known to be durable and equal to the leader's. */
    long matchIndex() {
        return matchIndex;
    }

    /** {@link #matchIndex()} as far as it counts for a commit: 0 while the follower is blank. */
    long countedIndex() {
        return blank ? 0 : matchIndex;
    }

    /**
     * Whether the follower was blank when it was last heard of. Its answers then count only for its own catching up.
     */
    boolean isBlank() {
        return blank;
    }

    /** The entry that is sent next. */
    long nextIndex() {
        return nextIndex;
    }

    boolean isConnected() {
        return connected;
    }

    boolean isStreaming() {
        return streaming;
    }

    /** When the follower was last heard of in this term. */
    long lastHeardNs() {
        return lastHeardNs;
    }

    /** When the follower was last heard of while it was not blank. Check-quorum goes by this. */
    long lastCountedNs() {
        return lastCountedNs;
    }

    /** The newest round that the follower has answered while it was not blank. */
    long round() {
        return round;
    }

    /** When {@link #round()} last rose. */
    long roundAnsweredNs() {
        return roundAnsweredNs;
    }

    /** The commit index that the follower was told last. */
    long commitTold() {
        return commitTold;
    }

    /** How many messages the follower has been sent. */
    long messagesSent() {
        return messagesSent;
    }

    /** Whether a message with entries may be sent now. */
    boolean maySend() {
        return connected && (streaming ? !window.isFull() : !probeOut);
    }

    /**
     * Whether a message that {@link #maySend} allows may carry committed entries while new ones are being appended.
     * Only as many such messages are in flight as bring the follower nearer. From time to time there is one more, so
     * that the follower goes on catching up over a long link too.
     */
    boolean mayCatchUp(final long nowNs) {
        return !streaming || window.count() < catchUpMessages || nowNs - lastSentNs >= RaftLimits.CATCH_UP_PACE_NS;
    }

    /**
     * Finds out anew what the follower holds, beginning where it was. The new connection may lead to a process that
     * holds less than the one before it (page-cache mode and a power failure).
     */
    void onConnected(final boolean isBlank) {
        connected = true;
        blank = isBlank;
        probe(matchIndex > 0 ? matchIndex + 1 : nextIndex);
        matchIndex = 0;
        caughtUpAsOfNs = Raft.NEVER;
        catchUpMessages = RaftLimits.CATCH_UP_MESSAGES;
        lagAtHeartbeat = Long.MAX_VALUE;
    }

    void onDisconnected() {
        connected = false;
    }

    void onHeard(final long nowNs, final long answeredRound, final boolean isBlank) {
        lastHeardNs = nowNs;
        blank = isBlank;
        if (!isBlank) {
            lastCountedNs = nowNs;
            roundAnsweredNs = answeredRound > round ? nowNs : roundAnsweredNs;
            round = Math.max(round, answeredRound);
        }
    }

    /** The follower is alive, but has sent no answer. */
    void onAlive(final long nowNs) {
        lastHeardNs = nowNs;
        if (!blank) {
            lastCountedNs = nowNs;
        }
    }

    void onMatch(final long index) {
        if (index > matchIndex) {
            matchIndex = index;
            window.acknowledge(index);
        }
        if (!streaming && matchIndex >= nextIndex - 1) {
            streaming = true;
            window.clear();
            nextIndex = Math.max(nextIndex, probedIndex + 1);
        }
        nextIndex = Math.max(nextIndex, matchIndex + 1);
    }

    /**
     * Whether a refusal of the message behind {@code prevIndex} answers what was sent last, and not an outdated
     * message.
     */
    boolean isCurrentRefusal(final long prevIndex) {
        return prevIndex > matchIndex && prevIndex < nextIndex && (streaming || prevIndex == nextIndex - 1);
    }

    /** Goes back to probing, from the entry at {@code fromIndex} on. */
    void probe(final long fromIndex) {
        streaming = false;
        probeOut = false;
        nextIndex = Math.max(fromIndex, matchIndex + 1);
        probedIndex = nextIndex - 1;
        window.clear();
    }

    /**
     * A message with entries up to {@code lastIndex} was sent. It carries none if {@code lastIndex} is below
     * {@link #nextIndex()}.
     */
    void onSent(final long lastIndex, final long leaderCommit, final long nowNs) {
        commitTold = leaderCommit;
        messagesSent++;
        if (!streaming) {
            probeOut = true;
            probedIndex = Math.max(probedIndex, lastIndex);
        } else if (lastIndex >= nextIndex) {
            window.add(lastIndex);
            nextIndex = lastIndex + 1;
            lastSentNs = nowNs;
        }
    }

    /**
     * Lets an unanswered probe be repeated, and adapts the catch-up to whether the follower has come nearer since the
     * last heartbeat.
     *
     * @param lastIndex the leader's last
     */
    void onHeartbeat(final long lastIndex) {
        probeOut = false;
        final long lag = lastIndex - matchIndex;
        catchUpMessages = lag > lagAtHeartbeat
                ? Math.min(2 * catchUpMessages, RaftLimits.WINDOW_MESSAGES)
                : Math.max(catchUpMessages / 2, RaftLimits.CATCH_UP_MESSAGES);
        lagAtHeartbeat = lag;
    }

    /** Measures how far behind the follower is. Under load it never has the newest entries (thesis 4.2.1). */
    void sampleLag(final long lastIndex, final long nowNs) {
        if (matchIndex >= sampledIndex) {
            caughtUpAsOfNs = sampledNs;
            sampledIndex = lastIndex;
            sampledNs = nowNs;
        }
    }

    /** Whether the follower counts, has answered since the given time, and holds what the leader had then. */
    boolean isUpToDate(final long commitIndex, final long sinceNs) {
        return connected
                && !blank
                && lastHeardNs >= sinceNs
                && (matchIndex >= commitIndex || caughtUpAsOfNs >= sinceNs);
    }
}
