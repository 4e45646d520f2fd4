package io.quorumlog.client.cli.session;

import io.quorumlog.client.Entry;
import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.cli.text.CommandFailure;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** When a read of the log needs a leader's confirmation. */
@NullMarked
public enum Freshness {
    /** When it reaches the node's end of the log. */
    DEFAULT,
    /** Always. */
    FRESH,
    /** Never. */
    STALE;

    /** Removes the words {@code fresh} and {@code stale} from the arguments. */
    public static Freshness take(final List<String> arguments) {
        final boolean isFresh = arguments.removeIf(FRESH.name()::equalsIgnoreCase);
        final boolean isStale = arguments.removeIf(STALE.name()::equalsIgnoreCase);
        if (isFresh && isStale) {
            throw new CommandFailure("give only one of fresh and stale");
        }
        if (isStale) {
            return STALE;
        }
        return isFresh ? FRESH : DEFAULT;
    }

    /** Returns the index of the last client entry. */
    public long last(final QuorumLogClient client) {
        return this == STALE ? Long.parseLong(client.status().getOrDefault("last_client_index", "0")) : client.last();
    }

    public List<Entry> read(final QuorumLogClient client, final long from, final int count, final Duration wait) {
        return switch (this) {
            case DEFAULT -> client.read(from, count, wait);
            case STALE -> client.readStale(from, count, wait);
            case FRESH -> {
                final List<Entry> entries = client.readFresh(from, count);
                yield entries.isEmpty() && !wait.isZero() ? client.read(from, count, wait) : entries;
            }
        };
    }

    public List<Entry> read(final QuorumLogClient client, final Instant from, final int count, final Duration wait) {
        return switch (this) {
            case DEFAULT -> client.read(from, count, wait);
            case STALE -> client.readStale(from, count, wait);
            case FRESH -> {
                final List<Entry> entries = client.readFresh(from, count);
                yield entries.isEmpty() && !wait.isZero() ? client.read(from, count, wait) : entries;
            }
        };
    }
}
