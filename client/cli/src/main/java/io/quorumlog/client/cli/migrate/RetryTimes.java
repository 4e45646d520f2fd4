package io.quorumlog.client.cli.migrate;

import io.quorumlog.client.streams.StreamReplies;
import io.quorumlog.codec.resp.Reply;
import java.time.Duration;
import java.util.List;

/** Keeps retrying and postponed jobs from running before their time. */
final class RetryTimes {
    static final long MAX_DELAY_MS = Duration.ofDays(366).toMillis();

    private static final List<String> WAITING_STATES = List.of("delayed", "retrying");

    // Positions in a row of XINFO PENDING.
    private static final int STATE = 4;
    private static final int NEXT_ATTEMPT = 5;

    private RetryTimes() {}

    /** How long a row of {@link RemoteStream#pendingWithTimes} still waits. It is 0 for a message with a consumer, which keeps its idle time. */
    static long delayMs(final List<Reply> row) {
        final boolean isReleased = StreamReplies.number(row.get(2)) < 0;
        return isReleased
                        && row.size() > NEXT_ATTEMPT
                        && row.get(NEXT_ATTEMPT) instanceof Reply.Number time
                        && WAITING_STATES.contains(Server.text(row.get(STATE)))
                ? Math.min(MAX_DELAY_MS, Math.max(0, time.value() - System.currentTimeMillis()))
                : 0;
    }
}
