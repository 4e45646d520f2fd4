package io.quorumlog.command.admin;

import io.quorumlog.connection.ActiveCommand;
import io.quorumlog.connection.CommandContext;
import io.quorumlog.connection.Consensus;
import io.quorumlog.connection.LogView;
import io.quorumlog.connection.reply.ReplyStage;
import io.quorumlog.request.Outcome;
import io.quorumlog.request.ReadOptions;
import io.quorumlog.request.Replies;
import io.quorumlog.request.Result;
import io.quorumlog.request.Wait;
import java.util.concurrent.TimeUnit;

/** Waits until enough followers have reported to store the connection's writes, for WAIT and WAITAOF. */
public final class ReplicationWait implements ReplyStage.Waiting, ActiveCommand {
    // A follower's reply wakes no session unless it commits something, so this polls, less often the longer it waits.
    private static final long MIN_POLL_NS = TimeUnit.MICROSECONDS.toNanos(200);
    private static final long MAX_POLL_NS = TimeUnit.MILLISECONDS.toNanos(50);

    private final CommandContext context;
    private final Consensus consensus;
    private final LogView log;
    private final boolean isForFlush;
    private final boolean needsOwnFlush;
    private final long followers;
    private final long startNs;
    private final long untilNs;
    private long index;
    private long pollNs;
    private boolean isOver;

    public ReplicationWait(
            final boolean isForFlush,
            final boolean needsOwnFlush,
            final long followers,
            final long timeoutMs,
            final CommandContext context) {
        this.context = context;
        this.isForFlush = isForFlush;
        this.needsOwnFlush = needsOwnFlush;
        this.followers = followers;
        consensus = context.consensus();
        log = context.log();
        startNs = consensus.nowNs();
        untilNs = ReadOptions.blocksUntilNs(
                context.remote() == null ? startNs : context.request().arrivedNs(), timeoutMs);
    }

    /** Earlier writes may be unanswered, and nobody has the staged ones yet. */
    @Override
    public Result poll(final Result result) {
        index = context.proposer().staged().isEmpty() ? log.lastIndex() : Long.MAX_VALUE;
        return result.reply(this::write);
    }

    /** All earlier requests are answered, so the commit index covers the connection's writes. */
    @Override
    public Outcome start() {
        index = log.commitIndex();
        resume();
        return context.continueWith(this);
    }

    @Override
    public void resume() {
        final long nowNs = consensus.nowNs();
        final boolean isReached = consensus.followersWith(index, isForFlush) >= followers
                && (consensus.flushedIndex() >= index || !needsOwnFlush);
        isOver = !consensus.isLeader() || isReached || nowNs >= untilNs || !context.mayBlock();
        pollNs = nowNs + Math.max(MIN_POLL_NS, Math.min(MAX_POLL_NS, (nowNs - startNs) / 4));
        if (!consensus.isLeader()) {
            if (!context.forwardActive()) {
                context.replies().error(context.node().notLeader());
            }
        } else if (isOver) {
            write(context.replies());
        }
    }

    private void write(final Replies replies) {
        if (isForFlush) {
            replies.arrayHeader(2);
            replies.integer(consensus.flushedIndex() >= index ? 1 : 0);
        }
        replies.integer(consensus.followersWith(index, isForFlush));
    }

    @Override
    public Wait waitsFor() {
        return Wait.CLIENT;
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
