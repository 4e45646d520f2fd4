package io.quorumlog.codec.peer;

import static org.agrona.BitUtil.SIZE_OF_LONG;

import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.RecordKind;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Tells a follower, whose log ends before the leader's first entry, with what to begin its log anew.
 *
 * <pre>
 *   0        16              24
 *  +--------+---------------+---------------------
 *  | header |     round     | FILE_STATE record …
 *  +--------+---------------+---------------------
 * </pre>
 *
 * The record is that of the leader's first file, to the frame's end. Its index and term are those of the entry before
 * that file. {@code round} is as in {@link AppendEntries}.
 */
public final class StartLog extends PeerMessage {
    public static final int ROUND_OFFSET = HEADER_LENGTH;
    /** Bytes before the record. */
    public static final int LENGTH = ROUND_OFFSET + SIZE_OF_LONG;

    private final LogRecord state = new LogRecord();

    public StartLog() {
        super(MessageKind.START_LOG, LENGTH);
    }

    /** Begins a frame; the record is to follow. */
    public StartLog wrapAndEncode(
            final MutableDirectBuffer destination, final int offset, final int from, final long term) {
        encode(destination, offset, from, term);
        return this;
    }

    /** Views a frame that was begun elsewhere and copied here, to put the record behind it. */
    public StartLog wrapForState(final MutableDirectBuffer destination, final int offset) {
        encodeBehind(destination, offset);
        return this;
    }

    public long round() {
        return longAt(ROUND_OFFSET);
    }

    public StartLog round(final long round) {
        longAt(ROUND_OFFSET, round);
        return this;
    }

    /** Says how many bytes the record has that was put behind the fixed part. */
    public StartLog stateBytes(final int bytes) {
        frameLength(LENGTH + bytes);
        return this;
    }

    /** The record; the same view at each call, valid as long as this message. Its checksum is the receiver's to check. */
    public LogRecord state() {
        return state.wrap(buffer(), offset() + LENGTH, frameLength() - LENGTH);
    }

    @Override
    String invalid(final DirectBuffer source, final int frameOffset, final int frameLength) {
        final String reason = super.invalid(source, frameOffset, frameLength);
        if (reason != null) {
            return reason;
        }
        final int length = frameLength - LENGTH;
        if (length < LogRecord.HEADER_LENGTH
                || LogRecord.lengthAt(source, frameOffset + LENGTH, length) != length
                || source.getByte(frameOffset + LENGTH + LogRecord.KIND_OFFSET) != RecordKind.FILE_STATE) {
            return "StartLog of " + frameLength + " bytes lacks the log's initial state";
        }
        return null;
    }

    @Override
    public String toString() {
        return "StartLog term=" + term() + " round=" + round() + " behind=" + state().index() + "@" + state().term();
    }
}
