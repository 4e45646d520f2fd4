package io.quorumlog.client.queue;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.QuorumLogException;
import io.quorumlog.client.streams.MessageId;
import io.quorumlog.client.streams.StreamException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The jobs that were counted for an action. The action changes no others, even if more match by the time it is confirmed. */
public final class JobSelection {
    /** These take about 30 MB. */
    private static final int MAX_JOBS = 500_000;

    private static final int BATCH_JOBS = 100;

    /** A job as it was seen. Only a pending one has deliveries. */
    record Seen(MessageId id, long deliveries) {}

    /** Jobs of one stream that were in the same state. */
    @SuppressWarnings("ArrayRecordComponent") // Names are binary, and records are never compared.
    record Batch(JobState state, byte[] stream, List<Seen> jobs) {
        List<MessageId> ids() {
            return jobs.stream().map(Seen::id).toList();
        }
    }

    private final JobAction action;
    private final BiConsumer<Batch, ActionResult> change;
    private final Consumer<ActionResult> finish;
    private final Map<JobState, List<Batch>> batches = new EnumMap<>(JobState.class);
    private int size;
    private boolean isBulk;

    private JobSelection(final QuorumLogClient client) {
        action = JobAction.REQUEUE;
        change = (batch, result) -> JobChanges.requeue(client, batch, result);
        finish = _ -> {};
        isBulk = true;
    }

    public JobSelection(final QueueReader queue, final JobAction action) {
        this.action = action;
        final JobChanges changes = new JobChanges(queue, action);
        change = changes::apply;
        finish = changes::finish;
    }

    /** For requeuing the dead letters of any group. */
    public static JobSelection ofDeadLetters(final QuorumLogClient client) {
        return new JobSelection(client);
    }

    /** Returns the search that fills it. Running jobs and recurring rules are selected only by their ID. */
    public JobSearch search(final QueueReader queue, final JobFilter filter) {
        isBulk = !filter.namesOneJob();
        return new JobSearch(queue, filter.within(action.states()), job -> {
            if (!isBulk || (job.rule == null && job.state != JobState.RUNNING)) {
                add(
                        job.state,
                        job.stream,
                        job.id,
                        job.pending == null ? 0 : job.pending.pending().deliveries());
            }
        });
    }

    /** Does nothing if the selection is full, or the action does not apply to that state. */
    public void add(final JobState state, final byte[] stream, final MessageId id, final long deliveries) {
        if (isFull() || !action.states().contains(state)) {
            return;
        }
        final List<Batch> ofState = batches.computeIfAbsent(state, _ -> new ArrayList<>());
        Batch last = ofState.isEmpty() ? null : ofState.get(ofState.size() - 1);
        if (last == null || last.jobs().size() == BATCH_JOBS || !Arrays.equals(last.stream(), stream)) {
            last = new Batch(state, stream, new ArrayList<>());
            ofState.add(last);
        }
        last.jobs().add(new Seen(id, deliveries));
        size++;
    }

    public int size() {
        return size;
    }

    public boolean isFull() {
        return size == MAX_JOBS;
    }

    /** For example, "2 ready and 1 dead jobs". */
    public String text() {
        final List<String> counts = new ArrayList<>();
        batches.forEach((state, ofState) -> {
            final int count =
                    ofState.stream().mapToInt(batch -> batch.jobs().size()).sum();
            counts.add(count + " " + state.text());
        });
        return (size == 0 ? "no" : String.join(" and ", counts)) + (size == 1 ? " job" : " jobs");
    }

    /** Runs the action, and asks before each batch whether to continue. An error ends it, and is part of the result. */
    public ActionResult apply(final Predicate<ActionResult> mayContinue) {
        final ActionResult result = new ActionResult(action, size);
        result.isBulk = isBulk;
        try {
            for (final Batch batch : oldestFirst()) {
                if (!mayContinue.test(result)) {
                    break;
                }
                change.accept(batch, result);
                result.handled += batch.jobs().size();
            }
        } catch (StreamException | QuorumLogException e) {
            result.error = e.getMessage();
        }
        try {
            finish.accept(result);
        } catch (StreamException | QuorumLogException e) {
            result.error = Objects.toString(result.error, e.getMessage())
                    + "; the queue's stream may still have ended messages of the deleted jobs";
        }
        return result;
    }

    /** Dead letters are found newest first, but must return in their order. */
    private List<Batch> oldestFirst() {
        final List<Batch> all = new ArrayList<>();
        batches.values().forEach(all::addAll);
        all.forEach(batch -> batch.jobs().sort(Comparator.comparing(Seen::id)));
        all.sort(Comparator.comparing(batch -> batch.jobs().get(0).id()));
        return all;
    }
}
