package io.quorumlog.stream.queue;

import io.quorumlog.stream.Streams;
import io.quorumlog.stream.failure.NewFailures;
import io.quorumlog.stream.group.DueIndex;
import io.quorumlog.stream.group.DueOrder;
import io.quorumlog.stream.group.GroupWriter;
import io.quorumlog.stream.group.Groups;
import io.quorumlog.stream.group.PendingCursor;
import io.quorumlog.stream.group.PendingState;
import io.quorumlog.stream.group.Policy;
import io.quorumlog.stream.index.IdList;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.stream.index.StreamTree;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Plans and makes one stream's delivery to the selected consumer: pending messages that are due, and then new ones. */
public final class Delivery {
    public static final long NO_CLAIM = -1;

    static final int DELETED_PER_STEP = 512;

    /** The delivered messages, unless they {@linkplain #isRange are a range}. */
    public final IdList ids = new IdList();

    /** For each of them, the idle time and the earlier deliveries, as the two halves of an ID. */
    public final IdList history = new IdList();

    /** No further pending message is due before this. */
    private long nextDueMs = Policy.NEVER;

    /** Whether it is a message's last allowed delivery, which must be alone in its reply. */
    public boolean isLast;

    private final Streams streams;
    private final Groups groups;
    private final Policy policy;
    private final DeliveryGate gate;
    private final DueOrder redelivery;
    private final long claimMs;
    private final boolean isTracked;
    private final List<DueIndex.Due> again = new ArrayList<>();
    private final List<StreamId> deleted = new ArrayList<>();
    /** Heads of queues that an earlier message has joined, after a requeue or a reset. */
    private final List<StreamId> overtaking = new ArrayList<>();

    /** These have timed out after their last delivery, as CLAIM has found, or because they are superseded. */
    private final List<DueIndex.Due> exhausted = new ArrayList<>();

    private int fresh;
    private int delivered;
    /** How many further messages may be in flight. */
    private int room;
    /** Under MAXPENDING, it chooses the new messages. */
    private @Nullable Intake intake;

    /** Null unless it changes messages that were pending. */
    private @Nullable NewFailures timeouts;

    private boolean takesTurns;
    private boolean skipsLast;

    /** With NOACK, messages are not tracked. */
    public Delivery(final Streams streams, final DueOrder redelivery, final long claimMs, final boolean isTracked) {
        this.isTracked = isTracked;
        gate = new DeliveryGate(streams);
        this.streams = streams;
        this.redelivery = redelivery;
        this.claimMs = claimMs;
        groups = streams.groups();
        policy = groups.row().policy();
    }

    /** Whether a read of the selected group can return pending messages. */
    public static boolean mayRedeliver(final Groups groups, final long claimMs) {
        return claimMs != NO_CLAIM || !groups.row().policy().isOff();
    }

    /** Whether a read of the selected group may have NOACK. */
    public static boolean allowsNoAck(final Groups groups) {
        return !groups.row().policy().isOrdered();
    }

    /** Whether its messages are simply those after the group's previous position, so that it does not list them. */
    public boolean isRange() {
        return !mayRedeliver(groups, claimMs);
    }

    /** Plans one message, and returns whether there is anything to do. It may be true in vain. */
    public boolean hasWork() {
        return !plan(1, true) || changes() > 0;
    }

    /** Reads all that it needs, and changes nothing. Returns false if that must be repeated in a later iteration. */
    public boolean plan(final int most, final boolean mayBeLast) {
        if (redelivery == DueOrder.ISOLATED) {
            return most == 0 || planIsolated();
        }
        final int allowed = redelivery == DueOrder.NOT_ISOLATED ? gate.roomBesideIsolated(most) : most;
        final int wanted = gate.roomForRead(allowed);
        if (wanted == 0) {
            return true;
        }
        final StreamTree tree = streams.tree();
        if (policy.isLimited() && (planTrimmed(tree) || planUnqueued())) {
            return true;
        }
        room = gate.roomInFlight(wanted);
        final int mostNew = newMessages(tree);
        if (isRange()) {
            planNew(mostNew, mayBeLast, tree);
            return true;
        }
        final DueSearch search = new DueSearch(streams, gate, redelivery, claimMs, tree);
        if (!search.run(wanted, room)) {
            return false;
        }
        nextDueMs = search.nextDueMs;
        if (!search.found.isEmpty() && mostNew > 0 && claimMs == NO_CLAIM && !policy.isOrdered()) {
            // After XGROUP SETID, these are about to be delivered as new.
            search.found.removeIf(due -> due.id().compare(groups.row().lastId()) > 0 && tree.contains(due.id()));
        }
        planBoth(search.found, wanted, mostNew, mayBeLast, tree);
        return true;
    }

    /** It searches even without room, so that it can have a slot kept for the next read. */
    private boolean planIsolated() {
        if (policy.maxDeliveries() == 0 || groups.row().isPaused()) {
            return true;
        }
        final StreamTree tree = streams.tree();
        final DueSearch search = new DueSearch(streams, gate, redelivery, NO_CLAIM, tree);
        if (!search.run(1, 1)) {
            return false;
        }
        groups.reservedSlots().release(groups.row());
        if (search.found.isEmpty()) {
            return true;
        }
        room = gate.roomInFlight(gate.roomForRead(1));
        if (room == 0) {
            groups.reservedSlots().keep(groups.row(), groups.nowMs());
        } else {
            planBoth(search.found, 1, 0, true, tree);
        }
        return true;
    }

    /** When a blocked consumer must try again, although the stream has not changed. */
    public long nextDueMs() {
        return Math.min(nextDueMs, gate.askAgainMs());
    }

    /** A trimmed message that no worker has must not hold its key, or take room. Returns whether there are any. */
    private boolean planTrimmed(final StreamTree tree) {
        final PendingCursor pending = groups.pending();
        final StreamId lowest = new StreamId();
        if (streams.row().entriesAdded == streams.row().length
                || groups.row().released() == 0
                || !pending.seek(lowest, PendingCursor.ANY_CONSUMER, PendingCursor.ANY_TIME)
                || tree.rankAfter(pending.id()) != tree.first()) {
            return false;
        }
        for (boolean has = pending.seek(lowest, PendingCursor.RELEASED, PendingCursor.ANY_TIME);
                has && deleted.size() < DELETED_PER_STEP && tree.rankAfter(pending.id()) == tree.first();
                has = pending.next()) {
            deleted.add(pending.id().copy());
        }
        return !deleted.isEmpty();
    }

    /** Returns false if all pending messages are in their queues, or if those that are must first make room. */
    private boolean planUnqueued() {
        if (!groups.row().hasUnqueued()) {
            return false;
        }
        final Intake joining = new Intake(streams, gate).planUnqueued();
        if (joining.size() == 0) {
            gate.onTableFull();
            return false;
        }
        intake = joining;
        groups.forgetRefusals();
        return true;
    }

    /** The most new messages that it may deliver. */
    private int newMessages(final StreamTree tree) {
        if (room == 0 || !tree.hasAfter(groups.row().lastId())) {
            return 0;
        }
        return gate.roomForNew(
                policy.isLimited() ? room : (int) Math.min(room, groups.row().lag(tree)), isTracked);
    }

    /** Redeliveries and new messages take turns, so that messages which keep failing starve no others. */
    private void planBoth(
            final List<DueIndex.Due> found,
            final int wanted,
            final int mostNew,
            final boolean mayBeLast,
            final StreamTree tree) {
        takesTurns = claimMs == NO_CLAIM && mostNew > 0;
        final boolean prefersNew = takesTurns && groups.row().prefersNew;
        if (prefersNew) {
            planNew(Math.min(room, mostNew), mayBeLast, tree);
        }
        final Set<StreamId> seen = new TreeSet<>(StreamId::compare);
        for (final DueIndex.Due due : found) {
            if (!isLast && size() < wanted && seen.add(due.id()) && (room > 0 || isInFlight(due))) {
                choose(due, tree, mayBeLast && fresh == 0);
            }
        }
        if (claimMs == NO_CLAIM && again.size() > 1) {
            again.sort(Comparator.comparing(DueIndex.Due::id, StreamId::compare));
        }
        if (!overtaking.isEmpty()) {
            // The intake would plan with heads that are about to change.
            intake = null;
            fresh = 0;
            isLast &= !again.isEmpty();
        } else if (!prefersNew && !isLast) {
            planNew(Math.min(Math.min(room, wanted - size()), mostNew), mayBeLast, tree);
        }
        if (intake != null && intake.endsRefusals()) {
            groups.forgetRefusals();
        }
    }

    /** CLAIM takes such a message from another consumer, which needs no room. */
    private boolean isInFlight(final DueIndex.Due due) {
        return claimMs != NO_CLAIM && policy.isLimited() && groups.stateOf(due.id()) == PendingState.IN_FLIGHT;
    }

    private void planNew(final int wanted, final boolean mayBeLast, final StreamTree tree) {
        fresh = wanted;
        if (fresh > 0 && mustBeAlone(0)) {
            isLast = mayBeLast;
            skipsLast |= !mayBeLast;
            fresh = isLast ? 1 : 0;
        }
        if (fresh > 0 && policy.isLimited()) {
            intake = new Intake(streams, gate).planNew(fresh, again);
            fresh = intake.deliveries();
            isLast &= fresh > 0;
            if (intake.isBlocked()) {
                gate.onTableFull();
            }
        } else if (fresh > 0) {
            tree.loadNodes(tree.rankAfter(groups.row().lastId()), fresh);
        }
        room -= fresh;
    }

    private void choose(final DueIndex.Due due, final StreamTree tree, final boolean mayBeLast) {
        if (!tree.contains(due.id())) {
            deleted.add(due.id());
        } else if (policy.isExhausted(due.deliveries()) || groups.superseded().contains(due.id())) {
            exhausted.add(due);
        } else if (policy.isOrdered() && groups.queues().hasEarlier(due.id())) {
            overtaking.add(due.id());
        } else if (!mustBeAlone(due.deliveries()) || (mayBeLast && again.isEmpty())) {
            again.add(due);
            isLast = mustBeAlone(due.deliveries());
            room -= isInFlight(due) ? 0 : 1;
        } else {
            skipsLast = true;
        }
    }

    /** A last attempt gets a reply to itself, unless the reader isolates messages instead. */
    private boolean mustBeAlone(final long earlierDeliveries) {
        return redelivery == DueOrder.REDELIVERY && policy.isExhausted(Policy.increment(earlierDeliveries));
    }

    /** The most messages that it delivers. */
    public int size() {
        return again.size() + fresh;
    }

    /** Whether it only takes messages out of the way, after which others may be due. */
    public boolean onlyCleansUp() {
        return size() == 0 && changes() > 0;
    }

    /** The messages that it changes or looks past. */
    public long changes() {
        return (long) again.size()
                + (intake == null ? fresh : intake.size())
                + deleted.size()
                + exhausted.size()
                + overtaking.size();
    }

    /** Does as much as fits a batch. Returns false if Raft accepts nothing now. */
    public boolean apply() {
        final GroupWriter writer = groups.writer();
        final int ended = again.size() + overtaking.size() + exhausted.size();
        timeouts = ended == 0 ? null : streams.failures().timedOut();
        final int recordBytes = timeouts == null ? 0 : timeouts.bytes(ended);
        if (!writer.reserveWithRate(writer.changeBytes(isRange() && !isTracked ? 0 : changes()), recordBytes)) {
            return false;
        }
        writer.activateConsumer(groups.nowMs());
        for (int i = 0; i < again.size() && writer.mayAssign(); i++) {
            final DueIndex.Due due = again.get(i);
            noteIfTimedOut(due.id());
            if (isTracked || claimMs != NO_CLAIM) {
                writer.assign(due.id(), groups.nowMs(), Policy.increment(due.deliveries()));
                writer.endReplay(due.id());
            } else {
                writer.acknowledge(due.id());
            }
            ids.add(due.id());
            history.add(new StreamId()
                    .set(groups.idleMs(PendingCursor.reportedMs(due.deliveredMs()), policy), due.deliveries()));
        }
        groups.row().deliveries += ids.size();
        final int redelivered = ids.size();
        deliverNew();
        groups.rate().count(delivered);
        if (ids.size() > 0 || intake != null) {
            groups.row().prefersNew = takesTurns && intake == null && ids.size() == redelivered && hasRetries();
        }
        for (int i = 0; i < deleted.size() && writer.mayAssign(); i++) {
            writer.dropRemoved(deleted.get(i));
        }
        for (int i = 0; i < overtaking.size() && writer.mayAssign(); i++) {
            noteIfTimedOut(overtaking.get(i));
            writer.yieldToEarlier(overtaking.get(i));
        }
        for (int i = 0; i < exhausted.size() && writer.mayAssign(); i++) {
            // A new message may have displaced it.
            if (!ids.contains(exhausted.get(i).id())
                    && writer.isPending(exhausted.get(i).id())
                    && groups.stateOf(exhausted.get(i).id()) != PendingState.WAITING_FOR_KEY) {
                noteIfTimedOut(exhausted.get(i).id());
                writer.release(
                        exhausted.get(i).id(), groups.nowMs(), exhausted.get(i).deliveries());
            }
        }
        writer.store();
        if (timeouts != null) {
            timeouts.write(recordBytes);
        }
        return true;
    }

    private void noteIfTimedOut(final StreamId id) {
        Objects.requireNonNull(timeouts).note(id);
    }

    /** After a delivery of fewer messages than were wanted, whether the next read may get one that is deliverable already. */
    public boolean holdsBack() {
        return skipsLast
                || delivered < size()
                || deleted.size() + exhausted.size() + overtaking.size() > 0
                || (intake != null && (intake.isUnfinished() || intake.endsRefusals()))
                || (fresh > 0 && gate.hasCutBatch());
    }

    /** The number of messages that {@link #apply} has delivered. */
    public int delivered() {
        return delivered;
    }

    /** A message that has only waited for its key starves no others. */
    private boolean hasRetries() {
        return !policy.isOrdered() || again.stream().anyMatch(due -> due.deliveries() > 0);
    }

    private void deliverNew() {
        final boolean wasDeferring = streams.reader().reads().defer(false);
        if (intake != null) {
            intake.apply(isTracked, ids);
        } else if (fresh > 0 && isRange()) {
            delivered = groups.writer().deliver(streams.tree(), fresh, isTracked, groups.nowMs());
        } else if (fresh > 0) {
            final StreamTree tree = streams.tree();
            final long first = tree.rankAfter(groups.row().lastId());
            final int count = groups.writer().deliver(tree, fresh, isTracked, groups.nowMs());
            for (int i = 0; i < count; i++) {
                tree.iterate(first + i);
                ids.add(tree.id());
            }
        }
        delivered += ids.size();
        while (history.size() < ids.size()) {
            history.add(new StreamId());
        }
        streams.reader().reads().defer(wasDeferring);
    }
}
