package io.quorumlog.raft;

/**
 * Numbers a leader's rounds of messages (thesis 6.4). Followers echo the number. Once a majority has echoed a round
 * that started after a read arrived, the leader knows that it was still leader at that time.
 */
final class ReadIndex {
    private long round;
    private boolean isRequested;
    /** The latest round that a read, a blank follower or an aborted transfer waits for. */
    private long awaitedRound;

    /** Requests a new round, and returns its number. */
    long request() {
        isRequested = true;
        awaitedRound = round + 1;
        return awaitedRound;
    }

    boolean isRequested() {
        return isRequested;
    }

    void startRound() {
        round++;
        isRequested = false;
    }

    long round() {
        return round;
    }

    long awaitedRound() {
        return awaitedRound;
    }
}
