package io.quorumlog.machines;

import static io.quorumlog.machines.Operation.UNFENCED;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.machines.Operation.Kind;
import io.quorumlog.machines.Operation.OperationId;
import io.quorumlog.machines.Operation.Outcome;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each rule accepts what the guarantees allow, and rejects a history that breaks them in one place. */
final class RulesTest {
    private static final OperationId A = new OperationId(1, 1, 1);
    private static final OperationId B = new OperationId(2, 1, 1);
    private static final OperationId SECOND_OF_A = new OperationId(1, 1, 2);
    private static final Rule LINEARIZABLE = new Linearizability(Kind.READ);
    private static final String USED_LATE = "a token was used after a higher one";

    private final List<Operation> operations = new ArrayList<>();
    private List<OperationId> commands = List.of();
    private List<OperationId> messages = List.of();

    @Test
    void readDuringAProposalMaySeeEitherState() {
        commands = List.of(A);
        propose(A, 10, 40, after(A));
        read(Kind.READ, 20, 50, after());
        read(Kind.READ, 20, 30, after(A));

        assertFinds(LINEARIZABLE);
    }

    @Test
    void readMustSeeAnAcknowledgedCommand() {
        commands = List.of(A);
        propose(A, 10, 20, after(A));
        read(Kind.READ_LOCAL, 30, 40, after());

        assertFinds(LINEARIZABLE);
        assertFinds(new Linearizability(Kind.READ_LOCAL), Linearizability.NOT_IN_REAL_TIME);
    }

    @Test
    void readMustSeeWhatAnEarlierReadSaw() {
        commands = List.of(A);
        write(A, Kind.PROPOSE, UNFENCED, 10, Outcome.UNCERTAIN);
        read(Kind.READ, 20, 30, after(A));
        read(Kind.READ, 15, 35, after());
        assertFinds(LINEARIZABLE);

        read(Kind.READ, 40, 50, after());
        assertFinds(LINEARIZABLE, Linearizability.NOT_IN_REAL_TIME);
    }

    @Test
    void readMustNotSeeALaterProposal() {
        commands = List.of(A);
        read(Kind.READ, 10, 20, after(A));
        write(A, Kind.PROPOSE, UNFENCED, 30, Outcome.UNCERTAIN);

        assertFinds(LINEARIZABLE, Linearizability.NOT_IN_REAL_TIME);
    }

    @Test
    void commandMustFollowAnAcknowledgedOne() {
        commands = List.of(B, A);
        propose(A, 10, 20, after(B, A));
        propose(B, 30, 40, after(B));

        assertFinds(LINEARIZABLE, Linearizability.NOT_IN_REAL_TIME);
    }

    @Test
    void uncertainCommandMayBeAppliedLate() {
        commands = List.of(B, A);
        write(A, Kind.PROPOSE, UNFENCED, 10, Outcome.UNCERTAIN);
        propose(B, 30, 40, after(B));

        assertFinds(LINEARIZABLE);
    }

    @Test
    void resultsMustBeStatesOfTheFinalJournal() {
        commands = List.of(A, B);
        propose(A, 10, 20, after(B, A));
        read(Kind.READ, 10, 20, after(B));
        read(Kind.READ, 10, 20, after(A, B, SECOND_OF_A));

        String neverExisted = "a read saw a state that never existed";
        assertFinds(LINEARIZABLE, "a proposal has a wrong result", neverExisted, neverExisted);
    }

    @Test
    void onlyAFailingCommandFailsAndItLeavesNoTrace() {
        write(A, Kind.FAIL, UNFENCED, 10, Outcome.FAILED);
        write(B, Kind.DISPUTE, UNFENCED, 10, Outcome.FAILED);
        assertFinds(new FailuresStayAlone());

        commands = List.of(A);
        write(SECOND_OF_A, Kind.PROPOSE, UNFENCED, 10, Outcome.FAILED);
        assertFinds(new FailuresStayAlone(), "a failing command took effect", "a good command has failed");
    }

    @ParameterizedTest
    @EnumSource(names = {"PROPOSE", "ADD"})
    void acknowledgedWriteTakesEffectExactlyOnce(Kind kind) {
        write(A, kind, 1, 10, Outcome.ACKNOWLEDGED);
        write(SECOND_OF_A, kind, 1, 10, Outcome.UNCERTAIN);
        Rule rule = new WritesApplyOnce();

        store(kind, A);
        assertFinds(rule);
        store(kind, A, SECOND_OF_A);
        assertFinds(rule);
        store(kind, SECOND_OF_A);
        assertFinds(rule, "an acknowledged write is lost");
        store(kind, A, SECOND_OF_A, SECOND_OF_A);
        assertFinds(rule, "a write took effect twice");
        store(kind, SECOND_OF_A, A);
        assertFinds(rule, "a thread's writes are out of order");
        store(kind, A, B);
        assertFinds(rule, "nobody wrote a stored ID");
    }

    @ParameterizedTest
    @EnumSource(names = {"LEASE_LOST", "REFUSED"})
    void refusedWriteHasNoEffect(Outcome outcome) {
        write(A, Kind.ADD, 1, 10, outcome);
        assertFinds(new WritesApplyOnce());

        store(Kind.ADD, A);
        assertFinds(new WritesApplyOnce(), "a refused write took effect");
    }

    @Test
    void holderMayBePausedWithinACallButNotHoldAfterIt() {
        hold(1, 7, 10, 100);
        hold(2, 8, 50, 60);
        assertFinds(new OneHolder());

        hold(1, 7, 110, 120);
        assertFinds(new OneHolder(), "a lease was held after its successor's grant");
    }

    @Test
    void tokenHasOneHolder() {
        hold(1, 7, 10, 20);
        hold(2, 7, 30, 40);

        assertFinds(new OneHolder(), "two candidates have one token");
    }

    @ParameterizedTest
    @EnumSource(names = {"PROPOSE", "ADD"})
    void fencedWriteMustNotFollowAHigherToken(Kind kind) {
        write(A, kind, 7, 10, Outcome.UNCERTAIN);
        write(B, kind, 8, 30, Outcome.ACKNOWLEDGED);
        write(SECOND_OF_A, kind, UNFENCED, 50, Outcome.ACKNOWLEDGED);

        store(kind, A, B, SECOND_OF_A);
        assertFinds(new Fencing());
        store(kind, B, SECOND_OF_A, A);
        assertFinds(new Fencing(), "a write follows one with a higher token");
    }

    @Test
    void fencedWriteMustFailAfterAGrantEvenIfTheSuccessorWritesNothing() {
        hold(2, 8, 10, 20);
        write(A, Kind.ADD, 7, 30, Outcome.UNCERTAIN);
        assertFinds(new Fencing());

        store(Kind.ADD, A);
        assertFinds(new Fencing(), USED_LATE);
    }

    private static JournalState after(OperationId... applied) {
        JournalState state = JournalState.EMPTY;
        for (OperationId command : applied) {
            state = state.after(command);
        }
        return state;
    }

    private void store(Kind kind, OperationId... ids) {
        if (kind == Kind.PROPOSE) {
            commands = List.of(ids);
        } else {
            messages = List.of(ids);
        }
    }

    private void propose(OperationId id, long startNs, long endNs, JournalState result) {
        operations.add(new Operation(id, Kind.PROPOSE, UNFENCED, startNs, endNs, Outcome.ACKNOWLEDGED, result));
    }

    private void write(OperationId id, Kind kind, long token, long startNs, Outcome outcome) {
        operations.add(new Operation(id, kind, token, startNs, startNs + 1, outcome, after()));
    }

    private void read(Kind kind, long startNs, long endNs, JournalState seen) {
        operations.add(new Operation(nextId(3), kind, UNFENCED, startNs, endNs, Outcome.ACKNOWLEDGED, seen));
    }

    private void hold(int process, long token, long startNs, long endNs) {
        operations.add(new Operation(nextId(process), Kind.HOLD, token, startNs, endNs, Outcome.ACKNOWLEDGED, after()));
    }

    private OperationId nextId(int process) {
        return new OperationId(process, 2, operations.size());
    }

    private void assertFinds(Rule rule, String... expected) {
        List<String> found = rule.violations(new History(operations, commands, messages)).stream()
                .map(violation -> violation.substring(0, violation.indexOf(':')))
                .toList();
        assertEquals(List.of(expected), found);
    }
}
