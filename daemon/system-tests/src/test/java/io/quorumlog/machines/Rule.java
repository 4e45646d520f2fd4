package io.quorumlog.machines;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** A guarantee that must hold for every history. */
interface Rule {
    void check(History history, Consumer<String> violations);

    default List<String> violations(History history) {
        List<String> violations = new ArrayList<>();
        check(history, violations::add);
        return violations;
    }
}
