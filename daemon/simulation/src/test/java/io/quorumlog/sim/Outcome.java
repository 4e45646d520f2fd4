package io.quorumlog.sim;

/** What a run should reach for its faults to mean anything; each time is counted in its {@link Tally}. */
enum Outcome {
    LEADER_ELECTED,
    /** A leader left office, dead ones aside. */
    LEADER_DEPOSED,
    /** A candidate did not win its term. */
    ELECTION_LOST,
    /** An entry took the place of another one that was never committed. */
    ENTRY_SUPERSEDED,
    ENTRY_COMMITTED,
    /** A commit took with it entries of an earlier term. */
    EARLIER_TERM_COMMITTED,
    /** A member got far behind what is committed, and knows all of that again. */
    LAGGARD_CAUGHT_UP,
    STARTED,
    RESTARTED,
    /** A start took old files from their indexes. */
    FILES_LEFT_UNREAD,
    /** Recovery cut off a torn tail. */
    TAIL_CUT,
    FILE_BEGUN,
    /** Files went whose entries were trimmed, or that a log had begun anew behind. */
    FILE_DELETED,
    /** A member came up on a log whose first entries are gone. */
    BEGAN_LATE,
    /** A member's log began anew with a leader's first entry. */
    LOG_BEGUN_ANEW,
    /** A member came up without having read what is damaged. */
    DAMAGE_UNREAD,
    /** A member that runs came upon damage, and ended. */
    DAMAGE_MET,
    /** A member cut off what was damaged, to have it from the leader again. */
    DAMAGE_CUT_OFF,
    /** A member that had cut off what was damaged counts again. */
    DAMAGE_MADE_GOOD,
    /** A leader's first entry raised a log from below the oldest level. */
    OLD_LOG_RAISED,
    /** Such an entry was replaced by that of a later leader. */
    RAISE_SUPERSEDED,
    /** A member with the old program was refused by one that knew of the cluster's new level. */
    OLD_MEMBER_REFUSED,
    /** A member did not start on a damaged log. */
    DAMAGE_REFUSED,
    /** A member whose disk is full handed over, or was no leader, and ended. */
    ENDED_ON_FULL_DISK,
    /** The last of the room was taken by what can't wait. */
    ROOM_USED_UP,
    /** A member did not start, for its disk is full. */
    FULL_DISK_REFUSED,
    /** A member that was wiped counts again. */
    WIPED_MEMBER_REJOINED,
    /** A member whose disk was replaced by an older copy counts again. */
    COPY_REJOINED,
    /** A member that runs on a copy was elected by all. */
    COPY_ELECTED,
    VOTE_WITHHELD,
    /** A member found that others agree with each other and not with its clock. */
    CLOCK_CONTRADICTED,
    /** A leader handed over because of that. */
    CLOCK_DEPOSED_ITS_LEADER,
    APPEND_ACKNOWLEDGED,
    /** An append was written, lost its leader, and is known not to be in the log. */
    APPEND_REFUSED_LATE,
    APPEND_UNCERTAIN,
    /** A connection broke before an append was answered. */
    APPEND_UNANSWERED,
    /** A leader held entries back for a larger batch. */
    ENTRIES_GATHERED,
    CONFLICT,
    LAST_CONFIRMED,
    ENTRY_READ,
    ENTRY_TAILED,
    /** A client had the log's first entries go. */
    TRIMMED,
    /** A READ or TAIL wanted entries that are gone. */
    READ_TRIMMED,
    /** A TAIL fell behind what is trimmed. */
    TAIL_TRIMMED,
    TRANSFERRED,
    TRANSFER_FAILED,
    /** A member measured that another one is too far away for its election timeout. */
    FAR_MEMBER_NAMED,
    /** A minority stayed broken, and a majority served. */
    SERVED_WITHOUT_MINORITY,
    APPENDED_ONCE,
    BATCH_APPENDED,
    BATCH_APPENDED_ONCE,
    /** A writer sent a request again that had been answered. */
    OLD_NUMBER_REPEATED,
    /** OUTCOME answered 0. */
    NUMBER_GIVEN_UP,
    NUMBER_SKIPPED,
    /** The record of what became of a number was deleted. */
    NUMBER_TRIMMED,
    /** A writer sent a new number to a member that had refused an earlier one, and was then elected. */
    BURST_CONTINUED_AFTER_ELECTION,
    /** A named writer continued after its predecessor's last number. */
    WRITER_RESUMED,
    WRITER_REPLACED,
    WRITER_EVICTED,
    /** The limit on named writers was reached. */
    NAME_REFUSED,
    /** A member took more than one iteration to load its table. */
    TABLE_LOADED_IN_SLICES,
    FRESH_READ_ON_FOLLOWER,

    MESSAGE_ADDED,
    MESSAGE_DELETED,
    MESSAGE_MOVED,
    /** Another leader's entry took the place of a copy. */
    MOVE_SUPERSEDED,
    TRIMMED_BY_MINID,
    STREAM_EXPIRED,
    ALL_STREAMS_DELETED,
    IFLAST_CONFLICT,
    MESSAGE_DELIVERED,
    MESSAGE_ACKNOWLEDGED,
    TRANSACTION_COMMITTED,
    /** A transaction was still staged at the end of an iteration. */
    TRANSACTION_SUSPENDED,
    DEPOSED_DURING_TRANSACTION,
    /** A follower appended a batch that had arrived in parts. */
    BATCH_ASSEMBLED,
    WATCH_FAILED,
    READ_DEFERRED,
    DEAD_LETTERED,
    CONSUMER_LEFT,
    ANSWERED_ACROSS_FAILOVER,
    MESSAGE_READ_IN_LOG_ORDER,
    /** A leader that had been cut off with uncommitted changes of streams was made the leader again. */
    DEPOSED_LEADER_RETURNED,
    STREAM_READ_ON_FOLLOWER,
    /** A member that had deleted files answered a read with messages. */
    STREAM_READ_FROM_TRIMMED_LOG,

    LOG_COMPACTED,
    /** A run has copied scattered messages into packs without a trim. */
    MESSAGES_GATHERED,
    /** A member's finite disk was full. */
    RESERVE_USED,
    RETENTION_FREED_A_FINITE_DISK,
    /** A full cluster accepted messages again after DEL or XTRIM alone. */
    RESUMED_AFTER_DELETION,
    /** It also needed the command that its OOM error named. */
    RESUMED_AFTER_COMMAND,

    /** A leader wrote a run of plain entries for a command. */
    CARRIED_ON_REQUEST,
    /** It did so without one. */
    CARRIED_BY_COMPACTION,
    /** An entry was too large for one run. */
    CARRIED_IN_PIECES,
    /** The cleaner moved a run. */
    CARRIED_AGAIN,
    /** A trim ended among the carried entries. */
    CARRIED_ENTRIES_TRIMMED,
    CARRIED_ENTRY_READ_ON_LEADER,
    CARRIED_ENTRY_READ_ON_FOLLOWER,
    /** A read began on a member whose table was not ready, and later returned a carried entry. */
    CARRIED_ENTRY_AWAITED,
    /** READ with ALL got TRIMMED for the position 0 or a time. */
    REPLAY_TRIMMED,

    BACKUP_FINISHED,
    /** A backup added to the chain of an earlier one. */
    BACKUP_CONTINUED,
    /** The entries after a chain's end were deleted before the next backup. */
    BACKUP_OVERTAKEN,
    BACKUP_RESTORED,
    /** The restored log lacks its first entries. */
    RESTORED_WITH_TRIMMED_LOG,
    /** A request was answered after at least ten election timeouts. */
    ANSWERED_AT_DEADLINE,
    /** A request was answered by a node whose disk hangs. */
    ANSWERED_WITH_HUNG_DISK,
    REQUEST_ENDED_BY_WATCHDOG,

    SCHEDULED_MESSAGE_MOVED,
    RECURRING_RUN_SKIPPED,
    RECURRING_RUN_ADDED_NOW,
    HISTORY_TRIMMED_WITHOUT_A_GROUP,
    WRITE_TO_A_PROTECTED_STREAM_REFUSED,
    MESSAGE_WAITED_FOR_ITS_KEY,
    ACKNOWLEDGED_MESSAGE_TRIMMED,
    MESSAGE_JOINED_A_BACKLOG,
    BACKLOG_REACHED_ITS_LIMIT,
    /** A job's follow-up was stored after a producer had been refused. */
    JOB_FINISHED_ON_A_FULL_DISK,
    /** {@link FollowUpLiveness} got no job, and so checked nothing. */
    NO_JOB_FOR_A_FOLLOW_UP,
    LATE_WORKER_REFUSED,
    RATE_USED_UP,
    SCHEDULE_REACHED_ITS_LIMIT,
    REPLAY_PRECEDED_A_PENDING_MESSAGE,

    TRACKED_DUPLICATE,
    TRACKED_JOB_REPLACED,
    TRACKED_REPEAT_AFTER_A_LOST_REPLY,
    TRACKED_REPEAT_AFTER_THE_END,
    TRACKED_JOB_DONE,
    /** XJOBDONE acknowledged a copy, or a message that had been removed. */
    TRACKED_REPORT_WITHOUT_A_JOB,
    TRACKED_PROGRESS_READ,
    TRACKED_JOB_CANCELED,
    TRACKED_PREDECESSOR_CANCELED,
    TRACKED_JOB_REQUEUED,
    /** The key of a dead job was taken. */
    TRACKED_REQUEUE_REFUSED,
    /** XJOBTRACK has given a row to a plain message. */
    TRACKED_AGAIN,
    TRACKED_JOBS_LISTED_IN_PAGES,
    TRACKED_TRANSACTION,
    TRACKED_SHARE_FULL,
    TRACKED_ROWS_SWEPT,

    LEARNER_ADDED,
    LEARNER_PROMOTED,
    MEMBER_REMOVED,
    MEMBER_REPLACED,
    CHANGE_REFUSED,
    /** Another leader's entry took the place of a membership entry. */
    CHANGE_SUPERSEDED,
    REMOVED_MEMBER_STOPPED,
    /** A founder lost its data after a change, and kept its original setting. */
    BLANK_WITH_STALE_SETTING,
    /** See {@link MembershipLiveness#isMajorityLost}. Only safety is checked in such a run. */
    MAJORITY_LOST_IN_A_CHANGE,
    /** A wiped disk and a full one have left no majority. Only safety is checked in such a run. */
    MAJORITY_LOST_TO_DISKS
}
