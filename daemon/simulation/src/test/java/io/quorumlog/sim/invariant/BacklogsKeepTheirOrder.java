package io.quorumlog.sim.invariant;

import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.sim.invariant.ObservedStream.Message;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * With the committed log as the witness: an ordered group's waiting messages stay within their share of the table. Only the
 * lowest ID of a key is delivered, also after a reset, and only SETID $ drops a message that was not acknowledged. A replay
 * also delivers a message that a worker held when the replay passed it.
 *
 * <p>A message's value is {@code text k key}.
 */
public final class BacklogsKeepTheirOrder extends SimulationInvariant {
    public static final String STREAM = QueuesKeepTheirPromises.PREFIX + "backlog";
    public static final char GROUP = 'b';
    public static final int MAX_PENDING = 3;

    private final TableIsReplay tables;
    private final StreamsAreLinearizable streams;
    private final Map<String, Message> byId = new HashMap<>();
    private final Set<String> acknowledged = new HashSet<>();
    private final Set<String> requeued = new HashSet<>();
    /** The pending messages that were requeued after they had left the group. No reset may drop them. */
    private final Set<String> returned = new HashSet<>();

    /** The pending messages that a replay has passed, and has yet to deliver. */
    private final Set<String> owed = new HashSet<>();

    private ObservedGroup group = ObservedGroup.of(new TreeMap<>(Arrays::compareUnsigned), GROUP);
    private long maxWaiting = -1;
    private boolean maySkip;
    private int unansweredSkips;
    private int waits;
    private int replays;
    private boolean hasReachedLimit;

    BacklogsKeepTheirOrder(final TableIsReplay tables, final StreamsAreLinearizable streams) {
        this.tables = tables;
        this.streams = streams;
    }

    public void use(final long tableBytes) {
        maxWaiting = tableBytes / 4 / 100 * 3 / 4;
        streams.exempt(name -> name.startsWith(QueuesKeepTheirPromises.PREFIX));
    }

    // What clients have sent.

    public void onAcknowledge(final List<String> ids) {
        acknowledged.addAll(ids);
    }

    public void onRequeue(final String id) {
        requeued.add(id);
    }

    public void onResetToEnd() {
        maySkip = true;
        unansweredSkips++;
        owed.clear();
    }

    public void onResetToEndDone() {
        unansweredSkips--;
    }

    // What clients may know.

    public boolean hasPolicy() {
        return group.hasPolicy();
    }

    public List<String> ids() {
        return messages().stream().map(Message::id).toList();
    }

    public List<String> withWorkers() {
        return group.pending().keySet().stream()
                .filter(id -> isWithWorker(group, id))
                .toList();
    }

    public List<String> awaitingRetry() {
        return group.pending().keySet().stream()
                .filter(id -> !isWithWorker(group, id) && group.deliveries().get(id) > 0)
                .toList();
    }

    public boolean isDone() {
        return group.pending().isEmpty() && unread().isEmpty();
    }

    /** How many messages have begun to wait for their key. */
    public int waits() {
        return waits;
    }

    /** How many messages were delivered ahead of a later one with their key that was pending before. */
    public int replays() {
        return replays;
    }

    public boolean hasReachedLimit() {
        return hasReachedLimit;
    }

    /** A message that an idle worker must get, if no delivery has timed out and none waits for a retry; otherwise null. */
    public String deliverable() {
        if (withWorkers().size() >= MAX_PENDING) {
            return null;
        }
        final Set<String> busy = new HashSet<>();
        withWorkers().forEach(id -> busy.add(keyOf(id)));
        final boolean isQueued = group.limits().queued() == group.pending().size();
        for (final String id : group.pending().keySet()) {
            if (isQueued && !busy.contains(keyOf(id)) && byId.get(id).compareTo(group.lastId()) <= 0) {
                return id;
            }
        }
        // At the limit, the group sees only the next message.
        final long room = maxWaiting - (group.pending().size() - withWorkers().size());
        return unread().stream()
                .limit(room > 0 ? room : 0)
                .map(Message::id)
                .filter(id -> !busy.contains(keyOf(id)))
                .findFirst()
                .orElse(null);
    }

    private List<Message> messages() {
        return streams.stream(streams.now(), STREAM).messages();
    }

    private List<Message> unread() {
        return messages().stream()
                .filter(each -> each.compareTo(group.lastId()) > 0)
                .toList();
    }

    private String keyOf(final String id) {
        return byId.get(id).value().split(" ", -1)[2];
    }

    private static boolean isWithWorker(final ObservedGroup of, final String id) {
        return !of.pending().getOrDefault(id, ObservedGroup.RELEASED).equals(ObservedGroup.RELEASED);
    }

    @Override
    void onCommitted(final ObservedEntry entry) {
        if (maxWaiting < 0) {
            return;
        }
        if (entry.kind() == RecordKind.MESSAGE && Message.of(entry).stream().equals(STREAM)) {
            byId.put(Message.of(entry).id(), Message.of(entry));
        }
        if (!entry.hasMore() && entry.kind() == RecordKind.TABLE) {
            final ObservedGroup before = group;
            group = ObservedGroup.of(tables.rowsAfter(entry.index(), entry.term()), GROUP);
            final String fault = before.number() == group.number() && before.hasPolicy() ? fault(before) : null;
            owed.retainAll(group.pending().keySet());
            if (fault != null) {
                throw broken("after " + entry + ", " + fault + ": " + before + " became " + group);
            }
        }
    }

    private String fault(final ObservedGroup before) {
        final Set<String> waiting = group.limits().waiting();
        final List<String> joined =
                waiting.stream().filter(id -> !before.pending().containsKey(id)).toList();
        waits += joined.size();
        hasReachedLimit |= waiting.size() >= maxWaiting - 1;
        if (!joined.isEmpty() && waiting.size() > maxWaiting + MAX_PENDING) {
            return "more than " + maxWaiting + " messages wait";
        }
        for (final String id : group.pending().keySet()) {
            if (!before.pending().containsKey(id)
                    && group.limits().queued() < group.pending().size()
                    && requeued.contains(id)
                    && before.lastId().equals(group.lastId())) {
                returned.add(id);
            }
            final String fault = isDelivered(id, before) ? orderFault(id, before) : null;
            if (fault != null) {
                return fault;
            }
        }
        for (final String id : before.pending().keySet()) {
            if (!group.pending().containsKey(id)) {
                final boolean maybeSkipped = maySkip && before.deliveries().get(id) == 0 && !returned.contains(id);
                returned.remove(id);
                if (!maybeSkipped && !acknowledged.contains(id) && ids().contains(id)) {
                    return id + " is dropped";
                }
            }
        }
        return replayFault(before);
    }

    private String replayFault(final ObservedGroup before) {
        // SETID also moves the group, but makes no message pending.
        if (unansweredSkips == 0
                && !before.pending().keySet().containsAll(group.pending().keySet())) {
            withWorkers().stream()
                    .filter(id -> byId.get(id).compareTo(before.lastId()) > 0
                            && byId.get(id).compareTo(group.lastId()) <= 0)
                    .forEach(owed::add);
        }
        owed.removeIf(id -> isDelivered(id, before) || requeued.contains(id));
        return group.pending().keySet().containsAll(owed) ? null : "the replay lacks one of " + owed;
    }

    private boolean isDelivered(final String id, final ObservedGroup before) {
        return isWithWorker(group, id)
                && group.deliveries().get(id) > before.deliveries().getOrDefault(id, 0L);
    }

    private String orderFault(final String id, final ObservedGroup before) {
        final Message message = byId.get(id);
        if (message.compareTo(before.lastId()) > 0 && message.compareTo(group.lastId()) > 0) {
            return id + " is delivered before the replay has reached it";
        }
        // While a requeued message finds no room in its queue, the others must move without it.
        if (before.limits().queued() < before.pending().size()
                || group.limits().queued() < group.pending().size()) {
            return null;
        }
        for (final String other : group.pending().keySet()) {
            if (other.equals(id) || !keyOf(other).equals(keyOf(id))) {
                continue;
            }
            if (isWithWorker(group, other) || message.compareTo(other) > 0) {
                return id + " overtakes or runs beside " + other;
            }
            replays += before.pending().containsKey(other) && !before.pending().containsKey(id) ? 1 : 0;
        }
        return null;
    }
}
