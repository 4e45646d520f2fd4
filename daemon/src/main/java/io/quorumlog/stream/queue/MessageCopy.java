package io.quorumlog.stream.queue;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.quorumlog.codec.server.ReplyWriter;
import io.quorumlog.stream.Schedule;
import io.quorumlog.stream.ScheduleRows;
import io.quorumlog.stream.StreamWriter;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.index.MessageFields;
import io.quorumlog.stream.index.StreamId;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** Adds a message of the selected stream to another stream, under a new ID. */
public final class MessageCopy {
    /** Why a message can't be copied now. */
    public enum Obstacle {
        NOT_ACCEPTED("the log takes no entries now"),
        TOO_BIG("its copy would exceed max-entry-bytes"),
        SCHEDULE_FULL("the target stream has as many scheduled messages as table-bytes allows"),
        NO_ID("the target stream has used its last ID");

        final String text;

        Obstacle(final String text) {
            this.text = text;
        }
    }

    private final Streams streams;
    private final DirectBuffer target;
    private byte[] added = {};
    private int addedWords;
    private final StreamId newId = new StreamId();
    private long targetNumber;

    /** The field whose value the added bytes replace; null if they come at the end. */
    private @Nullable DirectBuffer replaced;

    MessageCopy(final Streams streams, final DirectBuffer target) {
        this.streams = streams;
        this.target = target;
    }

    /** Gives the copy further names and values, which are bulk strings. */
    MessageCopy with(final byte[] encoded, final int words) {
        added = encoded;
        addedWords = words;
        return this;
    }

    /** Makes it one run of a recurring message, with this time in place of the rule. */
    MessageCopy ofRun(final DirectBuffer timeField, final long timeMs) {
        final String time = Long.toString(timeMs);
        replaced = timeField;
        return with(("$" + time.length() + "\r\n" + time + "\r\n").getBytes(US_ASCII), 0);
    }

    /**
     * Returns null if it is done. Afterwards the target is selected. A full table is no obstacle, because only the target's row is added,
     * and moving messages is what empties the table.
     *
     * @param otherBytes reserved in the same batch, for the change of the source
     */
    @Nullable
    Obstacle add(final StreamId id, final long index, final int otherBytes) {
        // From one schedule to another, the number of scheduled messages stays the same.
        final boolean isScheduled = replaced == null && streams.schedules().isOn();
        if (streams.select(target, 0, target.capacity())
                && !isScheduled
                && streams.schedules().isAtLimit()) {
            return Obstacle.SCHEDULE_FULL;
        }
        newId.set(streams.nowMs(), 0);
        if (newId.compare(streams.row().lastId()) <= 0
                && !newId.set(streams.row().lastId()).increment()) {
            return Obstacle.NO_ID;
        }
        final DirectBuffer fields = streams.reader().fields(index, id);
        final int words = MessageFields.words(fields) + addedWords;
        final StreamWriter writer = streams.writer();
        final int from = MessageFields.start(fields);
        final int to = writer.fieldsOffset() + ReplyWriter.headerLength(words);
        final int gap = replaced == null ? fields.capacity() : MessageFields.valueOffset(fields, replaced);
        final int rest = replaced == null ? 0 : fields.capacity() - MessageFields.afterWord(fields, gap);
        final int length = to + gap - from + added.length + rest;
        if (length > writer.maxCopyBytes()) {
            return Obstacle.TOO_BIG;
        }
        writer.chooseBuffer(length);
        writer.message().putBytes(length - rest - added.length, added);
        if (rest > 0) {
            writer.message().putBytes(length - rest, fields, fields.capacity() - rest, rest);
        }
        writer.message().putBytes(to, fields, from, gap - from);
        ReplyWriter.arrayHeader(writer.message(), writer.fieldsOffset(), words);
        if (!writer.reserveAdd(length, otherBytes)) {
            return Obstacle.NOT_ACCEPTED;
        }
        writer.add(newId, length);
        writer.store();
        targetNumber = streams.row().number;
        return null;
    }

    /** Names the copy, once it has been added. */
    ScheduleRows.LastRun asLastRun() {
        return new ScheduleRows.LastRun(targetNumber, newId, 0);
    }

    /** Whether dead letters and scheduled messages of one stream can reach another, or it is the same. Changes the selection. */
    public static boolean leadsTo(final DirectBuffer from, final DirectBuffer to, final Streams streams) {
        final Set<UnsafeBuffer> seen = new HashSet<>();
        final ArrayDeque<UnsafeBuffer> unvisited = new ArrayDeque<>(List.of(new UnsafeBuffer(from)));
        while (!unvisited.isEmpty()) {
            final UnsafeBuffer name = unvisited.remove();
            if (!seen.add(name) || !streams.find(name)) {
                continue;
            }
            final Schedule schedule = streams.schedules().settings();
            if (schedule != null) {
                unvisited.add(schedule.target());
            }
            for (boolean has = streams.groups().first();
                    has;
                    has = streams.groups().next()) {
                final byte[] next = streams.groups().deadLetterStream();
                if (next != null) {
                    unvisited.add(new UnsafeBuffer(next));
                }
            }
        }
        return seen.contains(new UnsafeBuffer(to));
    }
}
