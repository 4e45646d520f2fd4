package io.quorumlog.stream.index;

/**
 * Finds the live message of a stream that has the lowest log index. Each pointer knows the oldest message under it, but
 * that may be a trimmed one. At most one pointer per list is partly trimmed, so a search reads one node per level.
 */
public final class OldestMessage {
    private final StreamIndex index;
    private final StreamReader reader;
    private final Pointers root = new Pointers();

    public OldestMessage(final StreamIndex index, final StreamReader reader) {
        this.index = index;
        this.reader = reader;
    }

    /** Returns its log index. The stream must not be empty. */
    public long search(final StreamRow stream) {
        index.readRoot(stream, root);
        long oldest = Long.MAX_VALUE;
        Pointers list = root;
        long trimmed = stream.trimmed;
        while (true) {
            final int first = firstLiveSlot(list, trimmed);
            for (int slot = first + 1; slot < list.size(); slot++) {
                oldest = Math.min(oldest, list.oldest(slot));
            }
            trimmed -= list.totalBefore(first);
            if (trimmed == 0) {
                return Math.min(oldest, list.oldest(first));
            }
            list = reader.node(list.index(first));
        }
    }

    /**
     * The pointer that leads to the result of {@link #search}.
     *
     * @param trimmed the number of trimmed messages under the list; negative counts as 0
     */
    public static int slotOf(final long oldest, final Pointers list, final long trimmed) {
        final int first = firstLiveSlot(list, trimmed);
        // The messages of a pack share an index. The oldest message under a node may be a trimmed one.
        for (int slot = list.count(first) == 1 ? first : first + 1; slot < list.size(); slot++) {
            if (list.oldest(slot) == oldest) {
                return slot;
            }
        }
        return first;
    }

    private static int firstLiveSlot(final Pointers list, final long trimmed) {
        int slot = 0;
        for (long rest = trimmed; rest >= list.count(slot); slot++) {
            rest -= list.count(slot);
        }
        return slot;
    }
}
