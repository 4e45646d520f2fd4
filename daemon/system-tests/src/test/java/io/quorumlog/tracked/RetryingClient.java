package io.quorumlog.tracked;

import io.quorumlog.process.RespClient;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Repeats a request at the next node after a failover. Any other error is an assertion failure. */
final class RetryingClient implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final Duration PAUSE = Duration.ofMillis(20);
    private static final String TEMPORARY_ERROR = "(NOLEADER|NOTLEADER|UNCERTAIN|TRYAGAIN) .*";

    private final List<Integer> ports;
    private int node;
    private @Nullable RespClient connection;
    private boolean hasRepeated;

    /** @param servers local addresses, as for {@code --servers} */
    RetryingClient(String servers, int firstNode) {
        ports = Stream.of(servers.split(",", -1))
                .map(address -> Integer.valueOf(address.substring(address.indexOf(':') + 1)))
                .toList();
        node = firstNode;
    }

    /** Sends words that are separated by spaces. A null reply becomes an empty list. */
    Object call(String request) {
        return repeat(List.of(request));
    }

    List<?> transact(String... requests) {
        List<String> pipeline = new ArrayList<>(List.of(requests));
        pipeline.add(0, "MULTI");
        pipeline.add("EXEC");
        return Replies.list(repeat(pipeline));
    }

    /** Whether the last request may have run more than once. */
    boolean hasRepeated() {
        return hasRepeated;
    }

    private Object repeat(List<String> pipeline) {
        long startNs = System.nanoTime();
        hasRepeated = false;
        while (true) {
            Object reply = attempt(pipeline);
            if (!(reply instanceof RespClient.Failure failure)) {
                return reply;
            }
            if (!failure.message().matches(TEMPORARY_ERROR) || System.nanoTime() - startNs > PATIENCE.toNanos()) {
                throw new AssertionError(pipeline + ": " + failure.message());
            }
            hasRepeated = true;
            close();
            node++;
            LockSupport.parkNanos(PAUSE.toNanos());
        }
    }

    /** Returns the first error, or else the last reply. */
    private Object attempt(List<String> pipeline) {
        try {
            if (connection == null) {
                connection = new RespClient(ports.get(node % ports.size()));
            }
            for (String request : pipeline) {
                connection.send((Object[]) request.split(" ", -1));
            }
            Object reply = connection.receive();
            for (int i = 1; i < pipeline.size() && !(reply instanceof RespClient.Failure); i++) {
                reply = connection.receive();
            }
            return Objects.requireNonNullElse(reply, List.of());
        } catch (UncheckedIOException broken) {
            return new RespClient.Failure("UNCERTAIN " + broken.getMessage());
        }
    }

    @Override
    public void close() {
        if (connection != null) {
            connection.close();
            connection = null;
        }
    }
}
