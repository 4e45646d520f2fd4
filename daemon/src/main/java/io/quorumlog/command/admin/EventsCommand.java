package io.quorumlog.session;

import io.quorumlog.codec.server.Request;
import java.util.List;

/**
 * An EVENTS, from its request to its last event. It may have to wait for an event, or for its client to read: the reply
 * is written in pieces, because all clients together could ask for more than there is memory.
 */
final class EventsReply {
    private final ReplicatedLog log;
    private final ReplyOutput output;
    private final Replies replies;

    private List<RecentEvents.Event> events = List.of();
    private int written;
    private boolean isBlocked;
    private boolean inputEnded;
    private long from;
    private long untilNs;

    EventsReply(final ReplicatedLog log, final ReplyOutput output, final Replies replies) {
        this.log = log;
        this.output = output;
        this.replies = replies;
    }

    /**
     * @param options where its arguments are held until this returns
     * @param arrivedNs when the request came: from then on its time runs
     */
    void begin(final Request request, final ReadOptions options, final long arrivedNs) {
        final String refusal = options.parseEvents(request);
        if (refusal != null) {
            replies.error(refusal);
            return;
        }
        from = Math.max(1, options.from());
        isBlocked = true;
        untilNs = options.blocks() ? options.blocksUntilNs(arrivedNs) : Long.MIN_VALUE;
        goOn();
    }

    /** Whether it waits for an event. */
    boolean isBlocked() {
        return isBlocked;
    }

    /** Whether all is written. */
    boolean isOver() {
        return !isBlocked && written == events.size();
    }

    /** When {@link #goOn} must be called at the latest; {@link Long#MAX_VALUE}: never. */
    long deadlineNs() {
        return isBlocked ? untilNs : Long.MAX_VALUE;
    }

    /** The client has shut its sending side: it is not to wait any more. */
    void onEndOfInput() {
        inputEnded = true;
    }

    void goOn() {
        if (isBlocked && (log.events().last() >= from || inputEnded || log.nowNs() >= untilNs)) {
            isBlocked = false;
            final List<RecentEvents.Event> all = log.events().all();
            int first = all.size();
            while (first > 0 && all.get(first - 1).number() >= from) {
                first--;
            }
            events = all;
            written = first;
            replies.arrayHeader(all.size() - first);
        }
        while (written < events.size() && output.room() > 0) {
            final RecentEvents.Event event = events.get(written);
            replies.arrayHeader(3);
            replies.integer(event.number());
            replies.integer(event.micros());
            replies.bulk(event.text());
            written++;
        }
        if (isOver()) {
            events = List.of();
            written = 0;
        }
    }
}
