package io.quorumlog.sim.invariant;

import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.sim.invariant.ObservedStream.Message;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * With the committed log as the witness: a message vanishes only by a command, each reply fits a state that was current
 * during its request, a refused message is never committed, and no member deletes the file of a live message.
 */
public final class StreamsAreLinearizable extends SimulationInvariant {
    private final CommittedLog committed;
    private final TableIsReplay tables;
    private final List<Map<String, ObservedStream>> states = new ArrayList<>(List.of(Map.of()));
    private final Map<String, Message> added = new HashMap<>();
    private final Set<String> refused = new HashSet<>();

    /** The last ID of a stream before each message, by the message's value. */
    private final Map<String, String> predecessors = new HashMap<>();

    /** The requests XDEL and DEL that were sent and have not had an effect. */
    private final List<String> deletions = new ArrayList<>();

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

    public void onDeletion(final String request) {
        deletions.add(request);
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
            added.put(message.value(), message);
            checkNotBoth(message.value());
            final ObservedStream before = stream(now(), message.stream());
            predecessors.put(message.value(), before.lastId());
            final Map<String, ObservedStream> next = new TreeMap<>(states.get(now()));
            next.put(message.stream(), before.with(message));
            states.add(next);
        } else if (!added.isEmpty() && (entry.kind() == RecordKind.TABLE || entry.kind() == RecordKind.CHECKPOINT)) {
            states.add(ObservedStream.all(tables.rowsAfter(entry.index(), entry.term()), committed::entry));
            final Set<String> names = new TreeSet<>(states.get(now() - 1).keySet());
            names.addAll(states.get(now()).keySet());
            names.forEach(name -> checkRows(name, entry));
        }
    }

    /** The rows must agree with the messages so far, except for a deletion, which always ends its batch. */
    private void checkRows(final String name, final ObservedEntry entry) {
        if (!states.get(now()).containsKey(name) && deletions.remove("DEL " + name)) {
            return;
        }
        final ObservedStream before = stream(now() - 1, name);
        final ObservedStream actual = stream(now(), name);
        final List<Message> expected = new ArrayList<>(before.messages());
        expected.removeIf(
                each -> !actual.messages().contains(each) && deletions.remove("XDEL " + name + " " + each.id()));
        if (!actual.equals(new ObservedStream(before.lastId(), expected))) {
            throw broken("after " + entry + ", stream " + name + " is " + actual + " instead of " + before);
        }
    }

    @Override
    void onState(final ObservedMember member, final long firstIndex, final long baseIndex, final int level) {
        states.get(now()).forEach((name, stream) -> {
            if (stream.lowestIndex() <= baseIndex) {
                throw broken(member + " lacks the entries up to " + baseIndex + ", but " + name + " needs "
                        + stream.lowestIndex());
            }
        });
    }
}
