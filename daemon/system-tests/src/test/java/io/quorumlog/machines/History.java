package io.quorumlog.machines;

import io.quorumlog.machines.Operation.Kind;
import io.quorumlog.machines.Operation.OperationId;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * What the replicas did, and what the cluster held at the end.
 *
 * @param commands the commands in the final {@link Journal}, in order
 * @param messages the messages that {@code Lease.add} has stored, in order
 */
record History(List<Operation> operations, List<OperationId> commands, List<OperationId> messages) {
    List<Operation> of(Kind first, Kind... others) {
        Set<Kind> kinds = EnumSet.of(first, others);
        return operations.stream()
                .filter(operation -> kinds.contains(operation.kind()))
                .toList();
    }
}
