package io.quorumlog.command.admin;

import io.quorumlog.connection.ActiveCommand;
import io.quorumlog.connection.CommandContext;
import io.quorumlog.log.PathListing;
import io.quorumlog.request.Wait;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/** The reply to ERASE REMNANTS, which waits until another thread has listed the data directory. */
@NullMarked
final class RemnantsReply implements ActiveCommand {
    /** The reply must be small, because it is written at once. */
    private static final int MAX_PATHS = 10;

    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(5);

    private final CommandContext context;
    private final PathListing listing;
    private boolean isOver;

    RemnantsReply(final CommandContext context) {
        this.context = context;
        listing = context.admin().findRemnants();
    }

    @Override
    public void resume() {
        final PathListing.Result result = listing.poll();
        if (result == null) {
            return;
        }
        if (result.failure() == null) {
            final List<String> paths = result.paths().stream().limit(MAX_PATHS).toList();
            context.replies().arrayHeader(paths.size());
            paths.forEach(context.replies()::bulk);
        } else {
            context.replies().error("ERR the data directory can't be listed: " + result.failure());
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
