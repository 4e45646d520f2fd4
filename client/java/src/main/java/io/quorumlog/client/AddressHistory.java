package io.quorumlog.client;

import static java.util.stream.Collectors.joining;

import io.quorumlog.client.internal.ServerAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/** How the latest attempts at each address have ended, and how long they took. It is guarded by its {@link Cluster}'s lock. */
@NullMarked
final class AddressHistory {
    static final long USUAL_PATIENCE_NS = TimeUnit.SECONDS.toNanos(1);

    private static final long LONGEST_PATIENCE_NS = TimeUnit.SECONDS.toNanos(8);
    private static final int MOST_TROUBLES = 16;

    /** The latest failure comes last. */
    private final List<ServerAddress> failed = new ArrayList<>();

    private final Map<ServerAddress, Long> patienceNs = new HashMap<>();
    private final SequencedMap<ServerAddress, String> troubles = new LinkedHashMap<>();

    /** Returns how long the node at this address may take to answer. */
    long patienceNs(final ServerAddress address) {
        return patienceNs.getOrDefault(address, USUAL_PATIENCE_NS);
    }

    /** The next handshake gets twice the time. One without an answer may have been cut short, and so never lowers it. */
    void onHandshake(final ServerAddress address, final long tookNs, final boolean isAnswered) {
        final long leastNs = isAnswered ? USUAL_PATIENCE_NS : patienceNs(address);
        patienceNs.put(address, Math.clamp(2 * tookNs, leastNs, LONGEST_PATIENCE_NS));
    }

    void onAnswer(final ServerAddress address) {
        failed.remove(address);
    }

    void onFailure(final ServerAddress address) {
        failed.remove(address);
        failed.add(address);
    }

    boolean hasFailed(final ServerAddress address) {
        return failed.contains(address);
    }

    /** Returns a number that is higher for a later failure. */
    int failureOrder(final ServerAddress address) {
        return failed.indexOf(address);
    }

    void retain(final Collection<ServerAddress> known) {
        failed.retainAll(known);
        patienceNs.keySet().retainAll(known);
    }

    /** Records for error messages what is wrong, in words that follow the address. */
    void note(final ServerAddress address, final String trouble) {
        troubles.putLast(address, trouble);
        if (troubles.size() > MOST_TROUBLES) {
            troubles.pollFirstEntry();
        }
    }

    boolean hasNote(final ServerAddress address) {
        return troubles.containsKey(address);
    }

    void removeNote(final ServerAddress address) {
        troubles.remove(address);
    }

    String notes() {
        return troubles.entrySet().stream()
                .map(trouble -> trouble.getKey() + " " + trouble.getValue())
                .collect(joining(", "));
    }
}
