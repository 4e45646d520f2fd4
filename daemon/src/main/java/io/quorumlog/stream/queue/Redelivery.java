package io.quorumlog.stream.queue;

import io.quorumlog.log.format.ReadPending;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.group.DueIndex;
import io.quorumlog.stream.group.DueOrder;
import io.quorumlog.stream.group.GroupWriter;
import io.quorumlog.stream.group.Groups;
import io.quorumlog.stream.group.Policy;
import io.quorumlog.stream.index.IdList;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.stream.index.StreamTree;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** One delivery to the selected consumer under a policy or CLAIM: pending messages that are due, and then new ones. */
public final class Redelivery {
    public static final long NO_CLAIM = -1;

    private static final int DELETED_PER_STEP = 512;

    /** An XACK wakes a blocked consumer, but a timeout that makes room does not. */
    private static final long OVER_LIMIT_POLL_MS = 100;

    /** The delivered messages. */
    public final IdList ids = new IdList();

    /** For each of them, the idle time and the earlier deliveries, as the two halves of an ID. */
    public final IdList history = new IdList();

    /** No further pending message is due before this. */
    public long nextDueMs = Policy.NEVER;

    /** Whether it is a message's last allowed delivery, which must be alone in its reply. */
    public boolean isLast;

    private final Streams streams;
    private final Groups groups;
    private final Policy policy;
    private final long claimMs;
    private final List<DueIndex.Due> again = new ArrayList<>();
    private final List<DueIndex.Due> deleted = new ArrayList<>();

    /** CLAIM has found these to have timed out after their last delivery. */
    private final List<DueIndex.Due> exhausted = new ArrayList<>();

    private int fresh;
    /** Under MAXPENDING, it chooses the new messages. */
    private @Nullable Intake intake;

    private boolean hasGuessed;
    private boolean takesTurns;

    public Redelivery(final Streams streams, final long claimMs) {
        this.streams = streams;
        this.claimMs = claimMs;
        groups = streams.groups();
        policy = groups.row().policy();
    }

    /** Reads all that it needs, and changes nothing. Returns false if that must be repeated in a later iteration. */
    public boolean plan(final int wanted, final boolean takesNew, final boolean mayBeLast) {
        final int most = (int) Math.min(wanted, roomInFlight());
        final StreamTree tree = streams.tree();
        final List<DueIndex.Due> found = new ArrayList<>();
        if (!streams.hasRoom(false)) {
            nextDueMs = groups.nowMs() + 1000;
            if (policy.isLimited()) {
                return true;
            }
        } else if (groups.row().hasUnqueued()) {
            intake = new Intake(streams).planUnqueued();
            return true;
        } else if (most == 0 && wanted > 0) {
            nextDueMs = groups.nowMs() + OVER_LIMIT_POLL_MS;
            return true;
        } else if ((claimMs != NO_CLAIM
                        && !find(
                                DueOrder.IDLE,
                                Math.min(claimMs, groups.nowMs() + 1),
                                most,
                                id -> mayExist(id, tree),
                                found))
                || (!policy.equals(Policy.OFF) && !find(DueOrder.REDELIVERY, 0, most, unused -> true, found))) {
            return false;
        }
        if (hasGuessed) {
            throw ReadPending.INSTANCE;
        }
        if (!allExist(found, tree) && !find(DueOrder.REDELIVERY, 0, most + DELETED_PER_STEP, unused -> true, found)) {
            return false;
        }
        if (takesNew && claimMs == NO_CLAIM && !policy.isLimited()) {
            // After XGROUP SETID, these are about to be delivered as new.
            found.removeIf(due -> due.id().compare(groups.row().lastId()) > 0 && tree.contains(due.id()));
        }
        final long lag = takesNew && groups.row().room() > 0
                ? Math.min(groups.row().room(), groups.row().lag(tree))
                : 0;
        // Redeliveries and new messages take turns, so that messages which keep failing starve no others.
        takesTurns = claimMs == NO_CLAIM && lag > 0;
        final long room = takesTurns && groups.row().prefersNew ? Math.max(0, most - lag) : most;
        final Set<StreamId> seen = new TreeSet<>(StreamId::compare);
        for (final DueIndex.Due due : found) {
            if (!isLast && again.size() < room && seen.add(due.id())) {
                choose(due, tree, mayBeLast && room == most);
            }
        }
        if (claimMs == NO_CLAIM) {
            again.sort(Comparator.comparing(DueIndex.Due::id, StreamId::compare));
        }
        planNew(isLast ? 0 : (int) Math.min(most - again.size(), lag), mayBeLast, tree);
        return true;
    }

    /** More messages than MAXPENDING are pending after a requeue or a change of the policy. They then take turns. */
    private long roomInFlight() {
        final long limit = policy.maxPending();
        return policy.isLimited() && groups.row().pending() - groups.row().waiting > limit
                ? limit - groups.inFlight(limit)
                : Long.MAX_VALUE;
    }

    private void planNew(final int wanted, final boolean mayBeLast, final StreamTree tree) {
        fresh = wanted;
        if (fresh > 0 && policy.isExhausted(1)) {
            isLast = mayBeLast;
            fresh = isLast ? 1 : 0;
        }
        if (fresh > 0 && policy.isLimited()) {
            intake = new Intake(streams).planNew(fresh);
            fresh = intake.deliveries();
            isLast &= fresh > 0;
        } else if (fresh > 0) {
            tree.loadNodes(tree.rankAfter(groups.row().lastId()), fresh);
        }
    }

    /** The search continues past a node that needs the disk, so that many are read at once. */
    private boolean mayExist(final StreamId id, final StreamTree tree) {
        try {
            return tree.contains(id);
        } catch (ReadPending e) {
            if (!streams.reader().reads().mayLookAhead()) {
                throw e;
            }
            hasGuessed = true;
            return true;
        }
    }

    private boolean allExist(final List<DueIndex.Due> found, final StreamTree tree) {
        try {
            return found.stream().filter(due -> tree.contains(due.id())).count() == found.size();
        } catch (ReadPending e) {
            found.forEach(due -> mayExist(due.id(), tree));
            throw e;
        }
    }

    private boolean find(
            final DueOrder order,
            final long waitMs,
            final int most,
            final Predicate<StreamId> isWanted,
            final List<DueIndex.Due> found) {
        final DueIndex index = groups.due(order);
        final List<DueIndex.Due> due = index.find(groups.nowMs() - waitMs, most, isWanted);
        nextDueMs = Math.min(nextDueMs - waitMs, index.boundMs()) + waitMs;
        found.addAll(due == null ? List.of() : due);
        return due != null;
    }

    private void choose(final DueIndex.Due due, final StreamTree tree, final boolean mayBeLast) {
        if (!tree.contains(due.id())) {
            deleted.add(due);
        } else if (policy.isExhausted(due.deliveries())) {
            exhausted.add(due);
        } else if (!policy.isExhausted(Policy.increment(due.deliveries()))) {
            again.add(due);
        } else if (mayBeLast && again.isEmpty()) {
            again.add(due);
            isLast = true;
        }
    }

    /** The most messages that it delivers. */
    public int size() {
        return again.size() + fresh;
    }

    /** Whether it only takes messages out of the way, after which others may be due. */
    public boolean onlyCleansUp() {
        return size() == 0 && changes() > 0;
    }

    private long changes() {
        return (long) again.size() + (intake == null ? fresh : intake.size()) + deleted.size() + exhausted.size();
    }

    /** Does as much as fits a batch. Returns false if Raft accepts nothing now. */
    public boolean apply(final boolean isTracked) {
        final GroupWriter writer = groups.writer();
        if (!writer.reserve(writer.changeBytes(changes()))) {
            return false;
        }
        writer.activateConsumer(groups.nowMs());
        for (int i = 0; i < again.size() && writer.mayAssign(); i++) {
            final DueIndex.Due due = again.get(i);
            if (isTracked || claimMs != NO_CLAIM) {
                writer.assign(due.id(), groups.nowMs(), Policy.increment(due.deliveries()));
            } else {
                writer.acknowledge(due.id());
            }
            ids.add(due.id());
            history.add(new StreamId().set(groups.idleMs(Math.max(0, due.deliveredMs()), policy), due.deliveries()));
        }
        groups.row().deliveries += ids.size();
        final int redelivered = ids.size();
        deliverNew(isTracked);
        if (ids.size() > 0 || intake != null) {
            groups.row().prefersNew = takesTurns && intake == null && ids.size() == redelivered && hasRetries();
        }
        for (int i = 0; i < deleted.size() && writer.mayAssign(); i++) {
            writer.dropRemoved(deleted.get(i).id());
        }
        for (int i = 0; i < exhausted.size() && writer.mayAssign(); i++) {
            if (!ids.contains(exhausted.get(i).id())) {
                writer.release(
                        exhausted.get(i).id(), groups.nowMs(), exhausted.get(i).deliveries());
            }
        }
        writer.store();
        return true;
    }

    /** A message that has only waited for its key starves no others. */
    private boolean hasRetries() {
        return !policy.isOrdered() || again.stream().anyMatch(due -> due.deliveries() > 0);
    }

    private void deliverNew(final boolean isTracked) {
        final boolean wasDeferring = streams.reader().reads().defer(false);
        if (intake != null) {
            intake.apply(isTracked, ids);
        } else if (fresh > 0) {
            final StreamTree tree = streams.tree();
            final long first = tree.rankAfter(groups.row().lastId());
            final int count = groups.writer().deliver(tree, fresh, isTracked, groups.nowMs());
            for (int i = 0; i < count; i++) {
                tree.iterate(first + i);
                ids.add(tree.id());
            }
        }
        while (history.size() < ids.size()) {
            history.add(new StreamId());
        }
        streams.reader().reads().defer(wasDeferring);
    }
}
