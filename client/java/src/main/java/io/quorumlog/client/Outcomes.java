package io.quorumlog.client;

import io.quorumlog.client.internal.Requests;
import io.quorumlog.codec.resp.Reply;
import java.util.OptionalLong;

/** Asks the leader whether an append is in the log. An append that is not there is given up by the question. */
final class Outcomes {
    private Outcomes() {}

    /**
     * Returns the index of the attempt's first entry, or nothing if it will never be in the log.
     *
     * @param named this client's writer if the attempt has its name; otherwise null.
     */
    static OptionalLong ask(NodeCalls calls, Attempt attempt, Writer named) {
        long id = named == null ? attempt.writerId() : named.id();
        long lastNumber = attempt.number() + attempt.count() - 1; // A batch is stored as a whole or not at all.
        Reply reply;
        try {
            reply = calls.call(
                    CallKind.LEADER_QUERY, Requests.of("OUTCOME", Long.toString(id), Long.toString(lastNumber)));
        } catch (UnavailableException e) {
            throw stillUnknown(attempt, e.getMessage());
        }
        if (named != null && Replies.hasCode(reply, "EXPIRED")) {
            named.onExpired(id);
            throw new WriterReplacedException(named.name());
        }
        if (Replies.hasCode(reply, "EXPIRED") || Replies.hasCode(reply, "TRIMMED")) {
            throw stillUnknown(attempt, ((Reply.Failure) reply).text());
        }
        long index = Replies.number(reply);
        if (named != null) {
            named.onSettled(lastNumber);
        }
        return index == 0 ? OptionalLong.empty() : OptionalLong.of(index - (attempt.count() - 1));
    }

    static UncertainException stillUnknown(Attempt attempt, String reason) {
        return new UncertainException("the outcome is still unknown: " + reason, attempt, null);
    }
}
