package io.quorumlog.stream.group;

import io.quorumlog.codec.record.MessageEntry;
import io.quorumlog.status.GroupLags;
import io.quorumlog.stream.index.StreamRow;
import java.util.Arrays;

/** Sums up groups, and remembers those with the largest backlog. Only {@link #result} allocates. */
public final class LagRanking {
    /** In descending order. The last place is a spare, which the next group overwrites. */
    private final Place[] places = new Place[GroupLags.MAX_LISTED + 1];

    private int groups;
    private boolean hasRate;
    private long totalLag;
    private long totalPending;
    private long maxPendingMs;
    private long deadLetters;
    private long removedUnread;
    private long removedPending;

    private static final class Place {
        final byte[] stream = new byte[MessageEntry.MAX_NAME_LENGTH];
        final byte[] name = new byte[Groups.MAX_NAME_LENGTH];
        int streamLength;
        int nameLength;
        long lag;
        long pending;
        long oldestPendingMs;
        long deliveries;
        long deadLetters;
        long removedUnread;
        long removedPending;
        long rank;
        boolean isDeferred;

        GroupLags.Group toGroup() {
            return new GroupLags.Group(
                    GroupLags.text(stream, streamLength),
                    GroupLags.text(name, nameLength),
                    lag,
                    pending,
                    oldestPendingMs,
                    deliveries,
                    deadLetters,
                    removedUnread,
                    removedPending,
                    isDeferred);
        }
    }

    public LagRanking() {
        Arrays.setAll(places, _ -> new Place());
    }

    public void clear() {
        groups = 0;
        hasRate = false;
        totalLag = 0;
        totalPending = 0;
        maxPendingMs = 0;
        deadLetters = 0;
        removedUnread = 0;
        removedPending = 0;
    }

    /** The earlier group wins a tie, so that the same groups stay listed. */
    public void add(
            final StreamRow stream,
            final GroupRow group,
            final long unread,
            final long oldestPendingMs,
            final boolean isDeferred) {
        final long lag = unread + group.undeliveredBeforeLag();
        int at = listed();
        final Place place = places[at];
        place.oldestPendingMs = oldestPendingMs;
        place.deliveries = group.deliveries;
        place.deadLetters = group.deadLetters;
        place.removedUnread = group.isOnDead() ? 0 : group.removedUnread(stream, unread);
        place.removedPending = group.isOnDead() ? 0 : group.removedPending;
        // A group that has lost messages may have no backlog.
        place.rank =
                unread + group.pending + Math.min(1, place.deadLetters + place.removedUnread + place.removedPending);
        while (at > 0 && places[at - 1].rank < place.rank) {
            places[at] = places[at - 1];
            at--;
        }
        places[at] = place;
        place.streamLength = stream.nameLength();
        stream.buffer.getBytes(StreamRow.NAME_OFFSET, place.stream, 0, place.streamLength);
        place.nameLength = group.key.length - GroupKey.OF_STREAM;
        group.key.buffer.getBytes(GroupKey.OF_STREAM, place.name, 0, place.nameLength);
        place.lag = lag;
        place.isDeferred = isDeferred;
        place.pending = group.pending;
        groups++;
        hasRate |= group.hasRate();
        totalLag += lag;
        totalPending += group.pending;
        maxPendingMs = Math.max(maxPendingMs, oldestPendingMs);
        deadLetters += place.deadLetters;
        removedUnread += place.removedUnread;
        removedPending += place.removedPending;
    }

    private int listed() {
        return Math.min(groups, GroupLags.MAX_LISTED);
    }

    public GroupLags result(final GroupLags.Waiting waiting) {
        return new GroupLags(
                groups,
                totalLag,
                totalPending,
                new GroupLags.Trouble(maxPendingMs, deadLetters, removedUnread, removedPending),
                Arrays.stream(places, 0, listed()).map(Place::toGroup).toList(),
                waiting);
    }

    /** Whether the result can change although the log does not. */
    public boolean changesWithTime() {
        return totalPending > 0 || hasRate;
    }
}
