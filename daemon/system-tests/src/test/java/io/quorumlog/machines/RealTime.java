package io.quorumlog.machines;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;

/** An operation that was acknowledged before another one started must not have a later place in their claimed order. */
final class RealTime {
    private RealTime() {}

    /** Describes the first pair of operations that contradicts the order. */
    static Optional<String> contradiction(List<Operation> operations, ToLongFunction<Operation> place) {
        List<Operation> byStart = operations.stream()
                .sorted(Comparator.comparingLong(Operation::startNs))
                .toList();
        List<Operation> byEnd = operations.stream()
                .filter(Operation::isAcknowledged)
                .sorted(Comparator.comparingLong(Operation::endNs))
                .toList();
        int ended = 0;
        Operation furthest = null;
        for (Operation operation : byStart) {
            for (; ended < byEnd.size() && byEnd.get(ended).endNs() < operation.startNs(); ended++) {
                if (furthest == null || place.applyAsLong(byEnd.get(ended)) > place.applyAsLong(furthest)) {
                    furthest = byEnd.get(ended);
                }
            }
            if (furthest != null && place.applyAsLong(operation) < place.applyAsLong(furthest)) {
                return Optional.of(operation + " started after the end of " + furthest);
            }
        }
        return Optional.empty();
    }
}
