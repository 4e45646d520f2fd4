package io.quorumlog.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.quorumlog.stream.StreamChanges;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The blocked readers of streams. A parked reader costs nothing until one of its streams changes, its time is up, or the
 * leader changes.
 *
 * <p>A change wakes all plain readers of the stream, but of each consumer group only the one that has waited longest. When
 * that one leaves, the next is woken, so they are served in turn until one finds nothing.
 */
public final class BlockedReaders {
    // Readers that are woken per iteration. The least are woken even if the iteration's disk reads are used up.
    private static final int LEAST_WAKES = 4;
    private static final int MOST_WAKES = 256;

    /** The name of a stream's queue of plain readers. */
    private static final String PLAIN = "";

    private static final class Stream {
        /** None is empty. */
        final Map<String, Set<Reader>> queues = new LinkedHashMap<>(2);

        boolean hasChanged;
    }

    private record Place(long hash, String queue) {}

    private final Ports ports;
    private final Long2ObjectHashMap<Stream> streams = new Long2ObjectHashMap<>();
    private final List<Stream> changed = new ArrayList<>();
    private final Set<Reader> parked = new LinkedHashSet<>();
    private final Set<Reader> due = new LinkedHashSet<>();
    private final NavigableSet<Reader> timers = new TreeSet<>(
            Comparator.<Reader>comparingLong(reader -> reader.deadlineNs).thenComparingLong(reader -> reader.number));

    private final StreamChanges changes = new StreamChanges() {
        @Override
        protected void onStream(final long hash) {
            markChanged(hash);
        }

        @Override
        public void onAllRows() {
            areAllDue = true;
        }
    };

    private long readersTotal;
    private boolean areAllDue;
    private long seenTerm;
    private int seenLeaderId;
    private int seenReachableLeaderId;

    BlockedReaders(final Ports ports) {
        this.ports = ports;
    }

    /** One command's place in the queues of its streams. */
    public final class Reader {
        private final long number = ++readersTotal;
        private final List<Place> places = new ArrayList<>();
        private final Runnable wake;
        private long deadlineNs;
        private boolean isParked;

        private Reader(final Runnable wake) {
            this.wake = wake;
        }

        /** A reader that is already parked keeps its place. Being woken does not end the parking. */
        public void park(final long untilNs) {
            timers.remove(this);
            deadlineNs = untilNs;
            timers.add(this);
            if (isParked) {
                return;
            }
            if (parked.isEmpty()) {
                ports.streams().listen(changes);
                noteLeader();
            }
            isParked = true;
            parked.add(this);
            for (final Place place : places) {
                streams.computeIfAbsent(place.hash(), (long unused) -> new Stream())
                        .queues
                        .computeIfAbsent(place.queue(), unused -> new LinkedHashSet<>(2))
                        .add(this);
            }
        }

        public boolean isParked() {
            return isParked;
        }

        public void leave() {
            if (!isParked) {
                return;
            }
            isParked = false;
            parked.remove(this);
            timers.remove(this);
            due.remove(this);
            places.forEach(this::leave);
            if (parked.isEmpty()) {
                ports.streams().listen(null);
                changed.clear();
                areAllDue = false;
            }
        }

        private void leave(final Place place) {
            final Stream stream = streams.get(place.hash());
            final Set<Reader> queue = stream == null ? null : stream.queues.get(place.queue());
            if (stream == null || queue == null) {
                return; // It has named the stream twice.
            }
            final boolean wasFirst = first(queue).number == number;
            queue.remove(this);
            if (queue.isEmpty()) {
                stream.queues.remove(place.queue());
            } else if (wasFirst && !place.queue().equals(PLAIN)) {
                due.add(first(queue));
            }
            if (stream.queues.isEmpty()) {
                streams.remove(place.hash());
            }
        }
    }

    /**
     * Creates a reader that is not parked yet.
     *
     * @param names valid names of streams, each the whole of its array
     * @param group null for a plain reader
     * @param wake runs before the iteration's entries are sent, so it may append
     */
    public Reader newReader(final List<UnsafeBuffer> names, final byte @Nullable [] group, final Runnable wake) {
        final Reader reader = new Reader(wake);
        for (final UnsafeBuffer name : names) {
            // Streams with the same hash must not share a group's queue, whose first reader speaks for all.
            final String queue = group == null
                    ? PLAIN
                    : name.capacity() + " " + new String(name.byteArray(), ISO_8859_1) + new String(group, ISO_8859_1);
            reader.places.add(new Place(changes.hash(name), queue));
        }
        return reader;
    }

    /** For a change that does not show in the stream's row. */
    public void onChange(final byte[] name) {
        markChanged(changes.hash(new UnsafeBuffer(name)));
    }

    private void markChanged(final long hash) {
        final Stream stream = streams.get(hash);
        if (stream != null && !stream.hasChanged) {
            stream.hasChanged = true;
            changed.add(stream);
        }
    }

    /** Wakes the readers that are due. Call it after an iteration's requests, so that deliveries share their commit. */
    public void onIteration() {
        if (parked.isEmpty()) {
            return;
        }
        collectDue();
        for (int woken = 0; !due.isEmpty() && mayWake(woken); woken++) {
            final Reader reader = first(due);
            due.remove(reader);
            reader.wake.run();
        }
    }

    private boolean mayWake(final int woken) {
        if (!ports.streams().work().mayStart()) {
            return woken == 0;
        }
        return woken < LEAST_WAKES
                || (woken < MOST_WAKES && ports.streams().work().mayRead());
    }

    private void collectDue() {
        if (areAllDue || hasLeaderChanged()) {
            areAllDue = false;
            noteLeader();
            due.addAll(parked);
        }
        for (int i = 0; i < changed.size(); i++) {
            changed.get(i).hasChanged = false;
            changed.get(i)
                    .queues
                    .forEach((name, queue) -> due.addAll(name.equals(PLAIN) ? queue : Set.of(first(queue))));
        }
        changed.clear();
        while (!timers.isEmpty()
                && timers.first().deadlineNs <= ports.consensus().nowNs()) {
            due.add(timers.pollFirst());
        }
    }

    private static Reader first(final Set<Reader> readers) {
        return readers.iterator().next();
    }

    private boolean hasLeaderChanged() {
        return ports.consensus().term() != seenTerm
                || ports.consensus().leaderId() != seenLeaderId
                || ports.consensus().reachableLeaderId() != seenReachableLeaderId;
    }

    private void noteLeader() {
        seenTerm = ports.consensus().term();
        seenLeaderId = ports.consensus().leaderId();
        seenReachableLeaderId = ports.consensus().reachableLeaderId();
    }

    /** When {@link #onIteration} must be called at the latest; {@link Long#MAX_VALUE} for never. */
    public long deadlineNs() {
        if (parked.isEmpty()) {
            return Long.MAX_VALUE;
        }
        if (!due.isEmpty() || !changed.isEmpty() || areAllDue || hasLeaderChanged()) {
            return ports.consensus().nowNs();
        }
        return timers.isEmpty() ? Long.MAX_VALUE : timers.first().deadlineNs;
    }

    /** The number of blocked XREAD and XREADGROUP requests. */
    public int count() {
        return parked.size();
    }
}
