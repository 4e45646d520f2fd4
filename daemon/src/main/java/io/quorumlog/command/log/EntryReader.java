package io.quorumlog.command.log;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.MessageEntry;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.codec.server.ReplyWriter;
import io.quorumlog.connection.LogView;
import io.quorumlog.log.EntryCursor;
import io.quorumlog.raft.Invariant;
import io.quorumlog.request.Replies;
import io.quorumlog.request.ReplyOutput;
import org.agrona.DirectBuffer;

/**
 * The position of one client in the log, for READ and TAIL. It counts what a READ may return, and writes entries while the
 * output has room. Of an entry that did not fit, only the place is kept, and the entry is looked up again. So a client
 * that does not read its replies costs only these fields and the few bytes that the output takes, however much it has
 * asked for.
 */
final class EntryReader {
    /** Most payload bytes that a READ returns, unless its first entry alone is larger. */
    static final long MAX_READ_PAYLOAD_BYTES = 4 * 1024 * 1024;
    /**
     * Most bytes of a READ's whole reply, with the same exception. {@link #MAX_READ_PAYLOAD_BYTES} counts payloads
     * alone. With a hundred thousand short entries, or any number of empty ones, the bytes around the payloads would
     * far outweigh them.
     */
    static final long MAX_READ_REPLY_BYTES = MAX_READ_PAYLOAD_BYTES + 256 * 1024;

    /** Most bytes of other entries, such as messages, that one step passes, because that holds up the event loop. */
    private static final long MAX_PASSED_BYTES = 4 * 1024 * 1024;

    private static final int ENTRY_VALUES = 4;
    private static final int MESSAGE_VALUES = 6;
    private static final int CR_LF_LENGTH = 2;
    private static final int MAX_FRAME_LENGTH = ReplyWriter.headerLength(ENTRY_VALUES)
            + 3 * ReplyWriter.integerLength(Long.MAX_VALUE)
            + ReplyWriter.headerLength(Integer.MAX_VALUE);
    private static final long NO_ENTRY = 0;

    private final LogView log;
    private final ReplyOutput output;
    private final Replies replies;
    private final LogRecord view;

    private final EntryCursor cursor = new EntryCursor(1);
    private long openIndex = NO_ENTRY; // index of the entry that is written in part
    private int openDone; // bytes of its payload or fields that are written
    private int openLength; // of its payload, if it is a plain entry
    private boolean includesMessages;
    private boolean isPassing;
    private long passedBeforeStep;

    // A count whose reply has not begun.
    private int counted;
    private long firstCounted;
    private long payloadBytes;
    private long replyBytes;

    /** @param view to look at entries by; shared by all sessions, valid during a call */
    EntryReader(final LogView log, final ReplyOutput output, final Replies replies, final LogRecord view) {
        this.log = log;
        this.output = output;
        this.replies = replies;
        this.view = view;
    }

    void includeMessages(final boolean yes) {
        includesMessages = yes;
    }

    boolean includesMessages() {
        return includesMessages;
    }

    /** Whether the last search has paused among internal entries, and must continue in the next iteration. */
    boolean isPassing() {
        return isPassing;
    }

    void beginStep() {
        passedBeforeStep = cursor.passedBytes();
        isPassing = false;
    }

    /** Whether the step has passed so many other entries that the search must continue in the next iteration. */
    boolean pauses() {
        isPassing = cursor.passedBytes() - passedBeforeStep > MAX_PASSED_BYTES;
        return isPassing;
    }

    /** Views the next client entry or message, if there is one within a bounded distance. */
    private boolean nextOfAll(final boolean isVerified) {
        isPassing = !log.passInternal(cursor);
        if (isPassing || cursor.index() > log.commitIndex()) {
            return false;
        }
        final LogRecord entry = log.nextEntry(cursor, isVerified);
        view.wrap(entry.buffer(), 0, entry.length());
        return true;
    }

    private boolean skip() {
        return includesMessages ? nextOfAll(false) : log.skipEntry(cursor, view);
    }

    private boolean read() {
        return includesMessages ? nextOfAll(true) : log.readEntry(cursor, view);
    }

    /** Moves before the entry at {@code index}, from 1. */
    void seek(final long index) {
        cursor.seek(index);
        counted = 0;
        isPassing = false;
    }

    /** Index at which the next entry is looked for. */
    long nextIndex() {
        return counted > 0 ? firstCounted : cursor.index();
    }

    /** The lowest index that is still to be read, of the entry that is written in part or of the next one. */
    long lowestIndex() {
        return isWithinEntry() ? Math.min(openIndex, cursor.index()) : cursor.index();
    }

    /** Whether an entry is written in part, so that nothing else may be written before {@link #finishEntry}. */
    boolean isWithinEntry() {
        return openIndex != NO_ENTRY;
    }

    /**
     * Counts the next entries that a READ of at most {@code most} may return. A later call continues the count.
     *
     * @return whether the count has stopped at the end of the committed log, and not at a limit
     */
    boolean countToEnd(final long most) {
        beginStep();
        if (counted == 0) {
            if (cursor.index() > log.commitIndex() || !skip()) {
                return !isPassing;
            }
            firstCounted = view.index();
            payloadBytes = payloadLength();
            replyBytes = entryLength();
            counted = 1;
        }
        while (counted < most && !pauses()) {
            if (!skip()) {
                return !isPassing;
            }
            payloadBytes += payloadLength();
            replyBytes += entryLength();
            if (payloadBytes > MAX_READ_PAYLOAD_BYTES || replyBytes > MAX_READ_REPLY_BYTES) {
                break;
            }
            counted++;
        }
        return false;
    }

    /** Returns the number of counted entries, and moves before the first of them. */
    int takeCount() {
        final int count = counted;
        if (count > 0) {
            seek(firstCounted);
        }
        return count;
    }

    /**
     * Writes the next entry, as far as there is room.
     *
     * @return false if there is none, or no room even to begin with it
     */
    boolean writeEntry() {
        final int room = output.room();
        if (room == 0 || cursor.index() > log.commitIndex() || !read()) {
            return false;
        }
        if (view.kind() == RecordKind.MESSAGE) {
            beginMessage();
            return true;
        }
        final int payloadLength = payloadLength();
        final boolean whole =
                MAX_FRAME_LENGTH + payloadLength + CR_LF_LENGTH <= room && payloadLength == view.payloadLength();
        final var buffer = output.claim(MAX_FRAME_LENGTH + (whole ? payloadLength + CR_LF_LENGTH : 0));
        final int start = output.claimedOffset();
        int offset = start + ReplyWriter.arrayHeader(buffer, start, ENTRY_VALUES);
        offset += ReplyWriter.integer(buffer, offset, view.index());
        offset += ReplyWriter.integer(buffer, offset, view.term());
        offset += ReplyWriter.integer(buffer, offset, view.timestampMs());
        offset += ReplyWriter.bulkHeader(buffer, offset, payloadLength);
        if (whole) {
            buffer.putBytes(offset, view.buffer(), LogRecord.HEADER_LENGTH, payloadLength);
            offset += payloadLength;
            offset += ReplyWriter.crLf(buffer, offset);
            output.commit(offset - start);
            return true;
        }
        output.commit(offset - start);
        openIndex = view.index();
        openDone = 0;
        openLength = payloadLength;
        // The pieces of a carried entry may wait for the disk, and the caller must first learn that the entry has
        // begun.
        if (openIndex > log.baseIndex()) {
            writePieces(false);
        }
        return true;
    }

    /** Writes {@code [index, term, timestamp, fields, stream, ID]}, as far as there is room. */
    private void beginMessage() {
        replies.arrayHeader(MESSAGE_VALUES);
        replies.integer(view.index());
        replies.integer(view.term());
        replies.integer(view.timestampMs());
        openIndex = view.index();
        openDone = 0;
        writePieces(false);
    }

    /** Continues a partly written entry, as far as there is room. Returns whether none is left. */
    boolean finishEntry() {
        if (isWithinEntry() && output.room() > 0) {
            if (openIndex > log.baseIndex()) {
                continueStored();
            } else {
                continueCarried();
            }
        }
        return !isWithinEntry();
    }

    /** Each piece has a checksum of its own. The entry may have begun before its file was deleted. */
    private void continueCarried() {
        cursor.seek(openIndex + 1);
        for (int room = output.room(); openDone < openLength && room > 0; room = output.room()) {
            final DirectBuffer bytes = log.carriedBytes(openIndex, LogRecord.HEADER_LENGTH + openDone);
            final int piece = Math.min(bytes.capacity(), room);
            replies.bytes(bytes, 0, piece);
            openDone += piece;
        }
        if (openDone == openLength) {
            replies.crLf();
            openIndex = NO_ENTRY;
        }
    }

    private void continueStored() {
        cursor.seek(openIndex);
        final boolean found = includesMessages ? nextOfAll(false) : log.rereadEntry(cursor, view);
        Invariant.check(
                found && view.index() == openIndex,
                "a committed entry is gone (wanted, found)",
                openIndex,
                view.index());
        writePieces(true);
    }

    /** @param reread whether the entry was checked in an earlier call */
    private void writePieces(final boolean reread) {
        final boolean isMessage = view.kind() == RecordKind.MESSAGE;
        final int start = isMessage ? MessageEntry.fieldsOffset(view) : LogRecord.HEADER_LENGTH;
        final int length = view.length() - start;
        for (int room = output.room(); openDone < length && room > 0; room = output.room()) {
            if (reread && length - openDone <= room) {
                checkAgain();
            }
            final int piece = Math.min(length - openDone, room);
            replies.bytes(view.buffer(), start + openDone, piece);
            openDone += piece;
        }
        if (openDone < length) {
            return;
        }
        if (isMessage) {
            replies.bulk(
                    view.buffer(), LogRecord.HEADER_LENGTH + MessageEntry.NAME_OFFSET, MessageEntry.nameLength(view));
            replies.id(MessageEntry.ms(view), MessageEntry.sequence(view));
        } else {
            replies.crLf();
        }
        openIndex = NO_ENTRY;
    }

    /**
     * Checks the entry once more before its last piece. A client may take minutes from the first piece to the last, and
     * the disk may have lost a bit meanwhile. A client that does not get the last piece has no whole reply, and so
     * never takes damaged bytes for an entry.
     */
    private void checkAgain() {
        cursor.seek(openIndex);
        read();
    }

    /** From the header's own field: the view may cover no more than the header. */
    private int payloadLength() {
        return view.buffer().getInt(LogRecord.LENGTH_OFFSET, LITTLE_ENDIAN) - LogRecord.HEADER_LENGTH;
    }

    private int entryLength() {
        return ReplyWriter.headerLength(ENTRY_VALUES)
                + ReplyWriter.integerLength(view.index())
                + ReplyWriter.integerLength(view.term())
                + ReplyWriter.integerLength(view.timestampMs())
                + ReplyWriter.bulkLength(payloadLength());
    }
}
