package io.quorumlog.command.log;

import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.server.Request;
import io.quorumlog.connection.ActiveCommand;
import io.quorumlog.connection.Admission;
import io.quorumlog.connection.CommandContext;
import io.quorumlog.connection.ConnectionHandler;
import io.quorumlog.connection.Consensus;
import io.quorumlog.connection.LogView;
import io.quorumlog.log.DiskWait;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Errors;
import io.quorumlog.request.Keyword;
import io.quorumlog.request.Outcome;
import io.quorumlog.request.ReadOptions;
import io.quorumlog.request.Replies;
import io.quorumlog.request.ReplyOutput;
import io.quorumlog.request.Result;
import io.quorumlog.request.Route;
import io.quorumlog.request.Wait;

/**
 * READ and TAIL, from the request to the last entry. Either may wait for a commit or for the client to read, and writes as
 * many entries at a time as the output has room for.
 *
 * <p>Committed entries are the same on every node, but a node can't know by itself where the log ends. So unless the request
 * has STALE, only a fresh read may tell a client that there is nothing more, and no request waits long without a leader.
 */
public final class ReadCommand implements ActiveCommand {

    private enum State {
        OVER,
        /** A READ waits for its first entry, or for the confirmation of the end of the log. */
        BLOCKED,
        /** A READ's entries are being written. */
        REPLY,
        /** A TAIL has not found its start yet. */
        TAIL_START,
        TAIL,
        /** A request has ended a TAIL, but an entry is written only in part. */
        TAIL_LAST_ENTRY,
        /** The rest of a partly written reply no longer exists. */
        BROKEN
    }

    private static final long NO_TIME = -1;
    private static final long NEVER = Long.MAX_VALUE;
    private static final int MAX_WORDS_WITHOUT_ALL = 7;

    private final CommandContext context;
    private final Consensus consensus;
    private final LogView log;
    private final ReplyOutput output;
    private final Replies replies;
    private final EntryReader reader;
    private final DiskWait disk;
    private final Runnable step = this::step;

    private State state = State.OVER;
    private boolean isFromFirst; // starts at whichever entry is the first when one arrives

    private long fromMs = NO_TIME; // starts at the first entry with this timestamp, and there is none yet

    private boolean awaitsRoom; // entries were held up by the output
    private boolean awaitsRuns; // the next entry is carried, and this node can't read it yet
    private long most; // READ: entries wanted at most
    private long left; // READ: entries announced and not yet begun
    private long tailEnd; // TAIL: the last index to send
    private long untilNs = Long.MAX_VALUE; // BLOCKED; Long.MAX_VALUE: for ever

    private boolean isStale;
    private boolean isConfirmed; // this node has all entries that were committed before the request, or need not
    private boolean awaitsConfirmation;
    private long leaderlessNs = NEVER; // since when it has waited at the end of the log without a leader

    private ReadCommand(final CommandContext context) {
        this.context = context;
        consensus = context.consensus();
        log = context.log();
        disk = context.replyDiskWait();
        this.output = context.output();
        this.replies = context.replies();
        this.reader = new EntryReader(log, output, replies, context.node().view());
    }

    /** Starts either command. */
    public static final class Start implements ConnectionHandler {
        private final ReadOptions options = new ReadOptions();
        private boolean isTail;

        @Override
        public void parse(final ArgumentCursor arguments) {
            final Request request = arguments.request();
            isTail = request.command() == Command.TAIL;
            boolean hasAll = false;
            boolean hasOthers = false;
            for (int word = 2; word < request.argumentCount(); word++) {
                hasAll |= Keyword.ALL.isAt(request, word);
                hasOthers |= !Keyword.ALL.isAt(request, word)
                        && !Keyword.FRESH.isAt(request, word)
                        && !Keyword.STALE.isAt(request, word);
            }
            final boolean isTooLong = isTail ? hasOthers : !hasAll && request.argumentCount() > MAX_WORDS_WITHOUT_ALL;
            arguments.fail(isTooLong ? Errors.wrongNumberOfArguments(request.command()) : null);
            options.parse(arguments);
        }

        /** A request that is certain to reach the end of the log is confirmed before it starts. */
        @Override
        public Route route(final Request request) {
            final boolean reachesEnd = isTail || options.start() == ReadOptions.Start.END;
            return options.isFresh() || (reachesEnd && !options.isStale()) ? Route.FRESH_READ : Route.LOCAL;
        }

        @Override
        public boolean blocksForever() {
            return isTail || options.blocksForever();
        }

        /** A request that waits at {@code $} must not miss what is committed during its confirmation. */
        @Override
        public boolean needsReadIndex() {
            return options.start() == ReadOptions.Start.END && (isTail || options.blocks());
        }

        @Override
        public Result apply(final Request request, final CommandContext context, final Result result) {
            final ReadCommand command = of(context);
            command.isStale = options.isStale();
            command.isConfirmed = options.isStale() || route(request) == Route.FRESH_READ;
            command.seek(options, needsReadIndex() ? context.request().readIndex() : Long.MAX_VALUE);
            if (isTail) {
                command.startTail();
            } else {
                command.startRead(options, context.request().arrivedNs());
            }
            return result.outcome(context.continueWith(command));
        }
    }

    private static ReadCommand of(final CommandContext context) {
        context.node().traffic().countRead();
        return context.state(ReadCommand.class, ReadCommand::new);
    }

    @Override
    public Wait waitsFor() {
        if (disk.isWaiting()) {
            return Wait.DISK;
        }
        if (awaitsConfirmation || leaderlessNs != NEVER) {
            return Wait.LEADER;
        }
        return awaitsRuns ? Admission.awaitTable(context).waitsFor() : Wait.CLIENT;
    }

    @Override
    public boolean isOver() {
        return state == State.OVER;
    }

    @Override
    public boolean isBlocked() {
        return state == State.BLOCKED
                && !((disk.isWaiting() || awaitsConfirmation || awaitsRuns) && consensus.nowNs() >= untilNs);
    }

    @Override
    public boolean isInterruptible() {
        return state == State.TAIL;
    }

    @Override
    public boolean outlivesLeadership() {
        return true;
    }

    @Override
    public boolean hasNewEntries() {
        return (state == State.BLOCKED || (state == State.TAIL && !awaitsRoom))
                && reader.nextIndex() <= log.commitIndex()
                && !awaitsRuns
                && !disk.isWaiting();
    }

    @Override
    public boolean isMidReply() {
        return state == State.REPLY || reader.isWithinEntry();
    }

    /** The entries that the reply announced are gone: a snapshot has replaced the log, or a trim has deleted their runs. */
    @Override
    public boolean isBroken() {
        return state == State.BROKEN;
    }

    @Override
    public long pinnedIndex() {
        final long index = promisedIndex();
        final boolean isCarried =
                !reader.includesMessages() && index >= log.plainTrimPoint() && index < log.firstIndex();
        return !isCarried && index > log.baseIndex() ? index : Long.MAX_VALUE;
    }

    private long promisedIndex() {
        return state == State.REPLY || reader.isWithinEntry() ? reader.lowestIndex() : Long.MAX_VALUE;
    }

    @Override
    public long deadlineNs() {
        if (disk.isWaiting()) {
            return Long.MAX_VALUE;
        }
        if (disk.isDue() || (reader.isPassing() && !awaitsRoom)) {
            return consensus.nowNs() + 1;
        }
        if (awaitsRuns) {
            return consensus.nowNs() + Outcome.POLL_NS;
        }
        return awaitsConfirmation
                ? context.request().deadlineNs(Outcome.AFTER_FRESH_READ)
                : Math.min(untilNs, leaderDeadlineNs());
    }

    private long leaderDeadlineNs() {
        return leaderlessNs == NEVER ? NEVER : context.request().failoverDeadlineNs(leaderlessNs);
    }

    /** Ends a wait for new entries as that of XREAD ends, once this node has had no leader for too long, or can't catch up with it. */
    private void endWithoutLeader() {
        final boolean isWaiting = state == State.BLOCKED
                ? !awaitsConfirmation
                : state == State.TAIL && !reader.isWithinEntry() && reader.nextIndex() > log.commitIndex();
        final boolean lacksLeader =
                awaitsRuns ? !consensus.isLeader() : isWaiting && !isStale && consensus.reachableLeaderId() == 0;
        leaderlessNs = lacksLeader ? Math.min(leaderlessNs, consensus.nowNs()) : NEVER;
        if (consensus.nowNs() < leaderDeadlineNs()) {
            return;
        }
        if (isMidReply()) {
            state = State.BROKEN;
            return;
        }
        context.request().onWaitExpired();
        if (context.request().quitsWithoutLeader) {
            context.closing().quit();
        } else {
            replies.error(context.staleReadError());
        }
        state = State.OVER;
    }

    // READ.

    private void startRead(final ReadOptions options, final long arrivedNs) {
        most = options.count();
        state = State.BLOCKED;
        untilNs = options.blocks() ? options.blocksUntilNs(arrivedNs) : arrivedNs;
        resume();
    }

    /** @param readIndex the leader's commit index when it learned of the request; {@link Long#MAX_VALUE} if unknown */
    private void seek(final ReadOptions options, final long readIndex) {
        final ReadOptions.Start start = options.start();
        reader.includeMessages(options.isAll());
        awaitsRoom = false;
        awaitsConfirmation = false;
        leaderlessNs = NEVER;
        untilNs = Long.MAX_VALUE;
        // A replay of all events must not silently lack the first ones.
        isFromFirst = !options.isAll()
                && (start == ReadOptions.Start.TIME || (start == ReadOptions.Start.INDEX && options.from() == 0));
        fromMs = start == ReadOptions.Start.TIME ? options.from() : NO_TIME;
        final long end = isStale ? log.commitIndex() : Math.min(log.commitIndex(), readIndex);
        reader.seek(start == ReadOptions.Start.END ? end + 1 : Math.max(1, options.from()));
        disk.cancel();
    }

    /** Passes over committed entries that are too old. Timestamps never decrease, so this ends at the first that is not. */
    private void seekTime() {
        if (fromMs == NO_TIME) {
            return;
        }
        final long index = reader.includesMessages() ? log.firstIndexAt(fromMs) : log.firstPlainIndexAt(fromMs);
        awaitsRuns = index == LogView.UNKNOWN;
        if (!awaitsRuns) {
            reader.seek(index);
            fromMs = index > log.commitIndex() ? fromMs : NO_TIME;
        }
    }

    /**
     * Ends the command with an error if the next client entry is deleted, and waits if that is not known yet.
     *
     * @return whether it has ended or waits
     */
    private boolean stopsAtGap() {
        if (reader.nextIndex() >= log.firstIndex()) {
            return false;
        }
        // Nothing records whether the trimmed entries included messages.
        final long first = reader.includesMessages() ? log.firstIndex() : log.endOfGapAt(reader.nextIndex());
        awaitsRuns = first == LogView.UNKNOWN;
        if (awaitsRuns || first == 0) {
            return awaitsRuns;
        }
        if (isFromFirst) {
            reader.seek(first);
            return false;
        }
        replies.trimmed(first);
        untilNs = Long.MAX_VALUE;
        state = State.OVER;
        return true;
    }

    /** Answers a READ, unless it must wait. Its page may fill while it waits, and then needs no confirmation any more. */
    private void answer() {
        awaitsConfirmation = false;
        if (stopsAtGap() || (reader.countToEnd(most) && !confirm())) {
            return;
        }
        if (!beginReply()) {
            endBlocked();
        }
    }

    /**
     * Whether the end of the log is confirmed. A READ that blocks asks at once, so that the round trip overlaps its wait.
     * If the confirmation fails, the request has been answered.
     */
    private boolean confirm() {
        if (!isConfirmed) {
            final Outcome outcome = Admission.confirm(Command.READ, context);
            isConfirmed = outcome == null;
            awaitsConfirmation = outcome == Outcome.AFTER_FRESH_READ;
            state = outcome == Outcome.TAKEN ? State.OVER : state;
        }
        return isConfirmed;
    }

    /**
     * Announces and begins to write the entries of a READ.
     *
     * @return false if there are none
     */
    private boolean beginReply() {
        final int count = reader.takeCount();
        if (count == 0) {
            return false;
        }
        replies.arrayHeader(count);
        left = count;
        state = State.REPLY;
        untilNs = Long.MAX_VALUE;
        writeEntries();
        return true;
    }

    /** Ends a blocked READ with an empty reply, if its time is up or the client's input has ended. */
    private void endBlocked() {
        if ((!context.mayBlock() || consensus.nowNs() >= untilNs) && !reader.isPassing()) {
            untilNs = Long.MAX_VALUE;
            state = State.OVER;
            replies.arrayHeader(0);
        }
    }

    private void writeReply() {
        while (reader.finishEntry() && left > 0 && reader.writeEntry()) {
            left--;
        }
        if (left == 0 && !reader.isWithinEntry()) {
            state = State.OVER;
        }
    }

    // TAIL.

    private void startTail() {
        state = State.TAIL_START;
        resume();
    }

    private void beginTail() {
        if (stopsAtGap()) {
            return;
        }
        replies.ok();
        tailEnd = context.mayBlock() ? Long.MAX_VALUE : log.commitIndex();
        state = State.TAIL;
        writeEntries();
    }

    private void writeTail() {
        if (!reader.finishEntry() || (reader.nextIndex() <= tailEnd && stopsAtGap())) {
            return;
        }
        reader.beginStep();
        while (reader.finishEntry() && reader.nextIndex() <= tailEnd && !reader.pauses() && reader.writeEntry()) {
            isFromFirst = false;
        }
        if (!reader.isWithinEntry() && reader.nextIndex() > tailEnd) {
            state = State.OVER;
        }
    }

    @Override
    public void interrupt() {
        state = reader.isWithinEntry() ? State.TAIL_LAST_ENTRY : State.OVER;
    }

    @Override
    public void onRoom() {
        awaitsRoom = false;
    }

    /** A TAIL ends after the entries that are committed now. */
    @Override
    public void onBlockingEnded() {
        if (state == State.TAIL) {
            tailEnd = log.commitIndex();
        }
    }

    /** After the output was full, it writes nothing until {@link #onRoom}. */
    @Override
    public void resume() {
        disk.run(step);
    }

    private void step() {
        awaitsRuns = false;
        seekTime();
        if (!awaitsRuns) {
            proceed();
        }
        endWithoutLeader();
    }

    private void proceed() {
        if (state == State.TAIL_START) {
            beginTail();
        } else if (state == State.BLOCKED) {
            answer();
        } else if (state != State.OVER && !awaitsRoom) {
            writeEntries();
        }
    }

    private void writeEntries() {
        if (!canKeepPromise()) {
            return;
        }
        switch (state) {
            case REPLY -> writeReply();
            case TAIL -> writeTail();
            default -> state = reader.finishEntry() ? State.OVER : state;
        }
        awaitsRoom = output.room() == 0;
        // Only a gap stops a reply that has room.
        if (state == State.REPLY && !awaitsRoom) {
            canKeepPromise();
        }
    }

    /** Whether the rest of a partly written reply can be read now. If not, the command waits or is broken. */
    private boolean canKeepPromise() {
        if (promisedIndex() > log.baseIndex()) {
            return true;
        }
        final long end = reader.includesMessages() ? log.firstIndex() : log.endOfGapAt(promisedIndex());
        awaitsRuns = end == LogView.UNKNOWN;
        state = end > 0 ? State.BROKEN : state;
        return end == 0;
    }
}
