package io.quorumlog.sim.invariant;

import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.sim.invariant.ObservedStream.Message;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * With the committed log as the witness: IFOWNER acts only on a worker's own job, and only that worker stores its result. MAXCOUNT
 * limits a reply, in which no bulk job overtakes an urgent one. No span has more deliveries than the rate allows.
 *
 * <p>A result's value is {@code text stream id by worker}.
 */
public final class WorkersKeepTheirBounds extends SimulationInvariant {
    public static final String URGENT = QueuesKeepTheirPromises.PREFIX + "urgent";
    public static final String BULK = QueuesKeepTheirPromises.PREFIX + "bulk";
    public static final String RESULTS = QueuesKeepTheirPromises.PREFIX + "results";
    public static final char GROUP = 'w';

    /** Of the bulk stream. */
    public static final int RATE = 3;

    public static final int SPAN_MS = 100;

    public record Job(String stream, String id) {}

    private record Queue(ObservedGroup group, List<Message> messages, boolean hasRate) {
        /** It leaves out timeouts, which depend on the leader's clock. */
        boolean isDeliverable(final Message message) {
            return message.compareTo(group.lastId()) > 0
                    || (ObservedGroup.RELEASED.equals(group.pending().get(message.id()))
                            && group.deliveries().get(message.id()) < group.maxDeliveries());
        }
    }

    private record State(Queue urgent, Queue bulk) {
        String ownerOf(final Job job) {
            return (job.stream().equals(URGENT) ? urgent : bulk)
                    .group()
                    .pending()
                    .get(job.id());
        }
    }

    private final TableIsReplay tables;
    private final StreamsAreLinearizable streams;
    private final List<State> states = new ArrayList<>();
    private final ArrayDeque<Long> deliveriesMs = new ArrayDeque<>();
    private boolean hasReachedRate;

    WorkersKeepTheirBounds(final TableIsReplay tables, final StreamsAreLinearizable streams) {
        this.tables = tables;
        this.streams = streams;
    }

    public void use() {
        streams.exempt(name -> name.startsWith(QueuesKeepTheirPromises.PREFIX));
        observe(new TreeMap<>(Arrays::compareUnsigned));
    }

    /** The number of the current state. */
    public int now() {
        return states.size() - 1;
    }

    public boolean isSetUp() {
        final State state = states.get(now());
        return state.urgent().group().hasPolicy()
                && state.bulk().group().hasPolicy()
                && state.bulk().hasRate();
    }

    public boolean hasReachedRate() {
        return hasReachedRate;
    }

    /** A command with IFOWNER has told a worker whether it had the job. */
    public void onReported(final int since, final String worker, final Job job, final boolean isAccepted) {
        check(
                since,
                worker + (isAccepted ? " has " : " has lost ") + job,
                state -> worker.equals(state.ownerOf(job)) == isAccepted);
    }

    public void onRead(final int since, final long maxCount, final List<Job> jobs) {
        if (jobs.size() > maxCount) {
            throw broken("MAXCOUNT " + maxCount + " returns " + jobs);
        }
        if (jobs.stream().anyMatch(job -> job.stream().equals(BULK))) {
            check(
                    since,
                    "no urgent job waits beside " + jobs,
                    state -> state.urgent().messages().stream().noneMatch(state.urgent()::isDeliverable));
        }
    }

    private void check(final int since, final String claim, final Predicate<State> isTrue) {
        if (states.subList(since, states.size()).stream().noneMatch(isTrue)) {
            throw broken("a reply says that " + claim + ", which was never true during the request; now "
                    + states.get(now()));
        }
    }

    @Override
    void onCommitted(final ObservedEntry entry) {
        if (states.isEmpty()) {
            return;
        }
        final State before = states.get(now());
        if (entry.kind() == RecordKind.MESSAGE && Message.of(entry).stream().equals(RESULTS)) {
            final String[] words = Message.of(entry).value().split(" ", -1);
            if (!words[4].equals(before.ownerOf(new Job(words[1], words[2])))) {
                throw broken(Message.of(entry) + " is the result of a lost job: " + before);
            }
        }
        if (entry.kind() == RecordKind.TABLE || (entry.kind() == RecordKind.MESSAGE && !entry.hasMore())) {
            observe(tables.rowsAfter(entry.index(), entry.term()));
            checkRate(before.bulk(), states.get(now()).bulk().group());
        }
    }

    private void checkRate(final Queue before, final ObservedGroup after) {
        if (!before.hasRate()) {
            deliveriesMs.clear();
            return;
        }
        after.limits().deliveredAtMs().forEach((id, timeMs) -> {
            if (after.deliveries().get(id) > before.group().deliveries().getOrDefault(id, 0L)) {
                // The limit holds by the leaders' clocks, so the count starts again if one goes back.
                final boolean hasGoneBack = !deliveriesMs.isEmpty() && timeMs < deliveriesMs.getLast();
                deliveriesMs.removeIf(earlierMs -> hasGoneBack || earlierMs <= timeMs - SPAN_MS);
                deliveriesMs.add(timeMs);
            }
        });
        hasReachedRate |= deliveriesMs.size() == RATE;
        if (deliveriesMs.size() > RATE) {
            throw broken("the deliveries at " + deliveriesMs + " exceed the rate");
        }
    }

    private void observe(final SortedMap<byte[], byte[]> rows) {
        states.add(new State(queue(URGENT, rows), queue(BULK, rows)));
    }

    private Queue queue(final String name, final SortedMap<byte[], byte[]> rows) {
        final SortedMap<byte[], byte[]> own = ObservedGroup.rowsOfStream(rows, ObservedStream.number(name, rows));
        return new Queue(
                ObservedGroup.of(own, GROUP),
                streams.stream(streams.now(), name).messages(),
                ObservedGroup.hasRate(own));
    }
}
