package io.quorumlog.client;

import java.util.concurrent.CompletableFuture;

/**
 * A request on its way through the pipeline: its bytes, its deadline, and how far it is. Used by the pipeline's thread.
 * The caller has only the result, so that the bytes do not live as long as that.
 */
final class AppendCall {
    enum Kind {
        APPEND,
        APPEND_IF,
        BATCH,
        /** Sends nothing. It completes when the writer is registered and all earlier calls have ended. */
        LAST_APPENDED,
        /** WRITER, OUTCOME or WRITEREND. No caller waits for it. */
        CONTROL
    }

    final Kind kind;

    /** The request without a writer. A link replaces the command name if the call has one. */
    final byte[] frame;

    /** Null unless the kind is {@code BATCH}. */
    final Batch batch;

    final long deadlineNs;
    final CompletableFuture<Long> result;

    /** The writer under which it was last sent; 0 if there was none. */
    long writerId;

    /** The sequence number of its first entry; 0 if it has none yet. */
    long number;

    /** How often it was sent under a writer. */
    int attempts;

    /** Whether an attempt ended without a definite answer. */
    boolean mayBeStored;

    /** Position just behind the frame, in the connection's stream of bytes. */
    long endPosition;

    /** When it was given to its connection. */
    long sentNs;

    /** Whether its caller has been told that it is uncertain, while the connection still waits for the reply. */
    boolean expired;

    AppendCall(Kind kind, byte[] frame, Batch batch, long number, long deadlineNs, CompletableFuture<Long> result) {
        this.kind = kind;
        this.frame = frame;
        this.batch = batch;
        this.number = number;
        this.deadlineNs = deadlineNs;
        this.result = result;
    }

    static AppendCall control(byte[] frame) {
        return new AppendCall(Kind.CONTROL, frame, null, 0, 0, new CompletableFuture<>());
    }

    boolean isControl() {
        return kind == Kind.CONTROL;
    }

    /** How many entries it appends, and so how many sequence numbers it takes. */
    int count() {
        return batch == null ? 1 : batch.count();
    }
}
