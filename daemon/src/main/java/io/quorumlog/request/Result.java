package io.quorumlog.request;

import io.quorumlog.raft.Invariant;
import org.jspecify.annotations.Nullable;

/**
 * What a handler returns: a value or an error, and how many changes it has made; or else when to run it again. The dispatcher
 * queues it, and EXEC collects it. It is reused, so that pipelined commands do not allocate.
 */
public final class Result {
    /** The reply to XADD NOMKSTREAM if the stream does not exist. */
    public static final Reply NOT_ADDED = Replies::nullBulk;

    private Outcome outcome = Outcome.TAKEN;

    /** A {@link Pending}, {@link Reply}, {@link ReplyPlan}, {@link CommandError} or {@link Blocking}; null if there is none. */
    private @Nullable Object value;

    /** The value again, if it has this type. Java 17 is slow at testing one class for several interfaces in turn. */
    private @Nullable Pending pending;

    private long first;
    private long second;
    private int changes;
    private boolean isRepeatable;
    private @Nullable Await await;
    private long earlierIndex;
    private @Nullable String audit;

    /** A short reply that takes an allocation. */
    @FunctionalInterface
    public interface Reply {
        void write(Replies replies);
    }

    /** A command that may wait for something to happen. */
    public interface Blocking {
        /** Answers from the current state, without waiting. */
        Result poll(Result result);
    }

    /** A reply that takes only a slot while it waits for its commit. */
    public interface Pending {}

    public Result clear() {
        outcome = Outcome.TAKEN;
        value = null;
        pending = null;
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

    /** A reply that takes only a slot, with these two details. Only a reply to a change keeps the second. */
    public Result of(final Pending reply, final long firstDetail, final long secondDetail) {
        first = firstDetail;
        second = secondDetail;
        value = reply;
        pending = reply;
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
        pending = newValue instanceof Pending reply ? reply : null;
        return this;
    }

    /** No value: the request is to run again, or, with {@link Outcome#TAKEN}, has been answered on its connection. */
    public Result outcome(final Outcome when) {
        outcome = when;
        return this;
    }

    // What the value rests on. By default, that is all that the handler could see.

    /** The value describes one change. If the log has not accepted that, the request runs again instead. */
    public Result changed(final boolean isAccepted) {
        return isAccepted ? changes(1) : outcome(Outcome.AFTER_APPENDS_RESUME);
    }

    /** The number of changes, each of which is atomic. */
    public Result changes(final int count) {
        changes = count;
        return this;
    }

    /** Says whether each change was recorded as a {@link RequestPart}, from which the value can be made again. */
    public Result repeatable(final boolean yes) {
        isRepeatable = yes;
        return this;
    }

    /** The value depends on nothing that is uncommitted. */
    public Result atOnce() {
        return after(Await.NOTHING, 0);
    }

    /** Overrides what the reply waits for. The index is for {@link Await#EARLIER_ENTRY}. */
    public Result after(final Await what, final long index) {
        await = what;
        earlierIndex = index;
        return this;
    }

    /** The error or short reply answers a writer's append. If it can't be sent, the writer must repeat this number. */
    public Result forWriter(final long writer, final long seq) {
        first = writer;
        second = seq;
        return this;
    }

    /** The change is to be logged with its user. */
    public Result audited(final String command) {
        audit = command;
        return this;
    }

    // For the pipeline.

    public Outcome outcome() {
        return outcome;
    }

    public @Nullable Object value() {
        return value;
    }

    /** Null unless the value is a {@link Pending}. */
    public @Nullable Pending pending() {
        return pending;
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
