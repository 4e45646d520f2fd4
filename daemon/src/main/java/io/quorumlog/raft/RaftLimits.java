package io.quorumlog.raft;

import io.quorumlog.codec.peer.PeerLimits;

/** The core's bounds, each with its reason. */
final class RaftLimits {
    /**
     * Messages with entries that a follower may leave unanswered: enough to keep a link full while a flush takes long.
     */
    static final int WINDOW_MESSAGES = 64;

    /**
     * Messages of committed entries that a follower which is catching up may leave unanswered while new entries are
     * appended. Everything that arrives during one flush is flushed together by the next. The limit bounds how long
     * that flush keeps the disk busy, and other flushes waiting. It doubles for as long as the follower falls farther
     * behind.
     */
    static final int CATCH_UP_MESSAGES = 8;

    /**
     * Bytes of entries in such a catch-up message. The rest of the node, and other processes on the same processors,
     * wait while it is handled.
     */
    static final int CATCH_UP_BYTES = 128 * 1024;

    /**
     * A follower that is catching up is sent at least one message per interval, even when {@link #CATCH_UP_MESSAGES}
     * are unanswered. With {@link #CATCH_UP_BYTES} each that is 187 MB/s, over a long link or to a slow disk too, as
     * long as the leader is busy enough to check that often.
     */
    static final long CATCH_UP_PACE_NS = 700_000;

    /** Entries of one message, in bytes: {@link PeerLimits#MAX_BATCH_BYTES}. */
    static final int BATCH_BYTES = PeerLimits.MAX_BATCH_BYTES;

    /** Entries of a probe, in bytes: most probes are refused or find a follower that is up to date. */
    static final int PROBE_BYTES = 16 * 1024;

    /** Messages with entries to one follower in one turn, so that a catch-up leaves room for the rest of the turn. */
    static final int MESSAGES_A_TURN = 4;

    /** Longest time for which a leader holds an entry back, to send it together with later ones. */
    static final long GATHER_NS = 1_000_000;

    /** Entries of two batches in a row, from which on the second is gathered. A few clients gain nothing by waiting. */
    static final int GATHER_FROM_ENTRIES = 8;

    /** A batch of this size leaves at once, so that the members work on several at a time. */
    static final int GATHER_BYTES = 16 * 1024;

    /**
     * Bytes of uncommitted entries above which a leader takes no more. Clients then wait, so that slow followers can't
     * make the uncommitted part of the log grow without bound.
     */
    static final long UNCOMMITTED_BYTES = 64L * 1024 * 1024;

    /**
     * Share of an election timeout between the heartbeats of a leader at rest, if that is longer than the configured
     * interval. Each heartbeat wakes every member, so fewer are better. Three that are late or lost in a row still
     * depose nobody.
     */
    static final int REST_HEARTBEAT_SHARE = 4;

    /**
     * Share of a heartbeat interval after which followers are told of a new commit index, if no entry has carried it to
     * them.
     */
    static final int COMMIT_NOTICE_SHARE = 10;

    /**
     * Share of an election timeout between the campaigns of followers that have lost their leader. They campaign in
     * turn, so that they do not collide. The share is long compared with a message's way, and short compared with a
     * timeout.
     */
    static final int CAMPAIGN_TURN_SHARE = 60;

    /**
     * Share of an election timeout after which the first member campaigns when all have come up and none has heard a
     * leader. A leader that is at work may need that long to be heard.
     */
    static final int FIRST_CAMPAIGN_SHARE = 30;

    /** Share of an election timeout that bounds the random delay before a lost election is tried again. */
    static final int RETRY_SHARE = 30;

    /** Round trips of a campaign: for pre-votes, and for votes. */
    static final int CAMPAIGN_ROUND_TRIPS = 2;

    /**
     * Share of a campaign that bounds the same delay where members are far apart. Then {@link #RETRY_SHARE} is too
     * short for one member's request to reach the others before their own delays end.
     */
    static final int RETRY_CAMPAIGN_SHARE = 4;

    /**
     * Round trips in an election timeout that fits. One is enough for an election, the other is for a blank member,
     * which asks the others before it votes.
     */
    static final int FITTING_ROUND_TRIPS = 2;

    /** Election timeouts without a completed flush after which a leader leaves office. */
    static final int STALLED_DISK_TIMEOUTS = 10;

    /**
     * How long a member whose election timeout is not known may go on collecting votes. It is of the first version,
     * which gives up after two election timeouts of at most ten minutes each. The rest is for clocks that differ.
     */
    static final long UNKNOWN_CAMPAIGN_NS = 30L * 60 * 1_000_000_000;

    /**
     * The longest wait of a sole voter without data. If it has lost its disk after the cluster grew, the other members
     * reconnect within this time, and keep it from bootstrapping.
     */
    static final long SOLE_VOTER_BOOTSTRAP_NS = 600_000_000;

    private RaftLimits() {}
}
