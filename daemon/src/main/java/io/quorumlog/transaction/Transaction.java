package io.quorumlog.transaction;

import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.command.CommandFlag;
import io.quorumlog.codec.server.Request;
import io.quorumlog.connection.CommandContext;
import io.quorumlog.connection.NodeContext;
import io.quorumlog.connection.QueuedCommands;
import io.quorumlog.request.RequestLimits;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * What a connection has queued since MULTI. An append is stored as {@code seq (8) | length (4) | payload}. Any other
 * command has {@link #COMMAND} in place of {@code seq}, and the request in RESP as its payload.
 */
final class Transaction implements QueuedCommands, Transactions.Outgoing {

    /** The condition of a transaction without APPENDIF. */
    static final long UNCONDITIONAL = -1;

    /** The condition of a transaction with two conditions that can't both hold. */
    private static final long CONTRADICTORY = -2;

    private static final long COMMAND = -1;
    private static final int HEADER_LENGTH = Long.BYTES + Integer.BYTES;

    /** Receives the queued appends in order. */
    interface Visitor {
        /** {@code seq} is 0 for an append without a writer. */
        void onAppend(long seq, DirectBuffer payload, int offset, int length, boolean isLast);
    }

    final TransactionBudget budget;
    final FollowUps followUps = new FollowUps();
    private final NodeContext node;
    private final WatchedKeys watched;
    private final UnsafeBuffer buffer = new UnsafeBuffer(TransactionMemory.NOTHING);
    private TransactionMemory memory;
    private byte[] bytes = TransactionMemory.NOTHING;

    private boolean isOpen;
    private boolean mayOnlyRepeat;
    private @Nullable String failure;
    private RequestLimits limits = RequestLimits.SMALL;
    private @Nullable TransactionRun run;

    private long activeNs;
    private int spills;

    /**
     * Whether attempts leave out optional changes, such as failure records, because an earlier attempt exceeded a limit
     * with them.
     */
    boolean omitsOptionalChanges;

    private int appends;
    private int payloadBytes;
    private int commands;
    private int commandBytes;
    private @Nullable TransactionReads reads;

    private boolean hasLongReply;
    private @Nullable Command lastCommand;

    /** Whether the last discarded attempt lacked table space for a tracked job. */
    boolean awaitsJobRoom;

    private long condition;

    private long writer;
    private long firstSeq;
    private long lastSeq;
    private int firstSeqPosition;
    private int lastSeqPosition;

    Transaction(final NodeContext node, final TransactionBudget budget) {
        this.budget = budget;
        this.node = node;
        memory = budget.memory(false);
        watched = new WatchedKeys(budget.watchMemory);
    }

    /** Returns the connection's transaction, which must exist. */
    static Transaction of(final CommandContext context) {
        return (Transaction) context.transaction();
    }

    void begin(final boolean mayAppend, final long nowNs) {
        memory = budget.memory(mayAppend);
        isOpen = true;
        spills = 0;
        omitsOptionalChanges = false;
        awaitsJobRoom = false;
        followUps.beginTransaction();
        failure = null;
        activeNs = nowNs;
        limits = mayAppend ? node.limits() : RequestLimits.SMALL;
        appends = 0;
        payloadBytes = 0;
        commands = 0;
        commandBytes = 0;

        hasLongReply = false;

        condition = UNCONDITIONAL;
        writer = 0;
        firstSeq = 0;
        lastSeq = 0;
    }

    /**
     * Queues an append, or aborts the transaction if it breaks a limit.
     *
     * @param newWriter 0 for none
     * @param last the condition, or {@link #UNCONDITIONAL}
     * @return false if the append must wait for memory
     */
    boolean add(
            final long newWriter,
            final long seq,
            final long last,
            final DirectBuffer payload,
            final int offset,
            final int length,
            final long nowNs) {
        // With a writer, the small limits apply, because all changes to its row must fit one table entry.
        final String ofWriter =
                (writer | newWriter) == 0 ? null : exceeded(RequestLimits.SMALL, appends + 1, payloadBytes + length);
        if (isAborted(violation(newWriter, seq, length))
                || isAborted(ofWriter == null ? null : "with a writer, " + ofWriter)) {
            return true;
        }
        final int at = usedBytes();
        if (!ensure(at + HEADER_LENGTH + length, nowNs)) {
            return false;
        }
        buffer.putLong(at, seq);
        buffer.putInt(at + Long.BYTES, length);
        buffer.putBytes(at + HEADER_LENGTH, payload, offset, length);
        if (last != UNCONDITIONAL) {
            condition = condition == UNCONDITIONAL || condition == last ? last : CONTRADICTORY;
        }
        if (newWriter != 0) {
            if (writer == 0) {
                writer = newWriter;
                firstSeq = seq;
                firstSeqPosition = appends;
            }
            lastSeq = seq;
            lastSeqPosition = appends;
        }
        appends++;
        payloadBytes += length;
        return true;
    }

    /** Like {@link #add}, for any other command. */
    boolean addCommand(final Request request, final long nowNs) {
        final int length = request.encodedLength();
        if (isAborted(violation(0, 0, length))) {
            return true;
        }
        final int at = usedBytes();
        if (!ensure(at + HEADER_LENGTH + length, nowNs)) {
            return false;
        }
        buffer.putLong(at, COMMAND);
        buffer.putInt(at + Long.BYTES, length);
        request.encode(buffer, at + HEADER_LENGTH);
        lastCommand = request.command();
        hasLongReply |= request.command().is(CommandFlag.LONG_REPLY);
        commands++;
        commandBytes += length;
        return true;
    }

    private boolean isAborted(final @Nullable String violation) {
        if (violation != null) {
            abort(violation);
        }
        return failure != null;
    }

    private int usedBytes() {
        return (appends + commands) * HEADER_LENGTH + payloadBytes + commandBytes;
    }

    private @Nullable String violation(final long newWriter, final long seq, final int length) {
        final String limit = exceeded(limits, appends + commands + 1, payloadBytes + commandBytes + length);
        if (limit != null) {
            return node.limits().equals(RequestLimits.SMALL)
                    ? limit + "; larger ones need more memory: " + RequestLimits.LARGE_MEMORY
                    : limit;
        }
        if (newWriter != 0 && writer != 0 && (newWriter != writer || seq <= lastSeq)) {
            return "a transaction may have only one writer, and its sequence numbers must rise; nothing was appended";
        }
        return null;
    }

    private static @Nullable String exceeded(final RequestLimits most, final int count, final int bytes) {
        if (count > most.transactionCommands()) {
            return "a transaction is limited to " + most.transactionCommands() + " commands; nothing was appended";
        }
        return count > 1 && bytes > most.transactionBytes()
                ? "the payloads of a transaction are limited to " + most.transactionBytes() / 1024 + " KiB ("
                        + most.transactionBytes() + " bytes) in total; nothing was appended"
                : null;
    }

    private boolean ensure(final int needed, final long nowNs) {
        if (needed > bytes.length) {
            activeNs = nowNs;
            final byte[] grown = memory.grow(this, bytes, needed, nowNs);
            if (grown == null) {
                return false;
            }
            bytes = grown;
            buffer.wrap(bytes);
        }
        return true;
    }

    void forEachAppend(final Visitor visitor) {
        for (int left = appends, at = 0; left > 0; at += HEADER_LENGTH + lengthAt(at)) {
            if (buffer.getLong(at) != COMMAND) {
                visitor.onAppend(buffer.getLong(at), buffer, at + HEADER_LENGTH, lengthAt(at), --left == 0);
            }
        }
    }

    /** The queued requests in order, with null for each append. */
    List<@Nullable DirectBuffer> requests() {
        final List<@Nullable DirectBuffer> requests = new ArrayList<>(appends + commands);
        for (int at = 0; at < usedBytes(); at += HEADER_LENGTH + lengthAt(at)) {
            requests.add(
                    buffer.getLong(at) == COMMAND ? new UnsafeBuffer(bytes, at + HEADER_LENGTH, lengthAt(at)) : null);
        }
        return requests;
    }

    @Override
    public void copyCommands(final MutableDirectBuffer target, final int offset) {
        for (int at = 0, to = offset; at < usedBytes(); at += HEADER_LENGTH + lengthAt(at)) {
            target.putBytes(to, buffer, at + HEADER_LENGTH, lengthAt(at));
            to += lengthAt(at);
        }
    }

    @Override
    public int commandBytes() {
        return commandBytes;
    }

    /** What the transaction has loaded from the disk; null until an attempt has needed the disk. */
    @Nullable
    TransactionReads reads() {
        return reads;
    }

    TransactionReads startReads() {
        if (reads == null) {
            reads = new TransactionReads(node.newRequestCache());
        }
        return reads;
    }

    @Override
    public boolean hasWatches() {
        return !watched.isEmpty();
    }

    @Override
    public byte @Nullable [] encodeWatches(final long commitIndex) {
        return hasWatches() ? watched.encode(commitIndex) : TransactionMemory.NOTHING;
    }

    @Override
    public boolean hasLongReply() {
        return hasLongReply;
    }

    /** Whether this command is all that is queued. */
    boolean hasOnly(final Command command) {
        return appends == 0 && commands == 1 && lastCommand == command;
    }

    private int lengthAt(final int at) {
        return buffer.getInt(at + Long.BYTES);
    }

    @Override
    public void abort(final String reason) {
        failure = failure == null ? reason : failure;
        release();
    }

    @Override
    public void end() {
        isOpen = false;
        mayOnlyRepeat = false;
        watched.clear();
        release();
    }

    private void release() {
        if (run != null) {
            run.cancel();
        }
        if (reads != null) {
            reads.cache().release();
            reads = null;
        }
        memory.release(this, bytes);
        bytes = TransactionMemory.NOTHING;
        buffer.wrap(bytes);
    }

    @Override
    public boolean isOpen() {
        return isOpen;
    }

    /** Why EXEC must fail; null if it may run. */
    @Nullable
    String failure() {
        return failure;
    }

    /** When the transaction last needed more memory, or ran. */
    long activeNs() {
        return activeNs;
    }

    int maxBufferBytes() {
        return limits.transactionBytes() + limits.transactionCommands() * HEADER_LENGTH;
    }

    WatchedKeys watched() {
        return watched;
    }

    int appends() {
        return appends;
    }

    /** Whether the transaction has other commands than appends. */
    boolean hasCommands() {
        return commands > 0;
    }

    @Nullable
    TransactionRun run() {
        return run;
    }

    void suspend(final TransactionRun unfinished, final long nowNs) {
        run = unfinished;
        activeNs = nowNs;
    }

    /** How many index nodes the next attempt may write ahead of its batch. */
    int spills() {
        return spills;
    }

    void allowSpills(final int count) {
        spills = count;
    }

    void onRunEnded() {

        run = null;
    }

    /** Describes the limit of {@link RequestLimits#SMALL} that the transaction exceeds; null if there is none. */
    @Nullable
    String smallLimit() {
        return exceeded(RequestLimits.SMALL, appends + commands, payloadBytes + commandBytes);
    }

    /** The total size of the appends' payloads. */
    int payloadBytes() {
        return payloadBytes;
    }

    /** The required index of the last client entry, or {@link #UNCONDITIONAL}. */
    long condition() {
        return condition;
    }

    /** The writer of the appends; 0 if they have none. */
    long writer() {
        return writer;
    }

    long firstSeq() {
        return firstSeq;
    }

    long lastSeq() {
        return lastSeq;
    }

    /** Position of the append with {@link #firstSeq}, from 0. */
    int firstSeqPosition() {
        return firstSeqPosition;
    }

    int lastSeqPosition() {
        return lastSeqPosition;
    }

    /** Drops the watches, unless a transaction is open. That transaction may have to run again, and drops them when it ends. */
    void unwatch() {
        if (!isOpen()) {
            watched().clear();
        }
    }

    @Override
    public int queued() {
        return appends + commands;
    }

    @Override
    public void allowOnlyRepeats() {
        mayOnlyRepeat = true;
    }

    @Override
    public boolean mayOnlyRepeat() {
        return mayOnlyRepeat;
    }
}
