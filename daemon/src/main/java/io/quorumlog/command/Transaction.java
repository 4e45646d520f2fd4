package io.quorumlog.command;

import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** The appends that a connection has queued since MULTI. Each is stored as {@code seq (8) | length (4) | payload}. */
public final class Transaction {
    public static final int MAX_COMMANDS = 1000;
    /** Of all payloads together, unless there is only one. */
    public static final int MAX_PAYLOAD_BYTES = 256 * 1024;
    /** As a condition: there is none. */
    public static final long UNCONDITIONAL = -1;

    /** As a condition: there are two that can't both hold. */
    private static final long CONTRADICTORY = -2;

    private static final int HEADER_LENGTH = Long.BYTES + Integer.BYTES;

    /** Receives the queued appends in order. */
    public interface Visitor {
        /** {@code seq} is 0 for an append without a writer. */
        void onAppend(long seq, DirectBuffer payload, int offset, int length, boolean isLast);
    }

    private final TransactionMemory memory;
    private final UnsafeBuffer buffer = new UnsafeBuffer(TransactionMemory.NOTHING);
    private byte[] bytes = TransactionMemory.NOTHING;

    private boolean isOpen;
    private boolean isSupported;
    private @Nullable String failure;
    private long beganNs;
    private int count;
    private int payloadBytes;
    private long condition;

    private long writer;
    private long firstSeq;
    private long lastSeq;
    private int firstSeqPosition;
    private int lastSeqPosition;

    Transaction(final TransactionMemory memory) {
        this.memory = memory;
    }

    /** If MULTI is not supported, all commands until EXEC must be refused too. */
    public void begin(final boolean supported, final long nowNs) {
        isOpen = true;
        isSupported = supported;
        failure = null;
        beganNs = nowNs;
        count = 0;
        payloadBytes = 0;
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
    public boolean add(
            final long newWriter,
            final long seq,
            final long last,
            final DirectBuffer payload,
            final int offset,
            final int length,
            final long nowNs) {
        final String violation = violation(newWriter, seq, length);
        if (violation != null) {
            abort(violation);
        }
        if (failure != null) {
            return true;
        }
        final int at = count * HEADER_LENGTH + payloadBytes;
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
                firstSeqPosition = count;
            }
            lastSeq = seq;
            lastSeqPosition = count;
        }
        count++;
        payloadBytes += length;
        return true;
    }

    private @Nullable String violation(final long newWriter, final long seq, final int length) {
        if (count == MAX_COMMANDS) {
            return "a transaction is limited to " + MAX_COMMANDS + " commands; nothing was appended";
        }
        if (count > 0 && payloadBytes + length > MAX_PAYLOAD_BYTES) {
            return "the payloads of a transaction are limited to 256 KiB (" + MAX_PAYLOAD_BYTES
                    + " bytes) in total; nothing was appended";
        }
        if (newWriter != 0 && writer != 0 && (newWriter != writer || seq <= lastSeq)) {
            return "a transaction may have only one writer, and its sequence numbers must rise; nothing was appended";
        }
        return null;
    }

    private boolean ensure(final int needed, final long nowNs) {
        if (needed > bytes.length) {
            final byte[] grown = memory.grow(this, bytes, needed, nowNs);
            if (grown == null) {
                return false;
            }
            bytes = grown;
            buffer.wrap(bytes);
        }
        return true;
    }

    public void forEach(final Visitor visitor) {
        for (int i = 0, at = 0; i < count; i++) {
            final int length = buffer.getInt(at + Long.BYTES);
            visitor.onAppend(buffer.getLong(at), buffer, at + HEADER_LENGTH, length, i == count - 1);
            at += HEADER_LENGTH + length;
        }
    }

    /** Makes EXEC fail, with the first reason given. */
    void abort(final String reason) {
        failure = failure == null ? reason : failure;
        release();
    }

    public void end() {
        isOpen = false;
        release();
    }

    private void release() {
        memory.release(this, bytes);
        bytes = TransactionMemory.NOTHING;
        buffer.wrap(bytes);
    }

    boolean isOpen() {
        return isOpen;
    }

    public boolean isSupported() {
        return isSupported;
    }

    /** Why EXEC must fail; null if it may run. */
    public @Nullable String failure() {
        return failure;
    }

    long beganNs() {
        return beganNs;
    }

    public int count() {
        return count;
    }

    public int payloadBytes() {
        return payloadBytes;
    }

    /** The required index of the last client entry, or {@link #UNCONDITIONAL}. */
    public long condition() {
        return condition;
    }

    /** 0 if no append has a writer. */
    public long writer() {
        return writer;
    }

    public long firstSeq() {
        return firstSeq;
    }

    public long lastSeq() {
        return lastSeq;
    }

    /** Position of the append with {@link #firstSeq}, from 0. */
    public int firstSeqPosition() {
        return firstSeqPosition;
    }

    public int lastSeqPosition() {
        return lastSeqPosition;
    }
}
