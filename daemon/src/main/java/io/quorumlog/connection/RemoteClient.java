package io.quorumlog.connection;

import io.quorumlog.request.RequestPart;
import io.quorumlog.request.Result;
import io.quorumlog.request.Wait;

/** Takes the replies for a client of another member, on the leader. */
public interface RemoteClient {
    /** Covers a short reply or the fields of a part, with the headers of its segments and its entry. */
    int SHORT_REPLY_BYTES = 192;

    /** Takes a request's result, before its batch ends. */
    void reply(Result result);

    /** Logs a part in the open batch. */
    void onPart(RequestPart part);

    /** The memory that the client's own node has for a long reply. */
    long replyRoom();

    /** Whether the client's own node allows the current request only if it changes no policy or setting. */
    boolean mayOnlyRepeat();

    /** The watchdog has ended the current request, and closed its session. */
    void onStalled(Wait wait, String cause);
}
