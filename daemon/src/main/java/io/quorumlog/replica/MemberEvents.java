package io.quorumlog.replica;

import io.quorumlog.codec.peer.VoteReply;
import io.quorumlog.codec.peer.VoteRequest;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.raft.Membership;
import io.quorumlog.raft.Raft;
import io.quorumlog.raft.RoleKind;
import io.quorumlog.status.RecentEvents;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Notes what happens to a member's role, vote and connections, so that the events of all members together tell an
 * election. It looks at the core's ports and at what the log holds. The core does not know of it.
 */
public final class MemberEvents {
    private static final int NOBODY = 0;
    private static final long OBSTACLE_CHECK_NS = TimeUnit.SECONDS.toNanos(1);

    private final int memberId;
    private final ReplicaLog log;
    private final ReplicaEnvironment environment;
    private final RecentEvents recent = new RecentEvents();

    private RoleKind role = RoleKind.FOLLOWER;
    private int leaderId = NOBODY;
    private boolean awaitsCommit;
    private long seenTerm;
    private int seenVote;
    private String seenObstacle = "";
    private long obstacleCheckedNs = Raft.NEVER;

    // The newest request for a vote, and whether it was refused because this member is blank.
    private int candidate;
    private long candidateLastIndex;
    private long candidateLastTerm;
    private boolean isCandidateBlank;
    private boolean isPreVote;
    private boolean isWithheld;

    MemberEvents(final int memberId, final ReplicaLog log, final ReplicaEnvironment environment) {
        this.memberId = memberId;
        this.log = log;
        this.environment = environment;
        seenTerm = log.term();
        seenVote = log.votedFor();
        note("start term=" + log.term() + " last=" + log.lastIndex() + "@" + log.lastTerm() + " blank="
                + (log.isBlank() ? "yes" : "no"));
    }

    /** A change of role, in the words that the log has for it, too. */
    public static String roleText(final RoleKind role, final long term, final int leaderId, final String reason) {
        return "role=" + role + " term=" + term + " leader=" + leaderId + " reason=\"" + reason + "\"";
    }

    RecentEvents recent() {
        return recent;
    }

    private void note(final String text) {
        recent.add(environment.host().epochMicros(), text);
    }

    void onTrim(final String report) {
        note(report);
        environment.listener().onTrim(report);
    }

    void onMembership(final Membership members) {
        if (members.isChanged()) {
            note(membersText(members));
        }
        environment.listener().onMembership(members);
    }

    /** Describes a membership change, for EVENTS and the node's log. */
    public static String membersText(final Membership members) {
        return "members index=" + members.index() + " voters=" + list(members.voterIds()) + " learners="
                + list(members.learnerIds());
    }

    private static String list(final IntStream ids) {
        return ids.mapToObj(Integer::toString).collect(Collectors.joining(","));
    }

    void onConnection(final int member, final boolean up) {
        note("peer=" + member + " connected=" + (up ? "yes" : "no"));
    }

    /** A vote follows the change of role that opens its term, and comes before all others of that term. */
    void onRole(final RoleKind newRole, final long term, final int newLeaderId, final String reason) {
        if (term == seenTerm) {
            noteVote();
        }
        role = newRole;
        leaderId = newLeaderId;
        awaitsCommit = newRole == RoleKind.LEADER;
        note(roleText(newRole, term, newLeaderId, reason));
        noteVote();
    }

    /** To be called once a turn, for votes that change no role. */
    void noteVote() {
        if (log.term() == seenTerm && log.votedFor() == seenVote) {
            return;
        }
        seenTerm = log.term();
        seenVote = log.votedFor();
        if (seenVote != NOBODY) {
            note("vote term=" + seenTerm + " for=" + seenVote);
        }
    }

    /** The commit index has risen. The first time in a leader's term ends the election. */
    void onCommit(final long commitIndex) {
        if (awaitsCommit) {
            awaitsCommit = false;
            note("first commit term=" + log.term() + " index=" + commitIndex);
        }
    }

    /** The hard state of a member that is blank no more may name its leader as if it had voted. That is no vote. */
    void onBlankStateEnded(final long term, final int byLeaderId) {
        seenTerm = log.term();
        seenVote = log.votedFor();
        note("blank=no term=" + term + " leader=" + byLeaderId);
    }

    /** Reports each new obstacle to an election. The first check waits too, because members take a moment to connect. */
    void noteObstacle(final Raft raft, final long nowNs) {
        if (obstacleCheckedNs == Raft.NEVER) {
            obstacleCheckedNs = nowNs;
        }
        if (nowNs - obstacleCheckedNs < OBSTACLE_CHECK_NS) {
            return;
        }
        obstacleCheckedNs = nowNs;
        final String obstacle = raft.electionObstacle();
        if (!obstacle.isEmpty() && !obstacle.equals(seenObstacle)) {
            final String report = (log.term() == 0 ? "bootstrap" : "election") + "=blocked reason=\"" + obstacle + "\"";
            environment.listener().onElectionBlocked(report);
        }
        seenObstacle = obstacle;
    }

    // Refused votes.

    void onVoteRequest(final int from, final VoteRequest request) {
        candidate = from;
        candidateLastIndex = request.lastIndex();
        candidateLastTerm = request.lastTerm();
        isCandidateBlank = request.isBlank();
        isPreVote = request.isPreVote();
        isWithheld = false;
    }

    /** Comes before the refusal, or instead of one. */
    void onVoteWithheld(final int from, final long term, final String reason) {
        isWithheld = true;
        noteRefusal(isPreVote, from, term, "is blank: " + reason);
    }

    void onVoteReply(final int to, final VoteReply reply) {
        if (reply.isGranted() || reply.isInquiry() || isWithheld) {
            return;
        }
        final boolean isOver =
                reply.isPreVote() ? reply.requestedTerm() <= log.term() : reply.requestedTerm() < log.term();
        final String reason;
        if (isOver) {
            reason = "term " + log.term() + " has begun";
        } else if (!reply.isPreVote() && log.votedFor() != NOBODY && log.votedFor() != to) {
            reason = "voted for " + log.votedFor();
        } else if (to == candidate && isBehind()) {
            reason = "its log is behind";
        } else {
            reason = reasonOfRole(to);
        }
        noteRefusal(reply.isPreVote(), to, reply.requestedTerm(), reason);
    }

    private boolean isBehind() {
        return candidateLastTerm < log.lastTerm()
                || candidateLastTerm == log.lastTerm() && candidateLastIndex < log.lastIndex();
    }

    /** The reasons that are left when term, vote and log would allow the vote. */
    private String reasonOfRole(final int to) {
        if (to == candidate && isCandidateBlank && !log.isBlank()) {
            return "it is blank";
        }
        if (role == RoleKind.PRE_CANDIDATE) {
            return "asks for votes itself, and goes first";
        }
        if (leaderId != NOBODY) {
            return leaderId == memberId ? "leads" : "hears leader " + leaderId;
        }
        return log.hasLostEntries() ? "has lost entries" : "it is blank";
    }

    private void noteRefusal(final boolean preVote, final int to, final long term, final String reason) {
        note((preVote ? "pre-vote" : "vote") + " refused term=" + term + " candidate=" + to + " reason=\"" + reason
                + "\"");
    }
}
