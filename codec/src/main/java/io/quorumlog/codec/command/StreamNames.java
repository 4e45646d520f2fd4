package io.quorumlog.codec.command;

/** Which arguments of a command are names of streams. */
public enum StreamNames {
    /** It has nothing to do with streams. */
    NONE,
    /** It names none, but may show or delete any. */
    ANY_STREAM,
    FIRST,
    ALL,
    /** The one after the subcommand, if that takes arguments. */
    AFTER_SUBCOMMAND,
    /** The first half of what follows the keyword {@code STREAMS}. Only its handler can tell where that is. */
    AFTER_STREAMS;

    public boolean areGiven() {
        return this != NONE && this != ANY_STREAM;
    }
}
