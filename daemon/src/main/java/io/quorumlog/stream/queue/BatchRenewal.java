package io.quorumlog.stream.queue;

import io.quorumlog.stream.Streams;
import io.quorumlog.stream.group.GroupWriter;
import io.quorumlog.stream.group.Groups;
import io.quorumlog.stream.group.JobKey;
import io.quorumlog.stream.group.PendingCursor;
import io.quorumlog.stream.group.PendingState;
import io.quorumlog.stream.group.RunStarts;
import io.quorumlog.stream.index.IdList;
import io.quorumlog.stream.index.StreamId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Under ORDERBY, a consumer that ends a message in time renews the later messages of the same delivery. Otherwise one that works slowly
 * through a batch would lose them, and would run them after another consumer has continued with their keys.
 *
 * <p>The renewal is a change of its own, before the one that ends the message, and writes the same rows as an XCLAIM.
 */
public final class BatchRenewal {
    /** No delivery has more messages. */
    public static final int MAX_MESSAGES = 1000;

    /** A large delivery is renewed at most this often per timeout. Renewing it for each message would cost the square of its size. */
    private static final int RENEWALS_PER_TIMEOUT = 100;

    /** A consumer with at most this many pending messages also gets <em>early</em> renewals, which ignore that limit. */
    private static final int FEW_MESSAGES = 16;

    /** An early renewal is left out if its search takes more rows, as it can in a group with many pending messages. */
    private static final int EARLY_SEARCH_RUNS = 256;

    /** The messages of a delivery keep a common time, because they are renewed together. */
    private record Batch(long consumer, long deliveredMs) {}

    private final Streams streams;
    private final Groups groups;
    private final GroupWriter writer;
    private final Map<Batch, StreamId> lowestEnding = new HashMap<>();
    private final Set<StreamId> ending = new TreeSet<>(StreamId::compare);
    private boolean isEarly = true;

    private BatchRenewal(final Streams streams) {
        this.streams = streams;
        groups = streams.groups();
        writer = groups.writer();
    }

    /**
     * To be called before a consumer ends the messages from a position on, in the selected group. It allocates only if a renewal is due. If
     * Raft accepts nothing now, it does nothing, because the command then has to be repeated too.
     *
     * @param owner a consumer's number, or {@link PendingCursor#ANY_CONSUMER}
     */
    public static void beforeEnding(final IdList ids, final int from, final long owner, final Streams streams) {
        final Groups groups = streams.groups();
        if (!groups.row().policy().isOrdered()) {
            return;
        }
        BatchRenewal renewal = null;
        for (int i = from; i < Math.min(ids.size(), from + MAX_MESSAGES); i++) {
            if (groups.writer().isPendingFor(owner, ids.get(i)) && isDue(ids.get(i), ids.size() - from, groups)) {
                renewal = renewal == null ? new BatchRenewal(streams) : renewal;
                renewal.add(ids.get(i).copy());
            }
        }
        if (renewal != null) {
            renewal.renew(renewal.findLater());
        }
    }

    /** A message that has timed out renews nothing, because a purge acknowledges those of dead consumers. */
    private static boolean isDue(final StreamId id, final int endingCount, final Groups groups) {
        if (groups.stateOf(id) != PendingState.IN_FLIGHT || groups.writer().deliveredMs() >= groups.nowMs()) {
            return false;
        }
        final long pending =
                groups.consumer().select(groups.writer().consumerOfPending()).pending();
        return !isRecent(groups) || (pending > endingCount && pending <= FEW_MESSAGES);
    }

    /** Whether a renewal for the message that the writer has just found would be early. */
    private static boolean isRecent(final Groups groups) {
        return groups.nowMs() - groups.writer().deliveredMs()
                < groups.row().policy().redeliverMs() / RENEWALS_PER_TIMEOUT;
    }

    /** The writer has just found the message. */
    private void add(final StreamId id) {
        ending.add(id);
        isEarly &= isRecent(groups);
        lowestEnding.merge(
                new Batch(writer.consumerOfPending(), writer.deliveredMs()),
                id,
                (one, other) -> one.compare(other) < 0 ? one : other);
    }

    private IdList findLater() {
        final long most = Math.min(MAX_MESSAGES, pendingOfConsumers() - ending.size());
        final IdList later = new IdList();
        final PendingCursor pending = groups.pending();
        final StreamId start = Collections.min(ending, StreamId::compare);
        boolean has = most > 0 && pending.seekRun(start, PendingCursor.ANY_CONSUMER, PendingCursor.ANY_TIME);
        for (int runs = 0; has && later.size() < most; runs++, has = pending.nextRun()) {
            if (isEarly && runs == EARLY_SEARCH_RUNS) {
                return new IdList(); // Renewing only some would split the delivery.
            }
            final StreamId lowest = lowestEnding.get(new Batch(pending.consumer(), pending.deliveredMs()));
            if (lowest != null && groups.stateOf(pending) == PendingState.IN_FLIGHT) {
                addRun(lowest, pending, later);
            }
        }
        return later;
    }

    private long pendingOfConsumers() {
        return lowestEnding.keySet().stream()
                .mapToLong(Batch::consumer)
                .distinct()
                .map(consumer -> groups.consumer().select(consumer).pending())
                .sum();
    }

    /** An earlier message is not renewed, because the consumer has passed it, so it may hang. */
    private void addRun(final StreamId lowest, final PendingCursor run, final IdList later) {
        do {
            if (run.id().compare(lowest) > 0 && !ending.contains(run.id())) {
                later.add(run.id());
            }
        } while (run.nextInRun());
    }

    private void renew(final IdList ids) {
        int next = 0;
        while (next < ids.size()
                && streams.writer().admitsOptionalChange()
                && writer.reserve(writer.changeBytes(ids.size() - next))) {
            final List<RunStarts.Renewal> renewals = new ArrayList<>();
            for (; next < ids.size() && writer.mayAssign(); next++) {
                renewals.add(renew(ids.get(next)));
            }
            writer.store();
            streams.writer().endBatch();
            streams.runStarts().onRenewed(renewals, groups.nowMs());
        }
    }

    private RunStarts.Renewal renew(final StreamId id) {
        final long beforeMs = writer.renew(id, groups.nowMs());
        final JobKey job = JobKey.of(groups.row(), id);
        return new RunStarts.Renewal(
                new RunStarts.Run(job, writer.consumerOfPending(), writer.deliveries(), beforeMs), groups.nowMs());
    }
}
