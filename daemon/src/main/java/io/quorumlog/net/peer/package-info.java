/**
 * Connections between members. {@link io.quorumlog.net.peer.PeerLinks} holds one {@link io.quorumlog.net.peer.PeerLink}
 * per other member, which decides when to dial and which of two connections to keep. {@code PeerConnection} performs
 * the handshake and passes frames to the replica.
 *
 * <p>The member with the lower ID dials. Once members have changed, or with {@code join=true}, the other member dials
 * too after a second, and the connection that the lower ID opened is the one that stays. Otherwise the member with the
 * higher ID only probes, to find out whether it was removed while it was down. A broken connection is not redialed
 * immediately, because an election may have to run first.
 *
 * <p>The handshake has three steps:
 *
 * <ol>
 *   <li>The dialer sends a {@code Handshake} with its ID, the IDs of all members, the cluster ID and its
 *       <em>incarnation</em>, a random number that each process picks at startup.
 *   <li>The other member checks it and replies with its own. It replies even if it rejects the connection, so that both
 *       nodes can log the reason.
 *   <li>The dialer checks the reply, and confirms it with a keep-alive.
 * </ol>
 *
 * <p>The cluster ID takes effect when the log's first entry is committed. A member that learns it later sends another
 * handshake on each connection. A second process with a connected member's ID is rejected, because it may be running on
 * a copy of that member's data, and could help elect a leader that lacks committed entries.
 *
 * <p>With {@code tls-peers}, the TLS handshake comes first. With the value {@code both}, a dialer whose TLS attempt is
 * rejected retries in plaintext, but a timeout is no rejection. A certificate that does not match its member's host is
 * then only logged, because the other side could just as well use plaintext.
 *
 * <p>A connection counts as broken after a silence that is never shorter than an election timeout, because losing the
 * connection to the leader starts an election. An idle member sends keep-alives. They count for check-quorum, because a
 * large message on a slow network can take longer than an election timeout.
 */
package io.quorumlog.net.peer;
