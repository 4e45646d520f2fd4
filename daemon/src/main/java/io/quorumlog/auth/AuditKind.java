package io.quorumlog.auth;

/** What the node logs about its clients. Each kind has a rate limit per user, so that a flood of one hides no other. */
public enum AuditKind {
    /** A command that needs the role {@code admin}. */
    ADMINISTRATION,
    /** A stream or group was deleted or reset, or got other settings or an earlier expiry. */
    DESTRUCTION,
    /** One request has removed at least 1,000 messages. */
    MASS_REMOVAL,
    /** One request has removed half of a stream. A worker on a short queue does that too, so each size has its own limit. */
    WIPE_OF_HUNDREDS,
    WIPE_OF_TENS,
    WIPE_OF_FEW,
    /** Other removals of messages. Many applications send these all the time. */
    REMOVAL,
    /** A failed login. */
    LOGIN,
    /** A NOPERM error. */
    REFUSAL;

    /** For a request that removes this many messages from a stream of this length. */
    public static AuditKind ofRemoval(final long removed, final long length) {
        if (removed >= 1000) {
            return MASS_REMOVAL;
        }
        if (removed < 2 || 2 * removed < length) {
            return REMOVAL;
        }
        if (removed >= 100) {
            return WIPE_OF_HUNDREDS;
        }
        return removed >= 10 ? WIPE_OF_TENS : WIPE_OF_FEW;
    }

    /** Whether an application may cause it all day. */
    public boolean isRoutine() {
        return this != ADMINISTRATION && this != DESTRUCTION && this != MASS_REMOVAL && this != REFUSAL;
    }
}
