package io.quorumlog.stream.index;

import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.MessageEntry;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.codec.record.TableEntry;
import io.quorumlog.log.EntryCursor;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.log.format.DamagedLogException;
import io.quorumlog.log.format.DiskReads;
import io.quorumlog.log.format.ReadPending;
import io.quorumlog.raft.Invariant;
import io.quorumlog.table.Proposer;
import io.quorumlog.table.WorkBudget;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Reads messages and index nodes from the log. It caches nodes, and counts the reads that may have to wait for the disk, so
 * that commands can pause before they delay a heartbeat.
 */
public final class StreamReader {

    /** A message that is at most this many entries from the previous one is cheap to find. */
    private static final int NEAR_ENTRIES = 64;

    /** Enough for a thousand consecutive messages. */
    private static final int NODES_PER_CHANGE = 128;

    private static final int STEPS_PER_NODE = 2;
    private static final int STEPS_PER_MISS = 200;

    private final ReplicaLog log;
    private final Proposer proposer;
    private final WorkBudget budget;
    private final int readsPerSearch;
    private final EntryCursor messages = new EntryCursor(1);
    private final EntryCursor ahead = new EntryCursor(1);
    private final EntryCursor nodes = new EntryCursor(1);
    private final Varints input = new Varints();
    private final MessageCursor messageCursor = new MessageCursor();
    private final NodeCache cache = new NodeCache();
    private final Pointers stagedNode = new Pointers();
    private final UnsafeBuffer fields = new UnsafeBuffer(0, 0);

    final DirtyNodes dirty = new DirtyNodes();
    private @Nullable EncodedNodeCache encodedNodes;
    private @Nullable RequestCache requestCache;
    private @Nullable CacheMisses misses;
    private long nodesOfChange;

    /** A search counts as at least {@code readsPerSearch} reads, even if it reads only memory. */
    public StreamReader(
            final ReplicaLog log, final Proposer proposer, final WorkBudget budget, final int readsPerSearch) {
        this.log = log;
        this.proposer = proposer;
        this.budget = budget;
        this.readsPerSearch = readsPerSearch;
    }

    /** Sets the cache of the request that runs now, and where a transaction records what it lacks. Both are null otherwise. */
    public void serve(final @Nullable RequestCache newCache, final @Nullable CacheMisses newMisses) {
        requestCache = newCache;
        misses = newMisses;
    }

    /** Caches more nodes from now on. Consumers read in order, and do not need that memory. */
    public void expectRandomSearches() {
        if (encodedNodes == null) {
            encodedNodes = new EncodedNodeCache();
        }
    }

    /** Whether the running transaction will be discarded, and only continues to find out what else it needs from the disk. */
    public boolean isDryRun() {
        return misses != null && !misses.isEmpty();
    }

    /** How many entries the running request has loaded so far. */
    int loadedEntries() {
        return requestCache == null ? 0 : requestCache.size();
    }

    /** Starts a change that cannot pause, but may end early. */
    public void beginChange() {

        nodesOfChange = 0;
    }

    /** Whether that change should take on a further message. Only its own reads count, so other clients can't shorten it. */
    public boolean mayExtendChange() {
        return nodesOfChange < NODES_PER_CHANGE;
    }

    /** The entry of a message, which may be a pack. It is valid until the log is used again.
     *
     * @param isVerified false only for a message that the caller verifies at another time
     */
    public LogRecord message(final long index, final boolean isVerified) {
        final boolean isFar = Math.abs(index - messages.index()) > NEAR_ENTRIES;
        return read(messages, index, RecordKind.MESSAGE, isVerified, isFar);
    }

    /** Like {@link #message}, outside a request. Returns null if the record is longer than this. */
    public @Nullable LogRecord messageUpTo(final long index, final int maxLength) {
        checkStored(index);
        budget.addReads(1);
        log.reader().moveTo(messages, index);
        final LogRecord entry = log.reader().nextUpTo(messages, maxLength);
        return entry == null ? null : checkKind(entry, RecordKind.MESSAGE);
    }

    /** A message's fields as a RESP array, also if the running transaction has added it. Valid until the log is used again. */
    public DirectBuffer fields(final long index, final StreamId id) {
        if (index > log.lastIndex() && proposer.staged().isOpen()) {
            final DirectBuffer payload = proposer.staged().payload(index);
            final int from = MessageEntry.fieldsOffset(payload);
            fields.wrap(payload, from, payload.capacity() - from);
            return fields;
        }
        final LogRecord entry = message(index, true);
        messageCursor.find(entry, id.ms(), id.sequence());
        fields.wrap(entry.buffer(), messageCursor.from(), messageCursor.length());
        return fields;
    }

    /** For finding a message in its entry. Its position holds only until the caller returns. */
    public MessageCursor cursor() {
        return messageCursor;
    }

    /** Reads all that the next call of {@link #message} needs. Returns false if a dry run must do without the message. */
    public boolean prefetchMessage(final long index) {
        messages.seek(0); // That call will search too.
        try {
            message(index, false);
            return true;
        } catch (ReadPending e) {
            return assume(false, e);
        }
    }

    /** Lets a dry run continue with a guess, and any other caller wait for the disk. */
    boolean assume(final boolean guess, final ReadPending pending) {
        if (!isDryRun()) {
            throw pending;
        }
        return guess;
    }

    /** Adds an entry to a request's cache, unless it has left the log. */
    void load(final long index, final RequestCache target) {
        if (index > log.baseIndex() && index <= log.lastIndex()) {
            budget.addReads(1);
            target.put(readLog(nodes, index, true));
        }
    }

    /** Caches a node that the change which has appended it may read again. */
    void onAppended(final long index, final Pointers node) {
        cache.put(index, log.termAt(index)).addAll(node);
    }

    public DiskReads reads() {
        return log.reader().reads();
    }

    /** Starts to load an entry that will be read soon. */
    public void lookAhead(final long index) {
        // The running transaction may have added it.
        if (index <= log.lastIndex() && reads().mayLookAhead()) {
            budget.addReads(1);
            try {
                log.reader().moveTo(ahead, index);
                log.reader().touch(ahead);
            } catch (ReadPending | DamagedLogException e) {
                ahead.seek(0); // The next one must not walk through the same page. Who needs the entry reports damage.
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
        final long term = log.termAt(index);
        final Pointers cached = cachedNode(index, term);
        if (cached != null) {
            if (requestCache != null) {
                requestCache.putNode(index, term, cached);
            }
            return cached;
        }
        final LogRecord entry = read(nodes, index, RecordKind.NODE, true, true);
        final int from = LogRecord.HEADER_LENGTH + Long.BYTES;
        final int length = entry.payloadLength() - Long.BYTES;
        if (encodedNodes != null) {
            encodedNodes.put(index, term, entry.buffer(), from, length);
        }
        return decode(index, term, input.wrap(entry.buffer(), from, length));
    }

    private @Nullable Pointers cachedNode(final long index, final long term) {
        final Pointers decoded = cache.get(index, term);
        if (decoded != null || encodedNodes == null || !encodedNodes.find(index, term, input)) {
            return decoded;
        }
        return decode(index, term, input);
    }

    private Pointers decode(final long index, final long term, final Varints pointers) {
        nodesOfChange++;
        return cache.put(index, term).addEncoded(pointers);
    }

    private LogRecord read(
            final EntryCursor cursor,
            final long index,
            final byte kind,
            final boolean isVerified,
            final boolean isSearch) {
        checkStored(index);
        final long readsBefore = log.reader().diskReads();
        final LogRecord entry = readForRequest(cursor, index, isVerified);
        budget.addReads(Math.max(isSearch ? readsPerSearch : 0, log.reader().diskReads() - readsBefore));
        return checkKind(entry, kind);
    }

    private static LogRecord checkKind(final LogRecord entry, final byte kind) {
        final byte found = RecordKind.isCopy(entry.kind()) ? RecordKind.MESSAGE : entry.kind();
        Invariant.check(found == kind, "a stream points to another kind (index, kind)", entry.index(), entry.kind());
        return entry;
    }

    private LogRecord readForRequest(final EntryCursor cursor, final long index, final boolean isVerified) {
        final LogRecord kept = requestCache == null ? null : requestCache.get(index, log.termAt(index));
        if (kept != null) {
            return kept;
        }
        if (reads().isDeferring() && skipsRead(index)) {
            throw onMiss(index);
        }
        try {
            final LogRecord entry = readLog(cursor, index, isVerified || requestCache != null);
            if (requestCache != null) {
                requestCache.put(entry);
            }
            return entry;
        } catch (ReadPending e) {
            throw onMiss(index);
        }
    }

    /** Whether a step that must be repeated anyway should start no further read. */
    private boolean skipsRead(final long index) {
        if (misses != null && isDryRun()) {
            return misses.contains(index) || !reads().mayLookAhead();
        }
        // Entries that it cannot keep would only push those of other requests out of the shared cache.
        return requestCache != null
                && reads().started() > reads().startedBeforeStep()
                && !requestCache.hasRoom(TableEntry.MAX_ROW_BYTES);
    }

    private ReadPending onMiss(final long index) {
        if (misses != null) {
            misses.add(index);
            budget.addSteps(STEPS_PER_MISS);
        }
        return ReadPending.INSTANCE;
    }

    private LogRecord readLog(final EntryCursor cursor, final long index, final boolean isVerified) {
        log.reader().moveTo(cursor, index);
        return log.reader().nextWhole(cursor, isVerified);
    }

    private void checkStored(final long index) {
        Invariant.check(
                index > log.baseIndex() && index <= log.lastIndex(),
                "a stream points outside the log (index, base)",
                index,
                log.baseIndex());
    }
}
