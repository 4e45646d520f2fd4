package io.quorumlog.codec.command;

/** Properties of a command that the parser, the dispatcher, HELP and the CLI act on. */
public enum CommandFlag {
    /** Only the leader serves it. */
    LEADER_ONLY,
    /** Any member serves it, once that has all entries that were committed before the request. */
    FRESH_READ,
    /** It needs the streams' rows, so it waits until the table is loaded. It also waits for an election. */
    USES_STREAMS,
    /** It needs the rows of the exactly-once writers, so it waits until the table is loaded. */
    USES_WRITERS,
    /** It appends a control entry, which a new leader can do only after it has committed in its term. */
    CONTROL,
    /** Its change ends an atomic batch. Appends share theirs with the other requests of the iteration. */
    ENDS_BATCH,
    /** It may delete data, so it starts an atomic batch, and a restore can keep everything before it. */
    STARTS_BATCH,
    /** Its work depends on the rows that it finds, so it starts only within the iteration's work budget. */
    SEARCHES,

    /** It may add a consumer or pending messages. */
    GROWS_GROUP,
    /** A Redis library's request blocks through an election, instead of being refused. */
    BLOCKS_IN_ELECTION,
    /** Its reply may be much longer than the request, or it may block. */
    LONG_REPLY,
    /** It may start while earlier requests still wait for their replies. */
    PIPELINED,
    /** With an argument it needs {@link Permission#ADMIN}. */
    ADMIN_WITH_ARGUMENT,
    /** Its argument is echoed, in pieces if it is long. In an inline command it is the rest of the line. */
    ECHOES_TEXT,
    /** It runs after MULTI, where all other commands are queued or refused. */
    ALLOWED_IN_MULTI,
    /** A RESP2 subscriber may send it. */
    ALLOWED_WHEN_SUBSCRIBED,
    /** Redis libraries send it when they connect, and quorumlog's own clients do not. */
    IDENTIFIES_LIBRARY,
    /** MULTI queues it. */
    QUEUED_IN_MULTI,
    /** Its work follows from its request, so a transaction needs no time limit for it. */
    BOUNDED_WORK,
    /** It deletes the messages that it lists, which may change an index node for each. */
    DELETES_LISTED_IDS,
    /** It may repeat an earlier request, whose result it must get even on a full disk. So its handler checks the disk itself. */
    MAY_REPEAT,
    /** It needs {@link Permission#ADMIN}, but changes nothing, so a read-only node serves it. */
    ALLOWED_WHEN_READ_ONLY,
    /** A user with the role {@code streams} may run it, although it names no stream. */
    ALLOWED_FOR_STREAM_USERS,
    /** It is a Redis command for streams or keys, whose errors have the exact texts of Redis. */
    AS_IN_REDIS
}
