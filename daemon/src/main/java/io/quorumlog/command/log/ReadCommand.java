package io.quorumlog.command.log;

import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.server.Request;
import io.quorumlog.connection.ActiveCommand;
import io.quorumlog.connection.CommandContext;
import io.quorumlog.connection.ConnectionHandler;
import io.quorumlog.connection.Consensus;
import io.quorumlog.connection.LogView;
import io.quorumlog.log.DiskWait;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Errors;
import io.quorumlog.request.Keyword;
import io.quorumlog.request.ReadOptions;
import io.quorumlog.request.Replies;
import io.quorumlog.request.ReplyOutput;
import io.quorumlog.request.Result;
import io.quorumlog.request.Route;
import io.quorumlog.request.Wait;

/**
 * READ and TAIL, from the request to the last entry. Either may wait for a commit or for the client to read, and writes as
 * many entries at a time as the output has room for.
 */
public final class ReadCommand implements ActiveCommand {

    private enum State {
        OVER,
        /** A READ found nothing and waits for the first entry. */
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
    private long most; // READ: entries wanted at most
    private long left; // READ: entries announced and not yet begun
    private long tailEnd; // TAIL: the last index to send
    private long untilNs = Long.MAX_VALUE; // BLOCKED; Long.MAX_VALUE: for ever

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
    public record Start(ReadOptions options) implements ConnectionHandler {
        @Override
        public void parse(final ArgumentCursor arguments) {
            final Request request = arguments.request();
            boolean hasAll = false;
            boolean hasOthers = false;
            for (int word = 2; word < request.argumentCount(); word++) {
                hasAll |= Keyword.ALL.isAt(request, word);
                hasOthers |= !Keyword.ALL.isAt(request, word) && !Keyword.FRESH.isAt(request, word);
            }
            final boolean isTooLong = request.command() == Command.TAIL
                    ? hasOthers
                    : !hasAll && request.argumentCount() > MAX_WORDS_WITHOUT_ALL;
            arguments.fail(isTooLong ? Errors.wrongNumberOfArguments(request.command()) : null);
            options.parse(arguments);
        }

        @Override
        public Route route(final Request request) {
            return options.isFresh() ? Route.FRESH_READ : Route.LOCAL;
        }

        @Override
        public Result apply(final Request request, final CommandContext context, final Result result) {
            final ReadCommand command = of(context);
            if (request.command() == Command.TAIL) {
                command.startTail(options);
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
        return disk.isWaiting() ? Wait.DISK : Wait.CLIENT;
    }

    @Override
    public boolean isOver() {
        return state == State.OVER;
    }

    @Override
    public boolean isBlocked() {
        return state == State.BLOCKED && !(disk.isWaiting() && consensus.nowNs() >= untilNs);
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
                && !disk.isWaiting();
    }

    @Override
    public boolean isMidReply() {
        return state == State.REPLY || reader.isWithinEntry();
    }

    /** A snapshot has replaced the log, and with it the entries that the reply announced. */
    @Override
    public boolean isBroken() {
        return state == State.BROKEN;
    }

    @Override
    public long pinnedIndex() {
        final long index = promisedIndex();
        return index > log.baseIndex() ? index : Long.MAX_VALUE;
    }

    private long promisedIndex() {
        return state == State.REPLY || reader.isWithinEntry() ? reader.lowestIndex() : Long.MAX_VALUE;
    }

    @Override
    public long deadlineNs() {
        if (disk.isWaiting()) {
            return Long.MAX_VALUE;
        }
        return disk.isDue() || (reader.isPassing() && !awaitsRoom) ? consensus.nowNs() + 1 : untilNs;
    }

    // READ.

    private void startRead(final ReadOptions options, final long arrivedNs) {
        seek(options);
        most = options.count();
        state = State.BLOCKED;
        untilNs = options.blocks() ? options.blocksUntilNs(arrivedNs) : arrivedNs;
        resume();
    }

    private void seek(final ReadOptions options) {
        final ReadOptions.Start start = options.start();
        reader.includeMessages(options.isAll());
        awaitsRoom = false;
        isFromFirst = start == ReadOptions.Start.TIME || (start == ReadOptions.Start.INDEX && options.from() == 0);
        fromMs = start == ReadOptions.Start.TIME ? options.from() : NO_TIME;
        reader.seek(start == ReadOptions.Start.END ? log.commitIndex() + 1 : Math.max(1, options.from()));
        disk.cancel();
    }

    /** Passes over committed entries that are too old. Timestamps never decrease, so this ends at the first that is not. */
    private void seekTime() {
        if (fromMs != NO_TIME) {
            reader.seek(log.firstIndexAt(fromMs));
            fromMs = reader.nextIndex() > log.commitIndex() ? fromMs : NO_TIME;
        }
    }

    /**
     * Ends the command with an error if the next client entry is trimmed. Trimmed control entries are skipped.
     *
     * @return whether it ended
     */
    private boolean endTrimmed() {
        final long first = log.firstIndex();
        if (reader.nextIndex() >= first) {
            return false;
        }
        // Nothing records whether the trimmed entries included messages.
        if (isFromFirst || (!reader.includesMessages() && log.lastClientIndexAtMost(first - 1) < reader.nextIndex())) {
            reader.seek(first);
            return false;
        }
        replies.trimmed(first);
        untilNs = Long.MAX_VALUE;
        state = State.OVER;
        return true;
    }

    /**
     * Announces and begins to write the entries of a READ.
     *
     * @return false if there are none
     */
    private boolean beginReply() {
        final int count = reader.count(most);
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
        if (reader.isWithinEntry()) {
            reader.finishEntry();
        }
        while (left > 0 && !reader.isWithinEntry() && reader.writeEntry()) {
            left--;
        }
        if (left == 0 && !reader.isWithinEntry()) {
            state = State.OVER;
        }
    }

    // TAIL.

    private void startTail(final ReadOptions options) {
        seek(options);
        state = State.TAIL_START;
        resume();
    }

    private void beginTail() {
        if (endTrimmed()) {
            return;
        }
        replies.ok();
        tailEnd = context.mayBlock() ? Long.MAX_VALUE : log.commitIndex();
        state = State.TAIL;
        writeEntries();
    }

    private void writeTail() {
        if (reader.isWithinEntry()) {
            reader.finishEntry();
        }
        if (reader.isWithinEntry() || (reader.nextIndex() <= tailEnd && endTrimmed())) {
            return;
        }
        reader.beginStep();
        while (!reader.isWithinEntry() && reader.nextIndex() <= tailEnd && !reader.pauses() && reader.writeEntry()) {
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
        seekTime();
        if (state == State.TAIL_START) {
            beginTail();
        } else if (state == State.BLOCKED) {
            if (!endTrimmed() && !beginReply()) {
                endBlocked();
            }
        } else if (state != State.OVER && !awaitsRoom) {
            writeEntries();
        }
    }

    private void writeEntries() {
        if (promisedIndex() <= log.baseIndex()) {
            state = State.BROKEN;
            return;
        }
        switch (state) {
            case REPLY -> writeReply();
            case TAIL -> writeTail();
            default -> {
                reader.finishEntry();
                state = reader.isWithinEntry() ? state : State.OVER;
            }
        }
        awaitsRoom = output.room() == 0;
    }
}
