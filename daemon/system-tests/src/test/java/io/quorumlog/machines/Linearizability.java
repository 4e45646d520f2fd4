package io.quorumlog.machines;

import io.quorumlog.machines.Operation.Kind;
import io.quorumlog.machines.Operation.OperationId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Proposals and reads are linearizable. The final journal is the only possible order of the commands, so no search is needed:
 * each result must be a state of that journal, and the order must agree with real time. Command n has the place 2n, and a read
 * that saw n commands has the place 2n + 1.
 *
 * @param reads the kind of read to check
 */
record Linearizability(Kind reads) implements Rule {
    static final String NOT_IN_REAL_TIME = "an operation took effect before an earlier one";

    @Override
    public void check(History history, Consumer<String> violations) {
        List<JournalState> states = new ArrayList<>(List.of(JournalState.EMPTY));
        Map<OperationId, JournalState> results = new HashMap<>();
        for (OperationId command : history.commands()) {
            JournalState next = states.get(states.size() - 1).after(command);
            states.add(next);
            results.putIfAbsent(command, next);
        }

        Map<Operation, Long> places = new HashMap<>();
        for (Operation proposal : history.of(Kind.PROPOSE, Kind.DISPUTE)) {
            JournalState result = results.get(proposal.id());
            if (result != null) {
                places.put(proposal, 2L * result.length());
            }
            if (proposal.isAcknowledged() && !proposal.state().equals(result)) {
                violations.accept("a proposal has a wrong result: " + proposal + " should have " + result);
            }
        }
        for (Operation read : history.of(reads)) {
            if (!read.isAcknowledged()) {
                continue;
            }
            int length = read.state().length();
            if (length < states.size() && states.get(length).equals(read.state())) {
                places.put(read, 2L * length + 1);
            } else {
                violations.accept("a read saw a state that never existed: " + read);
            }
        }
        RealTime.contradiction(List.copyOf(places.keySet()), places::get)
                .ifPresent(pair -> violations.accept(NOT_IN_REAL_TIME + ": " + pair));
    }
}
