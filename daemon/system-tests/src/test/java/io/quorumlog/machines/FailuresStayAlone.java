package io.quorumlog.machines;

import io.quorumlog.machines.Operation.Kind;
import io.quorumlog.machines.Operation.Outcome;
import java.util.function.Consumer;

/** A command for which every version throws never succeeds or leaves a trace, and no good command fails with it. */
final class FailuresStayAlone implements Rule {
    @Override
    public void check(History history, Consumer<String> violations) {
        for (Operation bad : history.of(Kind.FAIL)) {
            if (bad.isAcknowledged() || history.commands().contains(bad.id())) {
                violations.accept("a failing command took effect: " + bad);
            }
        }
        for (Operation good : history.of(Kind.PROPOSE)) {
            if (good.outcome() == Outcome.FAILED) {
                violations.accept("a good command has failed: " + good);
            }
        }
    }
}
