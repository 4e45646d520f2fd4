/**
 * Takes stream commands to the leader, and repeats them after a failover. {@link io.quorumlog.forward.Forwarding} is the only
 * public class.
 *
 * <p>On the client's node, {@code Forwarder} owns the channel to the leader, and an {@code OriginConnection} keeps one
 * client's unanswered requests. On the leader, {@code RemoteClients} owns a {@code Channel} per member, and a
 * {@code RemoteSession} runs one client's requests.
 *
 * <p>The <em>origin</em> is the node that the client is connected to. The leader logs each reply in the atomic batch of
 * its change, and the origin reads it from its own committed log. So the log says which requests have run. There is no
 * session table and no duplicate detection, and normal operation uses the same code as a failover. {@code Forwarder}
 * and {@code RemoteSession} state the main rules. These complete them:
 *
 * <ul>
 *   <li>The leader drops a member's earlier sessions before it appends that member's barrier. A lost frame ends the
 *       channel, because no request may be skipped.
 *   <li>The origin keeps each request until it is answered. The limit on these <em>kept requests</em> also bounds the
 *       leader's input, so the leader can always read the peer's socket.
 *   <li>A request that takes several batches logs its progress in each, with that part's share of the reply. The next
 *       leader continues after the committed parts.
 *   <li>Only the leader ends a read with BLOCK, unless the read is canceled and a barrier shows that it has not run.
 *   <li>Replies to the leader's own clients are not logged. If another leader replaces the entry of such a request,
 *       that request and all later ones are forwarded. The result of a request that changed nothing stays valid if the
 *       entry after the last one that it saw is committed.
 *   <li>Reads and watches stay on the origin.
 * </ul>
 *
 * <p>A connection gives up on its requests in three cases:
 *
 * <ul>
 *   <li>Ten election timeouts pass without a reply for it or a successful <em>probe</em>. A probe is a fresh read,
 *       which succeeds once the origin has stored the log up to the read's index. It extends the wait, because a slow
 *       request is no outage.
 *   <li>A snapshot replaces the log, because the snapshot may have skipped replies.
 *   <li>The leader refuses the channel, because loading its table hangs or it commits nothing.
 * </ul>
 */
@NullMarked
package io.quorumlog.forward;

import org.jspecify.annotations.NullMarked;
