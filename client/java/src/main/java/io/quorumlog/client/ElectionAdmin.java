package io.quorumlog.client;

import io.quorumlog.client.ElectionInfo.State;
import io.quorumlog.client.ElectionStreams.Candidate;
import io.quorumlog.client.ElectionStreams.Status;
import java.time.Duration;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * Lists and repairs elections, as the CLI's command {@code election} does. No call lets two candidates hold a lease at once. Each call that
 * takes a name throws a {@link NoSuchElementException} if there is no such election.
 */
@NullMarked
@SuppressWarnings("exports") // Applications need not have the annotations.
public final class ElectionAdmin {
    private static final int RENEWALS_UNTIL_SILENT = 3;

    private ElectionAdmin() {}

    /** Returns the elections that the user may read, sorted by name. */
    public static List<ElectionInfo> list(final QuorumLogClient client) {
        try (StreamLink link = new StreamLink(client)) {
            return ElectionStreams.names(link).stream()
                    .flatMap(name -> info(new ElectionStreams(link, name), name).stream())
                    .toList();
        }
    }

    private static Optional<ElectionInfo> info(final ElectionStreams streams, final String name) {
        final Status status;
        try {
            status = streams.status();
        } catch (IllegalStateException newerFormat) {
            return Optional.of(
                    new ElectionInfo(name, State.UNKNOWN, null, 0, Duration.ZERO, null, streams.isProtected()));
        }
        final Candidate holder = status.holder();
        if (holder == null) {
            return Optional.empty();
        }
        final Duration lease = Duration.ofMillis(holder.leaseMs());
        Duration sinceRenewal = null;
        State state = status.isHeld() ? State.UNKNOWN : State.FREE;
        if (status.isEvicted()) {
            state = State.EVICTED;
        } else if (status.isHeld() && status.timeMs() > 0) {
            sinceRenewal = Duration.ofMillis(Math.max(0, streams.timeMs() - status.timeMs()));
            final long missed =
                    sinceRenewal.multipliedBy(LeaseHolder.RENEWALS_PER_LEASE).dividedBy(lease);
            state = missed < RENEWALS_UNTIL_SILENT ? State.RENEWING : State.SILENT;
        }
        final String holderName = status.isHeld() ? holder.name() : null;
        return Optional.of(
                new ElectionInfo(name, state, holderName, status.token(), lease, sinceRenewal, streams.isProtected()));
    }

    /**
     * Takes the lease from its holder, whose fenced writes fail from now on. A successor starts once the holder has confirmed that its work
     * has ended, or else after a whole lease. The evicted candidate competes again.
     *
     * @return the evicted candidate, or nothing if nobody holds the lease
     */
    public static Optional<String> evict(final QuorumLogClient client, final String name) {
        try (StreamLink link = new StreamLink(client)) {
            final ElectionStreams streams = new ElectionStreams(link, name);
            final Status status = existing(streams, name);
            final Candidate holder = status.holder();
            if (holder == null || !status.isHeld()) {
                return Optional.empty();
            }
            final long endNs = link.deadlineNs();
            final ReplyError error = StreamLink.repeat(() -> streams.evict(status.token(), holder, endNs), endNs);
            // If the grant is gone, so is this holder's lease. A repeat therefore never evicts its successor.
            if (!streams.isFenced(status.token(), error)) {
                check(error, "eviction");
            }
            return Optional.of(holder.name());
        }
    }

    /**
     * Deletes an election. If its lease was not released, this first waits until it has expired, because a new candidate would otherwise
     * start beside the holder.
     *
     * @param onWait is told how long that wait will take
     * @return the last token
     * @throws IllegalStateException if a candidate renews or takes the lease meanwhile; nothing is deleted
     */
    public static long delete(final QuorumLogClient client, final String name, final Consumer<Duration> onWait) {
        try (StreamLink link = new StreamLink(client)) {
            final ElectionStreams streams = new ElectionStreams(link, name);
            final Status status = awaitExpiry(streams, name, onWait);
            final long endNs = link.deadlineNs();
            final ReplyError error = StreamLink.repeat(() -> streams.delete(status.last(), endNs), endNs);
            if (!error.isConflict()) {
                check(error, "deletion");
            } else if (streams.status().exists()) {
                throw inUse(name);
            }
            return status.token();
        }
    }

    /** Makes the cluster refuse other clients' writes to an election. {@link Election#join} does that too. */
    public static void protect(final QuorumLogClient client, final String name) {
        try (StreamLink link = new StreamLink(client)) {
            final ElectionStreams streams = new ElectionStreams(link, name);
            existing(streams, name);
            streams.protect();
        }
    }

    private static Status awaitExpiry(
            final ElectionStreams streams, final String name, final Consumer<Duration> onWait) {
        // An import can leave only the stream of writes, which is protected too.
        final Status first = streams.lastWrite().equals(StreamId.NONE) ? existing(streams, name) : streams.status();
        final Candidate holder = first.holder();
        if (holder == null || !first.isHeld()) {
            return first;
        }
        onWait.accept(Duration.ofMillis(holder.leaseMs()));
        final LeaseExpiry expiry = new LeaseExpiry(new Candidate("", "", holder.leaseMs()));
        Status status = first;
        for (long ms; (ms = expiry.remainingMs(status, System.nanoTime())) > 0; ) {
            streams.awaitChange(status.last(), ms);
            status = streams.status();
            if (status.isHeld() && !status.last().equals(first.last())) {
                throw inUse(name);
            }
        }
        return status;
    }

    private static IllegalStateException inUse(final String name) {
        return new IllegalStateException(
                "nothing was deleted: a candidate of the election '" + name + "' is running; stop all of them first");
    }

    private static Status existing(final ElectionStreams streams, final String name) {
        final Status status = streams.status();
        if (!status.exists()) {
            throw new NoSuchElementException("there is no election '" + name + "'");
        }
        return status;
    }

    private static void check(final ReplyError error, final String change) {
        if (error.isTransient()) {
            throw new UnavailableException("the " + change + " is not confirmed, so try again: " + error.text());
        }
        error.check();
    }
}
