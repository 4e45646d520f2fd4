package io.quorumlog.session;

/**
 * A READ or TAIL, from its request to its last entry. It may have to wait for an entry to be committed, or for its
 * client to read. It writes as many entries at a time as there is room for.
 */
final class Reading {
    private enum State {
        OVER,
        /** A READ found nothing and waits for the first entry. */
        BLOCKED,
        /** A READ's entries are being written. */
        REPLY,
        TAIL,
        /** A request has ended a TAIL, but an entry is written only in part. */
        TAIL_LAST_ENTRY,
        /** Of a reply that is written in part, the rest is gone. */
        BROKEN
    }

    private final ReplicatedLog log;
    private final ReplyOutput output;
    private final Replies replies;
    private final EntryReader reader;

    private State state = State.OVER;
    private boolean isFromFirst; // it begins with whichever entry is the first one when one comes
    private boolean inputEnded;
    private boolean awaitsRoom; // entries were held up by the output
    private long most; // READ: entries wanted at most
    private long left; // READ: entries announced and not yet begun
    private long tailEnd; // TAIL: ends behind this index
    private long untilNs = Long.MAX_VALUE; // BLOCKED; Long.MAX_VALUE: for ever

    Reading(final ReplicatedLog log, final ReplyOutput output, final Replies replies, final EntryReader reader) {
        this.log = log;
        this.output = output;
        this.replies = replies;
        this.reader = reader;
    }

    // What it is doing.

    /** Whether all is written, or nothing was ever asked for. */
    boolean isOver() {
        return state == State.OVER;
    }

    /** Whether a READ waits for its first entry. */
    boolean isBlocked() {
        return state == State.BLOCKED;
    }

    /** Whether it is a TAIL, which the next request ends. */
    boolean isTail() {
        return state == State.TAIL;
    }

    /** Whether it has waited for a commit, and that has come. */
    boolean hasNewEntries() {
        return (state == State.BLOCKED || state == State.TAIL && !awaitsRoom)
                && reader.nextIndex() <= log.commitIndex();
    }

    /** Whether a reply is written in part. */
    boolean isWithinReply() {
        return state == State.REPLY || reader.isWithinEntry();
    }

    /**
     * Whether a reply can't be finished: this node's log has begun anew, and the entries that were announced are no
     * more. The client must not take what it got for a whole reply.
     */
    boolean isBroken() {
        return state == State.BROKEN;
    }

    /** Index of the next entry that belongs to a reply under way; {@link Long#MAX_VALUE} if there is none. */
    long indexBeingWritten() {
        final long index = promisedIndex();
        return index > log.baseIndex() ? index : Long.MAX_VALUE;
    }

    private long promisedIndex() {
        return state == State.REPLY || reader.isWithinEntry() ? reader.lowestIndex() : Long.MAX_VALUE;
    }

    /** When {@link #goOn} must be called at the latest; {@link Long#MAX_VALUE}: never. */
    long deadlineNs() {
        return untilNs;
    }

    // READ.

    /** @param arrivedNs when the request came: from then on its time runs */
    void read(final ReadOptions options, final long arrivedNs) {
        seek(options.from());
        most = options.count();
        if (endTrimmed() || beginReply()) {
            return;
        }
        if (!options.blocks() || inputEnded) {
            replies.arrayHeader(0);
            return;
        }
        state = State.BLOCKED;
        untilNs = options.blocksUntilNs(arrivedNs);
        endBlocked();
    }

    private void seek(final long from) {
        isFromFirst = from == 0;
        reader.seek(Math.max(1, from));
    }

    /**
     * Ends it with an error if a client's entry that comes next is trimmed. Entries of the cluster's own are missed by
     * nobody.
     *
     * @return whether it is
     */
    private boolean endTrimmed() {
        final long first = log.firstIndex();
        if (reader.nextIndex() >= first) {
            return false;
        }
        if (isFromFirst || log.lastClientIndexAtMost(first - 1) < reader.nextIndex()) {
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
        if (inputEnded || log.nowNs() >= untilNs) {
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

    void tail(final long from) {
        seek(from);
        if (endTrimmed()) {
            return;
        }
        replies.ok();
        tailEnd = inputEnded ? log.commitIndex() : Long.MAX_VALUE;
        state = State.TAIL;
        writeEntries();
    }

    private void writeTail() {
        if (reader.isWithinEntry()) {
            reader.finishEntry();
        }
        if (reader.isWithinEntry() || reader.nextIndex() <= tailEnd && endTrimmed()) {
            return;
        }
        while (!reader.isWithinEntry() && reader.nextIndex() <= tailEnd && reader.writeEntry()) {
            isFromFirst = false;
        }
        if (!reader.isWithinEntry() && reader.nextIndex() > tailEnd) {
            state = State.OVER;
        }
    }

    /** Ends a TAIL because a request has come, as soon as the entry that is begun is written. */
    void endTail() {
        state = reader.isWithinEntry() ? State.TAIL_LAST_ENTRY : State.OVER;
    }

    // Going on.

    /** The output has room again. */
    void onRoom() {
        awaitsRoom = false;
    }

    /**
     * The client has shut its sending side: a READ does not block any more, and a TAIL ends behind what is committed
     * now.
     */
    void onEndOfInput() {
        inputEnded = true;
        if (state == State.TAIL) {
            tailEnd = log.commitIndex();
        }
    }

    /** Writes what there is, unless it waits for {@link #onRoom}. */
    void goOn() {
        if (state == State.BLOCKED) {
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
