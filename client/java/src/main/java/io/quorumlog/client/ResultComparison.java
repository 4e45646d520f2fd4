package io.quorumlog.client;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Compares the digests of one state with those that other replicas have put into the log. It is not thread-safe.
 *
 * <p>A digest is <em>binding</em> if its sender had applied the previous binding one, and so agrees with it. Any other digest may come from a
 * replica that is about to find out that it has diverged, so it must not silence the others.
 */
@NullMarked
final class ResultComparison {
    /** A digest from more messages back is not compared. */
    private static final int MAX_DIGESTS = 4096;

    /** @param own this state's digest where the other one differs */
    record Mismatch(MachinePosition own, boolean isBinding) {}

    private final Map<StreamId, Long> digests = new LinkedHashMap<>();
    private final StreamId origin;

    /** The last message with a binding digest, or the last mark, so that it does not matter from which snapshot a replica has started. */
    private StreamId lastBinding;

    /** After an explicit snapshot, the senders of earlier digests still had their own states. It is null until the adoption. */
    private @Nullable StreamId comparesFrom;

    /** The position of a differing digest that was not binding, until a binding one covers it. */
    private @Nullable StreamId undecided;

    ResultComparison(final MachinePosition start, final boolean isExplicit) {
        origin = start.id();
        lastBinding = origin;
        comparesFrom = isExplicit ? null : origin;
        remember(start, origin);
    }

    /** Takes the position after each message, and the last mark that has counted. */
    void remember(final MachinePosition position, final StreamId mark) {
        if (mark.isAfter(lastBinding)) {
            lastBinding = mark;
        }
        digests.put(position.id(), position.digest());
        if (digests.size() > MAX_DIGESTS) {
            digests.remove(digests.keySet().iterator().next());
        }
    }

    /** Takes each message before it is applied. */
    Optional<Mismatch> compare(final StreamId id, final MachineMessage message) {
        if (message instanceof MachineMessage.Adoption(StreamId mark) && mark.equals(origin)) {
            comparesFrom = id;
            lastBinding = id;
        }
        final MachinePosition other = message.digest();
        if (other == null || comparesFrom == null || comparesFrom.isAfter(other.id())) {
            return Optional.empty();
        }
        final boolean isBinding = !lastBinding.isAfter(other.id());
        if (isBinding) {
            lastBinding = id;
            if (undecided != null && !undecided.isAfter(other.id())) {
                undecided = null;
            }
        }
        final Long own = digests.get(other.id());
        if (own == null || own == other.digest()) {
            return Optional.empty();
        }
        if (!isBinding) {
            undecided = other.id();
        }
        return Optional.of(new Mismatch(new MachinePosition(other.id(), own), isBinding));
    }

    /** Returns whether the log needs another digest to decide which replicas go on answering. */
    boolean isUndecided() {
        return undecided != null;
    }
}
