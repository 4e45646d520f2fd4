package io.quorumlog.connection;

import io.quorumlog.request.Await;
import io.quorumlog.request.RequestPart;

/**
 * A connection's unanswered stream requests, which its node keeps so that it can send them to any leader. While there are
 * any, each slot of {@link PendingReplies} that waits for something belongs to one of them.
 */
public interface Origin {
    boolean hasRequests();

    /** Whether the oldest waits for a reply from the forwarding channel, which will wake the session. */
    boolean isForwarding();

    /** Whether a forwarded request may be waiting for a message. */
    boolean isBlocked();

    /** See {@link ActiveCommand#unblock}. */
    boolean unblock(boolean withError);

    /** See {@link ResumableReply#pinnedIndex}. */
    long pinnedIndex();

    /** The newest request has changed this leader's open batch, and may change further ones. */
    void onPart(RequestPart part);

    /** The current request has been consumed. */
    void onTaken();

    /** The session has written what it can. */
    void onProgress();

    /** The oldest request has run on this node, and is answered. */
    void onAnswered(boolean isCommitted);

    /** This many further requests have got a slot with {@link Await#LEADER}. */
    void forward(int count);

    /** The node stops, so all requests that may have run get an error now. */
    void abandon();

    void close();
}
