package io.quorumlog.session;

import org.jspecify.annotations.NullMarked;

/** How far a node that shuts down has come with its clients. A request that gets no reply has not run. */
@NullMarked
public enum DrainStage {
    SERVING,
    /** Nothing blocks, and a connection ends when it is idle. A library may repeat a whole pipeline that is cut in two. */
    WHEN_IDLE,
    /** No further request starts. */
    NO_REQUESTS,
    /** Requests that are still undecided get an error. */
    GIVEN_UP
}
