package io.quorumlog.command.stream;

import io.quorumlog.command.BlockedReaders;
import io.quorumlog.command.CommandContext;
import io.quorumlog.command.Outcome;
import io.quorumlog.command.reply.PlannedReply;
import io.quorumlog.command.stream.reply.ReplyPlan;
import io.quorumlog.raft.Invariant;
import org.jspecify.annotations.Nullable;

/**
 * A linearizable read of streams, on any member. The member first gets all entries that were committed before the request
 * ({@link StreamChecks#read}). The reply is then planned from the table, which includes uncommitted entries, and is sent
 * once the log's end at that moment is committed. So it shows a state that was current during the request.
 */
final class StreamRead extends PlannedReply {
    private final @Nullable StreamWatch watch;

    private BlockedReaders.@Nullable Reader reader;

    /** Whether an XREAD waits for a message or for the table, and not for the commit of the entries under its plan. */
    private boolean awaitsMessage;

    private long planIndex;
    private long planTerm;

    /** When it stops waiting for a commit or a leader. */
    private long giveUpNs = NEVER;

    private StreamRead(final CommandContext context, final @Nullable StreamWatch watch) {
        super(context);
        this.watch = watch;
    }

    static Outcome integer(final long value, final CommandContext context) {
        return send(new ReplyPlan().add(replies -> replies.integer(value)), context);
    }

    /** Sends a reply that was planned in this call. */
    static Outcome send(final ReplyPlan plan, final CommandContext context) {
        return new StreamRead(context, null).start(plan);
    }

    static Outcome watch(final StreamWatch watch, final CommandContext context) {
        return new StreamRead(context, watch).start(watch.plan(context));
    }

    private Outcome start(final ReplyPlan first) {
        context.node().traffic().countRead();
        adopt(first);
        resume();
        return context.continueWith(this);
    }

    private void adopt(final ReplyPlan newPlan) {
        final int bytes = newPlan.bytes() + (watch == null ? 0 : watch.bytes());
        if (!hold(bytes)) {
            context.replies()
                    .error("OOM too many reads of many streams are in progress; try again, or name fewer streams");
            cancel();
            return;
        }
        setPlan(newPlan);
        planIndex = log.lastIndex();
        planTerm = log.termAt(planIndex);
        giveUpNs = log.nowNs() + log.uncertainAfterNs();
        awaitsMessage = false;
    }

    @Override
    public void resume() {
        unpark();
        while (isWaiting()) {
            final boolean before = awaitsMessage;
            if (awaitsMessage) {
                awaitMessage();
            } else {
                awaitCommit();
            }
            if (awaitsMessage == before) {
                break;
            }
        }
        super.resume();
    }

    private void awaitCommit() {
        if (isPlanLost()) {
            if (watch == null) {
                giveUp();
            } else {
                watch.onLost();
                block();
            }
        } else if (log.commitIndex() >= planIndex) {
            giveUpNs = NEVER;
            if (watch != null && watch.onCommitted(plan(), context)) {
                block();
            } else {
                startWriting();
            }
        } else if (log.nowNs() >= giveUpNs) {
            giveUp();
        }
    }

    private boolean isPlanLost() {
        return planIndex < log.baseIndex()
                || planIndex > log.lastIndex()
                || log.termAt(planIndex) != planTerm
                || areMessagesLost();
    }

    private void block() {
        awaitsMessage = true;
        releaseFiles();
    }

    private void awaitMessage() {
        if (watch == null) {
            throw Invariant.impossible("only XREAD blocks");
        }
        final boolean isReady = log.streams().isReady();
        if (isReady && watch.needsPlan(log.streams())) {
            adopt(watch.plan(context));
        } else if (watch.isTimeUp(context)) {
            context.replies().nullArray();
            cancel();
        } else if (log.leaderId() != 0) {
            giveUpNs = NEVER;
            if (reader == null) {
                reader = context.node().blockedReaders().newReader(watch.names(), null, context::wake);
            }
            reader.park(isReady ? watch.deadlineNs() : log.nowNs() + StreamChecks.POLL_NS);
        } else if (giveUpNs == NEVER) {
            giveUpNs = log.nowNs() + log.uncertainAfterNs();
        } else if (log.nowNs() >= giveUpNs) {
            giveUp();
        }
    }

    private void unpark() {
        if (reader != null) {
            reader.leave();
        }
    }

    private void giveUp() {
        if (log.isLeader()) {
            context.replies().error("NOLEADER this node could not confirm that it leads; try again");
        } else {
            context.replies().notLeader(log);
        }
        cancel();
    }

    @Override
    public void end(final State last) {
        super.end(last);
        unpark();
    }

    @Override
    public long deadlineNs() {
        final long timeoutNs = isBlocked() && watch != null ? watch.deadlineNs() : NEVER;
        return Math.min(timeoutNs, Math.min(super.deadlineNs(), giveUpNs));
    }

    @Override
    public boolean isBlocked() {
        return isWaiting() && awaitsMessage;
    }

    @Override
    public boolean isParked() {
        return reader != null && reader.isParked();
    }

    /** One message can wake many readers, which must not all be served before the writers. */
    @Override
    public boolean hasNewEntries() {
        return reader != null && isWaiting() && !awaitsMessage && log.commitIndex() >= planIndex;
    }

    @Override
    public boolean outlivesLeadership() {
        return true;
    }
}
