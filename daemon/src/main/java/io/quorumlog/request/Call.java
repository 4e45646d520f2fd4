package io.quorumlog.request;

import io.quorumlog.codec.command.DiskUse;
import io.quorumlog.codec.command.StreamRule;
import io.quorumlog.codec.server.Request;
import io.quorumlog.stream.Streams;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Everything that the handler of a stream command can access. It is the same for a local client, a forwarded request
 * and a transaction.
 */
public interface Call {
    Streams streams();

    /** Returns the cursor that all requests share, positioned at an argument. */
    ArgumentCursor arguments(Request request, int position);

    /** Returns an empty reply in the client's version of RESP. */
    ReplyPlan newPlan();

    /** The progress of the current request. */
    Parts parts();

    /** The client's rights; null unless it has the role {@code streams}. */
    @Nullable
    List<StreamRule> rights();

    /**
     * The error if the client lacks the rights that {@link Handler#authorizeChange} requires, on this node or on the
     * one that it is connected to; otherwise null. The error aborts a transaction.
     */
    @Nullable
    CommandError changeDenial(Handler handler, Request request);

    /** Writes an error from {@link #changeDenial} to the audit log, and returns it. */
    CommandError refused(CommandError denial);

    /** The client's user and address, for a log line. */
    String client();

    /** Logs a destructive change that was just accepted, with the arguments from {@code from} to before {@code to}. */
    default void audit(final Request request, final int from, final int to) {
        audit(request, from, to, "");
    }

    /** Logs a destructive change, with a remark after the arguments. */
    void audit(Request request, int from, int to, String remark);

    /** Logs a removal from a stream of this length, with the arguments before {@code to}. It allocates only if the rate limit allows the line. */
    void auditRemoval(long removed, long length, Request request, int to);

    /** Wakes the blocked readers of a stream, after a change that does not show in its row. */
    void wakeReaders(byte[] name);

    /** The error if the disks are too full for this kind of write; otherwise null. */
    @Nullable
    String diskError(DiskUse use);

    /** The error if there is no memory for a reply of this size; otherwise null. */
    @Nullable
    CommandError memoryError(long replyBytes);

    /** Whether the replies in progress exceed their memory limit. */
    boolean isReplyMemoryExceeded();

    /** The error unless the client is connected to the leader; otherwise null. */
    @Nullable
    String leaderOnlyError();

    /** The index of the log's last entry, which may not be committed. */
    long lastIndex();

    /** When the request was first attempted. */
    long arrivedNs();

    /** The term of an entry; -1 if the log does not have that entry. */
    long termAt(long index);

    /** For a handler that {@linkplain Handler#needsReadIndex needs it}, the leader's commit index when it learned of the request. */
    long readIndex();
}
