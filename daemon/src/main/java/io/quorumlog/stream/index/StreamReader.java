package io.quorumlog.stream.index;

import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.log.EntryCursor;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.log.format.DiskReads;
import io.quorumlog.log.format.ReadPending;
import io.quorumlog.raft.Invariant;
import io.quorumlog.table.Proposer;
import io.quorumlog.table.WorkBudget;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Reads messages and index nodes from the log. It caches nodes, and counts the reads that may have to wait for the disk, so
 * that commands can pause before they delay a heartbeat.
 */
public final class StreamReader {
    /** About 600 KiB when all are used. */
    private static final int CACHE_BITS = 10;

    /** A message that is at most this many entries from the previous one is cheap to find. */
    private static final int NEAR_ENTRIES = 64;

    /** Enough for a thousand consecutive messages. */
    private static final int NODES_PER_CHANGE = 128;

    private static final int STEPS_PER_NODE = 2;

    private final ReplicaLog log;
    private final Proposer proposer;
    private final WorkBudget budget;
    private final int readsPerSearch;
    private final EntryCursor messages = new EntryCursor(1);
    private final EntryCursor ahead = new EntryCursor(1);
    private final EntryCursor nodes = new EntryCursor(1);
    private final Varints input = new Varints();
    private final @Nullable CachedNode[] cache = new CachedNode[1 << CACHE_BITS];
    private final Pointers stagedNode = new Pointers();

    final DirtyNodes dirty = new DirtyNodes();
    private long changes;
    private long nodesOfChange;

    /** Index and term identify an entry, so a node that another leader has replaced is never found. */
    private static final class CachedNode {
        final Pointers pointers = new Pointers();
        long index;
        long term;
        // The node that this one has evicted, and during which change.
        long evictedIndex;
        long change;
    }

    /** A search counts as at least {@code readsPerSearch} reads, even if it reads only memory. */
    public StreamReader(
            final ReplicaLog log, final Proposer proposer, final WorkBudget budget, final int readsPerSearch) {
        this.log = log;
        this.proposer = proposer;
        this.budget = budget;
        this.readsPerSearch = readsPerSearch;
    }

    /** Starts a change that cannot pause, but may end early. */
    public void beginChange() {
        changes++;
        nodesOfChange = 0;
    }

    /** Whether that change should take on a further message. Only its own reads count, so other clients can't shorten it. */
    public boolean mayExtendChange() {
        return nodesOfChange < NODES_PER_CHANGE;
    }

    /**
     * The message at a log index, valid until the log is used again.
     *
     * @param isVerified false only for a message that the caller verifies at another time
     */
    public LogRecord message(final long index, final boolean isVerified) {
        final boolean isFar = Math.abs(index - messages.index()) > NEAR_ENTRIES;
        return read(messages, index, RecordKind.MESSAGE, isVerified, isFar);
    }

    public DiskReads reads() {
        return log.reader().reads();
    }

    /** Starts to load an entry that will be read soon. */
    public void lookAhead(final long index) {
        if (reads().mayLookAhead()) {
            budget.addReads(1);
            try {
                log.reader().moveTo(ahead, index);
                log.reader().touch(ahead);
            } catch (ReadPending e) {
                ahead.seek(0); // The next one must not walk through the same page.
            }
        }
    }

    /** The node at a log index, valid until the next call. Callers must not modify it. */
    public Pointers node(final long index) {
        budget.addSteps(STEPS_PER_NODE);
        if (DirtyNodes.isDirty(index)) {
            return dirty.get(index, stagedNode);
        }
        if (index > log.lastIndex() && proposer.staged().isOpen()) {
            final DirectBuffer payload = proposer.staged().payload(index);
            return stagedNode.clear().addEncoded(input.wrap(payload, Long.BYTES, payload.capacity() - Long.BYTES));
        }
        checkStored(index);
        final int slot = (int) ((index * 0x9E37_79B9_7F4A_7C15L) >>> (Long.SIZE - CACHE_BITS));
        CachedNode cached = cache[slot];
        if (cached == null) {
            cached = new CachedNode();
            cache[slot] = cached;
        }
        final long term = log.termAt(index);
        if (cached.index != index || cached.term != term) {
            final LogRecord entry = read(nodes, index, RecordKind.NODE, true, true);
            input.wrap(entry.buffer(), LogRecord.HEADER_LENGTH + Long.BYTES, entry.payloadLength() - Long.BYTES);
            cached.pointers.clear().addEncoded(input);
            // Two nodes on one path may share a slot. Reading them in turn needs no disk, and must not shorten a
            // change.
            nodesOfChange += cached.change == changes && cached.evictedIndex == index ? 0 : 1;
            cached.evictedIndex = cached.index;
            cached.change = changes;
            cached.index = index;
            cached.term = term;
        }
        return cached.pointers;
    }

    private LogRecord read(
            final EntryCursor cursor,
            final long index,
            final byte kind,
            final boolean isVerified,
            final boolean isSearch) {
        checkStored(index);
        final long readsBefore = log.reader().diskReads();
        log.reader().moveTo(cursor, index);
        final LogRecord entry = log.reader().nextWhole(cursor, isVerified);
        budget.addReads(Math.max(isSearch ? readsPerSearch : 0, log.reader().diskReads() - readsBefore));
        final byte found = entry.kind() == RecordKind.COPY ? RecordKind.MESSAGE : entry.kind();
        Invariant.check(found == kind, "a stream points to another kind (index, kind)", index, entry.kind());
        return entry;
    }

    private void checkStored(final long index) {
        Invariant.check(
                index > log.baseIndex() && index <= log.lastIndex(),
                "a stream points outside the log (index, base)",
                index,
                log.baseIndex());
    }
}
