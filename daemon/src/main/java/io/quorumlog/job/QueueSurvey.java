package io.quorumlog.job;

import io.quorumlog.stream.JobRow;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.group.GroupRow;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.stream.index.StreamTree;
import java.util.EnumMap;
import java.util.Map;

/**
 * The shortcuts with which a sweep avoids searching a queue's streams for every row. A mistake only keeps a row for longer, so commands
 * never use them. An instance is valid until the streams change.
 */
final class QueueSurvey {
    private static final long MIXER = 0x9E37_79B9_7F4A_7C15L;

    /** A range of IDs in which no message has been removed or delivered. */
    private record Untouched(long stream, StreamId after, StreamId last) {
        boolean contains(final JobRow.Pointer pointer) {
            return pointer.stream() == stream
                    && pointer.message().compare(after) > 0
                    && pointer.message().compare(last) <= 0;
        }
    }

    private final JobQueue queue;
    private final Streams streams;
    private final Map<JobStream, Untouched> untouched = new EnumMap<>(JobStream.class);

    QueueSurvey(final JobQueue queue) {
        this.queue = queue;
        streams = queue.streams;
    }

    /** A hash of the counters that change when a job becomes unknown. It needs no disk. */
    long fingerprint() {
        long hash = 0;
        for (final JobStream stream : JobStream.values()) {
            if (queue.select(stream)) {
                hash = mix(
                        hash,
                        streams.row().number,
                        streams.row().entriesAdded,
                        streams.row().length());
            }
        }
        if (queue.select(JobStream.QUEUE)) {
            final GroupRow group = streams.groups().row();
            hash = mix(
                    hash,
                    group.number,
                    group.lastId().ms(),
                    group.lastId().sequence(),
                    group.pending(),
                    group.deliveries);
        }
        return hash;
    }

    private static long mix(final long start, final long... numbers) {
        long hash = start;
        for (final long number : numbers) {
            hash = hash * MIXER + number;
        }
        return hash;
    }

    boolean isUnknown(final JobRow row) {
        final JobRow.Pointer pointer = row.pointer();
        final Untouched range = untouched.computeIfAbsent(JobStream.of(pointer.place()), this::findUntouched);
        // An erasure must not miss any progress.
        final boolean needsSearch = row.progress() != null || !range.contains(pointer);
        return needsSearch && queue.of(row).state() == JobState.UNKNOWN;
    }

    private Untouched findUntouched(final JobStream stream) {
        if (!queue.select(stream) || streams.row().length() == 0) {
            return new Untouched(0, new StreamId(), new StreamId());
        }
        final StreamTree tree = streams.tree();
        tree.find(tree.first());
        StreamId after = StreamId.max(tree.id(), streams.row().maxDeletedId());
        // In any stream, a trim with ACKED leaves gaps among the messages that all groups have received.
        if (stream == JobStream.QUEUE || streams.groups().first()) {
            after = StreamId.max(after, streams.groups().row().lastId());
        }
        return new Untouched(
                streams.row().number, after.copy(), streams.row().lastId().copy());
    }
}
