package io.quorumlog.command.stream;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.quorumlog.codec.server.ReplyWriter;
import io.quorumlog.codec.server.Request;
import io.quorumlog.request.CommandError;
import io.quorumlog.stream.Schedule;
import io.quorumlog.stream.ScheduleRows;
import io.quorumlog.stream.StreamOperations;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.stream.queue.ScheduledTime;
import java.util.function.IntFunction;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** A new message for the selected stream, which has a SCHEDULE. Its time is stored as Unix milliseconds, and it trims nothing. */
final class ScheduledMessage implements StreamOperations.NewMessage {
    /** The fields and their values, by position. A word is valid until the next call. */
    private final IntFunction<DirectBuffer> words;

    private final int wordCount;
    private final Schedule schedule;
    private final ScheduledTime time;

    /** The position of the time among the words. */
    private int timeAt;

    ScheduledMessage(
            final IntFunction<DirectBuffer> words, final int wordCount, final Schedule schedule, final long nowMs) {
        this.words = words;
        this.wordCount = wordCount;
        this.schedule = schedule;
        int found = 0;
        for (int at = 0; at < wordCount; at += 2) {
            if (words.apply(at).compareTo(schedule.field()) == 0) {
                found++;
                timeAt = at + 1;
            }
        }
        time = switch (found) {
            case 0 -> ScheduledTime.MISSING;
            case 1 -> ScheduledTime.sent(words.apply(timeAt), nowMs);
            default -> ScheduledTime.REPEATED;
        };
    }

    /** The message of an XADD. */
    static ScheduledMessage of(final Request request, final int firstField, final Schedule schedule, final long nowMs) {
        final UnsafeBuffer view = new UnsafeBuffer(0, 0);
        final IntFunction<DirectBuffer> words = at -> {
            view.wrap(
                    request.buffer(), request.argumentOffset(firstField + at), request.argumentLength(firstField + at));
            return view;
        };
        return new ScheduledMessage(words, request.argumentCount() - firstField, schedule, nowMs);
    }

    private DirectBuffer storedWord(final int at) {
        return at == timeAt && time.isConverted()
                ? new UnsafeBuffer(Long.toString(time.ms()).getBytes(US_ASCII))
                : words.apply(at);
    }

    /** It aborts a transaction, whose XACK would otherwise lose the job. Null if the time is valid. */
    @Nullable
    CommandError timeError() {
        if (time.fault() == null) {
            return null;
        }
        final UnsafeBuffer field = schedule.field();
        return CommandError.aborting(
                "ERR this stream's SCHEDULE needs a time in the field '"
                        + Lookups.text(field.byteArray()) + "', but that field " + time.fault()
                        + "; send Unix milliseconds such as 1798761600000, a time such as 2027-01-01T00:00:00Z, or a delay such as +30s");
    }

    int fieldsLength() {
        int length = ReplyWriter.headerLength(wordCount);
        for (int at = 0; at < wordCount; at++) {
            length += ReplyWriter.bulkLength(storedWord(at).capacity());
        }
        return length;
    }

    /** By how much it grows when it moves, because a message contains its stream's name. */
    int growth(final Streams streams) {
        return Math.max(0, schedule.target().capacity() - streams.row().nameLength());
    }

    /** Adds it with its row, so that it counts toward the limit at once, and can move even if the table fills. */
    boolean add(final StreamId id, final int length, final @Nullable DirectBuffer idempotentId, final Streams streams) {
        final boolean writesRow = streams.schedules().hasReadAll();
        final boolean isAdded = streams.operations().add(id, length, this, idempotentId, null);
        if (isAdded && writesRow) {
            streams.schedules().addNew(time.ms(), id);
        }
        return isAdded;
    }

    @Override
    public void writeFields(final MutableDirectBuffer message, final int offset) {
        int to = offset + ReplyWriter.arrayHeader(message, offset, wordCount);
        for (int at = 0; at < wordCount; at++) {
            final DirectBuffer word = storedWord(at);
            to += ReplyWriter.bulk(message, to, word, 0, word.capacity());
        }
    }

    @Override
    public int effectBytes() {
        return ScheduleRows.ADD_BYTES;
    }

    @Override
    public long excess(final Streams streams) {
        return 0;
    }

    @Override
    public boolean mayTrim(final Streams streams) {
        return false;
    }
}
