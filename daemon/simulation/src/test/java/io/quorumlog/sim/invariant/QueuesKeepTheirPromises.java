package io.quorumlog.sim.invariant;

import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.sim.invariant.ObservedStream.Message;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * With the committed log as the witness: a key has one message that may be delivered, and first deliveries are in order. No new
 * message is delivered beyond MAXPENDING. TRIMACKED removes neither the newest messages, nor any that a group needs. A pause and a
 * DELAY hold messages back.
 *
 * <p>A message's value is {@code text k key at direct}.
 */
public final class QueuesKeepTheirPromises extends SimulationInvariant {
    public static final String PREFIX = "q:";
    public static final String QUEUE = PREFIX + "queue";
    public static final String DEAD_LETTERS = PREFIX + "dead";
    public static final char ORDERED = 'o';
    public static final char LIMITED = 'l';
    public static final List<Character> GROUPS = List.of(ORDERED, LIMITED);
    public static final int KEPT = 2;

    private static final int KEY_WORD = 2;
    private static final int DEAD_ID_WORD = -5;
    private static final int DEAD_GROUP_WORD = -3;

    /** A stream that was deleted and created again has another number. */
    private record Queue(long number, List<Message> messages) {
        List<String> ids() {
            return messages.stream().map(Message::id).toList();
        }
    }

    private record State(Queue queue, Map<Character, ObservedGroup> groups, SortedMap<byte[], byte[]> rows) {}

    private final TableIsReplay tables;
    private final StreamsAreLinearizable streams;
    private final Map<String, Message> queuedById = new HashMap<>();
    /** What clients have sent, and which dead letters exist: a kind, a stream or group, and an ID. */
    private final Set<List<Object>> excuses = new HashSet<>();

    /** How many XNACK were sent, by group and ID. A second one may end a DELAY. */
    private final Map<List<Object>, Integer> nacks = new HashMap<>();

    private State current;
    private boolean isUsed;
    private int waits;
    private int trims;

    QueuesKeepTheirPromises(final TableIsReplay tables, final StreamsAreLinearizable streams) {
        this.tables = tables;
        this.streams = streams;
        current = state(new TreeMap<>(Arrays::compareUnsigned));
    }

    public void use() {
        isUsed = true;
        streams.exempt(name -> name.startsWith(PREFIX));
    }

    /** The owner is the stream of XDEL, or the group of XACK and of a forced XNACK */
    public void onSent(final String command, final Object owner, final List<String> ids) {
        ids.forEach(id -> excuses.add(List.of(command, owner, id)));
    }

    /** To be called for each XNACK. */
    public void onNack(final char group, final String id) {
        nacks.merge(List.of(group, id), 1, Integer::sum);
    }

    private boolean was(final String command, final Object owner, final String id) {
        return excuses.contains(List.of(command, owner, id));
    }

    // What clients may know.

    public int waits() {
        return waits;
    }

    public int trims() {
        return trims;
    }

    public List<String> ids(final String stream) {
        return streams.stream(streams.now(), stream).messages().stream()
                .map(Message::id)
                .toList();
    }

    public boolean exists(final char group) {
        return current.groups().get(group).number() != 0;
    }

    public boolean isPaused(final char group) {
        return current.groups().get(group).pausedSinceMs() > 0;
    }

    public boolean hasPolicy(final char group) {
        return current.groups().get(group).hasPolicy();
    }

    /** Whether the table has a row of this type: 'a' for TRIMACKED. */
    public boolean hasSetting(final char type) {
        return current.rows().keySet().stream().anyMatch(key -> key[0] == type);
    }

    public List<String> pending(final char group) {
        return List.copyOf(current.groups().get(group).pending().keySet());
    }

    /** The pending messages that some consumer has got. */
    public List<String> delivered(final char group) {
        return pending(group).stream()
                .filter(id -> current.groups().get(group).deliveries().get(id) > 0)
                .toList();
    }

    public boolean isDone(final char group) {
        final String lastId = current.groups().get(group).lastId();
        return pending(group).isEmpty()
                && current.queue().messages().stream().allMatch(each -> each.compareTo(lastId) <= 0);
    }

    @Override
    void onCommitted(final ObservedEntry entry) {
        if (isUsed && entry.kind() == RecordKind.MESSAGE) {
            onMessage(Message.of(entry));
        }
        if (isUsed && !entry.hasMore() && (entry.kind() == RecordKind.TABLE || entry.kind() == RecordKind.MESSAGE)) {
            final State before = current;
            current = state(tables.rowsAfter(entry.index(), entry.term()));
            final String fault = Stream.concat(
                            Stream.of(trimFault(before)), GROUPS.stream().map(group -> groupFault(group, before)))
                    .filter(Objects::nonNull)
                    .findFirst()
                    .orElse(null);
            if (fault != null) {
                throw broken("after " + entry + ", " + fault + ": " + before.groups() + " became " + current.groups());
            }
        }
    }

    /** A negative position counts from the end. */
    private static String word(final Message message, final int position) {
        final String[] words = message.value().split(" ", -1);
        return words[position < 0 ? words.length + position : position];
    }

    private void onMessage(final Message message) {
        if (message.stream().equals(DEAD_LETTERS)) {
            onSent("XACK", word(message, DEAD_GROUP_WORD).charAt(0), List.of(word(message, DEAD_ID_WORD)));
        } else if (message.stream().equals(QUEUE)) {
            queuedById.put(message.id(), message);
        }
    }

    private State state(final SortedMap<byte[], byte[]> rows) {
        return new State(
                queue(QUEUE, rows),
                Map.of(ORDERED, ObservedGroup.of(rows, ORDERED), LIMITED, ObservedGroup.of(rows, LIMITED)),
                rows);
    }

    private Queue queue(final String name, final SortedMap<byte[], byte[]> rows) {
        return new Queue(
                ObservedStream.number(name, rows),
                streams.stream(streams.now(), name).messages());
    }

    private String trimFault(final State before) {
        final List<String> left = current.queue().ids();
        final List<ObservedGroup> groups = current.groups().values().stream()
                .filter(group -> group.number() != 0)
                .toList();
        for (final Message message : before.queue().number() == current.queue().number()
                ? before.queue().messages()
                : List.<Message>of()) {
            if (left.contains(message.id()) || was("XDEL", QUEUE, message.id())) {
                continue;
            }
            trims++;
            final long later =
                    left.stream().filter(id -> message.compareTo(id) < 0).count();
            if (later < KEPT
                    || groups.isEmpty()
                    || groups.stream()
                            .anyMatch(group -> group.pending().containsKey(message.id())
                                    || message.compareTo(group.lastId()) > 0)) {
                return message + " is trimmed, although it is needed";
            }
        }
        return null;
    }

    private String groupFault(final char name, final State state) {
        final ObservedGroup before = state.groups().get(name);
        final ObservedGroup after = current.groups().get(name);
        if (before.number() != after.number()) {
            return null;
        }
        for (final Message message : current.queue().messages()) {
            final String id = message.id();
            final boolean isPassed = message.compareTo(before.lastId()) > 0 && message.compareTo(after.lastId()) <= 0;
            if (!after.pending().containsKey(id)
                    && (isPassed || (before.pending().containsKey(id) && !was("XACK", name, id)))) {
                return id + " is neither pending nor acknowledged";
            }
        }
        final String held = holdFault(name, before, after);
        if (held != null) {
            return held;
        }
        final long limit = after.limits().maxPending();
        // A message that has timed out keeps its consumer, but is not in flight. Its delivery is older than the
        // policy's timeout.
        if (limit > 0
                && limit == before.limits().maxPending()
                && !before.lastId().equals(after.lastId())
                && after.limits().deliveredAtMs().entrySet().stream()
                                .filter(each -> each.getValue() > after.limits().newestMs() - after.redeliverMs())
                                .count()
                        > limit) {
            return "a message is delivered beyond MAXPENDING";
        }
        return isQueued(after) ? orderFault(name, before, after) : null;
    }

    private String holdFault(final char name, final ObservedGroup before, final ObservedGroup after) {
        final boolean isPaused = before.pausedSinceMs() > 0 && before.pausedSinceMs() == after.pausedSinceMs();
        for (final Map.Entry<String, Long> delivery :
                after.limits().deliveredAtMs().entrySet()) {
            final String id = delivery.getKey();
            if (isPaused
                    && !(after.pending().get(id).equals(before.pending().get(id))
                            && after.deliveries()
                                    .get(id)
                                    .equals(before.deliveries().get(id)))) {
                return id + " is delivered during a pause";
            }
            // A message that joins the queue of its key can lose its delay to an earlier one.
            if (delivery.getValue() < before.delayedUntilMs().getOrDefault(id, 0L)
                    && nacks.get(List.of(name, id)) == 1
                    && (name == LIMITED || (isQueued(before) && isQueued(after)))) {
                return id + " is delivered before its DELAY has ended";
            }
        }
        return null;
    }

    private static boolean isQueued(final ObservedGroup group) {
        return group.limits().isOrdered()
                && group.limits().queued() == group.pending().size();
    }

    private String orderFault(final char name, final ObservedGroup before, final ObservedGroup after) {
        waits += after.limits().waiting().size();
        final Map<String, List<Message>> byKey = after.pending().keySet().stream()
                .map(queuedById::get)
                .collect(Collectors.groupingBy(message -> word(message, KEY_WORD)));
        for (final List<Message> messages : byKey.values()) {
            if (!current.queue()
                    .ids()
                    .containsAll(messages.stream().map(Message::id).toList())) {
                continue; // A message that was deleted before it joined a queue has no key.
            }
            final List<Message> heads = messages.stream()
                    .filter(each -> !after.limits().waiting().contains(each.id()))
                    .toList();
            if (heads.size() != 1) {
                return "the key of " + messages + " has the heads " + heads;
            }
            final Message head = heads.get(0);
            // A client can force a message into the group before the earlier ones have arrived.
            if (isQueued(before)
                    && !was("XNACK", name, head.id())
                    && before.deliveries().getOrDefault(head.id(), 0L) == 0
                    && after.deliveries().get(head.id()) > 0
                    && messages.stream()
                            .anyMatch(each -> each.compareTo(head.id()) < 0 && !was("XNACK", name, each.id()))) {
                return head + " overtakes an earlier message with its key";
            }
        }
        return null;
    }
}
