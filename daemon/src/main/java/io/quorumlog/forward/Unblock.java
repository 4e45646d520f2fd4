package io.quorumlog.forward;

/** How an origin asks the leader to end a blocked request. A timeout at the origin could hide a delivery. */
final class Unblock {
    static final int NO = 0;
    static final int WITH_NULL = 1;
    static final int WITH_ERROR = 2;

    private Unblock() {}
}
