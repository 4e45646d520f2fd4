package io.quorumlog.client.web;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/** The last quarter of an hour of the most recently examined groups. Thread-safe. */
@NullMarked
final class LagHistory {
    static final int MAX_GROUPS = 400;

    private static final long STEP_MS = 1000;
    private static final long SPAN_MS = TimeUnit.MINUTES.toMillis(15);

    record Sample(long atMs, long lag, long pending) {}

    private final Map<List<ByteBuffer>, ArrayDeque<Sample>> groups = new LinkedHashMap<>(16, 0.75f, true);

    /** Returns the group's samples, oldest first. */
    synchronized List<Sample> record(GroupState state) {
        ArrayDeque<Sample> samples = groups.computeIfAbsent(
                List.of(ByteBuffer.wrap(state.stream), ByteBuffer.wrap(state.group.name())), _ -> new ArrayDeque<>());
        if (samples.isEmpty() || state.atMs - samples.getLast().atMs() >= STEP_MS) {
            samples.add(new Sample(state.atMs, state.group.lag(), state.group.pending()));
        }
        samples.removeIf(sample -> state.atMs - sample.atMs() > SPAN_MS);
        if (groups.size() > MAX_GROUPS) {
            groups.remove(groups.keySet().iterator().next());
        }
        return List.copyOf(samples);
    }
}
