package io.quorumlog.request;

import io.quorumlog.codec.command.DiskUse;
import io.quorumlog.codec.server.Request;
import io.quorumlog.log.format.DiskReads;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The code that is specific to one command. Each attempt to run a request calls {@link #parse}, {@link #route},
 * {@link #prefetch} and {@link #apply} in this order. A handler may therefore keep its arguments in fields, but nothing
 * from one attempt to the next.
 */
@FunctionalInterface
public interface Handler {
    /** Reads the arguments. If an error remains in the cursor, any node replies with it, without asking the leader. */
    default void parse(final ArgumentCursor arguments) {}

    /** Declares the rights that the parsed request needs. By default, the command table gives the right and the streams. */
    default void authorize(final Request request, final StreamAccess access) {
        access.require(request.command().right(), request);
    }

    /**
     * Declares the further rights that the parsed request needs if it changes something. See
     * {@link StreamAccess#requireForRepeat}.
     */
    default void authorizeChange(final Request request, final StreamAccess access) {}

    /** Returns where the request runs. A handler overrides this if the route depends on the arguments. */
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

    /**
     * Plans the commands that must run before the parsed request, if that is alone in its transaction. The same
     * instance then gets {@link #apply}.
     */
    default List<Prerequisite> prerequisites(final Call call) {
        return List.of();
    }

    /** The caller has checked the condition, so {@link #apply} must not. */
    default void dropCondition() {}

    /** Whether the parsed request makes its transaction abort if any of the commands fails. */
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

    /** Tells the handler that its transaction finishes a job, so that {@code use} limits the disk space for its messages. */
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
