package io.quorumlog.spring;

import io.quorumlog.jobs.Worker;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.util.Assert;
import org.springframework.util.ObjectUtils;

/**
 * How listeners want their worker to choose among its queues. It repeats the worker's checks, so that a mistake names its listener, and
 * also fails an application that starts no workers.
 *
 * @param queues as a listener names them, with any repeats
 * @param weights empty if none are set
 */
record ListenerOrder(List<String> queues, boolean rotates, List<Integer> weights) {
    private static final int MAX_WEIGHT = 1000;

    ListenerOrder {
        final boolean hasRepeats = Set.copyOf(queues).size() < queues.size();
        if (!weights.isEmpty()) {
            Assert.isTrue(!rotates, "weights and rotate both choose the order of the queues; use only one of them");
            Assert.isTrue(!hasRepeats, "with weights, name each queue only once, and not as in " + queues);
            Assert.isTrue(
                    weights.size() == queues.size(),
                    "weights needs one number for each of the queues " + queues + ", but has " + weights.size());
        }
        Assert.isTrue(
                !rotates || !hasRepeats,
                "with rotate, name each queue only once, and not as in " + queues
                        + "; to give a queue a larger share, use weights instead");
    }

    static ListenerOrder strict(final List<String> queues) {
        return new ListenerOrder(queues, /* rotates= */ false, List.of());
    }

    /** The value is a text with commas, or the array or collection that an expression has given. */
    static List<Integer> parseWeights(final Object value) {
        return Stream.of(partsOf(value)).map(ListenerOrder::parseWeight).toList();
    }

    private static Object[] partsOf(final Object value) {
        if (value instanceof Collection<?> collection) {
            return collection.toArray();
        }
        if (ObjectUtils.isArray(value)) {
            return ObjectUtils.toObjectArray(value);
        }
        final String text = value.toString();
        return text.isEmpty() ? new Object[0] : text.split(",", -1);
    }

    private static int parseWeight(final Object part) {
        final String text = String.valueOf(part).strip();
        final int weight = text.matches("\\d{1,9}") ? Integer.parseInt(text) : 0;
        Assert.isTrue(
                weight >= 1 && weight <= MAX_WEIGHT,
                "weights must be whole numbers from 1 to 1,000, but one is '" + text + "'");
        return weight;
    }

    boolean agreesOnWeights(final ListenerOrder other) {
        return weights.isEmpty() || other.weights.isEmpty() || weights.equals(other.weights);
    }

    /** Adds what another listener of the same worker has set or repeated. */
    ListenerOrder with(final ListenerOrder other) {
        return new ListenerOrder(
                other.queues.size() > queues.size() ? other.queues : queues,
                rotates || other.rotates,
                weights.isEmpty() ? other.weights : weights);
    }

    void configure(final Worker.Builder worker) {
        if (rotates) {
            worker.rotate();
        } else if (!weights.isEmpty()) {
            worker.weights(weights.stream().mapToInt(Integer::intValue).toArray());
        }
    }
}
