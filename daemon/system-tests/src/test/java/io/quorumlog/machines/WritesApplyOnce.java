package io.quorumlog.machines;

import io.quorumlog.machines.Operation.Kind;
import io.quorumlog.machines.Operation.OperationId;
import io.quorumlog.machines.Operation.Outcome;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * A write takes effect at most once: exactly once if it was acknowledged, and never if it was refused. The writes of a thread
 * keep their order, also if they are in flight together or uncertain.
 */
final class WritesApplyOnce implements Rule {
    private record Writer(int process, int thread) {}

    @Override
    public void check(History history, Consumer<String> violations) {
        checkOutcomes(history.of(Kind.PROPOSE, Kind.DISPUTE), history.commands(), violations);
        checkOutcomes(history.of(Kind.ADD), history.messages(), violations);
        checkOrder(history.commands(), violations);
        checkOrder(history.messages(), violations);
    }

    private static void checkOutcomes(List<Operation> writes, List<OperationId> stored, Consumer<String> violations) {
        Set<OperationId> unexplained = new HashSet<>(stored);
        for (Operation write : writes) {
            boolean isStored = unexplained.remove(write.id());
            if (!isStored && write.isAcknowledged()) {
                violations.accept("an acknowledged write is lost: " + write);
            } else if (isStored && !write.isAcknowledged() && write.outcome() != Outcome.UNCERTAIN) {
                violations.accept("a refused write took effect: " + write);
            }
        }
        unexplained.forEach(id -> violations.accept("nobody wrote a stored ID: " + id));
    }

    private static void checkOrder(List<OperationId> stored, Consumer<String> violations) {
        Set<OperationId> seen = new HashSet<>();
        Map<Writer, OperationId> latest = new HashMap<>();
        for (OperationId id : stored) {
            OperationId previous = latest.put(new Writer(id.process(), id.thread()), id);
            if (!seen.add(id)) {
                violations.accept("a write took effect twice: " + id);
            } else if (previous != null && previous.number() > id.number()) {
                violations.accept("a thread's writes are out of order: " + id + " follows " + previous);
            }
        }
    }
}
