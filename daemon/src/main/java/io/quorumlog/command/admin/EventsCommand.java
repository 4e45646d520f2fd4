package io.quorumlog.command.admin;

import io.quorumlog.codec.server.Request;
import io.quorumlog.connection.ActiveCommand;
import io.quorumlog.connection.Admin;
import io.quorumlog.connection.CommandContext;
import io.quorumlog.connection.ConnectionHandler;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.ReadOptions;
import io.quorumlog.request.Replies;
import io.quorumlog.request.Result;
import io.quorumlog.request.Wait;
import io.quorumlog.status.RecentEvents;
import java.util.List;

/** EVENTS. The reply is written in pieces, because all clients together could ask for more than fits in memory. */
public final class EventsCommand implements ActiveCommand {
    private final CommandContext context;
    private final long from;
    private final long blocksUntilNs;
    private boolean isBlocked = true;
    private List<RecentEvents.Event> events = List.of();
    private int written;

    private EventsCommand(final CommandContext context, final ReadOptions options) {
        this.context = context;
        this.from = Math.max(1, options.from());
        this.blocksUntilNs =
                options.blocks() ? options.blocksUntilNs(context.request().arrivedNs()) : Long.MIN_VALUE;
    }

    /** Starts it. */
    public record Start(ReadOptions options) implements ConnectionHandler {
        @Override
        public void parse(final ArgumentCursor arguments) {
            options.parseEvents(arguments);
        }

        @Override
        public Result apply(final Request request, final CommandContext context, final Result result) {
            final EventsCommand command = new EventsCommand(context, options);
            command.resume();
            return result.outcome(context.continueWith(command));
        }
    }

    @Override
    public void resume() {
        final Admin admin = context.admin();
        final Replies replies = context.replies();
        if (isBlocked
                && (admin.events().last() >= from
                        || !context.mayBlock()
                        || context.consensus().nowNs() >= blocksUntilNs)) {
            isBlocked = false;
            events = admin.events().all();
            written = events.size();
            while (written > 0 && events.get(written - 1).number() >= from) {
                written--;
            }
            replies.arrayHeader(events.size() - written);
        }
        while (written < events.size() && context.output().room() > 0) {
            final RecentEvents.Event event = events.get(written++);
            replies.arrayHeader(3);
            replies.integer(event.number());
            replies.integer(event.micros());
            replies.bulk(event.text());
        }
    }

    @Override
    public Wait waitsFor() {
        return Wait.CLIENT;
    }

    @Override
    public boolean isOver() {
        return !isBlocked && written == events.size();
    }

    @Override
    public boolean isBlocked() {
        return isBlocked;
    }

    @Override
    public boolean isMidReply() {
        return !isBlocked;
    }

    @Override
    public boolean outlivesLeadership() {
        return true;
    }

    @Override
    public long deadlineNs() {
        return isBlocked ? blocksUntilNs : Long.MAX_VALUE;
    }
}
