package io.quorumlog.sim;

import java.util.Set;
import java.util.function.LongFunction;

/**
 * The mistakes that stand inside the product, where no seam lets a {@link Defect} in: each is one changed piece of a
 * source, which is compiled anew ({@link ChangedProduct}). A change of the source that makes the piece another one
 * fails the tests, and doesn't take the mistake away unseen.
 */
enum SourceDefect implements KnownMistake {
    LEADER_THAT_COUNTS_ITS_OWN_UNFLUSHED_ENTRIES(
            "2",
            "a leader counts itself for entries that are not on its disk",
            1,
            20,
            Set.of("CommitNeedsMajority", "LeaderCompleteness", "StateMachineSafety"),
            "raft/ProgressTracker.java",
            "slot == self ? raft.durableIndex() : followers[slot].countedIndex()",
            "slot == self ? raft.log().lastIndex() : followers[slot].countedIndex()"),
    LEADER_THAT_COMMITS_AN_EARLIER_TERM_BY_COUNTING(
            "4",
            "a leader commits an entry of an earlier term because a majority holds it",
            1,
            20,
            Set.of("CommitNeedsMajority", "LeaderCompleteness", "StateMachineSafety", Frames.OWN_CHECK),
            "raft/Leader.java",
            "index <= raft.commitIndex() || log.termAt(index) != raft.term()",
            "index <= raft.commitIndex()"),
    FOLLOWER_THAT_COMMITS_UNVERIFIED_ENTRIES(
            "8",
            "a follower commits up to its own last entry, where its leader has committed as many",
            110,
            100,
            Set.of("CommitNeedsMajority", "LeaderCompleteness", "StateMachineSafety", Frames.OWN_CHECK),
            "raft/Follower.java",
            "Math.min(message.leaderCommit(), verifiedIndex)",
            "Math.min(message.leaderCommit(), log.lastIndex())"),
    VOTE_THAT_OUTLIVES_ITS_TERM(
            "10",
            "who has voted once votes for nobody else in a later term",
            1,
            10,
            Set.of("Liveness"),
            "raft/Raft.java",
            "votedFor = vote;",
            "votedFor = votedFor == NONE || vote == config.memberId() ? vote : votedFor;"),
    VOTE_THAT_IS_FORGOTTEN_WITHIN_ITS_TERM(
            "10",
            "who leaves office forgets, in the same term, whom it had voted for",
            1,
            200,
            Set.of("ElectionSafety", "LeaderCompleteness", "MonotoneState", Frames.OWN_CHECK),
            "raft/Raft.java",
            "becomeFollower(NONE, reason);",
            "votedFor = NONE; becomeFollower(NONE, reason);"),
    LEADER_THAT_STAYS_WITHOUT_A_MAJORITY(
            "12, 13",
            "a leader that hears no majority goes on, and keeps those that hear it from electing another",
            1,
            100,
            Set.of("Liveness"),
            "raft/Leader.java",
            "if (!progress.hearsMajority(blankFollowers)) {",
            "if (false) {"),
    LEADER_THAT_READS_WITHOUT_CONFIRMATION(
            "14",
            "a leader answers reads by believing that it leads",
            436,
            100,
            Set.of("LastIsLinearizable", "ToldTruth"),
            "raft/ProgressTracker.java",
            "slot == self ? ownRound : followers[slot].round()",
            "Long.MAX_VALUE"),
    COPY_THAT_A_MAJORITY_ELECTS(
            "30",
            "a member whose disk was replaced by an older copy leads with the votes of a majority",
            242,
            100,
            Set.of("LeaderCompleteness", "CommitNeedsMajority", "ElectionSafety", Frames.OWN_CHECK),
            "raft/BlankState.java",
            "new Quorum(voters, voters.length)",
            "new Quorum(voters)"),
    LEADER_AT_REST_THAT_GOES_BY_ITS_OWN_TIMEOUT(
            "37",
            "a leader at rest sends as few heartbeats as its own election timeout bears, and one with a shorter one campaigns",
            293,
            100,
            Set.of("Liveness", "Succession"),
            "raft/MemberTimeouts.java",
            "shortestNs() / RaftLimits.REST_HEARTBEAT_SHARE",
            "config.electionTimeoutNs() / RaftLimits.REST_HEARTBEAT_SHARE"),
    LEADER_THAT_READS_BEFORE_IT_COMMITS(
            "15",
            "a new leader answers reads before it knows what is committed",
            89,
            100,
            Set.of("LastIsLinearizable", "ToldTruth", "ReadsSeeWhatWasTold"),
            "raft/Leader.java",
            "if (!hasCommittedInCurrentTerm()) {",
            "if (false) {"),
    LEADER_THAT_HANDS_OVER_FOR_EVER(
            "33",
            "a leader whose successor does not take over never gives up",
            118,
            100,
            Set.of("TransfersEnd"),
            "raft/Leader.java",
            "if (transfer != null && nowNs >= transfer.deadlineNs()) {",
            "if (false) {"),
    MEMBER_THAT_WAITS_FOR_ANY_CANDIDATE(
            "35",
            "any vote request starts the election timer anew, and one who can't win keeps the others from it",
            12,
            100,
            Set.of("Liveness"),
            "raft/Raft.java",
            "if (message instanceof VoteRequest request && request.isPreVote()) {",
            "if (message instanceof VoteRequest) { resetElectionTimer(); }"
                    + " if (message instanceof VoteRequest request && request.isPreVote()) {"),
    WAITS_THAT_FORGET_THE_WAY(
            "38",
            "members that are far apart wait for each other no longer than those that stand side by side",
            60,
            100,
            Set.of("Succession", "Liveness"),
            "raft/ElectionTimer.java",
            "return RaftLimits.CAMPAIGN_ROUND_TRIPS * ",
            "return 0 * "),
    LEADER_THAT_APPENDS_NOTHING_OF_ITS_OWN(
            "36",
            "a new leader appends nothing, and what was there before it is not committed",
            1,
            50,
            Set.of("Liveness"),
            "raft/Leader.java",
            "append(RecordKind.NO_OP, raft.config().clusterIdentity(), 0, 0);",
            ""),
    RECORD_OF_A_NEW_VERSION_AT_AN_OLD_LEVEL(
            "39",
            "a member that runs the old program is sent an entry that only newer ones know",
            40,
            100,
            Set.of("OldMembersAreSpared"),
            "replica/ReplicaEffects.java",
            "if (levels.speaks(member) >= log.nextLevel()) {",
            "if (true) {"),
    LEVEL_THAT_RISES_WHILE_A_MEMBER_IS_AWAY(
            "39",
            "the level rises when all connected members speak it, and one that is away comes back with the old program",
            30,
            100,
            Set.of("OldMembersAreSpared"),
            "replica/Levels.java",
            "if (!areAllConnected() || spokenByAll() <= log.nextLevel()) {",
            "if (spokenByAll() <= log.nextLevel()) {"),
    LEVEL_THAT_COUNTS_BEFORE_IT_IS_COMMITTED(
            "40",
            "a new level is in force as soon as its entry is appended",
            1,
            20,
            Set.of("LevelIsAgreed"),
            "log/ReplicaLog.java",
            "return (int) state.level().value();",
            "return (int) state.level().newest();"),
    LEVEL_THAT_OUTLIVES_ITS_ENTRY(
            "40",
            "a new level comes into force though its entry was superseded",
            350,
            100,
            Set.of("LevelIsAgreed"),
            "state/StateMachine.java",
            "component.truncateFrom(index);",
            "if (component != level) { component.truncateFrom(index); }"),
    TRIM_THAT_COUNTS_BEFORE_IT_IS_COMMITTED(
            "40",
            "entries are refused as soon as the entry that trims them is appended",
            10,
            50,
            Set.of("TrimIsAgreed", "ReadsAreStable"),
            "log/ReplicaLog.java",
            "Math.max(state.trimmedBefore().value(), state.baseIndex() + 1)",
            "Math.max(state.trimmedBefore().newest(), state.baseIndex() + 1)"),
    START_THAT_FORGETS_THE_TERM_BEFORE(
            "41",
            "a log that begins late does not know the term of the entry before its first one",
            35,
            100,
            Set.of("LogMatching", "Liveness", Frames.OWN_CHECK),
            "log/LogState.java",
            "terms.resetAfter(baseIndex, baseTerm);",
            "terms.resetAfter(baseIndex, 0);"),
    STATE_OF_THE_COMMIT_INDEX_INSTEAD_OF_THE_BOUNDARY(
            "41",
            "a file says of the log before it what was known when the record was written",
            1,
            20,
            Set.of("BeginIsWhole", Frames.OWN_CHECK),
            "log/LogState.java",
            "boundary.reached(lastClientIndexAtMost(boundary.index()),",
            "boundary.reached(lastClientIndexAtMost(newCommitIndex),"),
    FILE_DELETED_BEFORE_THE_NEXT_HAS_ITS_STATE(
            "42",
            "trimmed files are deleted before the next one says on the disk what was before it",
            582,
            300,
            Set.of("FlushedIsKept", "MonotoneState", Frames.OWN_CHECK),
            "log/ReplicaLog.java",
            "return offset > 0 && writer.isFlushed(RecordStream.position(file, offset));",
            "return true;"),
    RECOVERY_THAT_TAKES_ANY_GAP_FOR_A_TRIM(
            "42",
            "a start takes files that are missing for trimmed ones",
            45,
            100,
            Set.of("FlushedIsKept", "DamageIsNamed"),
            "log/recovery/Recovery.java",
            "&& (isCut ||",
            "&& (true ||"),
    FOLLOWER_THAT_ACKNOWLEDGES_A_BEGIN_AT_ONCE(
            "43",
            "a follower acknowledges the entry behind which its log has begun anew before that is on its disk",
            36,
            100,
            Set.of("PromisesAreDurable"),
            "raft/WriteTracker.java",
            "durableIndex = 0;",
            "durableIndex = index;"),
    START_OVER_A_LOG_THAT_HAS_MORE(
            "43",
            "a late or repeated message lets a log begin anew that has all of that and more",
            235,
            300,
            Set.of("StateMachineSafety", "PromisesAreDurable", Frames.OWN_CHECK),
            "raft/Follower.java",
            "if (base > log.lastIndex() || base >= log.baseIndex() && log.termAt(base) != state.term()) {",
            "if (base > log.baseIndex()) {"),
    LATE_MESSAGE_THAT_IS_REFUSED_BELOW_THE_BASE(
            "43",
            "a follower refuses entries from before its log's begin, which it had",
            580,
            600,
            Set.of("Liveness", Frames.OWN_CHECK),
            "raft/Follower.java",
            "|| prevIndex >= log.baseIndex() && log.termAt(prevIndex) != message.prevTerm()) {",
            "|| prevIndex < log.baseIndex() || log.termAt(prevIndex) != message.prevTerm()) {"),
    RETENTION_THAT_IGNORES_OTHER_MEMBERS(
            "",
            "a leader trims by its own retention settings alone",
            125,
            100,
            Set.of("RetentionNeedsConsent"),
            "replica/Retention.java",
            "isWaiting ? Retained.ALL : peers.mostGenerous()",
            "isWaiting ? Retained.ALL : config.retention()"),
    RETENTION_THAT_FORGETS_SETTINGS_AT_A_RESTART(
            "",
            "after a restart, a member assumes that the others have its own settings",
            550,
            100,
            Set.of("RetentionNeedsConsent"),
            "replica/PeerSettings.java",
            "retention.putAll(saved.retention());",
            "saved.retention().keySet().forEach(id -> retention.put(id, config.retention()));"),
    RETENTION_THAT_SKIPS_UNKNOWN_MEMBERS(
            "",
            "a leader trims although it has never learned the settings of a member",
            162,
            100,
            Set.of("RetentionNeedsConsent"),
            "replica/Retention.java",
            "isWaiting = peers.unknownMember() != 0",
            "isWaiting = false"),
    FREE_BYTES_WITHOUT_CONSENT(
            "",
            "retain-free-bytes deletes entries although a member has it off",
            152,
            100,
            Set.of("RetentionNeedsConsent"),
            "replica/ReplicaConfig.java",
            "isReportedByBoth ? Math.min(",
            "false ? Math.min("),
    EXPIRY_OF_A_WHOLE_FILE(
            "",
            "entries that have not expired are trimmed with the older ones in their file",
            21,
            100,
            Set.of("RetentionNeedsConsent"),
            "replica/Expiry.java",
            "log.reader().timestampMs(middle) < cutoffMs",
            "true"),
    GATHERING_THAT_EACH_TURN_PROLONGS(
            "",
            "a leader counts the time for which it holds entries back from the last turn, not from the first entry",
            1,
            20,
            Set.of("GatheringEnds"),
            "raft/GroupCommit.java",
            "Math.min(untilNs, nowNs + RaftLimits.GATHER_NS)",
            "nowNs + RaftLimits.GATHER_NS"),
    GATHERING_WITHOUT_A_TIMER(
            "",
            "entries that a leader holds back wait for whatever wakes it next",
            1,
            20,
            Set.of("GatheringEnds"),
            "raft/Leader.java",
            "groupCommit.deadlineNs()",
            "Long.MAX_VALUE"),
    READER_THAT_GOES_ON_TO_A_SUPERSEDED_ENTRY(
            "",
            "who reads one entry after another takes the next record of the right index, whatever its term",
            1,
            20,
            Set.of("ReadsAreStable", "CommitNeedsMajority", "StateMachineSafety", "LogMatching", Frames.OWN_CHECK),
            "log/EntryIndex.java",
            "&& view.getLong(LogRecord.TERM_OFFSET, LITTLE_ENDIAN) == terms.termAt(index);",
            ";"),
    RESTART_WITH_AN_EMPTY_TABLE(
            "44",
            "a member starts with an empty table instead of loading it",
            WriterPlan.BLOCK + 1,
            100,
            Set.of("TableIsReplay"),
            "table/ReplicatedTable.java",
            "isComplete = log.checkpointStart() == 0;",
            "isComplete = true;"),
    FOLLOWER_THAT_KEEPS_NO_TABLE(
            "44",
            "a follower does not apply table entries, and leads with what it had",
            WriterPlan.BLOCK + 1,
            100,
            Set.of("TableIsReplay"),
            "table/ReplicatedTable.java",
            "if (stage == Stage.CURRENT) {",
            "if (false) {"),
    TABLE_THAT_OUTLIVES_A_SUPERSEDED_ENTRY(
            "44",
            "the table keeps the changes of an entry that was replaced",
            WriterPlan.BLOCK + 1,
            100,
            Set.of("TableIsReplay"),
            "table/ReplicatedTable.java",
            "index <= lastAppliedIndex || stage == Stage.LOADING",
            "stage == Stage.LOADING"),
    CHECKPOINT_THAT_SKIPS_A_ROW(
            "45",
            "a checkpoint leaves out the row after each slice",
            WriterPlan.BLOCK + 1,
            100,
            Set.of("TableIsReplay"),
            "table/Checkpointer.java",
            "if (!rows.findAfter(lastKey, 0, lastKeyLength, row)) {",
            "if (!rows.findAfter(lastKey, 0, lastKeyLength, row) || lastKeyLength > 0 && !rows.next(row)) " + "{"),
    TRIM_THAT_DELETES_THE_CHECKPOINT(
            "45",
            "trimmed files are deleted although the last checkpoint starts in them",
            WriterPlan.FAILOVER_BLOCK + 16,
            100,
            Set.of("CheckpointIsKept"),
            "log/LogState.java",
            "return start == 0",
            "return true"),
    SKIPPED_THAT_IS_TOLD_BEFORE_IT_IS_COMMITTED(
            "46",
            "SKIPPED, EXPIRED and other replies from the table are sent before the entries that they rest "
                    + "on are committed",
            WriterPlan.BLOCK + 1,
            100,
            Set.of("ToldTruth", "OnceIsOnce"),
            "command/writer/DeferredReply.java",
            "log.confirmedRead() >= slot.number() && log.commitIndex() >= lastIndex",
            "true"),
    OUTCOME_THAT_GIVES_UP_NOTHING(
            "46",
            "OUTCOME answers 0, but the number can still be appended",
            WriterPlan.BLOCK + 1,
            100,
            Set.of("ToldTruth"),
            "writer/Writers.java",
            "proposer.patch(row, patch, Long.BYTES);",
            ""),
    REPEAT_THAT_IS_ANSWERED_BEFORE_IT_IS_COMMITTED(
            "46",
            "a repeat gets the index of a first attempt that is not committed",
            WriterPlan.BLOCK + 1,
            100,
            Set.of("ToldTruth"),
            "command/writer/IndexReply.java",
            "context.log().commitIndex() >= slot.number()",
            "true"),
    FORGOTTEN_WRITER_THAT_IS_ACCEPTED(
            "47",
            "the append of an unknown writer is stored like a plain one",
            WriterPlan.BLOCK + 1,
            100,
            Set.of("OnceIsOnce", "ToldTruth"),
            "command/writer/AppendOnceCommands.java",
            "final Outcome refusal =",
            "if (context.log().isLeader() && context.log().writers().isReady() && "
                    + "context.log().writers().registry().holderOf(writer) == null && condition == "
                    + "Transaction.UNCONDITIONAL && context.log().proposer().reserve(1, request.argumentLength(3), "
                    + "0)) { return "
                    + "IndexReply.APPENDED.queue(context.log().proposer().appendInBatch(request.buffer(), "
                    + "request.argumentOffset(3), request.argumentLength(3), true), 0, writer, seq, context); } "
                    + "final Outcome refusal ="),
    REPLACED_WRITER_THAT_IS_ACCEPTED(
            "47",
            "a writer whose name was taken over can still append",
            WriterPlan.BLOCK + 1,
            100,
            Set.of("OnceIsOnce", "ToldTruth", "WriterKeepsOrder"),
            "writer/Writers.java",
            "== writer;",
            ">= writer;"),
    BURST_THAT_CONTINUES_AFTER_A_REFUSAL(
            "48",
            "a member refuses a number, is elected, and accepts the next one from the same connection",
            WriterPlan.FAILOVER_BLOCK + 1,
            100,
            Set.of("WriterKeepsOrder"),
            "command/writer/WriterChecks.java",
            "if (earlier == 0) {",
            "if (true) {"),
    FRAME_THAT_SPLITS_A_BATCH(
            "49",
            "a frame ends at a size limit, also within a batch; the limit is lowered so that runs reach " + "it",
            WriterPlan.BLOCK + 1,
            100,
            Set.of("BatchIsWhole", Frames.OWN_CHECK),
            "log/LogReader.java",
            "(copied < maxBytes || isInBatch)",
            "copied < Math.min(maxBytes, 4096)"),
    RECOVERY_THAT_KEEPS_HALF_A_BATCH(
            "49",
            "recovery keeps the first entries of a batch whose end was lost",
            WriterPlan.BLOCK + 1,
            100,
            Set.of("BatchIsWhole"),
            "log/recovery/Recovery.java",
            "return withoutTornBatch();",
            ""),
    FRESH_READ_THAT_DOES_NOT_WAIT_FOR_THE_COMMIT(
            "50",
            "a member serves a fresh read before it has reached the leader's commit index",
            WriterPlan.BLOCK + 1,
            100,
            Set.of("LastIsLinearizable", "ReadsSeeWhatWasTold"),
            "replica/FreshReads.java",
            "raft.commitIndex() >= answeredIndex",
            "true"),
    FRESH_READ_THAT_IS_NOT_CONFIRMED(
            "50",
            "a leader gives its commit index to a fresh read before a majority has confirmed that it leads",
            WriterPlan.FAILOVER_BLOCK + 1,
            100,
            Set.of("LastIsLinearizable", "ReadsSeeWhatWasTold"),
            "replica/FreshReads.java",
            "confirmed >= request.round",
            "request.index != 0"),
    CHANGE_BEFORE_AN_ENTRY_OF_THE_TERM_IS_COMMITTED(
            "31",
            "a new leader changes the members before it has committed an entry of its term",
            MembershipPlan.BLOCK + 24,
            300,
            Set.of("OneChangeAtATime"),
            "raft/MembershipRules.java",
            "if (!leader.hasCommittedInCurrentTerm()) {",
            "if (false) {"),
    TWO_CHANGES_AT_ONCE(
            "31",
            "a leader changes the members while the previous change is uncommitted",
            MembershipPlan.BLOCK + 1,
            100,
            Set.of("OneChangeAtATime"),
            "raft/MembershipRules.java",
            "if (!raft.isMembershipCommitted()) {",
            "if (false) {"),
    LEARNER_THAT_COUNTS(
            "31",
            "a learner's acknowledgement counts as a voter's",
            MembershipPlan.BLOCK + 7,
            100,
            Set.of("CommitNeedsMajority"),
            "raft/ProgressTracker.java",
            ": followers[slot].countedIndex();",
            ": Math.max(followers[slot].countedIndex(), raft.membership().ids().map(members::slotOf)"
                    + ".filter(s -> !members.isVoter(s)).mapToLong(this::matchIndex).max().orElse(0));"),
    CONFIGURATION_THAT_OUTLIVES_ITS_ENTRY(
            "31",
            "a membership still applies after its entry was superseded",
            MembershipPlan.BLOCK + 15,
            100,
            Set.of("MembershipFollowsLog"),
            "state/MembershipState.java",
            "uncommitted.removeIf(membership -> membership.index() >= index);",
            ""),
    REPLACEMENT_IN_ONE_STEP(
            "31",
            "the entry that promotes a learner also removes the voter that it replaces",
            MembershipPlan.BLOCK + 5,
            100,
            Set.of("OneChangeAtATime"),
            "raft/Raft.java",
            "next.encode()",
            "next.members().stream()"
                    + ".filter(m -> !m.isLearner() && m.replaces() != 0 && m.replaces() != config.memberId())"
                    + ".findFirst().map(m -> next.without(m.replaces())).orElse(next).encode()"),
    BLANKNESS_THAT_ENDS_DURING_A_CHANGE(
            "31",
            "a leader readmits a blank member while a change is uncommitted",
            MembershipPlan.BLOCK + 9,
            300,
            Set.of("BlankMembersAndChanges"),
            "raft/BlankFollowers.java",
            " && raft.isMembershipCommitted()",
            ""),
    CHANGE_WHILE_A_VOTER_IS_BLANK(
            "31",
            "a leader changes the voters although it knows that one of them is blank",
            MembershipPlan.BLOCK + 41,
            100,
            Set.of("BlankMembersAndChanges"),
            "raft/MembershipRules.java",
            "changedVoters == 0 ? null",
            "true ? null"),
    BLANK_VOTER_AFTER_A_CHANGE(
            "31",
            "a blank member takes part in elections after members have changed",
            MembershipPlan.BLOCK + 13,
            100,
            Set.of("BlankMembersAndChanges"),
            "raft/BlankState.java",
            "blank && (haveMembersChanged || config.membership().isJoining())",
            "false"),
    REMOVED_MEMBER_THAT_IS_LISTENED_TO(
            "32",
            "a removed member is neither disconnected nor told",
            MembershipPlan.BLOCK + 1,
            100,
            Set.of("MembershipFollowsLog", "Liveness"),
            "membership/PeerDirectory.java",
            "return settled != null && settled.isRemoved(id);",
            "return false;"),
    LEARNER_THAT_CAMPAIGNS(
            "32",
            "a learner starts elections",
            MembershipPlan.BLOCK + 6,
            100,
            Set.of("ElectionSafety"),
            "raft/Raft.java",
            "return members.isVoter(self)",
            "return members.isMember(self)"),
    FILE_THAT_IS_DELETED_WITH_A_LIVE_MESSAGE(
            "52",
            "a checkpoint releases the files of live messages",
            WriterPlan.STREAM_BLOCK + 1,
            100,
            Set.of("StreamsAreLinearizable", Frames.OWN_CHECK),
            "table/Checkpointer.java",
            "Math.max(log.neededFrom(), oldestReference.getAsLong())",
            "Long.MAX_VALUE"),
    STREAM_READ_THAT_IS_NOT_FRESH(
            "51",
            "a member answers a stream read from its own log, however stale",
            WriterPlan.STREAM_BLOCK + 1,
            100,
            Set.of("StreamsAreLinearizable", Frames.OWN_CHECK),
            "command/stream/StreamChecks.java",
            "if (!context.isFresh()) {",
            "if (false) {"),
    STREAM_READ_THAT_SHOWS_UNCOMMITTED_MESSAGES(
            "51",
            "a stream read does not wait for the commit of the state that it shows",
            WriterPlan.STREAM_BLOCK + 1,
            100,
            Set.of("StreamsAreLinearizable", Frames.OWN_CHECK),
            "command/stream/StreamRead.java",
            "log.commitIndex() >= planIndex",
            "true"),
    CONFLICT_THAT_IS_TOLD_AT_ONCE(
            "51",
            "IFLAST fails on a state that is neither committed nor confirmed",
            WriterPlan.STREAM_BLOCK + 1,
            100,
            Set.of("StreamsAreLinearizable", Frames.OWN_CHECK),
            "command/stream/WriteReply.java",
            "DeferredReply.read(replies -> replies.error(error), context)",
            "context.fail(error)"),
    SEARCH_THAT_ENTERS_A_TRIMMED_NODE(
            "52",
            "a search enters a node whose messages are all trimmed",
            WriterPlan.STREAM_BLOCK + 1,
            100,
            Set.of("StreamsAreLinearizable", Frames.OWN_CHECK),
            "stream/StreamTree.java",
            "rank + list.count(slot) <= first",
            "false");

    private static final String PACKAGE = "io/quorumlog/";

    private final About about;
    private final long firstSeed;
    private final String source;
    private final String text;
    private final String replacement;

    /**
     * @param rows of {@code docs/internals/raft-bugs.md}
     * @param firstSeed a little before one that finds it, where few do: the build's time is short
     * @param seeds among so many from there on is one that finds it
     * @param rules what may find it
     * @param source below {@code io/quorumlog}
     * @param text what is replaced; it stands there exactly once
     */
    SourceDefect(
            final String rows,
            final String mistake,
            final long firstSeed,
            final int seeds,
            final Set<String> rules,
            final String source,
            final String text,
            final String replacement) {
        about = new About(rows, mistake, seeds, rules);
        this.firstSeed = firstSeed;
        this.source = source;
        this.text = text;
        this.replacement = replacement;
    }

    @Override
    public About about() {
        return about;
    }

    @Override
    public long firstSeed() {
        return firstSeed;
    }

    @Override
    public LongFunction<String> seedRun() {
        return new ChangedProduct(PACKAGE + source, text, replacement).seedRun();
    }

    @Override
    public String toString() {
        return text();
    }
}
