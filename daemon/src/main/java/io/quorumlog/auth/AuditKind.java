package io.quorumlog.auth;

/** What the node logs about its clients. Each kind has a rate limit of its own, so that a flood of one hides no other. */
public enum AuditKind {
    /** A command that needs the role {@code admin}. */
    ADMINISTRATION,
    /** A stream or group was deleted or reset, or got other settings. */
    DESTRUCTION,
    /** A NOPERM error. */
    REFUSAL
}
