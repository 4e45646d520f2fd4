package io.quorumlog.sim.invariant;

import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.sim.invariant.ObservedStream.Message;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * With the committed log as the witness: a message vanishes only by a command or by expiry, each reply fits a state that
 * was current during its request, and a refused change is never committed.
 */
public final class StreamsAreLinearizable extends SimulationInvariant {
    private final CommittedLog committed;
    private final TableIsReplay tables;
    private final List<Map<String, ObservedStream>> states = new ArrayList<>(List.of(Map.of()));
    private final Map<String, Message> added = new HashMap<>();
    private final Set<String> refused = new HashSet<>();

    /** The last ID of a stream before each message, by the message's value. */
    private final Map<String, String> predecessors = new HashMap<>();

    /** Those that were sent, and have no definite reply. */
    private final List<StreamChange> changes = new ArrayList<>();

    /** The lowest index of a live message after each committed entry that ends a batch. */
    private final NavigableMap<Long, Long> lowestIndexes = new TreeMap<>(Map.of(0L, Long.MAX_VALUE));

    private final Map<String, Long> terms = new HashMap<>();
    private Predicate<String> isExempt = name -> false;
    private boolean isUsed;
    private int expired;

    StreamsAreLinearizable(final CommittedLog committed, final TableIsReplay tables) {
        this.committed = committed;
        this.tables = tables;
    }

    /** The number of the current state. */
    public int now() {
        return states.size() - 1;
    }

    public ObservedStream stream(final int state, final String name) {
        return states.get(state).getOrDefault(name, ObservedStream.MISSING);
    }

    /** Of the streams that exist now. */
    public Set<String> names() {
        return states.get(now()).keySet();
    }

    /** How many streams have expired. */
    public int expired() {
        return expired;
    }

    /** The lowest index of a live message, when the entries up to this one were committed. */
    long lowestIndexAfter(final long index) {
        return lowestIndexes.floorEntry(index).getValue();
    }

    public StreamChange onChangeSent(final String request) {
        final StreamChange change = new StreamChange(request, now());
        changes.add(change);
        return change;
    }

    /** The changes of these streams need no explanation, because their clients check them. */
    public void exempt(final Predicate<String> names) {
        isExempt = isExempt.or(names);
        isUsed = true;
    }

    /** Of a committed message. */
    public long termOf(final String value) {
        return terms.get(value);
    }

    public void onChangeRefused(final StreamChange change) {
        changes.remove(change);
    }

    /** Checks the reply to a change, which has no effect if the reply is 0. */
    public void onChangeAnswered(final StreamChange change, final boolean hasEffect) {
        changes.remove(change);
        final boolean isTrue = hasEffect
                ? change.fitsAnEntry
                : states.subList(change.since, states.size()).stream()
                        .anyMatch(state -> change.apply(state, 0).equals(state));
        if (!isTrue) {
            throw broken(change + " is told that it had " + (hasEffect ? "an" : "no")
                    + " effect, which was never true during the request; now " + states.get(now()));
        }
    }

    /** Checks that a reply is true of one of the states since its request was sent. */
    public void checkReply(
            final int since, final String name, final String what, final Predicate<ObservedStream> isTrue) {
        if (IntStream.rangeClosed(since, now()).noneMatch(state -> isTrue.test(stream(state, name)))) {
            throw broken(what + ", which was never true during the request; now " + stream(now(), name));
        }
    }

    public void onAdded(final String value, final String id) {
        if (!added.containsKey(value) || !added.get(value).id().equals(id)) {
            throw broken("message " + value + " is acknowledged as " + id + ", but the log has " + added.get(value));
        }
    }

    public void checkPredecessor(final String value, final String expectedLast) {
        if (!predecessors.get(value).equals(expectedLast)) {
            throw broken(added.get(value) + " follows " + predecessors.get(value) + ", despite IFLAST " + expectedLast);
        }
    }

    public void onRefusedMessage(final String value) {
        refused.add(value);
        checkNotBoth(value);
    }

    private void checkNotBoth(final String value) {
        if (refused.contains(value) && added.containsKey(value)) {
            throw broken(added.get(value) + " was refused, but is committed");
        }
    }

    @Override
    void onCommitted(final ObservedEntry entry) {
        if (entry.kind() == RecordKind.MESSAGE) {
            final Message message = Message.of(entry);
            // A message that moves between queues keeps its value. They have a rule of their own.
            if (added.put(message.value(), message) != null
                    && !message.stream().startsWith(QueuesKeepTheirPromises.PREFIX)) {
                throw broken(message + " is committed twice");
            }
            terms.put(message.value(), entry.term());
            checkNotBoth(message.value());
            final ObservedStream before = stream(now(), message.stream());
            predecessors.put(message.value(), before.lastId());
            final Map<String, ObservedStream> next = new TreeMap<>(states.get(now()));
            next.put(message.stream(), before.with(message));
            states.add(next);
        } else if (ObservedRun.isRun(entry)) {
            isUsed = true;
        } else if (RecordKind.isCopy(entry.kind())) {
            final List<Message> copies = Message.allOf(entry);
            final Map<String, ObservedStream> next = new TreeMap<>(states.get(now()));
            next.computeIfPresent(copies.get(0).stream(), (name, stream) -> stream.movedTo(copies));
            states.add(next);
        } else if ((!added.isEmpty() || isUsed || !changes.isEmpty())
                && (entry.kind() == RecordKind.TABLE || entry.kind() == RecordKind.CHECKPOINT)) {
            final Map<String, ObservedStream> all =
                    ObservedStream.all(tables.rowsAfter(entry.index(), entry.term()), committed::entry);
            lowestIndexes.put(
                    entry.index(),
                    all.values().stream()
                            .mapToLong(ObservedStream::lowestIndex)
                            .min()
                            .orElse(Long.MAX_VALUE));
            // Runs keep their files, but clients do not see their stream.
            all.remove(ObservedRun.STREAM);
            states.add(all);
            checkRows(withoutExempt(now() - 1), withoutExempt(now()), entry);
        }
    }

    private Map<String, ObservedStream> withoutExempt(final int state) {
        final Map<String, ObservedStream> streams = new TreeMap<>(states.get(state));
        streams.keySet().removeIf(isExempt);
        return streams;
    }

    /** The rows must agree with the messages so far, except for one other change, which always ends its batch. */
    private void checkRows(
            final Map<String, ObservedStream> before,
            final Map<String, ObservedStream> after,
            final ObservedEntry entry) {
        boolean isExplained = before.equals(after);
        for (final StreamChange change : changes) {
            final boolean fits = change.fits(before, after, entry.timestampMs());
            change.fitsAnEntry |= fits;
            isExplained |= fits;
        }
        if (isExplained) {
            return;
        }
        final Map<String, ObservedStream> unexpired = new TreeMap<>(before);
        unexpired
                .entrySet()
                .removeIf(each -> !after.containsKey(each.getKey())
                        && each.getValue().expiresAtMs() != 0
                        && each.getValue().expiresAtMs() < entry.timestampMs());
        if (!unexpired.equals(after)) {
            throw broken("after " + entry + " at " + entry.timestampMs() + ", the streams are " + after + " instead of "
                    + before + ", despite " + changes);
        }
        expired++;
    }
}
