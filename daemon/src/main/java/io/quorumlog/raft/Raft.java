package io.quorumlog.raft;

import io.quorumlog.codec.peer.AppendEntries;
import io.quorumlog.codec.peer.AppendReply;
import io.quorumlog.codec.peer.MessageKind;
import io.quorumlog.codec.peer.PeerMessage;
import io.quorumlog.codec.peer.StartLog;
import io.quorumlog.codec.peer.VoteReply;
import io.quorumlog.codec.peer.VoteRequest;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.RecordKind;
import org.agrona.DirectBuffer;

/**
 * One member's Raft: holds what is true in every role (term, vote, commit index, what is durable), the rules that do
 * not depend on the role, and the one {@link Role} object whose state dies with the role.
 *
 * <p><b>Nothing leaves before what it rests on is durable.</b> Records are numbered in one stream; the flusher reports
 * the highest durable number to {@link #onDurable}, and what may leave is derived from state then: a vote is one
 * pending field, a follower's acknowledgement is a minimum of two indexes, a candidate asks when its own vote is safe.
 * {@link MessageSender} checks the rule at the only exit: no message names a term that is not on disk. The one exception is
 * the thesis' own (10.2.1): a leader sends entries that are not durable at home yet, and counts itself only when they
 * are.
 *
 * <p><b>Liveness</b> needs pre-vote, check-quorum and leader stickiness together; one without the other has taken
 * clusters down. A broken connection to the leader is a hint that its process died: the followers then campaign in
 * turn, the lowest id at once, and those that lost the leader too grant it; who still hears the leader refuses, so that
 * one broken link deposes nobody.
 *
 * <p><b>Blank members.</b> A member whose disk was empty at its start may be new, or have lost what it promised; one
 * whose log was damaged has lost it. Until a leader has brought it up to date ({@link BlankFollower}), it says so in
 * all that it sends, and nothing of that counts: not for a commit, a read or check-quorum. Members that are all empty
 * found a cluster together. Once there is a log, no election counts on a blank member's memory: it votes for another
 * member only when every other one says that it may ({@link VoteInquiries}), and leads only with the votes of all. One
 * that knows that it lost entries votes for nobody.
 *
 * <p>Single-threaded; each input is one atomic step. Time is a number passed to {@link #time}: it never goes back, and
 * has nothing to do with wall time. Allocates per term, election and connection, never per entry or message.
 */
public final class Raft {
    /** What {@link #propose} returns when this member takes no entry. */
    public static final long NOT_ACCEPTED = -1;
    /** No member. */
    public static final int NONE = 0;
    /** {@link #lastLeaderContactNs()} of a member that has never heard of a leader. */
    public static final long NEVER = Long.MIN_VALUE;

    static {
        RoleClasses.load();
    }

    private final RaftConfig config;
    private final Members members;
    private final RaftLog log;
    private final RaftEffects effects;
    private final ElectionTimeouts timeouts;
    private final WriteTracker writes;
    private final boolean[] connected;
    /**
     * By slot: whether the member is blank, as far as it has said. Its greeting sets this, its replies can only clear
     * it.
     */
    private final boolean[] blankOthers;

    private final MemberTimeouts memberTimeouts;
    private final RoundTrips roundTrips;
    private final VoteInquiries inquiries;
    private final HeldPreVote heldPreVote = new HeldPreVote();

    private final MessageSender sender;

    private Role role;
    private long term;
    private int votedFor;
    /**
     * Whether this member's log was empty or had lost entries, and no leader has brought it up to date since. Once
     * false, it stays false.
     */
    private boolean blank;
    /**
     * Whether any member is known to have a log. If so, no new cluster may be founded. Matters only while this member
     * is blank.
     */
    private boolean hasHeardOfLog;

    private final long startedNs;

    private long commitIndex;
    /** Number of the record that holds term and vote. */
    private long hardStateSeq;
    /** Number of the record that ended this member's blankness; 0 if this process has written none. */
    private long blanknessEndSeq;

    private long durableSeq;
    private long nowNs;
    private long wallClockMs;
    private long electionDeadlineNs;
    /** Whether this member has left an election to another one, and no leader or later term has come of it. */
    private boolean hasLeftElection;

    private long lastLeaderContactNs = NEVER;
    /** When this member last stopped leading; {@link #NEVER} if it has not led. */
    private long ledUntilNs = NEVER;
    /**
     * The candidate that has this member's vote but is not told yet, because the vote is not durable; {@link #NONE}.
     */
    private int voteOwedTo = NONE;
    /** Since when records have waited for a flush without one completing; {@link #NEVER} while none wait. */
    private long unflushedSinceNs = NEVER;

    private long electionsTotal;

    /**
     * Starts a member as a follower in the term that its log holds.
     *
     * @param term as persisted last
     * @param votedFor as persisted last; {@link #NONE}
     * @param blank as persisted last; true if nothing is on the disk
     * @param commitIndex a watermark that was persisted; at most the log's last index
     */
    public Raft(
            final RaftConfig config,
            final RaftLog log,
            final RaftEffects effects,
            final ElectionTimeouts timeouts,
            final long term,
            final int votedFor,
            final boolean blank,
            final long commitIndex,
            final long nowNs) {
        this.config = config;
        this.log = log;
        this.effects = effects;
        this.timeouts = timeouts;
        this.term = term;
        this.votedFor = votedFor;
        this.blank = blank;
        this.commitIndex = commitIndex;
        this.nowNs = nowNs;
        startedNs = nowNs;
        members = new Members(config.memberId(), config.memberIds());
        connected = new boolean[members.count()];
        blankOthers = new boolean[members.count()];
        memberTimeouts = new MemberTimeouts(members, config.electionTimeoutNs());
        roundTrips = new RoundTrips(members.count(), config.electionTimeoutNs());
        inquiries = new VoteInquiries(this, members);
        sender = new MessageSender(this, effects);
        hasHeardOfLog = log.lastIndex() > 0;
        writes = new WriteTracker(log.lastIndex());
        Invariant.check(
                commitIndex <= log.lastIndex(),
                "committed beyond the log (commit, last)",
                commitIndex,
                log.lastIndex());
        Invariant.check(log.lastTerm() <= term, "the log is of a later term (last, term)", log.lastTerm(), term);
        role = new Follower(this, NONE);
        resetElectionTimer();
    }

    // Inputs.

    /**
     * Moves the clock; fires nothing.
     *
     * @param nowNs monotonic
     * @param wallClockMs milliseconds since the epoch; becomes the timestamp of entries, and decides nothing
     */
    public void time(final long nowNs, final long wallClockMs) {
        this.nowNs = Math.max(this.nowNs, nowNs);
        this.wallClockMs = wallClockMs;
    }

    /**
     * Handles a message from another member, or from a sender that claims to be one.
     *
     * @param message a checked view, valid during the call
     * @throws io.quorumlog.codec.ProtocolException if no correct member would send it; its connection is to be closed
     */
    public void onMessage(final int from, final PeerMessage message) {
        final int slot = members.slotOf(from);
        if (slot == Members.NONE || slot == members.self()) {
            return;
        }
        if (blank && isFromAMemberWithLog(message)) {
            onLogHeardOf();
        }
        if (message instanceof VoteRequest request && request.isPreVote()) {
            onPreVoteRequest(from, request);
            return;
        }
        if (message.term() > term) {
            if (message instanceof VoteRequest request && !request.isTransfer() && hearsLeader()) {
                return; // Leader stickiness (thesis 4.2.3): a member that hears a leader does not even take the term.
            }
            takeTerm(from, message);
        } else if (message.term() < term && !(message instanceof VoteReply)) {
            refuseStale(from, message);
            return;
        }
        switch (message.kind()) {
            case MessageKind.VOTE_REQUEST -> {
                if (((VoteRequest) message).isInquiry()) {
                    inquiries.onInquiry(slot, (VoteRequest) message);
                } else {
                    onVoteRequest(from, (VoteRequest) message);
                }
            }
            case MessageKind.VOTE_REPLY -> onVoteReply(slot, (VoteReply) message);
            case MessageKind.APPEND_ENTRIES -> followerOf(from).onAppendEntries(from, (AppendEntries) message);
            case MessageKind.START_LOG -> followerOf(from).onStartLog(from, (StartLog) message);
            case MessageKind.APPEND_REPLY -> {
                onBlankness(slot, ((AppendReply) message).isBlank());
                role.onAppendReply(slot, (AppendReply) message);
            }
            case MessageKind.TIMEOUT_NOW -> onTimeoutNow(from);
            default -> throw Invariant.impossible("a message that is not the core's");
        }
    }

    /**
     * Another member is alive, though it has sent no message for the core. It may be busy with a large message from
     * this member. Safety never depends on this hint.
     */
    public void onAlive(final int member) {
        role.onAlive(members.slotOf(member));
    }

    /**
     * Part of a message with entries has arrived. The message is handled only when it is complete, but its sender is
     * alive. If the sender is this member's leader, the election timer restarts: a large entry that takes long on its
     * way must not cause an election.
     */
    public void onEntriesInFlight(final int from, final long messageTerm) {
        if (messageTerm == term && role.leaderId() == from) {
            onLeaderHeard();
            if (role instanceof PreCandidate) {
                becomeFollower(from, "the leader hands over no more");
            }
        }
    }

    /**
     * Takes what another member says of itself when a connection begins. Comes before {@link #onConnection}.
     *
     * @param electionTimeoutNs 0 if the member does not say
     */
    public void onGreeting(final int member, final boolean isBlank, final long electionTimeoutNs) {
        memberTimeouts.told(members.slotOf(member), electionTimeoutNs);
        blankOthers[members.slotOf(member)] = isBlank;
        if (blank && !isBlank) {
            onLogHeardOf();
        }
    }

    /** A connection to another member was made or lost. Safety never depends on this hint. */
    public void onConnection(final int member, final boolean up) {
        final int slot = members.slotOf(member);
        connected[slot] = up;
        roundTrips.onConnection(slot);
        role.onConnection(slot, up);
        if (up && lastLeaderContactNs == NEVER && role instanceof Follower follower && isEverybodyConnected()) {
            // When a whole cluster starts, there is no leader to wait for. A leader that is already at work is heard
            // before this delay ends.
            follower.campaignAfter(
                    config.electionTimeoutNs() / RaftLimits.FIRST_CAMPAIGN_SHARE + campaignTurnNs(NONE),
                    "all members have come up");
        }
        if (!up && heldPreVote.isHeld(nowNs, Math.max(config.heartbeatNs(), campaignNs())) && !hearsLeader()) {
            final int candidate = heldPreVote.from();
            heldPreVote.drop();
            onPreVoteRequest(candidate, heldPreVote.request());
        }
    }

    /** All records up to this number are as safe as the configured durability promises. */
    public void onDurable(final long recordSeq) {
        if (recordSeq <= durableSeq) {
            return;
        }
        durableSeq = recordSeq;
        unflushedSinceNs = recordSeq < log.lastRecordSeq() ? nowNs : NEVER;
        writes.onDurable(recordSeq);
        tellVote();
        inquiries.onDurable();
        role.onDurable();
    }

    /**
     * A client's entry.
     *
     * @return its index; {@link #NOT_ACCEPTED} if this is no leader, or a leader that takes none now
     */
    public long propose(final DirectBuffer payload, final int offset, final int length) {
        return role instanceof Leader leader && leader.acceptsProposals()
                ? leader.append(RecordKind.CLIENT, payload, offset, length)
                : NOT_ACCEPTED;
    }

    /**
     * An entry of the cluster's own. A leader takes it only when it knows what is committed, so that all that such
     * entries decided before is known to it.
     *
     * @param kind an entry kind of {@link RecordKind}, but not {@code CLIENT}
     * @return its index; {@link #NOT_ACCEPTED} if this is no leader, or a leader that takes none now
     */
    public long proposeControl(final byte kind, final DirectBuffer payload, final int offset, final int length) {
        return role instanceof Leader leader && leader.acceptsOwn()
                ? leader.append(kind, payload, offset, length)
                : NOT_ACCEPTED;
    }

    /**
     * Begins to confirm that this leader still leads.
     *
     * @return the number that {@link #confirmedRead()} must reach in this term; {@link #NOT_ACCEPTED} if this is no
     *     leader
     */
    public long requestRead() {
        return role instanceof Leader leader ? leader.requestRead() : NOT_ACCEPTED;
    }

    /** The newest read of this term that is confirmed; 0 if none is, or this is no leader. */
    public long confirmedRead() {
        return role instanceof Leader leader ? leader.confirmedRead() : 0;
    }

    /**
     * Begins to hand leadership to a member.
     *
     * @return null, or in words why this member can't
     */
    public String transferLeadership(final int target) {
        return role instanceof Leader leader ? leader.transferTo(target) : "this member does not lead";
    }

    /**
     * Fires the timers that are due. Called after a turn's messages, so that a member that was paused first handles
     * what came meanwhile.
     */
    public void fireTimers() {
        if (nowNs >= role.deadlineNs()) {
            role.fireTimers();
        }
    }

    /** Sends what the turn's inputs call for. Called once a turn. */
    public void sendPending() {
        if (unflushedSinceNs == NEVER && durableSeq < log.lastRecordSeq()) {
            unflushedSinceNs = nowNs;
        }
        role.sendPending();
    }

    /** Whether {@link #sendPending()} has held new entries back. Their flush may wait with them. */
    public boolean isBatching() {
        return role instanceof Leader leader && leader.isBatching();
    }

    /** When {@link #fireTimers()} must be called at the latest. */
    public long deadlineNs() {
        return role.deadlineNs();
    }

    /**
     * Whether this member leads, nothing was asked of it for a while, and all that it waits for has been answered.
     * Messages from other members may then be read in the next turn, with the next heartbeat at the latest. Otherwise
     * each answer to a heartbeat would wake a leader that nobody uses. This is only a hint for the caller that waits
     * for messages.
     */
    public boolean isQuiescent() {
        return role instanceof Leader leader && leader.isQuiescent();
    }

    // Votes.

    /** Answers how this member would vote (thesis 9.6). Changes neither term nor vote, and promises nothing. */
    private void onPreVoteRequest(final int from, final VoteRequest request) {
        if (!isHardStateDurable()) {
            return; // This member's term is not durable yet and must not be named; the candidate asks again.
        }
        final boolean keepsLeader = request.isTransfer() ? !mayBeReplacedBy(from) : hearsLeader();
        if (keepsLeader && !request.isTransfer()) {
            heldPreVote.hold(from, request, nowNs);
        }
        final boolean goesBefore = goesBefore(from, request);
        final boolean granted = request.term() > term
                && isUpToDate(request.lastTerm(), request.lastIndex())
                && !keepsLeader
                && !goesBefore
                && mayFound(request)
                && couldInquire(from, request);
        if (granted && !hasLeftElection) {
            leaveElectionTo(from);
        }
        if (granted && role instanceof Leader leader) {
            leader.onTransferAgreed();
        }
        sender.sendPreVoteReply(from, request, granted);
        if (goesBefore) {
            // The other pre-candidate may have refused this member while it still heard the leader. It hears none now,
            // and the refusal that it just got keeps it waiting. So this member asks it again.
            ((PreCandidate) role).ask(members.slotOf(from));
        }
    }

    /**
     * Gives a candidate the time that it needs before this member campaigns itself: two that campaign at once split the
     * votes. It does so once. A candidate whom few can answer asks again and again, and would keep those from it who
     * can win.
     */
    private void leaveElectionTo(final int candidate) {
        if (!(role instanceof Follower || role instanceof PreCandidate)) {
            return;
        }
        hasLeftElection = true;
        electionDeadlineNs = Math.max(electionDeadlineNs, nowNs + campaignNs());
        if (role instanceof Follower follower) {
            follower.yieldToCandidate();
        } else {
            final Follower follower = new Follower(this, NONE);
            follower.campaignAfter(headStartNs(), "nobody won an election");
            become(follower, "leaves the election to " + candidate);
        }
    }

    /**
     * Whether this member goes on and the asking one has to yield. Two followers whose leader's process died may ask
     * each other at the same moment. If both campaigned, each would keep its own vote, and nobody would win. So the one
     * with the lower id goes on. This holds only between equal logs, and for as long as the requests may have crossed
     * on their way, so that a member that can't win does not block one that can.
     */
    private boolean goesBefore(final int from, final VoteRequest request) {
        return role instanceof PreCandidate rival
                && !request.isTransfer()
                && config.memberId() < from
                && nowNs - rival.sinceNs() < precedenceNs(members.slotOf(from))
                && request.lastTerm() == log.lastTerm()
                && request.lastIndex() == log.lastIndex();
    }

    /** How long a request from a member may have crossed this member's own, counted from when that was sent. */
    private long precedenceNs(final int slot) {
        return roundTrips.isMeasured(slot)
                ? Math.max(config.heartbeatNs(), campaignNs())
                : config.electionTimeoutNs(); // It has never answered, so its answer to this request is under way, too.
    }

    /**
     * Handles a request of the current term, as {@link #onMessage} has made sure. A member has one vote a term, and
     * gives it only to a candidate whose log is at least as up-to-date as its own.
     */
    private void onVoteRequest(final int from, final VoteRequest request) {
        final boolean may = mayVoteFor(from, request.lastTerm(), request.lastIndex()) && mayFound(request);
        if (!may) {
            if (isHardStateDurable()) {
                sender.sendVoteReply(from, term, false);
            }
        } else if (blank && !request.isBlank() && !inquiries.haveAllAgreedTo(from)) {
            // A vote that an older copy of the log records does not count either: much may have been promised since.
            inquiries.inquire(from, request);
        } else {
            voteFor(from);
        }
    }

    /** Whether the rules that hold for every member allow a vote in this term. */
    boolean mayVoteFor(final int candidate, final long lastTerm, final long lastIndex) {
        return (votedFor == NONE || votedFor == candidate)
                && role.leaderId() == NONE
                && !log.hasLostEntries()
                && isUpToDate(lastTerm, lastIndex);
    }

    void voteFor(final int candidate) {
        if (votedFor == NONE) {
            votedFor = candidate;
            persistHardState();
        }
        resetElectionTimer();
        if (role.kind() != RoleKind.FOLLOWER) {
            become(new Follower(this, NONE), "voted for " + candidate);
        }
        voteOwedTo = candidate;
        tellVote();
    }

    /** Whether a request of a later term gets the vote at once, without an inquiry among the other members. */
    private boolean mayVoteAtOnce(final VoteRequest request) {
        return !request.isInquiry()
                && isUpToDate(request.lastTerm(), request.lastIndex())
                && mayFound(request)
                && (!blank || request.isBlank());
    }

    private void onVoteReply(final int slot, final VoteReply reply) {
        if (reply.isInquiry()) {
            inquiries.onAnswer(slot, reply);
        } else {
            onBlankness(slot, reply.isBlank());
            if (reply.isPreVote()) {
                onPreVoteAnswered(slot);
            }
            role.onVoteReply(slot, reply);
        }
    }

    /** Each reply says it too. Within a connection, a member can stop being blank but can't become blank again. */
    private void onBlankness(final int slot, final boolean isBlank) {
        blankOthers[slot] &= isBlank;
    }

    private void tellVote() {
        if (voteOwedTo != NONE && isHardStateDurable()) {
            sender.sendVoteReply(voteOwedTo, term, true);
            voteOwedTo = NONE;
        }
    }

    /** The election restriction (thesis 3.6.1): the last terms decide, and the indexes only where they are equal. */
    private boolean isUpToDate(final long lastTerm, final long lastIndex) {
        return lastTerm > log.lastTerm() || lastTerm == log.lastTerm() && lastIndex >= log.lastIndex();
    }

    /** Whether a leader is at work as far as this member can tell. */
    private boolean hearsLeader() {
        return role instanceof Leader
                || role.leaderId() != NONE
                        && !(role instanceof Follower follower && follower.hasLostLeader())
                        && nowNs - lastLeaderContactNs < config.electionTimeoutNs();
    }

    /**
     * Whether this member agrees that another one takes over. Only a leader can object: it agrees to the target of its
     * transfer alone.
     */
    private boolean mayBeReplacedBy(final int member) {
        return !(role instanceof Leader leader) || leader.isTransferringTo(members.slotOf(member));
    }

    private void onTimeoutNow(final int from) {
        if (role instanceof Follower follower && follower.leaderId() == from) {
            follower.onTimeoutNow();
        }
    }

    // Blankness.

    /**
     * Whether the candidate's blankness allows a vote for it. A blank candidate that has a log asks everybody, so
     * anybody may vote for it. One without a log wants to found a cluster, with members that are blank too and have
     * heard of no log.
     */
    private boolean mayFound(final VoteRequest request) {
        return !request.isBlank() || request.lastIndex() > 0 || blank && !hasHeardOfLog;
    }

    /**
     * The votes for this member in an election that begins. Usually a majority's are enough, for it shares a member
     * with each majority that has promised anything. But a blank member has forgotten what it promised itself. So it
     * needs the votes of all. Its pre-vote then says that nobody has entered the term before: in an earlier one, it may
     * have led or collected votes already.
     */
    Quorum newVotes() {
        return needsAllVotes() ? new Quorum(members.count(), members.count()) : new Quorum(members.count());
    }

    private boolean needsAllVotes() {
        return blank && log.lastIndex() > 0;
    }

    /**
     * Whether a blank member may campaign to found a cluster: it knows of no log, and all members are connected or have
     * been waited for long enough.
     */
    private boolean mayFoundNow() {
        return !hasHeardOfLog
                && (isEverybodyConnected()
                        || nowNs - startedNs >= RaftLimits.FOUNDING_TIMEOUTS * config.electionTimeoutNs());
    }

    /**
     * Whether this member would be able to give the vote. A blank member has to inquire of all others first, so all
     * must be connected. A member that lost entries can't vote: it held more than it holds now, perhaps more than the
     * candidate does.
     */
    private boolean couldInquire(final int candidate, final VoteRequest request) {
        if (log.hasLostEntries()) {
            withholdVote(candidate, request.term(), "entries that this member had acknowledged are lost");
            return false;
        }
        final int missing = blank && !request.isBlank() ? inquiries.missingBeside(candidate) : NONE;
        if (missing != NONE) {
            withholdVote(candidate, request.term(), "member " + missing + " is not connected");
        }
        return missing == NONE;
    }

    void withholdVote(final int candidate, final long inTerm, final String reason) {
        effects.onVoteWithheld(candidate, inTerm, reason);
    }

    private static boolean isFromAMemberWithLog(final PeerMessage message) {
        return message instanceof AppendEntries
                || message instanceof StartLog
                || message instanceof VoteRequest request && (!request.isBlank() || request.lastIndex() > 0);
    }

    /** Some member has a log, so this blank member must not found a cluster. */
    private void onLogHeardOf() {
        final boolean isNews = !hasHeardOfLog;
        hasHeardOfLog = true;
        if (isNews && (role instanceof PreCandidate || role instanceof Candidate)) {
            stepDown("a member has a log, and this one is blank");
        }
    }

    /**
     * Ends this member's blankness: a leader says so, or this member founds the cluster. If this member has recorded no
     * vote in the term, it records one for that leader. It may have voted before its disk was wiped, for that leader or
     * for a candidate that did not win, and must not vote for another one now.
     *
     * @return whether this member was blank
     */
    boolean endBlankness(final int leaderId) {
        if (!blank) {
            return false;
        }
        blank = false;
        if (votedFor == NONE) {
            votedFor = leaderId;
        }
        persistHardState();
        blanknessEndSeq = hardStateSeq;
        effects.onBlanknessEnded(term, leaderId);
        return true;
    }

    /** Whether this member tells others that it is blank. It does so until the end of its blankness is durable. */
    public boolean isBlank() {
        return blank || durableSeq < blanknessEndSeq;
    }

    /** Whether another member is blank, as far as we have heard. */
    boolean isBlank(final int slot) {
        return blankOthers[slot];
    }

    // Entries.

    /** This member as a follower of the term's leader, who has sent something. */
    private Follower followerOf(final int from) {
        if (!(role instanceof Follower)) {
            Invariant.checkAgreement(!(role instanceof Leader), "two leaders in one term (other, term)", from, term);
            becomeFollower(from, "the term's leader is heard");
        }
        return (Follower) role;
    }

    /** Answers a message of an earlier term, so that its sender learns the current one. */
    private void refuseStale(final int from, final PeerMessage message) {
        if (!isHardStateDurable()) {
            return;
        }
        if (message instanceof AppendEntries || message instanceof StartLog) {
            // This is not a refusal. The sender may lead the current term when the reply arrives, and would take a
            // refusal's hint for an answer to its newer messages.
            sender.sendAppendReply(from, 0, 0);
        } else if (message instanceof VoteRequest request) {
            sender.sendVoteReply(from, request.term(), false);
        }
    }

    void appendOwn(final byte kind, final DirectBuffer payload, final int offset, final int length) {
        log.appendEntry(kind, term, wallClockMs, payload, offset, length);
        writes.appended(log.lastRecordSeq(), log.lastIndex());
    }

    void appendReplicated(final LogRecord entry) {
        log.appendReplicated(entry);
        writes.appended(log.lastRecordSeq(), log.lastIndex());
    }

    /** Lets the log begin anew, with the state that a leader's log begins with. */
    void beginAt(final LogRecord state) {
        log.beginAt(state);
        writes.begunAt(log.lastRecordSeq(), log.baseIndex());
        commitUpTo(log.baseIndex());
    }

    void commitUpTo(final long index) {
        if (index > commitIndex) {
            Invariant.check(
                    index <= log.lastIndex(), "committed beyond the log (commit, last)", index, log.lastIndex());
            commitIndex = index;
            effects.onCommit(index);
        }
    }

    // Transitions.

    private void persistHardState() {
        log.persistHardState(term, votedFor, blank);
        hardStateSeq = log.lastRecordSeq();
    }

    private void enterTerm(final long newTerm, final int vote) {
        Invariant.check(newTerm > term, "the term does not rise (new, old)", newTerm, term);
        inquiries.onTermEnds();
        term = newTerm;
        hasLeftElection = false;
        votedFor = vote;
        voteOwedTo = NONE;
        persistHardState();
    }

    /**
     * Takes a message's later term. If the message asks for a vote that can be given at once, the same record holds the
     * vote.
     */
    private void takeTerm(final int from, final PeerMessage message) {
        enterTerm(message.term(), message instanceof VoteRequest request && mayVoteAtOnce(request) ? from : NONE);
        final boolean isFromLeader = message instanceof AppendEntries || message instanceof StartLog;
        becomeFollower(isFromLeader ? from : NONE, "a later term");
    }

    /**
     * Becomes a follower. The election timer keeps running: only a leader's message or a given vote restarts it. A
     * leader has no running timer, so it starts one here.
     */
    private void becomeFollower(final int leaderId, final String reason) {
        final boolean led = role instanceof Leader;
        if (led) {
            resetElectionTimer();
        }
        become(new Follower(this, leaderId), reason);
    }

    /** Makes a leader, or a candidate that must not campaign, a follower within its term. */
    void stepDown(final String reason) {
        becomeFollower(NONE, reason);
    }

    void becomePreCandidate(final String reason) {
        resetElectionTimer();
        become(new PreCandidate(this, NONE), reason);
    }

    /** Asks for pre-votes because the leader hands over to this member. */
    void becomePreCandidateInPlaceOf(final int leaderId) {
        resetElectionTimer();
        become(new PreCandidate(this, leaderId), "leader " + leaderId + " hands over");
    }

    void becomeCandidate(final boolean transfer, final String reason) {
        electionsTotal++;
        enterTerm(term + 1, config.memberId());
        resetElectionTimer();
        become(new Candidate(this, transfer), reason);
    }

    /** Gives up an election that this member can't win now. The next one begins after a short random delay. */
    void campaignAgainSoon(final String reason) {
        final Follower follower = new Follower(this, NONE);
        follower.campaignAfter(retryDelayNs(), "nobody won an election");
        become(follower, reason);
    }

    /**
     * How long a member that leaves an election to another one waits before it campaigns itself. The wait is partly
     * random: members that all waited equally long would collide each time, and never elect a leader.
     */
    long headStartNs() {
        return Math.max(config.heartbeatNs(), campaignNs()) + retryDelayNs();
    }

    private long retryDelayNs() {
        return timeouts.nextNs(Math.max(
                config.electionTimeoutNs() / RaftLimits.RETRY_SHARE, campaignNs() / RaftLimits.RETRY_CAMPAIGN_SHARE));
    }

    /** How long a candidate's messages and their answers are on their way, as far as that was measured. */
    private long campaignNs() {
        long longestNs = 0;
        for (int slot = 0; slot < members.count(); slot++) {
            if (connected[slot]) {
                longestNs = Math.max(longestNs, roundTrips.ns(slot));
            }
        }
        return RaftLimits.CAMPAIGN_ROUND_TRIPS * Math.min(longestNs, config.electionTimeoutNs());
    }

    void onPreVoteAsked(final int slot) {
        if (connected[slot]) {
            roundTrips.onAsked(slot, nowNs);
        }
    }

    private void onPreVoteAnswered(final int slot) {
        roundTrips.onAnswered(slot, nowNs);
        final long fittingTimeoutNs = roundTrips.newFittingTimeoutNs(slot);
        if (fittingTimeoutNs != 0) {
            effects.onFarMember(members.id(slot), roundTrips.ns(slot), fittingTimeoutNs);
        }
    }

    /**
     * @param inquired whether this member won with a blank member's vote, which rests on the answers of all other
     *     members
     */
    void becomeLeader(final boolean inquired, final String reason) {
        become(new Leader(this, inquired), reason);
    }

    private void become(final Role next, final String reason) {
        if (role instanceof Leader) {
            ledUntilNs = nowNs;
        }
        role = next;
        effects.onRole(next.kind(), term, next.leaderId(), reason);
        next.begin();
    }

    void onLeaderKnown() {
        effects.onRole(role.kind(), term, role.leaderId(), "its first message");
    }

    void onLeaderHeard() {
        lastLeaderContactNs = nowNs;
        hasLeftElection = false;
        resetElectionTimer();
    }

    void resetElectionTimer() {
        electionDeadlineNs = nowNs + config.electionTimeoutNs() + timeouts.nextNs(config.electionTimeoutNs());
    }

    // State.

    public long term() {
        return term;
    }

    /** The member that got this member's vote in this term; {@link #NONE}. */
    public int votedFor() {
        return votedFor;
    }

    public RoleKind role() {
        return role.kind();
    }

    /** The current term's leader; {@link #NONE} while none is known. */
    public int leaderId() {
        return role.leaderId();
    }

    public long commitIndex() {
        return commitIndex;
    }

    /** Index up to which this member's own log is durable. */
    public long durableIndex() {
        return writes.durableIndex();
    }

    /** When this member last heard a leader or led itself, on the clock of {@link #time}; {@link #NEVER}. */
    public long lastLeaderContactNs() {
        return role instanceof Leader ? nowNs : Math.max(lastLeaderContactNs, ledUntilNs);
    }

    /** Whether a client's entry would be taken now. */
    public boolean acceptsProposals() {
        return role instanceof Leader leader && leader.acceptsProposals();
    }

    /** Whether this leader is handing over. */
    public boolean isTransferring() {
        return role instanceof Leader leader && leader.isTransferring();
    }

    /** On a leader: whether the target of the last transfer may still take over, though this leader may have given up. */
    public boolean isTransferOpen() {
        return role instanceof Leader leader && leader.isTransferOpen();
    }

    /** On a leader: the connected follower that holds most; {@link #NONE}. */
    public int mostUpToDateFollower() {
        return role instanceof Leader leader ? leader.mostUpToDateFollower() : NONE;
    }

    /** On a leader: up to where a member's log is durable; -1 on others. */
    public long matchIndex(final int member) {
        return role instanceof Leader leader ? leader.matchIndex(members.slotOf(member)) : -1;
    }

    /** On a leader: when a member was last heard of; {@link #NEVER} on others. */
    public long lastHeardNs(final int member) {
        return role instanceof Leader leader ? leader.lastHeardNs(members.slotOf(member)) : NEVER;
    }

    /** Elections that this member has begun since its start. */
    public long electionsTotal() {
        return electionsTotal;
    }

    /** Whether term and vote, as they stand, are on disk. */
    public boolean isHardStateDurable() {
        return durableSeq >= hardStateSeq;
    }

    /** Whether the disk has been busy with one flush for so long that others should lead. */
    boolean isDiskStalled() {
        return unflushedForLongerThan(RaftLimits.STALLED_DISK_TIMEOUTS * config.electionTimeoutNs());
    }

    /**
     * Whether this member may campaign. It could not even begin a term while its disk hangs or its log can't take an
     * entry.
     */
    boolean mayCampaign() {
        return (!blank || mayCampaignBlank())
                && isHardStateDurable()
                && hasRoom()
                && !unflushedForLongerThan(config.electionTimeoutNs());
    }

    private boolean mayCampaignBlank() {
        return needsAllVotes() ? isEverybodyConnected() && !log.hasLostEntries() : mayFoundNow();
    }

    private boolean unflushedForLongerThan(final long boundNs) {
        return unflushedSinceNs != NEVER && nowNs - unflushedSinceNs > boundNs;
    }

    boolean hasRoom() {
        return log.acceptsEntries();
    }

    boolean isConnected(final int slot) {
        return connected[slot];
    }

    private boolean isEverybodyConnected() {
        return inquiries.missingBeside(NONE) == NONE;
    }

    /**
     * How long to wait before a campaign when all members know that nobody leads: the connection to the leader broke,
     * or all members have just connected. The followers take turns in the order of their ids. Random delays would be
     * longer, and would collide now and then. A turn that comes to nothing costs only the next follower's wait.
     *
     * @param leaderId the member that led; {@link #NONE}
     */
    long campaignTurnNs(final int leaderId) {
        int turn = 0;
        for (int slot = 0; slot < members.self(); slot++) {
            if (members.id(slot) != leaderId) {
                turn++;
            }
        }
        return turn * (config.electionTimeoutNs() / RaftLimits.CAMPAIGN_TURN_SHARE);
    }

    /**
     * The longest time between two messages of a leader that is not at rest. A follower whose election timeout is
     * shorter than the leader's must hear of it twice before that.
     */
    long heartbeatNs() {
        return Math.min(config.heartbeatNs(), memberTimeouts.shortestNs() / 2);
    }

    /** The same for a leader at rest. */
    long restHeartbeatNs() {
        for (int slot = 0; slot < members.count(); slot++) {
            if (connected[slot] && !memberTimeouts.isKnown(slot)) {
                return heartbeatNs();
            }
        }
        return Math.max(heartbeatNs(), memberTimeouts.shortestNs() / RaftLimits.REST_HEARTBEAT_SHARE);
    }

    /** After this time, a candidate that asked for votes before it counts no more of them, whoever it is. */
    long everyCampaignNs() {
        return memberTimeouts.areAllKnown() ? config.longestCampaignNs() * 3 / 2 : RaftLimits.UNKNOWN_CAMPAIGN_NS;
    }

    long electionDeadlineNs() {
        return electionDeadlineNs;
    }

    long nowNs() {
        return nowNs;
    }

    RaftConfig config() {
        return config;
    }

    RaftLog log() {
        return log;
    }

    MessageSender sender() {
        return sender;
    }

    Members members() {
        return members;
    }
}
