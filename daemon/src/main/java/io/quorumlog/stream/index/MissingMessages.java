package io.quorumlog.stream.index;

/**
 * Finds the messages whose files are gone. A leader meets them only if its log was cut off after damage or the loss of a
 * majority: the entries that removed or moved the messages are lost, but retention had already deleted their files.
 */
public final class MissingMessages {
    private MissingMessages() {}

    /** How many of the tree's first live messages are at or below {@code baseIndex}. Reads no node from there. */
    public static long count(final StreamTree tree, final StreamReader reader, final long baseIndex) {
        long first = tree.first();
        while (first < tree.end()) {
            Pointers list = tree.root;
            long rank = 0;
            while (true) {
                int slot = 0;
                while (rank + list.count(slot) <= first) {
                    rank += list.count(slot++);
                }
                if (list.index(slot) <= baseIndex) {
                    first = rank + list.count(slot);
                    break;
                }
                if (list.count(slot) == 1) {
                    return first - tree.first();
                }
                list = reader.node(list.index(slot));
            }
        }
        return first - tree.first();
    }

    /**
     * The rank of the oldest live message, which is missing, or of the first one under its missing node. The tree's first
     * live message must be present. That happens if the cleaner has moved it, and the log was cut off before later moves.
     *
     * @param maxDeletedId is raised as by XDEL, so that groups do not count their way across the gap
     */
    public static long innerRank(
            final StreamTree tree,
            final StreamReader reader,
            final long oldest,
            final long baseIndex,
            final StreamId maxDeletedId) {
        Pointers list = tree.root;
        long rank = 0;
        while (true) {
            final int slot = OldestMessage.slotOf(oldest, list, tree.first() - rank);
            rank += list.totalBefore(slot);
            if (list.index(slot) <= baseIndex) {
                if (maxDeletedId.compare(list.ms(slot), list.sequence(slot)) < 0) {
                    maxDeletedId.set(list.ms(slot), list.sequence(slot));
                }
                return rank;
            }
            list = reader.node(list.index(slot));
        }
    }
}
