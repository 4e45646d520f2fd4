package io.quorumlog.stream.index;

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

    /**
     * Continues with the same IDs. Returns false if the rest must wait for the next iteration.
     *
     * @param withNext whether the command also searches for the message after each ID
     */
    public boolean load(final IdList ids, final boolean withNext, final StreamTree tree, final WorkBudget work) {
        return load(ids, ids.size(), withNext, tree, work);
    }

    /** The same for the IDs before a position. */
    public boolean load(
            final IdList ids, final int end, final boolean withNext, final StreamTree tree, final WorkBudget work) {
        while (done < end) {
            final StreamId id = ids.get(done++);
            tree.rankFrom(id);
            if (withNext) {
                tree.rankAfter(id);
            }
            if (!work.mayRead()) {
                return false; // Also after the last ID, because the request may have further streams.
            }
        }
        return true;
    }
}
