package io.quorumlog.jobs.internal.worker;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Decides in which order a read names a worker's queues, because the cluster fills the free slots in that order. This class keeps the given
 * order, rotates it, or follows weights. Only the reading thread uses it.
 */
public final class QueueOrder {
    /** One read takes no more streams. */
    private static final int MAX_QUEUES = 16_384;

    private static final int MAX_WEIGHT = 1000;

    private static final class Share {
        final String queue;
        final int weight;
        double usage;

        Share(final String queue, final int weight) {
            this.queue = queue;
            this.weight = weight;
        }
    }

    private final List<String> queues;
    private final boolean rotates;
    private final List<Share> shares;

    /** The queues have no repeats. The weights may be empty. */
    QueueOrder(final List<String> queues, final boolean rotates, final List<Integer> weights) {
        this.queues = new ArrayList<>(queues);
        this.rotates = rotates;
        shares = IntStream.range(0, weights.size())
                .mapToObj(i -> new Share(queues.get(i), weights.get(i)))
                .toList();
    }

    List<String> queues() {
        return queues;
    }

    /** Takes the number of jobs from each queue that has delivered any, in the reply's order. */
    void onReply(final Map<String, Integer> counts, final boolean isIsolated) {
        if (rotates) {
            counts.keySet().forEach(queue -> Collections.rotate(queues, -1 - queues.indexOf(queue)));
        } else if (!shares.isEmpty() && !isIsolated) {
            charge(counts);
        }
    }

    /** This is start-time fair queuing. No usage falls below 0, so a queue without jobs saves no credit. */
    private void charge(final Map<String, Integer> counts) {
        final double level = shares.stream()
                .filter(share -> counts.containsKey(share.queue))
                .mapToDouble(share -> share.usage)
                .reduce(0, Math::max);
        for (final Share share : shares) {
            final double delivered = counts.getOrDefault(share.queue, 0);
            share.usage = Math.max(0, share.usage + delivered / share.weight - level);
        }
        queues.clear();
        shares.stream()
                .sorted(Comparator.comparingDouble(share -> share.usage))
                .forEachOrdered(share -> queues.add(share.queue));
    }

    public static void checkCount(final List<String> queues) {
        final int count = Set.copyOf(queues).size();
        if (count > MAX_QUEUES) {
            throw new IllegalArgumentException("a worker can have at most 16,384 queues, but has " + count
                    + "; divide them among several workers");
        }
    }

    public static void checkWeights(final List<String> queues, final List<Integer> weights) {
        final Optional<String> repeated = firstRepeated(queues);
        if (repeated.isPresent()) {
            throw new IllegalArgumentException("with weights, name the queue '" + repeated.get() + "' only once");
        }
        if (weights.size() != queues.size()) {
            throw new IllegalArgumentException(
                    "weights needs one number for each of the queues " + queues + ", but has " + weights.size());
        }
        for (final int weight : weights) {
            if (weight < 1 || weight > MAX_WEIGHT) {
                throw new IllegalArgumentException(
                        "weights must be whole numbers from 1 to 1,000, but one is " + weight);
            }
        }
    }

    public static void checkRotation(final List<String> queues) {
        final Optional<String> repeated = firstRepeated(queues);
        if (repeated.isPresent()) {
            throw new IllegalArgumentException("with rotate, name the queue '" + repeated.get()
                    + "' only once; to give it a larger share, use weights instead");
        }
    }

    private static Optional<String> firstRepeated(final List<String> queues) {
        final Set<String> seen = new HashSet<>();
        return queues.stream().filter(queue -> !seen.add(queue)).findFirst();
    }
}
