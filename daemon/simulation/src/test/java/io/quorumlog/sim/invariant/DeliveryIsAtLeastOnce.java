package io.quorumlog.sim.invariant;

import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.sim.invariant.ObservedStream.Message;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * With the committed log as the witness: a message that a group has passed is pending until it is acknowledged, removed on purpose or dead-lettered once,
 * an acknowledged one is never pending again, and each reply fits a state that was current during its request. Under a policy, no message
 * exceeds its deliveries, and a renewal is none. A pending message that is trimmed is counted.
 */
public final class DeliveryIsAtLeastOnce extends SimulationInvariant {
    public static final String STREAM = "jobs";
    public static final String DEAD_LETTERS = "dead";
    public static final int MAX_DELIVERIES = 2;
    public static final int MAX_AGE_MS = 400;

    /** A consumer that only sends XCLAIM with an idle time of 0. */
    public static final String RENEWER = "renewer";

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

    private final Set<String> deleted = new HashSet<>();
    private final Set<String> fatal = new HashSet<>();

    /** The consumers that a client has sent in XGROUP DELCONSUMER. */
    private final Set<String> leaving = new HashSet<>();

    /** The group's pending IDs that were dropped without a reason other than that their message was removed. */
    private int dropped;

    /** The IDs that the current batch has added to the dead-letter stream. */
    private final Set<String> dead = new HashSet<>();

    /** Requests for one message with NOACK. */
    private int untracked;

    private int deadLetters;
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

    public void onDeletionSent(final List<String> ids) {
        deleted.addAll(ids);
    }

    public void onFatalSent(final List<String> ids) {
        fatal.addAll(ids);
    }

    public void onLeavingSent(final String consumer) {
        leaving.add(consumer);
    }

    public List<String> pendingOf(final String consumer) {
        return pending().stream()
                .filter(id -> consumer.equals(current().group().pending().get(id)))
                .toList();
    }

    public void onNoAckSent() {
        untracked++;
    }

    public boolean hasPolicy() {
        return current().group().hasPolicy();
    }

    public int deadLetters() {
        return deadLetters;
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
        if (isUsed
                && entry.kind() == RecordKind.MESSAGE
                && Message.of(entry).stream().equals(DEAD_LETTERS)
                && !dead.add(Message.of(entry).value().split(" ", -1)[4])) {
            throw broken(Message.of(entry) + " is dead-lettered twice");
        }
        if (!isUsed || entry.kind() != RecordKind.TABLE) {
            return;
        }
        final State before = current();
        final State after = new State(
                ObservedGroup.of(tables.rowsAfter(entry.index(), entry.term())),
                streams.stream(streams.now(), STREAM).messages());
        states.add(after);
        final String fault = Stream.of(
                        fault(before, after),
                        deadLetterFault(before, after),
                        countFault(before, after),
                        lossFault(before, after),
                        removalFault(after, entry.timestampMs()))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
        deadLetters += dead.size();
        dead.clear();
        if (fault != null) {
            throw broken("after " + entry + ", " + fault + ": " + before.group() + " became " + after.group());
        }
    }

    private String deadLetterFault(final State before, final State after) {
        return dead.stream()
                .filter(id -> !before.isPending(id)
                        || after.isPending(id)
                        || (before.group().deliveries().get(id) < MAX_DELIVERIES && !fatal.contains(id)))
                .map(id -> id + " is dead-lettered too early, or not acknowledged in the same step")
                .findFirst()
                .orElse(null);
    }

    private static String countFault(final State before, final State after) {
        for (final String id :
                before.group().hasPolicy() ? before.group().pending().keySet() : Set.<String>of()) {
            final long count = after.group().deliveries().getOrDefault(id, 0L);
            if (count <= before.group().deliveries().get(id) || count == Long.MAX_VALUE) {
                continue;
            }
            if (count > MAX_DELIVERIES) {
                return id + " exceeds MAXDELIVER";
            }
            if (RENEWER.equals(before.group().pending().get(id))
                    && RENEWER.equals(after.group().pending().get(id))) {
                return "the renewal of " + id + " counts as a delivery";
            }
        }
        return null;
    }

    private String lossFault(final State before, final State after) {
        if (after.group().number() != before.group().number()) {
            dropped = 0;
            return null;
        }
        dropped += (int) before.group().pending().keySet().stream()
                .filter(id -> !after.isPending(id) && !mayEnd(id, before))
                .count();
        return dropped > after.group().removedPending() ? "a removed pending message leaves no trace" : null;
    }

    /** Whether a message may stop being pending although it is still in the stream. */
    private boolean mayEnd(final String id, final State before) {
        return dead.contains(id)
                || acknowledged.contains(id)
                || (before.group().redeliverMs() == 0
                        && leaving.contains(before.group().pending().get(id)));
    }

    /** The previous state of the stream already shows the batch's MAXLEN. */
    private String removalFault(final State after, final long nowMs) {
        return streams.stream(Math.max(0, streams.now() - 1), STREAM).messages().stream()
                .filter(message -> streams.names().contains(STREAM)
                        && !after.messages().contains(message)
                        && !deleted.contains(message.id())
                        && message.compareTo((nowMs - MAX_AGE_MS) + "-0") >= 0)
                .map(message -> message.id() + " is removed without a reason")
                .findFirst()
                .orElse(null);
    }

    private String fault(final State before, final State after) {
        final Map<String, Long> counts = new HashMap<>();
        for (final String consumer : after.group().pending().values()) {
            counts.merge(consumer, 1L, Long::sum);
            counts.merge(ObservedGroup.TOTAL, 1L, Long::sum);
        }
        counts.remove(ObservedGroup.RELEASED);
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
            if (!isPending
                    && ((isNew && isPassed && --untracked < 0) || (wasPending && !mayEnd(message.id(), before)))) {
                return message.id() + " is neither pending nor acknowledged";
            }
            if (isPending && !wasPending && !isNew) {
                return message.id() + " is pending again";
            }
        }
        return null;
    }
}
