package io.quorumlog;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;

/** Waits for what other threads do. */
@NullMarked
public final class Waiting {
    /** It is longer than a busy machine stalls. */
    public static final Duration PATIENCE = Duration.ofSeconds(90);

    private Waiting() {}

    public static void untilTrue(final String what, final Callable<Boolean> condition) {
        await(what).atMost(PATIENCE).pollInterval(Duration.ofMillis(10)).until(condition);
    }
}
