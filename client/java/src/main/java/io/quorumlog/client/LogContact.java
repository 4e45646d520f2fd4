package io.quorumlog.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Records for a replica's health whether it can read and write its log. One thread records, and any thread may ask. */
@NullMarked
final class LogContact {
    /** An idle replica reads several times per second, and a failover takes a few seconds. */
    private static final Duration LONGEST_SILENCE = Duration.ofSeconds(5);

    private volatile long lastReadNs = System.nanoTime();
    private volatile @Nullable String readFailure;
    private volatile @Nullable String verdictFailure;
    private volatile @Nullable String tickFailure;

    void onRead() {
        lastReadNs = System.nanoTime();
        readFailure = null;
    }

    void onFailure(final QuorumLogException cause) {
        readFailure = cause.getMessage();
    }

    void onVerdict(final ReplyError error) {
        verdictFailure = lasting(error);
    }

    /** A user who may only read leaves the ticks to the others. */
    void onTick(final ReplyError error) {
        tickFailure = error.exists() && error.toException() instanceof AccessException ? null : lasting(error);
    }

    private static @Nullable String lasting(final ReplyError error) {
        return error.exists() && !error.isTransient() && !error.isConflict() ? error.text() : null;
    }

    boolean isVerdictRefused() {
        return verdictFailure != null;
    }

    List<String> problems(final String replica) {
        final List<String> problems = new ArrayList<>();
        final Duration silence = Duration.ofNanos(System.nanoTime() - lastReadNs);
        if (silence.compareTo(LONGEST_SILENCE) > 0) {
            final String cause = readFailure;
            problems.add(replica + " has not read its log for " + silence.toSeconds() + " seconds: "
                    + (cause == null
                            ? "the cluster does not answer, or the state machine is busy"
                            : "the cluster can't be reached: " + cause));
        }
        final String verdict = verdictFailure;
        if (verdict != null) {
            problems.add(replica + " can't write the verdict that it needs: " + verdict);
        }
        final String tick = tickFailure;
        if (tick != null) {
            problems.add(replica + " can't write ticks: " + tick);
        }
        return problems;
    }
}
