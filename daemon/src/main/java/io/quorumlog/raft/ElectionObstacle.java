package io.quorumlog.raft;

import java.util.Arrays;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.NullMarked;

/**
 * Explains to operators how blank members prevent an election. Without that, a majority that is connected but has no
 * leader looks like a fault. Nothing in the protocol depends on it, and it allocates only while there is no leader.
 */
@NullMarked
final class ElectionObstacle {
    /** The election timeouts in which an ordinary election ends. */
    private static final int ELECTION_TIMEOUTS = 3;

    private final Raft raft;
    /** By slot, when a member last said whether it is blank, in a handshake or a vote reply. */
    private final long[] reportedNs = new long[MemberSlots.CAPACITY];

    private long connectionChangedNs;

    ElectionObstacle(final Raft raft) {
        this.raft = raft;
    }

    void onConnection(final int slot) {
        connectionChangedNs = raft.nowNs();
        onReport(slot);
    }

    void onReport(final int slot) {
        reportedNs[slot] = raft.nowNs();
    }

    /** Returns a clause for errors, {@code STATUS} and the node's log; empty if no blank member is in the way. */
    String describe() {
        if (raft.lastLeaderContactNs() != Raft.NEVER && isRecent(raft.lastLeaderContactNs())) {
            return "";
        }
        final List<String> missing = voters(slot -> !isPresent(slot));
        final List<String> blank = voters(slot -> isPresent(slot) && isBlank(slot));
        final int voters = raft.members().voterSlots().length;
        if (blank.isEmpty() || voters - missing.size() - blank.size() >= Quorum.majority(voters)) {
            return "";
        }
        if (missing.isEmpty()) {
            return isRecent(connectionChangedNs)
                    ? ""
                    : subject(blank) + " blank, and too few members can vote; see the nodes' logs";
        }
        if (raft.blankState().awaitsBootstrap()) {
            return "this node has no data, and a new cluster starts only when all its members are connected, but "
                    + subject(missing) + " not";
        }
        return subject(blank) + " blank, so no leader can be elected while " + subject(missing) + " not connected";
    }

    private boolean isRecent(final long timeNs) {
        return raft.nowNs() - timeNs < ELECTION_TIMEOUTS * raft.config().electionTimeoutNs();
    }

    private boolean isPresent(final int slot) {
        return slot == raft.selfSlot() || raft.connections().isUp(slot);
    }

    /** Followers exchange no messages while they have a leader, which may have readmitted a member since its report. */
    private boolean isBlank(final int slot) {
        return slot == raft.selfSlot()
                ? raft.isBlank()
                : raft.blankState().isOtherBlank(slot) && reportedNs[slot] > raft.lastLeaderContactNs();
    }

    private List<String> voters(final IntPredicate isWanted) {
        return Arrays.stream(raft.members().voterSlots())
                .filter(isWanted)
                .mapToObj(slot -> Integer.toString(raft.members().id(slot)))
                .toList();
    }

    /** Returns "member 3 is" or "members 1, 2 and 3 are". */
    private static String subject(final List<String> ids) {
        final int last = ids.size() - 1;
        return last == 0
                ? "member " + ids.get(0) + " is"
                : "members " + String.join(", ", ids.subList(0, last)) + " and " + ids.get(last) + " are";
    }
}
