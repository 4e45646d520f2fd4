import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A follower joins the parts of atomic batches. The leaders of two terms each have two batches at the same indexes, and split
 * them in every possible way. Any part may arrive at any time, which covers loss, duplication and reordering. A crash or
 * a new term returns the follower to its initial state.
 *
 * <p>In every reachable state, Raft must get only whole batches, and a batch that is resent in order must arrive.
 *
 * <p>Run it with {@code java daemon/simulation/models/BatchPartsModel.java}. It checks the rules, not their implementation.
 */
final class BatchPartsModel {
    enum Rule {
        /** The first part of a batch replaces whatever has been collected. */
        FIRST_PART_RESTARTS,
        /** A later part must have the term of the first. */
        SAME_TERM,
        /** A later part must start at the next index. */
        NEXT_INDEX,
        /** Raft gets nothing before the last part. */
        WAIT_FOR_LAST_PART
    }

    private record Entry(int term, int index) {}

    private record Batch(int term, int first, int last) {
        List<Entry> entries() {
            return new Part(this, first, last).entries();
        }
    }

    private record Part(Batch batch, int first, int last) {
        List<Entry> entries() {
            return IntStream.rangeClosed(first, last)
                    .mapToObj(index -> new Entry(batch.term(), index))
                    .toList();
        }
    }

    private record Step(List<Entry> collected, List<Entry> delivered) {}

    private static final List<Entry> NOTHING = List.of();
    private static final List<Batch> BATCHES =
            List.of(new Batch(1, 1, 4), new Batch(1, 5, 7), new Batch(2, 1, 3), new Batch(2, 4, 7));

    private final Set<Rule> rules;
    private final List<Part> parts = new ArrayList<>();

    private BatchPartsModel(final Set<Rule> rules) {
        this.rules = rules;
        for (final Batch batch : BATCHES) {
            for (int first = batch.first(); first <= batch.last(); first++) {
                for (int last = first; last <= batch.last(); last++) {
                    parts.add(new Part(batch, first, last));
                }
            }
        }
    }

    /** Exits with status 1 unless the rules are sufficient together, and each of them is needed. */
    public static void main(final String[] arguments) {
        boolean isAsExpected = !new BatchPartsModel(EnumSet.allOf(Rule.class)).findsViolation("with all rules");
        for (final Rule rule : Rule.values()) {
            final Set<Rule> others = EnumSet.complementOf(EnumSet.of(rule));
            isAsExpected &= new BatchPartsModel(others).findsViolation("without " + rule);
        }
        System.exit(isAsExpected ? 0 : 1);
    }

    private boolean findsViolation(final String title) {
        final Set<List<Entry>> seen = new HashSet<>(Set.of(NOTHING));
        final Queue<List<Entry>> unexplored = new ArrayDeque<>(seen);
        while (!unexplored.isEmpty()) {
            final List<Entry> collected = unexplored.remove();
            for (final Part part : parts) {
                final Step step = receive(collected, part);
                final List<Entry> delivered = step.delivered();
                if (!delivered.isEmpty() && !delivered.equals(part.batch().entries())) {
                    System.out.println(title + ": Raft gets " + delivered + " as " + part.batch());
                    return true;
                }
                if (seen.add(step.collected())) {
                    unexplored.add(step.collected());
                }
            }
            for (final Batch batch : BATCHES) {
                if (!arrivesWhenResent(collected, batch)) {
                    System.out.println(title + ": " + collected + " blocks " + batch);
                    return true;
                }
            }
        }
        System.out.println(title + ": no violation in " + seen.size() + " states");
        return false;
    }

    private boolean arrivesWhenResent(final List<Entry> collected, final Batch batch) {
        Step step = new Step(collected, NOTHING);
        for (int index = batch.first(); index <= batch.last(); index++) {
            step = receive(step.collected(), new Part(batch, index, index));
        }
        return step.delivered().equals(batch.entries());
    }

    private Step receive(final List<Entry> collected, final Part part) {
        final boolean starts = part.first() == part.batch().first()
                && (collected.isEmpty() || rules.contains(Rule.FIRST_PART_RESTARTS));
        if (!starts && !continues(collected, part)) {
            return new Step(collected, NOTHING);
        }
        final List<Entry> joined = starts
                ? part.entries()
                : Stream.concat(collected.stream(), part.entries().stream()).toList();
        final boolean waits = part.last() < part.batch().last() && rules.contains(Rule.WAIT_FOR_LAST_PART);
        return waits ? new Step(joined, NOTHING) : new Step(NOTHING, joined);
    }

    private boolean continues(final List<Entry> collected, final Part part) {
        if (collected.isEmpty() || collected.get(0).index() != part.batch().first()) {
            return false;
        }
        final Entry last = collected.get(collected.size() - 1);
        return (last.term() == part.batch().term() || !rules.contains(Rule.SAME_TERM))
                && (last.index() + 1 == part.first() || !rules.contains(Rule.NEXT_INDEX));
    }
}
