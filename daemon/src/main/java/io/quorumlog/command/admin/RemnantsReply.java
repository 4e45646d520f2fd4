package io.quorumlog.command.admin;

import io.quorumlog.connection.ActiveCommand;
import io.quorumlog.connection.CommandContext;
import io.quorumlog.request.Wait;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/** The reply to ERASE REMNANTS, which waits until another thread has listed the data directory. */
@NullMarked
final class RemnantsReply implements ActiveCommand {
    /** The reply must be small, because it is written at once. */
    private static final int MAX_PATHS = 10;

    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(5);

    private final CommandContext context;
    private final Future<List<String>> listing;
    private boolean isOver;

    RemnantsReply(final CommandContext context) {
        this.context = context;
        listing = context.admin().findRemnants();
    }

    @Override
    public void resume() {
        if (!listing.isDone()) {
            return;
        }
        try {
            final List<String> paths = listing.get().stream().limit(MAX_PATHS).toList();
            context.replies().arrayHeader(paths.size());
            paths.forEach(context.replies()::bulk);
        } catch (final ExecutionException | InterruptedException e) {
            context.replies().error("ERR the data directory can't be listed: " + e.getMessage());
        }
        isOver = true;
    }

    @Override
    public Wait waitsFor() {
        return Wait.THREAD;
    }

    @Override
    public long deadlineNs() {
        return context.consensus().nowNs() + POLL_NS;
    }

    @Override
    public boolean isOver() {
        return isOver;
    }
}
