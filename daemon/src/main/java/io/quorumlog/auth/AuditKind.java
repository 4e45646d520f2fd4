package io.quorumlog.auth;

/** What the node logs about its clients. Each kind has a rate limit per user, so that a flood of one hides no other. */
public enum AuditKind {
    /** A command that needs the role {@code admin}. */
    ADMINISTRATION,
    /** A stream or group was deleted or reset, got other settings or an earlier expiry, or lost half of its messages to one trim. */
    DESTRUCTION,
    /** Other removals of messages. Many applications send these all the time. */
    REMOVAL,
    /** A failed login. */
    LOGIN,
    /** A NOPERM error. */
    REFUSAL
}
