package io.quorumlog.command.stream;

import io.quorumlog.codec.server.Request;
import io.quorumlog.command.ActiveCommand;
import io.quorumlog.command.CommandContext;
import io.quorumlog.command.Outcome;
import io.quorumlog.command.ReadOptions;
import io.quorumlog.command.ReplicatedLog;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * WAIT and WAITAOF. They start when all earlier requests are answered, so the commit index covers the connection's writes.
 * They count the followers that have reported to store the log up to there.
 */
public final class WaitCommand implements ActiveCommand {
    // A follower's reply wakes no session unless it commits something, so this polls, less often the longer it waits.
    private static final long MIN_POLL_NS = TimeUnit.MICROSECONDS.toNanos(200);
    private static final long MAX_POLL_NS = TimeUnit.MILLISECONDS.toNanos(50);

    private final CommandContext context;
    private final ReplicatedLog log;
    private final boolean isForFlush;
    private final boolean needsOwnFlush;
    private final long followers;
    private final long index;
    private final long startNs;
    private final long untilNs;
    private long pollNs;
    private boolean isOver;

    private WaitCommand(final Request request, final boolean isForFlush, final CommandContext context) {
        this.context = context;
        this.isForFlush = isForFlush;
        log = context.log();
        needsOwnFlush = isForFlush && Arguments.integer(request, 1) == 1;
        followers = Arguments.integer(request, request.argumentCount() - 2);
        index = index(context);
        startNs = log.nowNs();
        untilNs = ReadOptions.blocksUntilNs(startNs, Arguments.integer(request, request.argumentCount() - 1));
    }

    /** Within a transaction, earlier writes may be unanswered, and nobody has the transaction's own ones yet. */
    private static long index(final CommandContext context) {
        final ReplicatedLog log = context.log();
        if (!context.isDraft()) {
            return log.commitIndex();
        }
        return log.proposer().staged().isEmpty() ? log.lastIndex() : Long.MAX_VALUE;
    }

    /** Runs WAITAOF if {@code isForFlush}, and otherwise WAIT. */
    public static Outcome run(final Request request, final boolean isForFlush, final CommandContext context) {
        final String error = isForFlush ? flushError(request, context.log()) : error(request);
        if (error != null) {
            return context.fail(error);
        }
        if (!context.log().isLeader()) {
            return context.redirect();
        }
        final WaitCommand command = new WaitCommand(request, isForFlush, context);
        command.resume();
        return context.continueWith(command);
    }

    private static @Nullable String error(final Request request) {
        return Arguments.integer(request, 1) == Arguments.NOT_AN_INTEGER
                ? Arguments.INVALID_INTEGER
                : timeoutError(Arguments.integer(request, 2));
    }

    private static @Nullable String flushError(final Request request, final ReplicatedLog log) {
        final long own = Arguments.integer(request, 1);
        if (own < 0 || own > 1) {
            return own == Arguments.NOT_AN_INTEGER
                    ? Arguments.INVALID_INTEGER
                    : "ERR value is out of range, value must between 0 and 1";
        }
        if (Arguments.integer(request, 2) < 0) {
            return "ERR value is out of range, must be positive";
        }
        final String error = timeoutError(Arguments.integer(request, 3));
        return error == null && (own > 0 || Arguments.integer(request, 2) > 0) && log.flushedIndex() < 0
                ? "ERR WAITAOF requires durability=fsync; with page-cache, members do not report their flushes"
                : error;
    }

    private static @Nullable String timeoutError(final long timeoutMs) {
        if (timeoutMs == Arguments.NOT_AN_INTEGER) {
            return "ERR timeout is not an integer or out of range";
        }
        return timeoutMs < 0 ? "ERR timeout is negative" : null;
    }

    @Override
    public void resume() {
        if (!log.isLeader()) {
            context.replies().notLeader(log);
            isOver = true;
            return;
        }
        final int count = log.followersWith(index, isForFlush);
        final boolean hasFlushed = log.flushedIndex() >= index;
        final long nowNs = log.nowNs();
        isOver = (count >= followers && (hasFlushed || !needsOwnFlush)) || nowNs >= untilNs || !context.mayBlock();
        if (!isOver) {
            pollNs = nowNs + Math.max(MIN_POLL_NS, Math.min(MAX_POLL_NS, (nowNs - startNs) / 4));
            return;
        }
        if (isForFlush) {
            context.replies().arrayHeader(2);
            context.replies().integer(hasFlushed ? 1 : 0);
        }
        context.replies().integer(count);
    }

    @Override
    public boolean isOver() {
        return isOver;
    }

    @Override
    public long deadlineNs() {
        return Math.min(untilNs, pollNs);
    }

    @Override
    public boolean isBlocked() {
        return !isOver;
    }
}
