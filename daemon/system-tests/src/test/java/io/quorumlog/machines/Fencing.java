package io.quorumlog.machines;

import io.quorumlog.machines.Operation.Kind;
import io.quorumlog.machines.Operation.OperationId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/** No fenced write follows one with a higher token. Nor does one take effect that started when a higher token was in use. */
final class Fencing implements Rule {
    @Override
    public void check(History history, Consumer<String> violations) {
        Map<OperationId, Operation> fenced = new HashMap<>();
        for (Operation write : history.of(Kind.PROPOSE, Kind.ADD)) {
            if (write.token() != Operation.UNFENCED) {
                fenced.put(write.id(), write);
            }
        }
        List<Operation> uses = new ArrayList<>(history.of(Kind.HOLD));
        for (List<OperationId> stored : List.of(history.commands(), history.messages())) {
            List<Operation> writes =
                    stored.stream().map(fenced::get).filter(Objects::nonNull).toList();
            checkTokensRise(writes, violations);
            uses.addAll(writes);
        }
        RealTime.contradiction(uses, Operation::token)
                .ifPresent(pair -> violations.accept("a token was used after a higher one: " + pair));
    }

    private static void checkTokensRise(List<Operation> writes, Consumer<String> violations) {
        for (int i = 1; i < writes.size(); i++) {
            if (writes.get(i).token() < writes.get(i - 1).token()) {
                violations.accept(
                        "a write follows one with a higher token: " + writes.get(i) + " and " + writes.get(i - 1));
            }
        }
    }
}
