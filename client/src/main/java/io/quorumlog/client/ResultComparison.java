package io.quorumlog.client;

import static java.lang.System.Logger.Level.ERROR;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Compares a replica's results with those of the replicas whose batches it applies. Only {@link #hasMismatch} is thread-safe. */
@NullMarked
final class ResultComparison {
    /** A batch whose base is more messages back is not compared. */
    private static final int MAX_DIGESTS = 4096;

    private static final int MAX_REPORTED = 1000;

    private final String stream;
    private final Map<StreamId, Long> digests = new LinkedHashMap<>();
    private final Set<String> reported = new HashSet<>();
    private volatile boolean hasMismatch;

    ResultComparison(final String stream) {
        this.stream = stream;
    }

    boolean hasMismatch() {
        return hasMismatch;
    }

    void remember(final MachinePosition position) {
        digests.put(position.id(), position.digest());
        if (digests.size() > MAX_DIGESTS) {
            digests.remove(digests.keySet().iterator().next());
        }
    }

    /** Logs a mismatch once for each other replica, because all its later digests differ too. */
    void compare(final MachineMessage.Commands batch) {
        final Long own = digests.get(batch.base().id());
        if (own == null || own == batch.base().digest()) {
            return;
        }
        hasMismatch = true;
        if (reported.size() < MAX_REPORTED && reported.add(batch.from())) {
            StreamLink.LOG.log(
                    ERROR,
                    "the replicas of " + stream + " have diverged: up to message "
                            + batch.base().id()
                            + ", apply has returned other results here than in replica " + batch.from()
                            + "; either can be wrong, so before you restart one, see 'Make all replicas equal again' in the manual");
        }
    }
}
