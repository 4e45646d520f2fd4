package io.quorumlog.machines;

import io.quorumlog.machines.Operation.Kind;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * No two candidates hold the lease at once, and tokens rise.
 *
 * <p>A process can be paused right after {@code isHeld} has returned true, so the start and end of its work prove nothing. This rule
 * compares single calls instead. Once a call has returned true, no call that starts later may do so for a lower token.
 */
final class OneHolder implements Rule {
    @Override
    public void check(History history, Consumer<String> violations) {
        List<Operation> holds = history.of(Kind.HOLD);
        Map<Long, Integer> holders = new HashMap<>();
        for (Operation hold : holds) {
            int first = holders.computeIfAbsent(hold.token(), token -> hold.id().process());
            if (first != hold.id().process()) {
                violations.accept("two candidates have one token: process " + first + " and " + hold);
            }
        }
        RealTime.contradiction(holds, Operation::token)
                .ifPresent(pair -> violations.accept("a lease was held after its successor's grant: " + pair));
    }
}
