package io.quorumlog.stream.index;

/** The IDs that an operation is to work on. It may leave some for a later call. */
public interface IdCursor {
    int remaining();

    /** Valid until the next call. */
    StreamId id();
}
