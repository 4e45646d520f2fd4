package io.quorumlog.request;

/** What the pipeline did with a request. Unless it is {@link #TAKEN}, the request stays unconsumed and runs again later. */
public enum Outcome {
    /** It is answered, or will be answered without another attempt. */
    TAKEN,
    /** Retry when all earlier requests are answered. */
    AFTER_EARLIER_REPLIES,
    /** Retry when fewer requests are in flight. */
    AFTER_FREE_SLOT,
    /** Retry when the client has read more of its replies. */
    AFTER_OUTPUT_DRAINS,
    /** Retry when this leader accepts entries again or stops leading, and after each election timeout. */
    AFTER_APPENDS_RESUME,
    /** Retry when this leader has committed in its term, which a control entry needs, or stops leading. */
    AFTER_FIRST_COMMIT,
    /** Retry when a leader is known, or the request has waited too long for one. */
    AFTER_ELECTION,
    /** Continue in the next iteration, because this one has done enough work. */
    YIELD,
    /** Retry when the reader threads have loaded what it needs. */
    AFTER_DISK_READ,
    /** Retry after {@link #POLL_NS}, for something that wakes no session. */
    POLL,
    /** Retry when this node is known to be up to date, or has waited too long for that. */
    AFTER_FRESH_READ;

    public static final long POLL_NS = 1_000_000;
}
