package io.quorumlog.sim.invariant;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.quorumlog.sim.invariant.ObservedJob.Place;
import io.quorumlog.sim.invariant.ObservedJob.Position;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.SortedMap;

/**
 * The row of a tracked job, decoded without the product's classes.
 *
 * @param queue the number of the queue's own stream
 * @param stream the number of the stream that has its message
 */
record ObservedJobRow(
        long queue, String serial, boolean isLatest, long stream, Position position, boolean hasProgress) {
    private static final int LATEST_KEY_LENGTH = 25;
    private static final List<Place> BY_CODE =
            List.of(Place.SCHEDULED, Place.QUEUE, Place.DEAD, Place.OUTCOME, Place.OUTCOME);

    static List<ObservedJobRow> allOf(final SortedMap<byte[], byte[]> rows) {
        return rows.subMap(new byte[] {'j'}, new byte[] {'j' + 1}).entrySet().stream()
                .map(row -> decode(row.getKey(), row.getValue()))
                .toList();
    }

    private static ObservedJobRow decode(final byte[] key, final byte[] bytes) {
        final long queue = ByteBuffer.wrap(key).order(LITTLE_ENDIAN).getLong(1);
        final ByteBuffer value = ByteBuffer.wrap(bytes).order(LITTLE_ENDIAN);
        final String serial = Long.toString(value.getLong());
        final Place place = BY_CODE.get(value.get());
        final long stream = value.getLong();
        final Position position = new Position(place, value.getLong() + "-" + value.getLong());
        return new ObservedJobRow(
                queue, serial, key.length == LATEST_KEY_LENGTH, stream, position, value.hasRemaining());
    }

    /** Whether neither its queue nor its message's stream has been deleted. */
    boolean belongsTo(final JobSnapshot state) {
        return queue == state.queueNumber() && stream == state.numbers().getOrDefault(position.place(), 0L);
    }
}
