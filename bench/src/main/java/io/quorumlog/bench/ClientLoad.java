package io.quorumlog.bench;

import io.quorumlog.bench.load.Append;
import io.quorumlog.bench.load.ClosedLoop;
import io.quorumlog.bench.load.LoadResult;
import io.quorumlog.bench.load.OpenLoop;
import io.quorumlog.bench.load.ReaderPool;
import io.quorumlog.client.internal.Access;
import java.io.IOException;
import java.util.List;

/**
 * A row of {@code scripts/bench clients}.
 *
 * @param inFlight appends in flight over all writers; 0 for a fixed rate
 */
public record ClientLoad(String name, String title, int writers, int inFlight, int tails) {
    public static final ClientLoad ONE = new ClientLoad("1", "1 client, one append at a time", 1, 1, 0);
    static final ClientLoad FIFTY = new ClientLoad("50", "50 clients, one append each", 50, 50, 0);
    public static final ClientLoad PIPELINES = new ClientLoad("pipelines", "8 clients, 128 appends each", 8, 1024, 0);
    static final ClientLoad UNREAD = new ClientLoad("tails-0", "1 client at 2,000/s, no consumers", 1, 0, 0);

    /** Makes many short turns. The JVM compiles a node's loop only after some ten thousand of them. */
    static final ClientLoad WARM_UP = new ClientLoad("warm-up", "warm-up", 3, 3, 0);

    /** The rows of a group share their rounds, because their figures are divided by each other. */
    static final List<List<ClientLoad>> GROUPS = List.of(
            List.of(new ClientLoad("1000", "1,000 clients, one append each", 1000, 1000, 0)),
            List.of(FIFTY),
            List.of(ONE),
            List.of(
                    UNREAD,
                    new ClientLoad("tails-50", "1 client at 2,000/s, 50 tails", 1, 0, 50),
                    new ClientLoad("tails-200", "1 client at 2,000/s, 200 tails", 1, 0, 200)),
            List.of(new ClientLoad("pipeline", "1 client, 1,024 appends in flight", 1, 1024, 0)),
            List.of(PIPELINES));

    private static final int RATE = 2000;
    private static final int WARM_UP_SHARE = 4;

    boolean hasFixedRate() {
        return inFlight == 0;
    }

    /** Its series at each system. Every turn opens new connections. */
    List<Series> at(final List<? extends Contender> systems) {
        return systems.stream()
                .map(system -> new Series(system.name(), turnNs -> Sample.of(run(system.prepare(), turnNs))))
                .toList();
    }

    /** Opens connections that outlast turns. */
    public ClosedLoop connect(final Contender.Target target, final Append append) throws IOException {
        return new ClosedLoop(target.address(), Access.ANONYMOUS, writers, inFlight, append);
    }

    /** @throws IOException also if an append was not acknowledged, or a tail has not got the entries */
    LoadResult run(final Contender.Target target, final long measureNs) throws IOException {
        final long warmUpNs = measureNs / WARM_UP_SHARE;
        if (!hasFixedRate()) {
            try (ClosedLoop load = connect(target, target.append())) {
                return load.run(warmUpNs, measureNs);
            }
        }
        try (ReaderPool readers = new ReaderPool(target.address(), tails, target.follow());
                OpenLoop load = new OpenLoop(target.address(), target.followedAppend())) {
            final LoadResult result = load.run(RATE, warmUpNs, measureNs);
            if (result.unanswered() > 0) {
                throw new IOException(title + ": " + result.unanswered() + " appends were not acknowledged");
            }
            readers.awaitBytes(result.latencies().getTotalCount() * Contender.PAYLOAD_BYTES);
            return result;
        }
    }
}
