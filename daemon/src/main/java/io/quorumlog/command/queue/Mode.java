package io.quorumlog.command.queue;

/** The subcommands of XQUEUE, which differ in what they may change. */
enum Mode {
    /** Creates no queue. */
    OPEN,
    /** Creates what is missing, and adds guarantees. */
    DECLARE,
    /** Also overwrites the {@linkplain Option#isUpdatable updatable} options. */
    UPDATE,
    /** Overwrites every given option. */
    SET
}
