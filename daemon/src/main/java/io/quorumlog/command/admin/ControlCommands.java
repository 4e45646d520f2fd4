package io.quorumlog.command.admin;

import io.quorumlog.codec.record.Level;
import io.quorumlog.codec.server.Request;
import io.quorumlog.command.CommandContext;
import io.quorumlog.command.Completion;
import io.quorumlog.command.Errors;
import io.quorumlog.command.Outcome;
import io.quorumlog.command.PendingReplies;
import io.quorumlog.command.ReplicatedLog;
import io.quorumlog.command.Replies;
import io.quorumlog.status.LevelMessages;
import io.quorumlog.status.NodeStatus;

/** TRIM and LEVEL. The leader appends a control entry for each, so that it takes effect on all members. */
public final class ControlCommands {
    private ControlCommands() {}

    public static Outcome trim(final Request request, final CommandContext context) {
        final ReplicatedLog log = context.log();
        if (!log.isLeader() || !log.knowsWhatIsCommitted()) {
            return notReady(context);
        }
        if (log.level() < Level.RETENTION) {
            return context.fail(LevelMessages.tooLow(log.status(), "TRIM", Level.RETENTION));
        }
        final long index = request.argumentAsLong(1);
        final long max = log.commitIndex() + 1;
        if (index < 1 || index > max) {
            return context.fail(Errors.notInRange("index", request, 1, 1, max));
        }
        if (index <= log.firstIndex()) {
            context.replies().integer(log.firstIndex());
            return Outcome.TAKEN;
        }
        return awaitCommit(log.trim(index), Reply.FIRST_INDEX, "TRIM " + index, context);
    }

    public static Outcome level(final Request request, final CommandContext context) {
        final ReplicatedLog log = context.log();
        if (request.argumentCount() == 1) {
            final NodeStatus status = log.status();
            context.replies().arrayHeader(2);
            context.replies().integer(status.level().now());
            context.replies().integer(LevelMessages.supportedByConnected(status));
            return Outcome.TAKEN;
        }
        if (!log.isLeader() || !log.knowsWhatIsCommitted()) {
            return notReady(context);
        }
        final long level = request.argumentAsLong(1);
        if (level < 1) {
            return context.fail(Errors.notInRange("level", request, 1, 1, Level.NEWEST));
        }
        final NodeStatus status = log.status();
        if (level == status.level().now()) {
            context.replies().integer(status.level().index());
            return Outcome.TAKEN;
        }
        final String error = LevelMessages.refusal(status, level);
        return error != null
                ? context.fail(error)
                : awaitCommit(log.raiseLevel((int) level), Reply.ENTRY_INDEX, "LEVEL " + level, context);
    }

    private static Outcome notReady(final CommandContext context) {
        return context.log().isLeader() ? Outcome.AFTER_FIRST_COMMIT : context.redirect();
    }

    /** No earlier request is pending, so a slot is free. */
    private static Outcome awaitCommit(
            final long entry, final Reply reply, final String command, final CommandContext context) {
        if (entry == ReplicatedLog.NOT_LEADER) {
            return context.redirect();
        }
        if (entry == ReplicatedLog.NOT_NOW) {
            return Outcome.AFTER_FIRST_COMMIT;
        }
        context.pending().add(reply, entry, context.log().term());
        context.audit(command);
        return Outcome.TAKEN;
    }

    private enum Reply implements Completion {
        FIRST_INDEX,
        ENTRY_INDEX;

        @Override
        public boolean complete(final PendingReplies slot, final CommandContext context) {
            final Replies replies = context.replies();
            switch (slot.fate(context)) {
                case COMMITTED ->
                    replies.integer(this == FIRST_INDEX ? context.log().firstIndex() : slot.number());
                case REPLACED -> replies.notLeader(context.log());
                case TRIMMED, UNCERTAIN ->
                    replies.error(
                            "UNCERTAIN leadership was lost before this was committed: it may or may not take effect;"
                                    + " it is safe to retry");
                case OPEN -> {
                    return false;
                }
            }
            return true;
        }
    }
}
