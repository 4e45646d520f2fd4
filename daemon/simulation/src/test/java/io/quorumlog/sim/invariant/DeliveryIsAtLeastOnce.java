package io.quorumlog.sim.invariant;

import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.sim.invariant.ObservedStream.Message;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * With the committed log as the witness: a message that a group has passed is pending until it is acknowledged or deleted,
 * an acknowledged one is never pending again, and each reply fits a state that was current during its request.
 */
public final class DeliveryIsAtLeastOnce extends SimulationInvariant {
    public static final String STREAM = "jobs";

    private record State(ObservedGroup group, List<Message> messages) {
        boolean isPending(final String id) {
            return group.pending().containsKey(id);
        }
    }

    private final TableIsReplay tables;
    private final StreamsAreLinearizable streams;
    private final List<State> states =
            new ArrayList<>(List.of(new State(ObservedGroup.of(new TreeMap<>(Arrays::compareUnsigned)), List.of())));

    /** The IDs that a client has sent in an XACK. */
    private final Set<String> acknowledged = new HashSet<>();

    private boolean isUsed;

    DeliveryIsAtLeastOnce(final TableIsReplay tables, final StreamsAreLinearizable streams) {
        this.tables = tables;
        this.streams = streams;
    }

    /** To be called before each request. Returns the number of the current state. */
    public int begin() {
        isUsed = true;
        return states.size() - 1;
    }

    private State current() {
        return states.get(states.size() - 1);
    }

    public boolean hasGroup() {
        return current().group().number() != 0;
    }

    public List<String> pending() {
        return List.copyOf(current().group().pending().keySet());
    }

    public void onAcknowledgementSent(final List<String> ids) {
        acknowledged.addAll(ids);
    }

    public void onAcknowledged(final int since, final List<String> ids) {
        check(since, "XACK of " + ids + " is confirmed", state -> ids.stream().noneMatch(state::isPending));
    }

    public void onDelivered(final int since, final String consumer, final List<String> ids) {
        check(
                since,
                consumer + " gets " + ids,
                state -> ids.stream()
                        .allMatch(id -> consumer.equals(state.group().pending().get(id))));
    }

    public void onNoNewMessages(final int since) {
        check(
                since,
                "a consumer is told that there is no new message",
                state -> state.messages().stream()
                        .allMatch(each -> each.compareTo(state.group().lastId()) <= 0));
    }

    private void check(final int since, final String what, final Predicate<State> isTrue) {
        if (states.subList(since, states.size()).stream().noneMatch(isTrue)) {
            throw broken(what + ", which was never true during the request; now " + current());
        }
    }

    @Override
    void onCommitted(final ObservedEntry entry) {
        if (!isUsed || entry.kind() != RecordKind.TABLE) {
            return;
        }
        final State before = current();
        final State after = new State(
                ObservedGroup.of(tables.rowsAfter(entry.index(), entry.term())),
                streams.stream(streams.now(), STREAM).messages());
        states.add(after);
        final String fault = fault(before, after);
        if (fault != null) {
            throw broken("after " + entry + ", " + fault + ": " + before.group() + " became " + after.group());
        }
    }

    private String fault(final State before, final State after) {
        final Map<String, Long> counts = new HashMap<>();
        for (final String consumer : after.group().pending().values()) {
            counts.merge(consumer, 1L, Long::sum);
            counts.merge(ObservedGroup.TOTAL, 1L, Long::sum);
        }
        if (!counts.equals(after.group().counts())) {
            return "the counts do not match the pending messages";
        }
        if (after.group().number() != before.group().number()) {
            final boolean isCreated = before.group().number() == 0;
            return after.group().pending().isEmpty()
                            && (isCreated || !streams.names().contains(STREAM))
                    ? null
                    : "a group is lost, or has old rows";
        }
        for (final Message message : after.messages()) {
            final boolean isNew = message.compareTo(before.group().lastId()) > 0;
            final boolean isPassed = message.compareTo(after.group().lastId()) <= 0;
            final boolean wasPending = before.isPending(message.id());
            final boolean isPending = after.isPending(message.id());
            if (!isPending && ((isNew && isPassed) || (wasPending && !acknowledged.contains(message.id())))) {
                return message.id() + " is neither pending nor acknowledged";
            }
            if (isPending && !wasPending && !isNew) {
                return message.id() + " is pending again";
            }
        }
        return null;
    }
}
