package io.quorumlog.stream.index;

import io.quorumlog.log.format.DiskReads;
import io.quorumlog.log.format.ReadPending;
import io.quorumlog.table.WorkBudget;

/**
 * Reads the index nodes for many IDs, as many per iteration as the budget allows. The command then finds them in a cache, and
 * runs in one step. It keeps no results, so no change in between can make it wrong, and it always ends.
 */
public final class Prefetcher {
    private int done;

    public void reset() {
        done = 0;
    }

    /** How many IDs are done, for a command that reads more than their nodes, and so goes through them itself. */
    public int done() {
        return done;
    }

    public void advance() {
        done++;
    }

    /** Continues with the same IDs, up to a position. Returns false if the rest must wait for the next iteration. */
    public boolean load(final IdList ids, final int end, final StreamTree tree, final WorkBudget work) {
        while (done < end) {
            try {
                tree.contains(ids.get(done));
            } catch (ReadPending e) {
                tree.lookAhead(ids, done + 1, Math.min(end, done + DiskReads.LOOK_AHEAD), false);
                throw e;
            }
            done++;
            if (!work.mayRead()) {
                return false; // Also after the last ID, because the request may have further streams.
            }
        }
        return true;
    }
}
