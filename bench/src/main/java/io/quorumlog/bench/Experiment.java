package io.quorumlog.bench;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Measures systems against each other. A machine's speed changes within minutes, so they take short turns, and only figures of
 * the same round are divided.
 */
@NullMarked
public record Experiment(int rounds, long turnNs) {
    /** One workload's share of a round. */
    public interface Turn {
        void take(long turnNs, boolean isCounted) throws IOException, InterruptedException;
    }

    /** Gives each workload the same time in turns that do not count, for the JVMs to compile. */
    public void warmUp(final long eachNs, final List<? extends Turn> turns) throws IOException, InterruptedException {
        for (final Turn turn : turns) {
            for (long startNs = System.nanoTime(); System.nanoTime() - startNs < eachNs; ) {
                turn.take(turnNs, false);
            }
        }
    }

    /** Warms up, and runs the rounds. */
    public void run(final long warmUpNs, final List<? extends Turn> turns) throws IOException, InterruptedException {
        warmUp(warmUpNs, turns);
        final List<Turn> order = new ArrayList<>(turns);
        for (int round = 0; round < rounds; round++) {
            // A fixed order could coincide with periodic work, such as starting a new log file.
            Collections.shuffle(order);
            for (final Turn turn : order) {
                turn.take(turnNs, true);
            }
        }
    }
}
