package io.quorumlog.machines;

import io.quorumlog.client.CommandFailedException;
import io.quorumlog.client.LeaseLostException;
import io.quorumlog.client.QuorumLogException;
import io.quorumlog.client.UncertainException;
import io.quorumlog.machines.Operation.Kind;
import io.quorumlog.machines.Operation.OperationId;
import io.quorumlog.machines.Operation.Outcome;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** Prints the operations of one thread. A write is also printed before it starts, so that the test knows it after a kill. */
final class Recorder {
    private static final AtomicInteger THREADS = new AtomicInteger();

    private static final Set<Kind> WRITES = Set.of(Kind.PROPOSE, Kind.FAIL, Kind.DISPUTE, Kind.ADD);

    private final int process;
    private final int thread = THREADS.incrementAndGet();
    private int calls;

    Recorder(int process) {
        this.process = process;
    }

    Operation start(Kind kind, long token) {
        Operation operation =
                Operation.started(new OperationId(process, thread, ++calls), kind, token, System.nanoTime());
        if (WRITES.contains(kind)) {
            System.out.println(operation.toLine());
        }
        return operation;
    }

    /** Makes the call, or waits for its result. An exception that the library does not promise is thrown on. */
    Outcome finish(Operation operation, Supplier<JournalState> call) {
        JournalState state = JournalState.EMPTY;
        Outcome outcome = Outcome.ACKNOWLEDGED;
        try {
            state = call.get();
        } catch (RuntimeException e) {
            outcome = outcomeOf(e);
        }
        System.out.println(operation.ended(System.nanoTime(), outcome, state).toLine());
        return outcome;
    }

    private static Outcome outcomeOf(RuntimeException thrown) {
        Throwable cause = thrown instanceof CompletionException ? thrown.getCause() : thrown;
        if (cause instanceof UncertainException || cause instanceof TimeoutException) {
            return Outcome.UNCERTAIN;
        }
        if (cause instanceof LeaseLostException) {
            return Outcome.LEASE_LOST;
        }
        if (cause instanceof CommandFailedException) {
            return Outcome.FAILED;
        }
        if (cause instanceof QuorumLogException) {
            return Outcome.REFUSED;
        }
        throw thrown;
    }
}
