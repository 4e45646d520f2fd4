package io.quorumlog.bench.stream;

import io.quorumlog.bench.Experiment;
import io.quorumlog.bench.load.ReaderPool;
import io.quorumlog.client.internal.Requests;
import io.quorumlog.codec.resp.Reply;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;

/** A thousand consumers, each of its own empty stream, that are either all blocked or not connected. */
final class GroupCrowd implements AutoCloseable {
    private static final int CONSUMERS = 1000;
    private static final long PAUSE_MS = 5;

    private final InetSocketAddress leader;
    private final GroupClient control;

    GroupCrowd(final InetSocketAddress leader) throws IOException {
        this.leader = leader;
        control = new GroupClient(leader, stream(0));
        for (int i = 0; i < CONSUMERS; i++) {
            control.send(GroupClient.createRequest(stream(i)));
        }
        for (int i = 0; i < CONSUMERS; i++) {
            control.receive();
        }
    }

    private static String stream(final int number) {
        return "quiet:" + number;
    }

    /** Returns the same turn, with the consumers blocked from before its start until after its end. */
    Experiment.Turn beside(final Experiment.Turn turn) {
        return (turnNs, isCounted) -> {
            final ReaderPool crowd = new ReaderPool(
                    leader, CONSUMERS, i -> "PING\r\n" + GroupClient.readCommand(stream(i), "consumer", 0));
            try (crowd) {
                awaitBlocked(CONSUMERS);
                turn.take(turnNs, isCounted);
                control.check(areBlocked(CONSUMERS), "consumers did not stay blocked");
            }
            awaitBlocked(0);
        };
    }

    private void awaitBlocked(final int count) throws IOException, InterruptedException {
        final long startNs = System.nanoTime();
        while (!areBlocked(count)) {
            control.check(System.nanoTime() - startNs < GroupClient.PATIENCE_NS, "clients_blocked is not " + count);
            TimeUnit.MILLISECONDS.sleep(PAUSE_MS);
        }
    }

    private boolean areBlocked(final int count) throws IOException {
        return control.call(Requests.of("METRICS")) instanceof Reply.Bulk metrics
                && metrics.text().contains("\nquorumlog_clients_blocked " + (double) count + "\n");
    }

    @Override
    public void close() {
        control.close();
    }
}
