package io.quorumlog.stream.index;

import io.quorumlog.codec.record.LogRecord;
import java.util.Map;
import java.util.TreeMap;

/**
 * Removes ranges of messages from a stream's index. It drops each subtree that lies inside a range without reading it, and rewrites
 * only the paths to the ends of the ranges, so its cost does not depend on their length.
 *
 * <p>The constructor reads all that is needed, and changes nothing. The table must not change until {@link #apply}.
 */
public final class RangeRemoval {
    /**
     * A level or a node without the removed pointers.
     *
     * @param children by their slots, the nodes that lose only some of their messages
     */
    private record Draft(Pointers pointers, Map<Integer, Draft> children) {}

    private final StreamIndex index;
    private final StreamReader reader;
    private final StreamRow stream;
    private final RankRanges removed;
    private final Map<Integer, Draft> changedLevels = new TreeMap<>();
    private int nodes;

    /** Plans the removal. The ranges must lie after the first live message, so that the number of trimmed messages stays valid. */
    public RangeRemoval(
            final StreamIndex index, final StreamReader reader, final StreamRow stream, final RankRanges removed) {
        this.index = index;
        this.reader = reader;
        this.stream = stream;
        this.removed = removed;
        long rank = 0;
        for (int level = stream.height; level >= 0; level--) {
            final Pointers list = level == 0 ? stream.newest.list() : index.addLevel(stream, level, new Pointers());
            if (removed.messagesIn(rank, rank + list.total()) > 0) {
                changedLevels.put(level, draft(list, rank));
            }
            rank += list.total();
        }
    }

    private Draft draft(final Pointers list, final long firstRank) {
        final Draft draft = new Draft(new Pointers(), new TreeMap<>());
        long rank = firstRank;
        for (int slot = 0; slot < list.size(); slot++) {
            final long count = list.count(slot);
            final long lost = removed.messagesIn(rank, rank + count);
            if (lost > 0 && lost < count) {
                final Pointers child = new Pointers().addAll(reader.node(list.index(slot)));
                draft.children().put(draft.pointers().size(), draft(child, rank));
                nodes++;
            }
            if (lost < count) {
                draft.pointers().add(list.ms(slot), list.sequence(slot), list.index(slot), count, list.oldest(slot));
            }
            rank += count;
        }
        return draft;
    }

    /** An upper bound on its nodes and levels. */
    public int bytes() {
        return (nodes + changedLevels.size()) * (LogRecord.HEADER_LENGTH + index.maxListBytes());
    }

    /** Appends the nodes, and stores the levels. The caller has reserved room, and stores the stream's row afterward. */
    public void apply() {
        changedLevels.forEach((level, draft) -> {
            final Pointers list = appendChildren(draft);
            if (level == 0) {
                stream.newest.list().clear().addAll(list);
            } else {
                index.store(stream, level, list);
            }
        });
        stream.length -= removed.messages();
        stream.oldestIndex = StreamRow.UNKNOWN;
    }

    private Pointers appendChildren(final Draft draft) {
        draft.children().forEach((slot, childDraft) -> {
            final Pointers child = appendChildren(childDraft);
            // A node with one pointer is replaced by that pointer, so a count of 1 always means a message.
            final int last = child.size() - 1;
            final long target = last == 0 ? child.index(0) : index.appendAndCache(child);
            draft.pointers().set(slot, child.ms(last), child.sequence(last), target, child.total(), child.oldest());
        });
        return draft.pointers();
    }
}
