package io.quorumlog.command.log;

import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.server.Request;
import io.quorumlog.command.CommandContext;
import io.quorumlog.command.Completion;
import io.quorumlog.command.Errors;
import io.quorumlog.command.Outcome;
import io.quorumlog.command.PendingReplies;
import io.quorumlog.command.ReadOptions;
import io.quorumlog.command.ReplicatedLog;
import io.quorumlog.command.Replies;

/** APPEND, APPENDIF and LAST. They are pipelined, and allocate only for an error. */
public final class AppendCommands {
    private AppendCommands() {}

    public static Outcome append(final Request request, final CommandContext context) {
        return appendArgument(request, 1, context);
    }

    public static Outcome appendIf(final Request request, final CommandContext context) {
        final ReplicatedLog log = context.log();
        final long expected = request.argumentAsLong(1);
        if (expected == Request.NOT_A_NUMBER) {
            return context.fail(Errors.notInRange("last", request, 1, 0, Long.MAX_VALUE));
        }
        if (!log.isLeader()) {
            return context.redirect();
        }
        final long last = log.lastClientIndex();
        if (last == expected) {
            return appendArgument(request, 2, context);
        }
        final Outcome outcome = afterConfirmedRead(Reply.CONFLICT, context);
        if (outcome == Outcome.TAKEN && log.isLeader()) {
            context.pending().addDetails(log.lastIndex(), last);
        }
        return outcome;
    }

    public static Outcome last(final Request request, final CommandContext context) {
        if (request.argumentCount() > 1) {
            return ReadOptions.isFresh(request, 1)
                    ? lastFresh(context)
                    : context.fail(Errors.wrongNumberOfArguments(Command.LAST));
        }
        final Outcome outcome = afterConfirmedRead(Reply.LAST, context);
        if (outcome == Outcome.TAKEN && context.log().isLeader()) {
            context.node().traffic().countRead();
        }
        return outcome;
    }

    private static Outcome lastFresh(final CommandContext context) {
        final Outcome turn = context.replyTurn();
        if (turn != Outcome.TAKEN) {
            return turn;
        }
        if (!context.isFresh()) {
            return context.awaitFresh();
        }
        context.node().traffic().countRead();
        context.replies().integer(context.log().committedClientIndex());
        return Outcome.TAKEN;
    }

    private static Outcome appendArgument(final Request request, final int payload, final CommandContext context) {
        if (context.pending().isFull()) {
            return Outcome.AFTER_FREE_SLOT;
        }
        final ReplicatedLog log = context.log();
        final long index =
                log.append(request.buffer(), request.argumentOffset(payload), request.argumentLength(payload));
        if (index == ReplicatedLog.NOT_NOW) {
            return Outcome.AFTER_APPENDS_RESUME;
        }
        if (index == ReplicatedLog.NOT_LEADER) {
            return context.redirect();
        }
        context.pending().add(Reply.INDEX, index, log.term());
        return Outcome.TAKEN;
    }

    /** Queues a reply on the leader, and redirects the client on any other node. */
    private static Outcome afterConfirmedRead(final Completion reply, final CommandContext context) {
        if (context.pending().isFull()) {
            return Outcome.AFTER_FREE_SLOT;
        }
        final long read = context.log().requestRead();
        if (read == ReplicatedLog.NOT_LEADER) {
            return context.redirect();
        }
        context.pending().add(reply, read, context.log().term());
        return Outcome.TAKEN;
    }

    private enum Reply implements Completion {
        INDEX {
            @Override
            public boolean complete(final PendingReplies slot, final CommandContext context) {
                final Replies replies = context.replies();
                switch (slot.fate(context)) {
                    case COMMITTED -> {
                        replies.integer(slot.number());
                        context.node().traffic().countAppends(1);
                    }
                    case REPLACED -> replies.notLeader(context.log());
                    case TRIMMED ->
                        replies.error("UNCERTAIN leadership was lost, and entry " + slot.number()
                                + " is trimmed: it may or may not have been your entry of term " + slot.term());
                    case UNCERTAIN ->
                        replies.error("UNCERTAIN leadership was lost before entry " + slot.number() + " of term "
                                + slot.term()
                                + " was committed: it may or may not be in the log; read that index before you retry");
                    case OPEN -> {
                        return false;
                    }
                }
                return true;
            }
        },

        LAST {
            @Override
            public boolean complete(final PendingReplies slot, final CommandContext context) {
                final ReplicatedLog log = context.log();
                if (!slot.isInLeadersTerm(log)) {
                    context.replies().notLeader(log);
                } else if (log.confirmedRead() >= slot.number()) {
                    context.replies().integer(log.committedClientIndex());
                } else {
                    return false;
                }
                return true;
            }
        },

        /**
         * The reply names an entry, which must be committed before a client hears of it. The confirmed read shows that no newer
         * leader has appended after it. The details are the log's last index and last client index at the time of the request.
         */
        CONFLICT {
            @Override
            public boolean complete(final PendingReplies slot, final CommandContext context) {
                final ReplicatedLog log = context.log();
                if (!slot.isInLeadersTerm(log)) {
                    context.replies().notLeader(log);
                } else if (log.confirmedRead() >= slot.number() && log.commitIndex() >= slot.firstDetail()) {
                    context.replies().error("CONFLICT last is " + slot.secondDetail());
                } else {
                    return false;
                }
                return true;
            }
        }
    }
}
