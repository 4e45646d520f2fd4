package io.quorumlog.stream.index;

import io.quorumlog.raft.Invariant;
import java.util.Arrays;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Searches one stream's index. A message's <em>rank</em> is the number of messages before it in the index, including
 * trimmed ones. A search never enters a node without a live message, because its file may be gone.
 */
public final class StreamTree {
    public final Pointers root = new Pointers();

    private final StreamReader reader;
    private final Varints input = new Varints();
    private final UnsafeBuffer encoded = new UnsafeBuffer(0, 0);
    private final ExpandableArrayBuffer scratch = new ExpandableArrayBuffer();
    private final StreamId id = new StreamId();
    private long first;
    private long end;

    public StreamTree(final StreamReader reader) {
        this.reader = reader;
    }

    /** To be called when {@link #root} is complete. */
    public StreamTree withTrimmed(final long trimmed) {
        first = trimmed;
        end = root.total();
        return this;
    }

    /** Returns all that {@link #restore} needs. Nodes never change, so this is a snapshot of the whole stream. */
    public byte[] snapshot() {
        final int length = root.encode(scratch, Varints.put(scratch, 0, first));
        return Arrays.copyOf(scratch.byteArray(), length);
    }

    public int maxSnapshotBytes() {
        return (2 + 4 * root.size()) * Varints.MAX_LENGTH;
    }

    public StreamTree restore(final byte[] snapshot) {
        encoded.wrap(snapshot);
        final long trimmed = input.wrap(encoded, 0, snapshot.length).next();
        root.clear().addEncoded(input);
        return withTrimmed(trimmed);
    }

    /** The rank of the first live message. */
    public long first() {
        return first;
    }

    /** The rank after the last message. */
    public long end() {
        return end;
    }

    /** Whether a live message has a higher ID. Reads nothing. */
    public boolean hasAfter(final StreamId after) {
        return end > first && after.compare(root.ms(root.size() - 1), root.sequence(root.size() - 1)) < 0;
    }

    /** The rank of the first live message with at least this ID, or {@link #end()}. */
    public long rankFrom(final StreamId from) {
        return rank(from, 1);
    }

    /** The rank of the first live message with a higher ID, or {@link #end()}. */
    public long rankAfter(final StreamId after) {
        return rank(after, 0);
    }

    /** Passes the pointers for which comparing the ID with theirs gives at least {@code order}. */
    private long rank(final StreamId wanted, final int order) {
        Pointers list = root;
        long rank = 0;
        while (true) {
            int slot = 0;
            while (slot < list.size()
                    && (rank + list.count(slot) <= first
                            || wanted.compare(list.ms(slot), list.sequence(slot)) >= order)) {
                rank += list.count(slot++);
            }
            if (slot == list.size() || list.count(slot) == 1) {
                return rank;
            }
            list = reader.node(list.index(slot));
        }
    }

    /** The log index of the live message with this rank. Its ID is then in {@link #id()}. */
    public long find(final long rank) {
        Invariant.check(rank >= first && rank < end, "a message is not live (rank, first)", rank, first);
        Pointers list = root;
        long rest = rank;
        while (true) {
            int slot = 0;
            while (rest >= list.count(slot)) {
                rest -= list.count(slot++);
            }
            if (list.count(slot) == 1) {
                id.set(list.ms(slot), list.sequence(slot));
                return list.index(slot);
            }
            list = reader.node(list.index(slot));
        }
    }

    /** The ID of the message that was last found. */
    public StreamId id() {
        return id;
    }

    /** Whether it has a live message with this ID. */
    public boolean contains(final StreamId wanted) {
        return rankFrom(wanted) < rankAfter(wanted);
    }
}
