package io.quorumlog.client.cli.session;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.UnavailableException;
import io.quorumlog.client.UncertainException;
import io.quorumlog.codec.resp.Reply;
import org.jspecify.annotations.NullMarked;

/** Sends a change that has the same effect however often it runs, so that it outlasts a failover. */
@NullMarked
public final class IdempotentChange {
    private static final int MOST_REPEATS = 2;

    private IdempotentChange() {}

    /** Returns the reply, or throws {@link UncertainException} if no repeat has settled the outcome. */
    public static Reply send(final QuorumLogClient client, final byte[][] command) {
        try {
            return client.command(command);
        } catch (UncertainException e) {
            return repeat(client, command, e);
        }
    }

    private static Reply repeat(final QuorumLogClient client, final byte[][] command, final UncertainException first) {
        for (int i = 0; i < MOST_REPEATS; i++) {
            try {
                return client.command(command);
            } catch (UncertainException | UnavailableException e) {
                first.addSuppressed(e); // The first attempt may still have taken effect.
            }
        }
        throw first;
    }
}
