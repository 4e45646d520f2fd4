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
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** The message of an XADD to the selected stream, which has a SCHEDULE. Its time is stored as Unix milliseconds, and it trims nothing. */
final class ScheduledMessage implements StreamOperations.NewMessage {
    private final Request request;
    private final int firstField;
    private final Schedule schedule;
    private final ScheduledTime time;
    private final UnsafeBuffer view = new UnsafeBuffer(0, 0);

    /** The position of the time among the arguments. */
    private int timeAt;

    ScheduledMessage(final Request request, final int firstField, final Schedule schedule, final long nowMs) {
        this.request = request;
        this.firstField = firstField;
        this.schedule = schedule;
        int found = 0;
        for (int at = firstField; at < request.argumentCount(); at += 2) {
            if (argument(at).compareTo(schedule.field()) == 0) {
                found++;
                timeAt = at + 1;
            }
        }
        time = switch (found) {
            case 0 -> ScheduledTime.MISSING;
            case 1 -> ScheduledTime.sent(argument(timeAt), nowMs);
            default -> ScheduledTime.REPEATED;
        };
    }

    private DirectBuffer argument(final int at) {
        view.wrap(request.buffer(), request.argumentOffset(at), request.argumentLength(at));
        return view;
    }

    private DirectBuffer storedWord(final int at) {
        return at == timeAt && time.isConverted()
                ? new UnsafeBuffer(Long.toString(time.ms()).getBytes(US_ASCII))
                : argument(at);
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
        int length = ReplyWriter.headerLength(request.argumentCount() - firstField);
        for (int at = firstField; at < request.argumentCount(); at++) {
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
        int to = offset + ReplyWriter.arrayHeader(message, offset, request.argumentCount() - firstField);
        for (int at = firstField; at < request.argumentCount(); at++) {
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
