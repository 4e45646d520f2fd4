package io.quorumlog.request;

import io.quorumlog.codec.command.DiskUse;
import io.quorumlog.codec.server.Request;
import io.quorumlog.log.format.DiskReads;
import org.jspecify.annotations.Nullable;

/**
 * What is specific to one command. Each attempt to run a request calls {@link #parse}, {@link #route}, {@link #prefetch} and
 * {@link #apply} in this order, so a handler may keep its arguments in fields, but nothing from one attempt to the next.
 */
@FunctionalInterface
public interface Handler {
    /** Reads the arguments. An error that stays in the cursor is the reply, on any node. */
    default void parse(final ArgumentCursor arguments) {}

    /** Says which rights the parsed request needs. To be overridden unless that is the right of its row, on the streams of its row. */
    default void authorize(final Request request, final StreamAccess access) {
        access.require(request.command().right(), request);
    }

    /** After {@link StreamAccess#requireForRepeat}, says which rights the parsed request needs if it changes something. */
    default void authorizeChange(final Request request, final StreamAccess access) {}

    /** To be overridden if the route depends on the arguments. */
    default Route route(final Request request) {
        return Route.of(request.command());
    }

    /**
     * Brings what {@link #apply} reads from the log into memory. Its reads are {@linkplain DiskReads#defer deferred}.
     *
     * @return false to continue in the next iteration
     */
    default boolean prefetch(final Request request, final Call call) {
        return true;
    }

    /** Runs the command, and returns {@code result}, filled in. */
    Result apply(Request request, Call call, Result result);

    /** Returns the error if the request has a condition that does not hold now; otherwise null. */
    default @Nullable String conflict(final Request request, final Call call) {
        return null;
    }

    /** The caller has checked the condition, so {@link #apply} must not. */
    default void dropCondition() {}

    /** Whether the parsed request makes its transaction run nothing if any of the commands fails. */
    default boolean guardsTransaction(final Request request) {
        return false;
    }

    /** The position of the first ID that the parsed request acknowledges with IFOWNER; 0 if there is none. */
    default int finishedIdAt() {
        return 0;
    }

    /** The encoded length of the fields of a parsed XADD or XJOBADD; 0 for other commands. */
    default int addedBytes() {
        return 0;
    }

    /** The parsed request's transaction finishes a job, and its messages get this share of the disk. */
    default void treatAsFollowUp(final DiskUse use) {}

    /** Whether the parsed request has IDMP or IDMPAUTO, so that its client may repeat it on another node. */
    default boolean hasIdmp() {
        return false;
    }

    /** Whether the parsed request is a read with {@code BLOCK 0}. */
    default boolean blocksForever() {
        return false;
    }

    /** Whether the parsed request needs {@link Call#readIndex}. */
    default boolean needsReadIndex() {
        return false;
    }
}
