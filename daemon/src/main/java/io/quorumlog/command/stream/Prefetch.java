package io.quorumlog.command.stream;

import io.quorumlog.command.CommandContext;
import io.quorumlog.command.Progress;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.index.IdList;
import io.quorumlog.stream.index.StreamTree;

/**
 * Reads the index nodes for many IDs, as many per iteration as the budget of disk reads allows. The command then finds them
 * in a cache, and runs in one step. It keeps no results, so no change in between can make it wrong, and it always ends.
 */
final class Prefetch implements Progress {
    private int done;

    /** The progress of the connection's current request. */
    static Prefetch of(final CommandContext context) {
        return context.progress(Prefetch.class, unused -> new Prefetch());
    }

    @Override
    public void reset() {
        done = 0;
    }

    /** Continues in the selected stream. Returns false if the rest must wait for the next iteration. */
    boolean run(final IdList ids, final Streams streams) {
        final StreamTree tree = streams.tree();
        while (done < ids.size()) {
            tree.rankFrom(ids.get(done++));
            if (!streams.work().mayRead()) {
                return false; // Also after the last ID, because the request may have further streams.
            }
        }
        return true;
    }
}
