package io.quorumlog.client;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Says whether a {@link Replica} is healthy, and why not.
 *
 * @param problems what is wrong, in words for an operator
 * @param failedCommand the command whose verdict the replica is waiting for in vain, as {@link Replica#refuse} takes it
 */
@NullMarked
@SuppressWarnings("exports") // Applications need not have the annotations.
public record ReplicaHealth(List<String> problems, Optional<String> failedCommand) {
    /** Copies the list. */
    public ReplicaHealth {
        problems = List.copyOf(problems);
    }

    /** Returns whether there is no problem. */
    public boolean isHealthy() {
        return problems.isEmpty();
    }

    @Override
    public String toString() {
        return isHealthy() ? "healthy" : String.join("\n", problems);
    }
}
