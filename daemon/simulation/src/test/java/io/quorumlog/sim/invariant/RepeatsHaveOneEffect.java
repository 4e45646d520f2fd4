package io.quorumlog.sim.invariant;

import io.quorumlog.sim.invariant.JobSubmission.Answer;
import io.quorumlog.sim.invariant.JobSubmission.Effect;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;

/** A submission and its repeats store at most one message, and all get the same true answer, until the queue forgets an idempotent ID. */
final class RepeatsHaveOneEffect extends SimulationInvariant {
    private static final class Fate {
        private final List<Answer> stored = new ArrayList<>();
        private final List<Answer> told = new ArrayList<>();
        private boolean mayBeForgotten;
    }

    /** By the name of a submission. */
    private final Map<String, Fate> fates = new HashMap<>();

    private Set<byte[]> idempotentRows = Set.of();

    void onSent(final JobSubmission submission) {
        fates.putIfAbsent(submission.name(), new Fate());
    }

    void onStored(final JobSubmission submission) {
        final Fate fate = fates.get(submission.name());
        if (!fate.mayBeForgotten && !(fate.stored.isEmpty() && fate.told.isEmpty())) {
            throw broken(submission + " has an effect, after it stored " + fate.stored + " and was told " + fate.told);
        }
    }

    void expect(final JobSubmission submission, final Answer answer) {
        fates.get(submission.name()).stored.add(answer);
    }

    void onAnswer(final JobSubmission submission, final Answer answer) {
        final Fate fate = fates.get(submission.name());
        fate.told.add(answer);
        final Answer first = (fate.stored.isEmpty() ? fate.told : fate.stored).get(0);
        final boolean isInvented = answer.effect() != Effect.DUPLICATE && !fate.stored.contains(answer);
        if (isInvented || (!fate.mayBeForgotten && !answer.equals(first))) {
            throw broken(submission + " is told " + fate.told + ", and has stored " + fate.stored);
        }
    }

    /** Only DEL and a jump of the clock make the queue forget an ID within a run. */
    void onBatch(final SortedMap<byte[], byte[]> rows, final long queueNumber) {
        if (!rows.keySet().containsAll(idempotentRows)) {
            fates.values().forEach(fate -> fate.mayBeForgotten = true);
        }
        idempotentRows = rows.subMap(producerKey(queueNumber, 0), producerKey(queueNumber, -1))
                .keySet();
    }

    private static byte[] producerKey(final long queueNumber, final long producerHash) {
        final byte[] key = new byte[1 + 2 * Long.BYTES];
        ByteBuffer.wrap(key)
                .order(ByteOrder.LITTLE_ENDIAN)
                .put((byte) 'd')
                .putLong(queueNumber)
                .putLong(producerHash);
        return key;
    }
}
