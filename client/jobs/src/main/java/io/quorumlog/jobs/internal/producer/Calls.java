package io.quorumlog.jobs.internal.producer;

import io.quorumlog.jobs.internal.connection.Link;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** The sends and cancellations in flight, which closing waits for. Thread-safe. */
public final class Calls {
    private final Set<CompletableFuture<Boolean>> inFlight = ConcurrentHashMap.newKeySet();

    @SuppressWarnings("CollectionUndefinedEquality") // A CompletableFuture equals only itself.
    public <T> T track(final Supplier<T> call) {
        final CompletableFuture<Boolean> ended = new CompletableFuture<>();
        inFlight.add(ended);
        try {
            return call.get();
        } finally {
            inFlight.remove(ended);
            ended.complete(true);
        }
    }

    /** Waits only for the calls that have begun, because a busy sender would never let it return. */
    public void await(final Duration most) {
        final long startNs = System.nanoTime();
        for (final CompletableFuture<Boolean> call : List.copyOf(inFlight)) {
            final long leftNs = TimeUnit.NANOSECONDS.convert(most.minus(Link.since(startNs)));
            call.completeOnTimeout(false, leftNs, TimeUnit.NANOSECONDS).join();
        }
    }
}
