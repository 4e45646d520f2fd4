package io.quorumlog.connection;

import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.command.CommandFlag;
import io.quorumlog.codec.command.DiskUse;
import io.quorumlog.codec.record.Level;
import io.quorumlog.request.Errors;
import io.quorumlog.request.Outcome;
import io.quorumlog.request.Route;
import io.quorumlog.status.LevelMessages;
import org.jspecify.annotations.Nullable;

/**
 * Decides from the command table whether a request can run on this node now. A null outcome means that it can.
 * Otherwise the request has been answered, or must wait.
 */
public final class Admission {

    private Admission() {}

    public static @Nullable Outcome check(final Command command, final Route route, final CommandContext context) {
        return switch (route) {
            case LOCAL -> null;
            case FRESH_READ -> freshRead(command, context);
            case LEADER -> leader(command, context);
        };
    }

    private static @Nullable Outcome freshRead(final Command command, final CommandContext context) {
        final Outcome turn = context.replyTurn();
        return turn == Outcome.TAKEN ? confirm(command, context) : turn;
    }

    /** Admits a fresh read whose turn has come. A READ asks only after it has started, if it reaches the end of the log. */
    public static @Nullable Outcome confirm(final Command command, final CommandContext context) {
        requestFreshRead(context);
        if (!context.request().isFresh()) {
            context.request().isStreamRead = command.is(CommandFlag.AS_IN_REDIS);
            return awaitFresh(context);
        }
        context.request().noteReadIndex();
        context.request().onLeaderReached();
        return context.consensus().level() < Level.OLDEST
                ? context.fail("ERR " + LevelMessages.tooLow(context.admin().status()))
                : resources(command, context);
    }

    /** Asks the leader, unless the request already has a fresh read, or shares one. */
    private static void requestFreshRead(final CommandContext context) {
        final Consensus consensus = context.consensus();
        final RequestState request = context.request();
        if (request.freshRead == 0) {
            request.freshRead = consensus.requestFreshRead();
            // A READ that has started must not pass the ownership on to the next request.
            request.ownsFreshRead = context.active() == null;
            request.readIndex = 0;
            request.freshUpTo = request.arrived;
            request.freshStartNs = consensus.nowNs();
        }
    }

    private static Outcome awaitFresh(final CommandContext context) {
        final Consensus consensus = context.consensus();
        final RequestState request = context.request();
        if (consensus.nowNs() < context.request().freshDeadlineNs()) {
            return Outcome.AFTER_FRESH_READ;
        }
        context.request().onWaitExpired();
        request.freshRead = 0;
        if (request.quitsWithoutLeader) {
            context.closing().quit();
            return Outcome.TAKEN;
        }
        if (consensus.isLeader()) {
            return context.fail(Errors.UNCONFIRMED_LEADER);
        }
        return redirect(
                request.isStreamRead ? context.staleReadError() : context.node().notLeader(), context);
    }

    /** Admits a request that needs the leader. */
    public static @Nullable Outcome leader(final Command command, final CommandContext context) {
        final Consensus consensus = context.consensus();
        final RequestState request = context.request();
        if (!consensus.isLeader() || consensus.term() != request.term) {
            if (request.parts().changedParts() > 0) {
                return context.fail(Errors.UNCERTAIN);
            }
            request.parts()
                    .restart(); // Earlier parts may have found nothing because of entries that were replaced since.
            request.term = consensus.term();
        }
        if (context.pending().isFull()) {
            return Outcome.AFTER_FREE_SLOT;
        }
        if (context.proposer().staged().isOpen()) {
            return Outcome.POLL_TRANSACTION;
        }
        if (!consensus.isLeader()) {
            if (command.is(CommandFlag.BLOCKS_IN_ELECTION)
                    && context.profile().isLibrary()
                    && consensus.reachableLeaderId() == 0) {
                return null;
            }
            if (consensus.leaderId() == 0 && consensus.nowNs() < request.retriesEndNs) {
                return Outcome.POLL_CLUSTER; // The request may have caused a transfer, whose winner will be known soon.
            }
            if (command == Command.TRANSFER || consensus.nowNs() < request.retriesEndNs) {
                return context.fail(context.node().notLeader()); // Unlike a redirect, this keeps a library connected.
            }
            return command.is(CommandFlag.USES_STREAMS)
                    ? redirectAfterElection(context)
                    : redirect(context.node().notLeader(), context);
        }
        // Below the oldest level, a leader's first entry is the raise, or starts a new cluster.
        final boolean needsCommit = consensus.level() < Level.OLDEST || command.is(CommandFlag.CONTROL);
        return needsCommit && !consensus.knowsWhatIsCommitted()
                ? Outcome.AFTER_FIRST_COMMIT
                : resources(command, context);
    }

    /**
     * Checks the table, the disks and the append queue. MULTI stands for a transaction's appends, which need the table
     * only if they have a writer.
     */
    private static @Nullable Outcome resources(final Command command, final CommandContext context) {
        if (command.is(CommandFlag.USES_WRITERS) && !context.writers().isReady()) {
            return Outcome.POLL_TABLE;
        }
        final Outcome wait =
                command.is(CommandFlag.USES_STREAMS) && !context.streams().isReady()
                        ? awaitTable(context)
                        : awaitRoom(command, context);
        if (wait != null) {
            return wait;
        }
        final String diskError = diskError(command, context);
        if (diskError != null) {
            return context.fail(diskError);
        }
        if (context.appendPlace().mustWait() && isWrite(command)) {
            return Outcome.AFTER_APPENDS_RESUME;
        }
        return command.is(CommandFlag.SEARCHES) && !context.streams().work().mayStart() ? Outcome.YIELD : null;
    }

    /**
     * Whether the command waits in the append queue. Control entries have a higher limit on uncommitted bytes, so that
     * no load can delay the entry that trims the log.
     */
    private static boolean isWrite(final Command command) {
        return command == Command.EXEC
                || command == Command.MULTI
                || (command.diskUse() != DiskUse.NONE && !command.is(CommandFlag.CONTROL));
    }

    /** The outcome for a request that finds the table still loading, or held by a transaction. */
    public static Outcome awaitTable(final CommandContext context) {
        return context.streams().isLoaded() ? Outcome.POLL_TRANSACTION : Outcome.POLL_TABLE;
    }

    /** Whether a sweep is freeing table space, for a transaction that lacked the space for a tracked job. */
    public static boolean awaitsJobSweep(final CommandContext context) {
        return context.node().ports().jobs().isMakingRoom();
    }

    /** Returns null unless the command needs space on a disk or in the table that may soon be freed. */
    public static @Nullable Outcome awaitRoom(final Command command, final CommandContext context) {
        if (context.consensus().awaitsDisk(command.diskUse(), context.request().arrivedNs())) {
            return Outcome.POLL_SPACE;
        }
        final boolean awaitsPruning = command.is(CommandFlag.GROWS_GROUP)
                && context.streams().awaitsPruning()
                && diskError(command, context) == null;
        return awaitsPruning ? Outcome.POLL_TABLE : null;
    }

    /**
     * The error if the disks are too full for the command; otherwise null. A repeated request must still get its
     * original result, so the handler of a command that may repeat checks the disks itself.
     */
    public static @Nullable String diskError(final Command command, final CommandContext context) {
        if (command.is(CommandFlag.MAY_REPEAT)) {
            return null;
        }
        return command.is(CommandFlag.AS_IN_REDIS)
                ? context.call().diskError(command.diskUse())
                : context.consensus().diskError(command.diskUse(), 0);
    }

    /** Answers NOTLEADER or NOLEADER, in request order. */
    private static Outcome redirect(final String error, final CommandContext context) {
        final Outcome turn = context.replyTurn();
        if (turn == Outcome.TAKEN) {
            context.replies().error(error);
            context.profile().onRedirected();
        }
        return turn;
    }

    /** Like {@link #redirect}, but first waits for an election, because frameworks may stop permanently after an error. */
    private static Outcome redirectAfterElection(final CommandContext context) {
        final Consensus consensus = context.consensus();
        final RequestState request = context.request();
        if (consensus.reachableLeaderId() == 0 && consensus.nowNs() >= request.waitsAgainNs) {
            if (consensus.nowNs() < request.leaderDeadlineNs()) {
                return Outcome.AFTER_ELECTION;
            }
            // The rest of a pipeline must not wait as long again for each request.
            request.waitsAgainNs = consensus.nowNs() + consensus.uncertainAfterNs();
        }
        return redirect(context.node().notLeader(), context);
    }
}
