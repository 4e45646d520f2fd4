package io.quorumlog.request;

import io.quorumlog.raft.Invariant;
import org.jspecify.annotations.Nullable;

/**
 * What a handler returns: either a value or an error, with the number of changes made, or an {@link Outcome} that says
 * when to run the handler again. The dispatcher queues the result, or EXEC collects it. The instance is reused, so that
 * pipelined commands do not allocate.
 */
public final class Result {
    /** The reply to XADD NOMKSTREAM if the stream does not exist. */
    public static final Reply NOT_ADDED = Replies::nullBulk;

    private Outcome outcome = Outcome.TAKEN;

    /** A {@link Pending}, {@link Reply}, {@link ReplyPlan}, {@link CommandError} or {@link Blocking}; null if there is none. */
    private @Nullable Object value;

    private long first;
    private long second;
    private int changes;
    private boolean isRepeatable;
    private @Nullable Await await;
    private long earlierIndex;
    private @Nullable String audit;

    /** A short reply that is written by a function, which usually has to be allocated. */
    @FunctionalInterface
    public interface Reply {
        void write(Replies replies);
    }

    /** A command that may wait for something to happen. */
    public interface Blocking {
        /** Answers from the current state, without waiting. */
        Result poll(Result result);
    }

    /** A reply that fits in a slot of {@code PendingReplies}, so it needs no further memory while it waits for its commit. */
    public interface Pending {}

    public Result clear() {
        outcome = Outcome.TAKEN;
        value = null;
        first = 0;
        second = 0;
        changes = 0;
        isRepeatable = false;
        await = null;
        earlierIndex = 0;
        audit = null;
        return this;
    }

    // Values.

    public Result ok() {
        return of(Value.OK, 0, 0);
    }

    public Result integer(final long number) {
        return of(Value.INTEGER, number, 0);
    }

    /**
     * Sets a reply with two numbers for its slot. The second number is lost if the reply waits for
     * {@link Await#READ_BARRIER}.
     */
    public Result of(final Pending reply, final long firstDetail, final long secondDetail) {
        first = firstDetail;
        second = secondDetail;
        value = reply;
        return this;
    }

    public Result reply(final Reply reply) {
        return with(reply);
    }

    public Result plan(final ReplyPlan plan) {
        return with(plan);
    }

    public Result blocking(final Blocking command) {
        return with(command);
    }

    public Result error(final CommandError error) {
        return with(error);
    }

    public Result error(final String text) {
        return with(CommandError.of(text));
    }

    private Result with(final Object newValue) {
        value = newValue;
        return this;
    }

    /**
     * Sets an outcome without a value. The request runs again, unless the outcome is {@link Outcome#TAKEN}, which means
     * that the handler has answered it on its connection.
     */
    public Result outcome(final Outcome when) {
        outcome = when;
        return this;
    }

    // What the value depends on. By default, it depends on every entry that the handler could see.

    /** Notes one change. If the log has not accepted the change, the request runs again instead. */
    public Result changed(final boolean isAccepted) {
        return isAccepted ? changes(1) : outcome(Outcome.AFTER_APPENDS_RESUME);
    }

    /** The number of changes, each of which is atomic. */
    public Result changes(final int count) {
        changes = count;
        return this;
    }

    /** Says whether each change was recorded as a {@link RequestPart}, from which the value can be rebuilt. */
    public Result repeatable(final boolean yes) {
        isRepeatable = yes;
        return this;
    }

    /** Notes that the value depends on nothing uncommitted, so that it waits only for earlier replies. */
    public Result atOnce() {
        return after(Await.NOTHING, 0);
    }

    /** Overrides what the reply waits for. The index is for {@link Await#EARLIER_ENTRY}. */
    public Result after(final Await what, final long index) {
        await = what;
        earlierIndex = index;
        return this;
    }

    /**
     * Notes that the error or short reply answers a writer's append. If it can't be sent, the writer must repeat this
     * sequence number.
     */
    public Result forWriter(final long writer, final long seq) {
        first = writer;
        second = seq;
        return this;
    }

    /** Notes that the command is to be written to the audit log, with its user. */
    public Result audited(final String command) {
        audit = command;
        return this;
    }

    // For the dispatcher.

    public Outcome outcome() {
        return outcome;
    }

    public @Nullable Object value() {
        return value;
    }

    public long first() {
        return first;
    }

    public long second() {
        return second;
    }

    public int changes() {
        return changes;
    }

    public boolean isRepeatable() {
        return isRepeatable;
    }

    public @Nullable Await await() {
        return await;
    }

    public long earlierIndex() {
        return earlierIndex;
    }

    public @Nullable String audit() {
        return audit;
    }

    /** Writes a value other than a plan. */
    @SuppressWarnings(
            "IfChainToSwitch") // A switch over types is linked at its first use, which would stall the event loop.
    public void writeTo(final Replies replies) {
        if (value instanceof Value known) {
            known.write(replies, first, second);
        } else if (value instanceof Reply reply) {
            reply.write(replies);
        } else if (value instanceof CommandError error) {
            replies.error(error.text());
        } else {
            throw Invariant.impossible("a reply is not known before its commit");
        }
    }

    public ReplyPlan toPlan(final Call call) {
        if (value instanceof ReplyPlan planned) {
            return planned;
        }
        final ReplyPlan plan = call.newPlan();
        writeTo(plan.replies);
        return plan;
    }
}
