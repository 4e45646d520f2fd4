package io.quorumlog.raft;

import io.quorumlog.codec.peer.AppendEntries;
import io.quorumlog.codec.peer.PeerMessage;
import io.quorumlog.codec.peer.StartLog;

/**
 * What the core asks of the world besides the log, in the order in which it must happen. The calls do not fail and do
 * not re-enter the core: what goes wrong later comes back as an input, or stops the node.
 */
public interface RaftEffects {
    /**
     * Sends a message without entries, which is lost if there is no connection. The message is a view, valid during the
     * call.
     */
    void send(int to, PeerMessage message);

    /**
     * Sends the message with entries behind it in one frame. The entries begin at {@code firstIndex}, and are as many
     * as fit {@code maxBytes}; the first one always fits. An atomic batch counts as one entry.
     *
     * @return index of the last entry that was put into it; {@code firstIndex - 1} if the connection took nothing
     */
    long sendEntries(int to, AppendEntries message, long firstIndex, int maxBytes);

    /**
     * Sends the message with the {@code FILE_STATE} of the log's first file behind it, in one frame.
     *
     * @return whether the connection took it
     */
    boolean sendSnapshot(int to, StartLog message);

    /** All entries up to here are committed. Rises with each call. */
    void onCommit(long commitIndex);

    /** This member did not vote for a candidate, only because it is blank; {@code reason} in words. */
    void onVoteWithheld(int candidate, long term, String reason);

    /**
     * A message to a member and its answer take longer than the election timeout, so that elections may find no winner.
     * Told once a member, unless it turns out to be farther away.
     *
     * @param fittingTimeoutNs an election timeout that is long enough
     */
    void onFarMember(int member, long roundTripNs, long fittingTimeoutNs);

    /** Called before the end of the blank state is written, so that a node that stops here restarts blank. */
    default void beforeBlankStateEnds(final int leaderId) {}

    /** This member is blank no more; {@code leaderId} brought it up to date, or founds the cluster. */
    void onBlankStateEnded(long term, int leaderId);

    /** Role, term or known leader changed; {@code leaderId} 0 while none is known; {@code reason} in words. */
    void onRole(RoleKind role, long term, int leaderId, String reason);
}
